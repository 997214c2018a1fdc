// VisibleFolders: applies one user's rights to the folders of an account, and derives that user's states from them.
// docs/design/jmap.md, "States and changes"
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/emails/account_folders.h"
#include "mailboxes/emails/state.h"
#include "mailboxes/emails/viewer.h"
#include "store/emails/email_types.h"
#include "store/sharing/user_access.h"

namespace mailboxes {

// What the change log says of an account, but for its Emails. A value; its copies share the two lists.
struct AccountSummary {
  // Takes what the page has of it.
  void Apply(store::LogPage* page);
  store::UserAccess AccessOf(const Actor& user) const;
  // Errors: kNotFound, as for an account that does not exist.
  base::Result<> CheckIsReachedBy(const Actor& user) const;
  std::uint64_t size_bytes() const;

  store::LogCursor cursor{};
  store::AccountId id{};
  std::string address{};
  std::shared_ptr<const std::vector<store::LoggedFolder>> folders{};  // By name, so tombstones come first.
  std::uint64_t folders_forgotten = 0;
  std::shared_ptr<const store::AccessList> access{};
};

// A value that never changes.
class VisibleFolders {
 public:
  // When a folder that the user may know of was created, changed and destroyed.
  struct History {
    store::FolderId id;
    std::uint64_t created = 0;
    std::uint64_t changed = 0;
    bool is_destroyed = false;

    bool ExistedAt(std::uint64_t number) const { return created <= number && (!is_destroyed || number < changed); }
  };

  // The names that the user has subscribed to in the accounts of others. It is empty for the user's own account.
  using Subscriptions = std::vector<std::string>;
  static async::Task<base::Result<Subscriptions>> ReadSubscriptions(Mailboxes* user, store::AccountId account);

  VisibleFolders(AccountSummary summary, const Actor& user, const Subscriptions& subscriptions);

  const AccountSummary& summary() const { return summary_; }
  const ReachedAccount& account() const { return account_; }
  const Viewer& viewer() const { return viewer_; }
  // Of the names by which the user reaches the folders.
  const std::string& prefix() const { return prefix_; }

  // By path.
  std::span<const ViewedFolder> all() const { return folders_; }
  const ViewedFolder* Find(std::string_view path) const;
  const ViewedFolder* Find(store::MailboxId id) const;
  const ViewedFolder* Find(const store::FolderId& id) const;
  // Of all(), in its order, and then of the owner's deleted folders.
  std::span<const History> histories() const { return histories_; }

  const AccountStates& states() const { return states_; }
  const StateKey& state_key() const { return state_key_; }
  // The last change of that type that the user can see.
  std::uint64_t LastNumberOf(StateKind kind) const { return last_numbers_[static_cast<std::size_t>(kind)]; }
  State StateAt(StateKind kind, std::uint64_t number) const;
  // Nothing: it is no state of this user, era and set of folders, or what has happened since is forgotten.
  std::optional<State> Recognize(StateKind kind, std::string_view text) const;

 private:
  using Position = std::pair<store::FolderId, std::size_t>;  // In folders_.

  void ShowAll();
  void ShowShared(const store::UserAccess& access, const Subscriptions& subscriptions);
  void Add(const store::LoggedFolder& logged, store::Rights rights);
  void NoteMailOf(const store::LoggedFolder& logged);
  void AddPlaceholders();
  void Raise(StateKind kind, std::uint64_t number);

  AccountSummary summary_;
  ReachedAccount account_;
  Viewer viewer_;
  std::string prefix_;
  std::vector<ViewedFolder> folders_;
  std::vector<History> histories_;
  std::vector<Position> by_id_;
  std::array<std::uint64_t, kStateKinds> last_numbers_{};
  std::uint64_t mail_forgotten_ = 0;
  StateKey state_key_;
  AccountStates states_;
};

// `rights` are all that the user has on any folder that the user may look up.
ReachedAccount DescribeSharedAccount(store::AccountId id, std::string address, const store::UserAccess& access,
                                     store::Rights rights);

}  // namespace mailboxes
