// EqualMails: finds the mails of a source that a mailbox has already, whatever has brought them.
// docs/design/accounts.md, "Migration"
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "transfer/stored_account.h"
#include "transfer/uid_set.h"

namespace transfer {

// What two equal mails have in common: the bytes as they are stored here, without the end of the last line, which files
// add.
std::string ComparableText(std::string_view bytes);
// Some sources keep no more of a date: IMAP, mbox files, and file systems that a backup was on.
std::int64_t WholeSecondsOf(std::int64_t date_us);

// Each mail here stands for at most one of the source, so two equal ones there stay two. It is read only if its size
// fits, and only once.
//
// Thread: one; calls block. Borrows the account, and `taken`: the UIDs that stand for a mail already, to which it and
// others add. Memory: about 80 bytes for each other mail. Errors: those of the account.
class EqualMails {
 public:
  // Mail that arrives later is not found.
  static base::Result<EqualMails> List(StoredAccount* account, store::MailboxId mailbox, UidSet* taken);

  bool empty() const { return unread_.empty() && read_.empty(); }
  // Takes a mail with this content, if there is one. The date only says where to look first.
  base::Result<bool> Take(std::string_view bytes, std::int64_t date_us);
  // An estimate that reads nothing: it takes a mail of this size and date.
  bool TakeLikely(std::uint64_t size_bytes, std::int64_t date_us);

 private:
  using Sha256 = std::array<std::uint8_t, 32>;
  struct Place {
    std::uint32_t uid = 0;
    std::uint32_t gap = 0;  // No mail has a UID from this one up to its own. Taking those too keeps ranges whole.
    friend auto operator<=>(const Place&, const Place&) = default;
  };
  struct Unread {
    std::uint64_t size_bytes = 0;
    std::int64_t second = 0;
    Place place{};
    friend auto operator<=>(const Unread&, const Unread&) = default;
  };

  EqualMails(StoredAccount* account, store::MailboxId mailbox, UidSet* taken)
      : account_(account), mailbox_(mailbox), taken_(taken) {}

  // Reads the mails of that size, and of that second if one is given, until one has the digest.
  base::Result<bool> TakeUnread(const Sha256& wanted, std::uint64_t size_bytes, std::optional<std::int64_t> second);
  base::Result<std::optional<Sha256>> ReadDigest(std::uint32_t uid);
  bool TakeIfFree(Place place);

  StoredAccount* account_;
  store::MailboxId mailbox_;
  UidSet* taken_;
  std::set<Unread> unread_;
  std::multimap<Sha256, Place> read_;
};

}  // namespace transfer
