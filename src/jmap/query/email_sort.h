// EmailSort: the order of an Email/query (RFC 8621 §4.4.2).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "jmap/query/keyword_check.h"
#include "jmap/query/message_keys.h"

namespace jmap {

// Emails that compare equal are in the order of their ids, which date_order() and snooze_order() may reverse.
// Borrows what the scope does.
class EmailSort {
 public:
  using Direction = mailboxes::AccountView::Direction;

  // Without a comparator, the newest Email comes first. Errors: unsupportedSort, invalidArguments.
  static Outcome<EmailSort> Parse(QueryScope scope, std::span<const Comparator> comparators);

  // If it goes by receivedAt alone, and so by the ids.
  std::optional<Direction> date_order() const;
  // If it goes by snoozedUntil alone.
  std::optional<Direction> snooze_order() const;
  bool is_mutable() const { return is_mutable_; }
  bool uses_threads() const { return uses_threads_; }

  // Takes them oldest first. Errors: the store's, and kBusy.
  async::Task<base::Result<std::vector<mailboxes::Email>>> Sort(std::vector<mailboxes::Email> emails);

 private:
  struct SnoozeTime {};
  struct Criterion {
    std::variant<imap::SortField, KeywordCheck, MessageKey, SnoozeTime> by;
    bool is_ascending = true;
  };

  explicit EmailSort(QueryScope scope) : scope_(scope) {}
  Outcome<> Add(const Comparator& comparator);
  async::Task<base::Result<MessageKeys>> KeysOf(Criterion* criterion, std::span<const mailboxes::Email> emails);
  async::Task<base::Result<MessageKeys>> SnoozeKeysOf(std::span<const mailboxes::Email> emails) const;

  QueryScope scope_;
  std::vector<Criterion> criteria_;  // Never empty.
  bool is_mutable_ = false;
  bool uses_threads_ = false;
};

}  // namespace jmap
