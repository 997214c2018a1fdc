#include "filter/sender/dkim/signature_bodies.h"

#include <algorithm>

namespace filter::sender {

void SignedBodies::Begin() {
  for (std::size_t i = 0; i < count_; ++i) wanted_[i].digest.Begin();
  count_ = 0;
  std::ranges::fill(is_wanted_, false);
  std::ranges::fill(bytes_, 0);
  simple_ = {};
  relaxed_ = {};
}

std::size_t SignedBodies::Want(Canonical form, std::optional<std::uint64_t> bytes_max) {
  for (std::size_t i = 0; i < count_; ++i) {
    if (wanted_[i].form == form && wanted_[i].bytes_max == bytes_max) return i;
  }
  if (count_ == wanted_.size()) wanted_.emplace_back();
  wanted_[count_].form = form;
  wanted_[count_].bytes_max = bytes_max;
  is_wanted_[Slot(form)] = true;
  return count_++;
}

void SignedBodies::Add(std::string_view piece) {
  if (is_wanted_[Slot(Canonical::kSimple)]) {
    simple_.Append(piece, [this](std::string_view bytes) { Take(Canonical::kSimple, bytes); });
  }
  if (is_wanted_[Slot(Canonical::kRelaxed)]) {
    relaxed_.Append(piece, [this](std::string_view bytes) { Take(Canonical::kRelaxed, bytes); });
  }
}

void SignedBodies::Finish() {
  if (is_wanted_[Slot(Canonical::kSimple)]) {
    simple_.Finish([this](std::string_view bytes) { Take(Canonical::kSimple, bytes); });
  }
  if (is_wanted_[Slot(Canonical::kRelaxed)]) {
    relaxed_.Finish([this](std::string_view bytes) { Take(Canonical::kRelaxed, bytes); });
  }
  for (std::size_t i = 0; i < count_; ++i) wanted_[i].value = wanted_[i].digest.Finish();
}

void SignedBodies::Take(Canonical form, std::string_view bytes) {
  std::uint64_t& before = bytes_[Slot(form)];
  for (std::size_t i = 0; i < count_; ++i) {
    Wanted& wanted = wanted_[i];
    if (wanted.form != form) continue;
    std::uint64_t left = bytes.size();
    if (wanted.bytes_max.has_value()) left = std::min(left, *wanted.bytes_max - std::min(*wanted.bytes_max, before));
    wanted.digest.Update(bytes.substr(0, static_cast<std::size_t>(left)));
  }
  before += bytes.size();
}

}  // namespace filter::sender
