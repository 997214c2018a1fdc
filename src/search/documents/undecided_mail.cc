#include "search/documents/undecided_mail.h"

#include <algorithm>
#include <iterator>

namespace search {

UndecidedMail::UndecidedMail(std::span<const std::uint32_t> uids, std::size_t count_max) : count_max_(count_max) {
  if (!uids.empty()) ranges_.push_back(uids);
}

void UndecidedMail::Add(const store::DocumentMatches& answer) {
  const std::span<const std::uint32_t> range = ranges_.back();
  ranges_.pop_back();
  const bool lacks_text = answer.waiting > 0 || answer.incomplete > 0;
  if (lacks_text && range.size() > 1) {
    ranges_.push_back(range.subspan(range.size() / 2));
    ranges_.push_back(range.first(range.size() / 2));
    return;
  }
  // A match counts too, because its text may have been extracted only after the caller's own search.
  std::ranges::copy_if(range, std::back_inserter(found_), [&](std::uint32_t uid) {
    const auto has_it = [uid](const auto& matches) { return std::ranges::binary_search(matches, uid); };
    return lacks_text || uid >= answer.scanned_below || std::ranges::any_of(answer.uids, has_it);
  });
}

}  // namespace search
