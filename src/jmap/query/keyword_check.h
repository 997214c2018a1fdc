// KeywordCheck: whether an Email, or its thread, has a keyword. For filters and sorts.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>

#include "mailboxes/emails/account_view.h"

namespace jmap {

// Thread: one at a time. Borrows the view.
class KeywordCheck {
 public:
  enum class Scope : std::uint8_t { kEmail, kAllInThread, kSomeInThread };

  // Nothing: it is no valid keyword.
  static std::optional<KeywordCheck> Of(const mailboxes::AccountView* view, Scope scope, std::string_view keyword);

  bool is_of_thread() const { return scope_ != Scope::kEmail; }
  bool HoldsFor(const mailboxes::Email& email);

 private:
  KeywordCheck(const mailboxes::AccountView* view, Scope scope, store::Flags flag)
      : view_(view), scope_(scope), flag_(std::move(flag)) {}

  const mailboxes::AccountView* view_;
  Scope scope_;
  store::Flags flag_;
  boost::unordered_flat_map<std::uint64_t, bool> threads_;  // A long thread would otherwise take quadratic time.
};

}  // namespace jmap
