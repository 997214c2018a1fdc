// Mailboxes: the folders that one user can reach, and the rules for them. docs/design/mail-service.md
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/folder.h"
#include "mailboxes/mailbox_metadata.h"
#include "mailboxes/services.h"

namespace mailboxes {

// For a login. An account that is older than the special-use folders gets them now. Errors: those of the store.
async::Task<base::Result<Actor>> FindActor(const Services* services, std::string address);

// Whether a name that begins with `prefix` can be that of a shared folder.
bool MayBeShared(std::string_view prefix);

struct FoundFolder {
  Folder folder;
  store::MailboxListing listing;  // Its mailbox has the name that the user knows it by.
};

struct Quota {
  store::Usage usage;
  store::QuotaLimits limits;
};

// Names are those that the user sees: "Bills" is the user's own folder, and "Other Users/ADDRESS/Bills" and
// "Shared/ADDRESS/Bills" are those of a colleague and of a team (RFC 2342).
//
// Thread: any one. Borrows the services, and outlives its folders. Durability: a change is durable when it has
// succeeded. Errors: those of the store. A folder that the user may not know of is kNotFound, like a missing one, and
// another missing right is kDenied.
class Mailboxes {
 public:
  enum class Reads : std::uint8_t {
    kFromLeader,
    // A follower answers the reads of one request from its replica, after one RPC. Needs BeginRequest().
    kFenced,
  };
  Mailboxes(const Services* services, Actor actor, Reads reads = Reads::kFromLeader);
  Mailboxes(const Mailboxes&) = delete;
  Mailboxes& operator=(const Mailboxes&) = delete;

  const Actor& actor() const { return actor_; }
  // Reads from here on see every change that has been acknowledged by now.
  void BeginRequest() { fence_.BeginCommand(); }

  // ---- Finding folders ----
  async::Task<base::Result<FoundFolder>> Find(std::string name, store::MailboxDetail detail);
  // The user's own folders, and the names that the user has subscribed to.
  async::Task<base::Result<std::vector<store::Mailbox>>> ListOwn();
  // For one of ListOwn() that exists.
  Folder OpenOwn(const store::Mailbox& listed);
  // The folders of others that the user may look up, with MailboxDetail::kName.
  async::Task<base::Result<std::vector<FoundFolder>>> ListShared();
  // Both kinds.
  async::Task<base::Result<std::vector<store::Mailbox>>> ListAll();

  // ---- Changing folders ----
  // The folder inherits the rights on its parent. Errors: also kUnsupported (it cannot have that use).
  async::Task<base::Result<>> Create(std::string name, store::SpecialUse use = store::SpecialUse::kNone);
  // For a rule: see store::MailboxChange::Action::kCreateRestricted.
  async::Task<base::Result<>> CreateRestricted(std::string name);
  // Returns the id that the folder had, or 0 if the name stood for none.
  async::Task<base::Result<store::MailboxId>> Delete(std::string name);
  async::Task<base::Result<>> Rename(std::string from, std::string to);
  async::Task<base::Result<>> Subscribe(std::string name, bool is_subscribed);

  // ---- The user's own account ----
  async::Task<base::Result<Quota>> ReadQuota();
  // Of the folder with that UIDVALIDITY, or with 0 of the account.
  using MetadataEdit = std::function<base::Result<>(std::optional<MailboxMetadata>&)>;
  async::Task<base::Result<std::optional<MailboxMetadata>>> ReadMetadata(std::uint32_t uid_validity);
  async::Task<base::Result<>> EditMetadata(std::uint32_t uid_validity, MetadataEdit edit);

  // Before a folder, or all folders, are looked up whose \Recent is needed. A follower's one RPC then brings both.
  async::Task<void> PrefetchRecent(std::string name, bool claims);
  async::Task<void> PrefetchAllRecent();

 private:
  friend class Destination;
  friend class Folder;
  friend class Snoozes;
  friend class Uploads;
  friend gateway::AccountAccess Reach(Mailboxes* user, store::AccountId account);

  // What a name stands for. The folder need not exist.
  struct Location {
    gateway::AccountAccess account;
    std::string owner;
    std::string prefix;  // "Shared/info@example.org/"; empty for the user's own account.
    std::string name;    // Within the account.
  };
  async::Task<base::Result<Location>> Locate(std::string name);
  async::Task<base::Result<Location>> LocateNew(std::string name);
  FoundFolder Describe(const Location& location, store::SharedMailbox found);

  // For a request whose next call changes the folder. A follower takes the folder from its replica, and the leader
  // checks that together with the change. If ReadFence::TakeWrongGuess() says so afterwards, nothing was changed.
  async::Task<base::Result<FoundFolder>> FindToChange(std::string name);
  async::Task<std::optional<store::Mailbox>> GuessOwn(std::string name);
  async::Task<base::Result<store::MailboxId>> DeleteOnce(std::string name);
  // Whether the volume has space for bytes that the user is about to send.
  base::Result<> AdmitUpload(mffs::Stream stream, std::uint64_t size_bytes) const;

  const Services* services_;
  const Actor actor_;
  gateway::ReadFence fence_;
  gateway::Client client_;
};

}  // namespace mailboxes
