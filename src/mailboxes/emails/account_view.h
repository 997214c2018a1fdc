// AccountView: the Emails, threads and folders of one account at one moment, as one user may see them.
// docs/design/jmap.md, "The view of an account"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/emails/account_folders.h"
#include "mailboxes/emails/email.h"
#include "mailboxes/mailboxes.h"

namespace mailboxes {

class EmailCache;
struct EmailOrder;

// RFC 8621 §2.
struct FolderCounts {
  std::uint32_t emails = 0;
  std::uint32_t unread_emails = 0;
  std::uint32_t threads = 0;
  std::uint32_t unread_threads = 0;
  friend bool operator==(const FolderCounts&, const FolderCounts&) = default;
};

// Emails of one folder, oldest first. Valid as long as an Email is. Each call takes logarithmic time.
class DateOrder {
 public:
  DateOrder(const EmailOrder* order, const Viewer* viewer) : order_(order), viewer_(viewer) {}

  std::size_t size() const;
  Email At(std::size_t index) const;
  std::optional<std::size_t> IndexOf(const Email& email) const;

 private:
  const EmailOrder* order_;  // Null: empty.
  const Viewer* viewer_;
};

// RFC 8620 §5.2. Each id is named once. What was created and destroyed in between is not named.
template <class Id>
struct ObjectChanges {
  std::vector<Id> created{};
  std::vector<Id> updated{};
  std::vector<Id> destroyed{};
  std::string new_state{};
  bool has_more = false;
};

struct FolderChanges : ObjectChanges<store::MailboxId> {
  bool has_only_counts = false;  // No other property of the updated folders has changed.
};

// An Email that the user could see at an earlier state or can see now, and whose flags or folders may have changed.
struct ChangedEmail {
  store::EmailId id;
  store::ThreadId thread;
  std::vector<store::MailboxId> mailboxes_before;  // Empty: the user did not have it.
  std::optional<Email> now;                        // Nothing: it is gone.
};

// A value that is cheap to copy. Only Refresh() changes it, so it can be read across co_await. It answers from memory,
// and names nothing that lies only in folders which the user cannot read. Bytes are read and changes are made through
// OpenFolder() and Destination, where the store checks the rights again.
//
// Thread: that of the Mailboxes. Borrows it and the cache.
class AccountView {
 public:
  // Sees every change that has been acknowledged by now. Errors: kNotFound (no such account, or the user may look up
  // none of its folders), and those of the store, also while it is still indexing the account.
  static async::Task<base::Result<AccountView>> Open(EmailCache* cache, Mailboxes* user, store::AccountId account);
  // After a change. What earlier calls have returned stays valid, and shows the earlier moment.
  async::Task<base::Result<>> Refresh();

  Mailboxes* user() const { return user_; }
  const ReachedAccount& account() const;
  const AccountStates& states() const;

  // ---- Folders ----
  // By path, parents first.
  std::span<const ViewedFolder> folders() const;
  // Null: the user knows of none.
  const ViewedFolder* FindFolder(store::MailboxId id) const;
  const ViewedFolder* FindFolder(store::SpecialUse use) const;
  // All 0 unless the folder is readable.
  FolderCounts CountsOf(store::MailboxId id) const;
  // The name that Mailboxes and Destination::Open() take: "Shared/info@example.org/Bills".
  std::string NameOf(std::string_view path) const;
  // Not for a placeholder.
  Folder OpenFolder(const ViewedFolder& folder) const;

  // ---- Emails and threads ----
  std::optional<Email> Find(const store::EmailId& id) const;
  std::optional<Email> Find(store::MailboxId mailbox, std::uint32_t uid) const;
  // Oldest first. Empty: the user knows of no such thread.
  std::vector<Email> EmailsOf(store::ThreadId thread) const;
  std::size_t email_count() const;
  std::size_t thread_count() const;

  // Both are empty unless the folder is readable.
  DateOrder EmailsIn(store::MailboxId id) const;
  // For each thread, the newest of its Emails in the folder.
  DateOrder ThreadsIn(store::MailboxId id) const;

  // Calls `visit` by date until it returns false, and lets other tasks run in between. Without a folder: for all
  // Emails. The view outlives the task.
  enum class Direction : std::uint8_t { kOldestFirst, kNewestFirst };
  async::Task<void> ForEach(std::optional<store::MailboxId> folder, Direction direction,
                            std::function<bool(const Email&)> visit) const;

  // ---- Changes. Nothing: they cannot be calculated from that state. The view outlives the tasks. ----
  // With more than `changes_max`, which is positive, the result leads to an intermediate state.
  async::Task<std::optional<ObjectChanges<store::EmailId>>> EmailChanges(std::string since,
                                                                         std::size_t changes_max) const;
  async::Task<std::optional<ObjectChanges<store::ThreadId>>> ThreadChanges(std::string since,
                                                                           std::size_t changes_max) const;
  async::Task<std::optional<FolderChanges>> MailboxChanges(std::string since, std::size_t changes_max) const;
  // All of them since an earlier states().email, in time proportional to their number.
  async::Task<std::optional<std::vector<ChangedEmail>>> ChangedEmails(std::string since) const;

  // For ifInState, before the changes: of all callers with one state, at most one succeeds. The view is refreshed.
  // Errors: kExists (the state is another one by now), and those of Open().
  enum class StateType : std::uint8_t { kMailbox, kEmail };
  async::Task<base::Result<>> Advance(StateType type, std::string state);

 private:
  struct Moment;

  AccountView(EmailCache* cache, Mailboxes* user, store::AccountId account)
      : cache_(cache), user_(user), account_(account) {}

  EmailCache* cache_;
  Mailboxes* user_;
  store::AccountId account_;
  // Shared with the copies of this view. The last one is the present.
  std::vector<std::shared_ptr<const Moment>> moments_;
};

}  // namespace mailboxes
