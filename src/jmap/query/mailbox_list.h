// MailboxList: the list of one mailbox by receivedAt or by snoozedUntil. docs/design/jmap.md, "Queries"
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "mailboxes/emails/account_view.h"

namespace jmap {

// The view's order by date, in which a few Emails may stand at another time. It is oldest first, and Emails of the same
// second are in the order of their ids. If threads are collapsed it has the last Email of each.
//
// Thread: that of the view, which it borrows. At() and IndexOf() are logarithmic in the size of the mailbox.
class MailboxList {
 public:
  using Times = std::map<store::EmailId, base::WallTime>;

  // Takes logarithmic time for each of `times`, which may name Emails of any mailbox.
  MailboxList(const mailboxes::AccountView& view, store::MailboxId mailbox, bool collapses_threads, const Times& times);

  std::size_t size() const { return by_date_.size(); }
  mailboxes::Email At(std::size_t index) const;
  std::optional<std::size_t> IndexOf(const mailboxes::Email& email) const;

 private:
  using Key = std::pair<std::chrono::sys_seconds, store::EmailId>;
  struct Displaced {
    Key key;
    mailboxes::Email email;
    std::size_t index = 0;
  };

  static Key KeyOf(const mailboxes::Email& email, const Times& times);
  // Of these Emails, by_date_ has the last. The one with the greatest key takes over from it.
  void Displace(const std::vector<mailboxes::Email>& emails, const Times& times);
  // Of the Emails of by_date_ that stay in their places, how many lie before that index, or have a smaller key.
  std::size_t CountStayingBefore(std::size_t index) const;
  std::size_t CountStayingBelow(const Key& key) const;

  mailboxes::DateOrder by_date_;
  std::vector<std::size_t> vacated_;  // Indexes into by_date_, ascending. There is one for each of displaced_.
  std::vector<Displaced> displaced_;  // By key.
};

}  // namespace jmap
