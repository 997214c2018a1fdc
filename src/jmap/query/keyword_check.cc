#include "jmap/query/keyword_check.h"

#include <algorithm>
#include <vector>

#include "jmap/email/keywords.h"

namespace jmap {

std::optional<KeywordCheck> KeywordCheck::Of(const mailboxes::AccountView* view, Scope scope,
                                             std::string_view keyword) {
  return FlagOfKeyword(keyword).transform([&](const store::Flags& flag) { return KeywordCheck(view, scope, flag); });
}

bool KeywordCheck::HoldsFor(const mailboxes::Email& email) {
  const auto has_flag = [this](const mailboxes::Email& one) {
    return flag_.keywords.empty() ? one.HasFlag(flag_.system) : one.HasKeyword(flag_.keywords.front());
  };
  if (scope_ == Scope::kEmail) return has_flag(email);
  if (const auto known = threads_.find(email.thread().value()); known != threads_.end()) return known->second;
  const std::vector<mailboxes::Email> thread = view_->EmailsOf(email.thread());
  const bool holds =
      scope_ == Scope::kAllInThread ? std::ranges::all_of(thread, has_flag) : std::ranges::any_of(thread, has_flag);
  // A filter may have hundreds of checks, so each remembers only the threads that it has seen last.
  constexpr std::size_t kThreadsMax = 4096;
  if (threads_.size() == kThreadsMax) threads_.clear();
  if (thread.size() > 1) threads_.emplace(email.thread().value(), holds);
  return holds;
}

}  // namespace jmap
