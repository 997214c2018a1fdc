#include "store/cache/kept_texts.h"

#include <algorithm>

namespace store {

std::optional<std::string_view> KeptTexts::Find(std::uint32_t uid) const {
  const KeptText* const place = places_.Find(uid);
  if (place == nullptr) return std::nullopt;
  return std::string_view(pages_[place->page].get() + place->offset, place->size);
}

void KeptTexts::Keep(std::uint32_t uid, std::string_view text) {
  if (places_.Find(uid) != nullptr) return;
  if (page_used_ + text.size() > page_bytes_ || pages_.empty()) {
    page_bytes_ = std::max(text.size(), std::clamp(2 * page_bytes_, kFirstPageBytes, kPageBytes));
    page_used_ = 0;
    pages_.push_back(std::make_shared_for_overwrite<char[]>(page_bytes_));
  }
  places_.Put({.uid = uid,
               .page = static_cast<std::uint32_t>(pages_.size() - 1),
               .offset = static_cast<std::uint32_t>(page_used_),
               .size = static_cast<std::uint32_t>(text.size())});
  std::ranges::copy(text, pages_.back().get() + page_used_);
  page_used_ += text.size();
  text_bytes_ += text.size();
}

void KeptTexts::Forget(std::uint32_t uid) {
  const KeptText* const place = places_.Find(uid);
  if (place == nullptr) return;
  gone_bytes_ += place->size;
  places_.Erase(uid);
  if (gone_bytes_ > text_bytes_ / 2) *this = KeptTexts();
}

KeptTexts KeptTexts::Share() {
  KeptTexts other;
  other.places_ = places_.Share();
  other.pages_ = pages_;
  // It has no room for more in the last page, which is not its own.
  other.text_bytes_ = text_bytes_;
  other.gone_bytes_ = gone_bytes_;
  return other;
}

}  // namespace store
