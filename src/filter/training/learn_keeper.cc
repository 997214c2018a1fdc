#include "filter/training/learn_keeper.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/log.h"
#include "filter/learn/packed_model.h"
#include "store/raised_threshold.h"

namespace filter {
namespace {

constexpr std::string_view kWholeName = "filter/learned";
constexpr std::string_view kPartPrefix = "filter/learned/";
constexpr std::string_view kProvenName = "filter/proven";
constexpr std::size_t kPartsBytesMin = 1u << 20;  // A small whole is not worth the trouble either.

// What was kept, up to the first part that does not fit.
struct Restored {
  std::optional<learn::Classifier> classifier;
  std::size_t parts = 0;
  std::optional<base::Error> error;
};

Restored Restore(const std::string& whole, const std::vector<std::string>& parts) {
  Restored restored;
  for (std::size_t left = parts.size();; left = restored.parts) {
    auto read = learn::Classifier::Read(whole);
    if (!read) return {.classifier = {}, .parts = 0, .error = std::move(read).error()};
    for (restored.parts = 0; restored.parts < left; ++restored.parts) {
      auto done = read->ReadChanges(parts[restored.parts]);
      if (done) continue;
      restored.error = std::move(done).error();
      break;
    }
    restored.classifier = *std::move(read);
    // A part that was refused may have left its traces: once more, without it.
    if (restored.parts == left) return restored;
  }
}

}  // namespace

async::Task<std::optional<learn::Classifier>> ModelKeeper::Load() {
  has_proven_ = false;
  auto kept = co_await LoadKept();
  if (kept) co_return *std::move(kept);
  base::LogError("filter_learned_lost", {{"why", kept.error().message()},
                                         {"do",
                                          "nothing: the filter retrains from scratch; or restore a backup, or start "
                                          "the newer version again, before it has learned anything"}});
  co_return std::nullopt;
}

async::Task<base::Result<std::optional<learn::Classifier>>> ModelKeeper::LoadKept() {
  auto whole = co_await store_->GetSiteValue(std::string(kWholeName));
  if (!whole && whole.error().code() == base::Errc::kNotFound) co_return std::optional<learn::Classifier>();
  // It may be readable the next time.
  if (!whole && whole.error().code() != base::Errc::kCorrupt) unread_ = whole.error();
  CO_RETURN_IF_ERROR(whole);
  whole_number_ = learn::NumberOf(*whole);
  whole_bytes_ = whole->size();
  std::vector<std::string> parts;
  for (;;) {
    auto part = co_await store_->GetSiteValue(NameOfPart(static_cast<std::uint32_t>(parts.size())));
    if (!part && part.error().code() == base::Errc::kNotFound) break;
    const bool is_last = !part;
    if (!part && part.error().code() != base::Errc::kCorrupt) unread_ = part.error();
    // One that cannot be read is a damaged one, and what comes after it is of no use.
    parts.push_back(std::move(part).value_or(std::string()));
    if (is_last) break;
  }
  ASSIGN_OR_CO_RETURN(Restored restored, co_await worker_->Run([&whole, &parts] { return Restore(*whole, parts); }));
  if (!restored.classifier.has_value()) co_return *std::move(restored.error);
  if (restored.error.has_value()) {
    base::LogWarning("filter_learned_cut", {{"why", restored.error->message()},
                                            {"kept_parts", restored.parts},
                                            {"lost_parts", parts.size() - restored.parts},
                                            {"note", "the filter continues with its earlier training data"}});
  }
  needs_whole_ = restored.error.has_value();
  parts_ = static_cast<std::uint32_t>(parts.size());
  for (const std::string& part : parts) parts_bytes_ += std::max<std::size_t>(part.size(), store::kSiteValueCharge);
  co_return std::move(restored.classifier);
}

ModelKeeper::Value ModelKeeper::Make(const learn::Classifier& classifier) {
  // Until the value is there: what it tells is told by no other.
  const bool needed_whole = std::exchange(needs_whole_, true);
  const std::size_t parts_bytes_max = std::max(whole_bytes_ / 2, kPartsBytesMin);
  if (!needed_whole && parts_bytes_ < parts_bytes_max) {
    std::string changes = classifier.WriteChanges();
    if (changes.size() < parts_bytes_max) return {.name = NameOfPart(parts_), .bytes = std::move(changes)};
  }
  return {.name = std::string(kWholeName), .bytes = classifier.Write(), .is_whole = true};
}

async::Task<base::Result<>> ModelKeeper::Put(Value value) {
  CO_RETURN_IF_ERROR(CheckThatAllWasRead());
  const std::size_t bytes = value.bytes.size();
  const std::uint32_t number = learn::NumberOf(value.bytes);
  CO_RETURN_IF_ERROR(co_await store_->PutSiteValue(std::move(value.name), std::move(value.bytes)));
  needs_whole_ = false;
  if (!value.is_whole) {
    parts_ += 1;
    parts_bytes_ += std::max<std::size_t>(bytes, store::kSiteValueCharge);
    co_return base::Result<>();
  }
  whole_number_ = number;
  whole_bytes_ = bytes;
  parts_ = 0;
  parts_bytes_ = 0;
  co_await RemoveOldParts();
  co_return base::Result<>();
}

async::Task<std::optional<learn::ProvenModels>> ModelKeeper::LoadProven(std::uint64_t seed) {
  auto proven = co_await ReadProven(seed);
  has_proven_ = proven.has_value();
  if (proven) {
    if (auto raised = co_await ReadRaisedThreshold()) proven->earned = *std::move(raised);
    co_return *std::move(proven);
  }
  if (proven.error().code() != base::Errc::kNotFound) {
    base::LogWarning("filter_model_lost", {{"why", proven.error().message()},
                                           {"note", "a new model is made from the training data and tested"}});
  }
  co_return std::nullopt;
}

async::Task<base::Result<learn::ProvenModels>> ModelKeeper::ReadProven(std::uint64_t seed) {
  const auto bytes = co_await store_->GetSiteValue(std::string(kProvenName));
  if (!bytes) {
    const base::Errc code = bytes.error().code();
    if (code != base::Errc::kNotFound && code != base::Errc::kCorrupt) unread_ = bytes.error();
    co_return base::Error(bytes.error());
  }
  ASSIGN_OR_CO_RETURN(auto read, co_await worker_->Run([&] { return learn::ProvenModels::Read(*bytes, seed); }));
  co_return read;
}

// A value that cannot be read may tell of a rescue, so it counts as one.
async::Task<std::optional<learn::EarnedThreshold>> ModelKeeper::ReadRaisedThreshold() {
  const auto bytes = co_await store_->GetSiteValue(std::string(store::kRaisedThresholdName));
  if (!bytes && bytes.error().code() == base::Errc::kNotFound) co_return std::nullopt;
  if (!bytes) co_return learn::EarnedThreshold();
  base::Decoder in(*bytes);
  co_return learn::EarnedThreshold::Read(&in).value_or(learn::EarnedThreshold());
}

async::Task<base::Result<std::size_t>> ModelKeeper::PutProven(learn::ProvenModels proven, std::uint64_t seed) {
  CO_RETURN_IF_ERROR(CheckThatAllWasRead());
  ASSIGN_OR_CO_RETURN(std::string bytes, co_await worker_->Run([&] { return proven.Write(seed); }));
  const std::size_t size = bytes.size();
  CO_RETURN_IF_ERROR(co_await store_->PutSiteValue(std::string(kProvenName), std::move(bytes)));
  has_proven_ = true;
  const auto removed = co_await store_->RemoveSiteValue(std::string(store::kRaisedThresholdName));
  if (!removed && removed.error().code() != base::Errc::kNotFound) co_return base::Error(removed.error());
  co_return size;
}

async::Task<base::Result<>> ModelKeeper::PutRaisedThreshold(learn::EarnedThreshold earned) {
  std::string bytes;
  base::Encoder out(bytes);
  earned.Write(&out);
  co_return co_await store_->PutSiteValue(std::string(store::kRaisedThresholdName), std::move(bytes));
}

base::Result<> ModelKeeper::CheckThatAllWasRead() const {
  if (!unread_.has_value()) return {};
  return base::Error(unread_->code(),
                     "the training data could not be read at startup, and is not overwritten; restart the node: " +
                         unread_->message());
}

// What stays, since the node dies or the store fails, belongs to no whole, and goes the next time.
async::Task<void> ModelKeeper::RemoveOldParts() {
  const auto values = co_await store_->ListSiteValues(std::string(kPartPrefix));
  if (!values) co_return;
  for (const store::SiteValue& value : *values) base::Ignore(co_await store_->RemoveSiteValue(value.name));
}

std::string ModelKeeper::NameOfPart(std::uint32_t part) const {
  return fmt::format("{}{:08x}/{:04x}", kPartPrefix, whole_number_, part);
}

}  // namespace filter
