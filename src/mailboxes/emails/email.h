// Email: the copies of one message in the folders that one user can read. docs/design/jmap.md
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "store/emails/email_ids.h"
#include "store/types.h"

namespace mailboxes {

struct CachedEmail;
struct Viewer;

// One message row of an Email.
struct EmailCopy {
  store::MailboxId mailbox;
  std::uint32_t uid = 0;
  store::Flags flags;  // As the user sees them.
};

// Two pointers into an AccountView, valid as long as that view or a copy of it lives. It does not change when the view
// is refreshed. Copies with \Deleted and those in folders that the user cannot read do not count.
class Email {
 public:
  Email(const CachedEmail* email, const Viewer* viewer) : email_(email), viewer_(viewer) {}

  // Ids ascend with received_at().
  const store::EmailId& id() const;
  store::ThreadId thread() const;
  base::WallTime received_at() const;
  std::uint64_t size_bytes() const;

  // These three allocate nothing. \Seen is the user's own, and needs all copies; any other flag needs one.
  bool IsIn(store::MailboxId mailbox) const;
  bool HasFlag(std::uint8_t system_flag) const;
  bool HasKeyword(std::string_view keyword) const;  // An IMAP keyword, in any case.

  store::Flags flags() const;                       // By the same rules.
  std::vector<store::MailboxId> mailboxes() const;  // Each once; never empty.
  std::vector<EmailCopy> copies() const;            // Never empty.

 private:
  const CachedEmail* email_;
  const Viewer* viewer_;
};

}  // namespace mailboxes
