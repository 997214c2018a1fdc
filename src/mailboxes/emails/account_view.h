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
#include "mailboxes/emails/changes.h"
#include "mailboxes/emails/email.h"
#include "mailboxes/mailboxes.h"

namespace mailboxes {

class EmailCache;
class EmailOrder;

// Emails of one folder, oldest first. Valid as long as an Email is. Each call takes logarithmic time.
class DateOrder {
 public:
  DateOrder() = default;
  DateOrder(const EmailOrder* order, store::MailboxId mailbox, const Viewer* viewer);

  std::size_t size() const { return size_; }
  Email At(std::size_t index) const;
  std::optional<std::size_t> IndexOf(const Email& email) const;

 private:
  const EmailOrder* order_ = nullptr;  // Of all folders.
  store::MailboxId mailbox_;
  const Viewer* viewer_ = nullptr;
  std::size_t first_ = 0;
  std::size_t size_ = 0;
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
  // Ends that, and frees the memory. For a caller that refreshes many times.
  void ForgetEarlierMoments() { moments_.erase(moments_.begin(), moments_.end() - 1); }

  Mailboxes* user() const { return user_; }
  const ReachedAccount& account() const;
  const AccountStates& states() const;

  // ---- Folders ----
  // By path, parents first.
  std::span<const ViewedFolder> folders() const;
  // Null: the user knows of none.
  const ViewedFolder* FindFolder(store::MailboxId id) const;
  const ViewedFolder* FindFolder(const store::FolderId& id) const;
  const ViewedFolder* FindFolder(store::SpecialUse use) const;
  const ViewedFolder* FindPath(std::string_view path) const;
  // All 0 unless the folder is readable.
  FolderCounts CountsOf(store::MailboxId id) const;
  // The name that Mailboxes and Destination::Open() take: "Shared/info@example.org/Bills".
  std::string NameOf(std::string_view path) const;
  // Not for a placeholder.
  Folder OpenFolder(const ViewedFolder& folder) const;

  // ---- Emails and threads ----
  std::optional<Email> Find(const store::EmailId& id) const;
  std::optional<Email> Find(store::MailboxId mailbox, std::uint32_t uid) const;
  // Of the copies from that UID on, by UID.
  std::vector<Email> EmailsFrom(store::MailboxId mailbox, std::uint32_t first_uid, std::size_t count_max) const;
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
  // All of them since an earlier states().mailbox_list.
  std::optional<FolderChanges> MailboxListChanges(std::string_view since) const;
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

  const Moment& now() const { return *moments_.back(); }

  EmailCache* cache_;
  Mailboxes* user_;
  store::AccountId account_;
  // Shared with the copies of this view. The last one is the present.
  std::vector<std::shared_ptr<const Moment>> moments_;
};

}  // namespace mailboxes
