// SharedMail: the part of the store through which a user reaches the mailboxes of another account, as far as its
// AccessList allows (RFC 4314). docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "store/deleted/deleted_item.h"
#include "store/mail_store.h"
#include "store/sharing/access_list.h"
#include "store/sharing/mailbox_change.h"

namespace store {

struct UserAccess;

// A mailbox as one user sees it: with that user's unseen count, and without a subscription or a special use.
struct SharedMailbox {
  MailboxListing listing;
  Rights rights = 0;
  friend auto Fields(base::Of<SharedMailbox> auto& v) { return std::tie(v.listing, v.rights); }
};

struct SharedMailboxes {
  bool is_team = false;  // See AccessList.
  std::vector<SharedMailbox> mailboxes{};
  friend auto Fields(base::Of<SharedMailboxes> auto& v) { return std::tie(v.is_team, v.mailboxes); }
};

// How much of a SharedMailbox is filled in. Between nodes: never renumber.
enum class MailboxDetail : std::uint8_t {
  kName,    // Name, id and UIDVALIDITY. Any right will do.
  kCounts,  // Also its counters. This needs the right to read, and a scan of the mailbox.
  kUids,    // Also its UIDs.
};
constexpr auto LastOf(MailboxDetail /*any*/) {
  return MailboxDetail::kUids;
}

struct FlagsUpdate {
  FlagsChange change = FlagsChange::kAdd;
  Flags flags;
  std::optional<std::uint64_t> unchanged_since{};  // RFC 7162 §3.1.3.
  friend auto Fields(base::Of<FlagsUpdate> auto& v) { return std::tie(v.change, v.flags, v.unchanged_since); }
};

// For each of some messages, the UID of a copy in another mailbox of the account.
struct KeptCopies {
  MailboxId mailbox;
  std::vector<std::uint32_t> uids;
  friend auto Fields(base::Of<KeptCopies> auto& v) { return std::tie(v.mailbox, v.uids); }
};

struct RightsUpdate {
  std::string user;  // A canonical address, or kAnyone.
  FlagsChange change = FlagsChange::kReplace;
  Rights rights = 0;
  friend auto Fields(base::Of<RightsUpdate> auto& v) { return std::tie(v.user, v.change, v.rights); }
};

// Every call reads the access list anew, so a right that was taken away ends with the call that is running. `user` is
// the caller's canonical address. The calls that say so also take an empty `user`, which stands for the owner.
//
// Thread: the store's shard. Owned by the store (MailStore::shared). Errors: those of MailStore's call of the same
// name; kNotFound also for a mailbox on which the user has no right, as if it did not exist; kDenied if a right is
// missing.
class SharedMail {
 public:
  using Uids = std::vector<std::uint32_t>;
  template <class T = void>
  using Answer = async::Task<base::Result<T>>;

  SharedMail(MailStore* store, MailStore::Engine* engine) : store_(store), engine_(engine) {}

  // ---- Mailboxes (shared_mailboxes.cc) ----
  // Those that the user may look up, with MailboxDetail::kName. Those that the user may read also have UIDNEXT, the
  // highest MODSEQ and the number of messages.
  Answer<SharedMailboxes> List(AccountId account, std::string user);
  Answer<SharedMailbox> Find(AccountId account, std::string user, std::string name, MailboxDetail detail);
  Answer<> Rename(AccountId account, std::string user, std::string from, std::string to);
  // The next four calls also serve the owner.
  Answer<> Create(AccountId account, std::string user, std::string name);
  Answer<> Delete(AccountId account, std::string user, std::string name);
  Answer<std::vector<Grant>> ListGrants(AccountId account, std::string user, std::string name);
  Answer<> ChangeRights(AccountId account, std::string user, std::string name, RightsUpdate update);
  // Also for the owner (mailbox_change.cc). Others need the rights of the calls above, and "x" for the sort order.
  // Errors: also kExists (the name is taken; of kDestroy: the mailbox has a message without \Deleted), kDenied (another
  // mailbox has that use).
  Answer<> Change(AccountId account, std::string user, MailboxChange change);

  // Returns a digest of the state of the account's mailboxes and values: at once if that is not `digest`, else after a
  // change or half a minute. It checks no rights, so it only tells when to read again.
  Answer<std::uint64_t> WaitForChange(AccountId account, std::uint64_t digest);

  // ---- Messages (shared_messages.cc) ----
  Answer<Rights> RightsOn(MailboxId mailbox, std::string user);
  Answer<std::vector<MessageState>> ListStates(MailboxId mailbox, std::string user, std::uint32_t first,
                                               std::uint32_t last, std::uint32_t limit);
  Answer<Uids> ListUids(MailboxId mailbox, std::string user);
  Answer<Usage> DeletedUsage(MailboxId mailbox, std::string user);
  Answer<Changes> ChangesSince(MailboxId mailbox, std::string user, std::uint64_t modseq);
  Answer<std::string> ReadMessage(MailboxId mailbox, std::string user, std::uint32_t uid, std::uint64_t offset,
                                  std::uint64_t size);
  Answer<std::vector<std::optional<std::string>>> ReadMany(MailboxId mailbox, std::string user, Uids uids,
                                                           MailPart part);
  // Changes the flags that the user may change, and is refused only if there is none among them (RFC 4314 §4).
  Answer<FlagsStored> StoreFlags(MailboxId mailbox, std::string user, Uids uids, FlagsUpdate update);
  Answer<Uids> Expunge(MailboxId mailbox, std::string user, Uids uids, bool only_deleted);
  // Expunges those of `uids`, which ascend, whose kept copy is there without \Deleted when the entry is applied. So it
  // never removes the last copy of a message. It also serves the owner.
  Answer<Uids> ExpungeCopies(MailboxId mailbox, std::string user, Uids uids, KeptCopies kept);
  // Within one account. The copies keep all flags, also those that the user may not set in `to`.
  Answer<Copied> Copy(MailboxId from, std::string user, Uids uids, MailboxId to, bool is_move);

  // Several messages enter a mailbox together or not at all: each is staged, which returns a number, and then all are
  // committed, which pairs the numbers with UIDs. What is never committed goes with the deleted mail. Both also serve
  // the owner. Errors: also kOverQuota, and kBusy (a staged message is gone).
  static constexpr std::size_t kCommittedAtOnce = 20'000;
  Answer<std::uint32_t> Stage(MailboxId mailbox, std::string user, StagedMessage message, replog::Body body);
  Answer<Copied> Commit(MailboxId mailbox, std::string user, Uids numbers);

 private:
  using AccessListEdit = std::function<base::Result<>(AccessList& list)>;

  // Returns all rights that the user has.
  Answer<Rights> Require(MailboxId mailbox, std::string user, Rights needed);
  Answer<> RequireOnName(AccountId account, std::string user, std::string name, Rights needed);
  Answer<> RequireToCreate(AccountId account, std::string user, std::string name);
  Answer<> RequireToRename(AccountId account, std::string user, std::string from, std::string to);
  // Checks the rights, runs `act`, and keeps the access list in step.
  Answer<> DeleteBy(Answer<> act, AccountId account, std::string user, std::string name);
  Answer<> ProposeChange(AccountId account, MailboxChange change);
  Answer<UserAccess> ReadAccess(AccountId account, std::string user);
  Answer<> EditAccessList(AccountId account, AccessListEdit edit);
  Answer<> CountUnseen(std::string user, MailboxListing* listing);

  MailStore* store_;
  MailStore::Engine* engine_;
};

// Nothing if `rights` has all that is `needed`; else the error of SharedMail's calls.
base::Result<> CheckRights(Rights rights, Rights needed);

}  // namespace store
