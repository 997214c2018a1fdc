// AccountFolders: the folders of one account that one user may know of, and that user's states of the account.
// docs/design/jmap.md, "The view of an account"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/mailboxes.h"
#include "store/emails/email_ids.h"
#include "store/sharing/rights.h"
#include "store/types.h"

namespace mailboxes {

// An account in which a user may look up at least one folder.
struct ReachedAccount {
  enum class Kind : std::uint8_t { kOwn, kColleague, kTeam };

  store::AccountId id;
  std::string address;
  Kind kind = Kind::kOwn;
  bool is_read_only = false;  // No folder gives the user a right to change anything.
  bool may_create_at_top = true;
};

// The user's own account first. It enables none of them. Errors: those of the store.
async::Task<base::Result<std::vector<ReachedAccount>>> ListReachedAccounts(Mailboxes* user);

struct ViewedFolder {
  store::MailboxId id;  // 0 in a placeholder.
  store::FolderId object_id;
  std::optional<store::FolderId> parent{};
  std::string path;  // Within its account: "Bills/2026".
  store::SpecialUse use = store::SpecialUse::kNone;
  store::Rights rights = 0;
  std::uint32_t uid_validity = 0;
  std::uint32_t sort_order = 0;
  bool is_subscribed = false;  // By this user.
  // It stands for a parent that is only a name (\Noselect) or that is hidden from the user. It has no mail.
  bool is_placeholder = false;

  // The last level of the path.
  std::string_view name() const { return std::string_view(path).substr(path.rfind('/') + 1); }
  bool is_inbox() const { return path == "INBOX"; }
  bool is_readable() const { return store::HasAll(rights, store::right::kLookup | store::right::kRead); }
};

// RFC 8621 §2.
struct FolderCounts {
  std::uint32_t emails = 0;
  std::uint32_t unread_emails = 0;
  std::uint32_t threads = 0;
  std::uint32_t unread_threads = 0;
  friend bool operator==(const FolderCounts&, const FolderCounts&) = default;
};

// The same at every node. A change in a folder that the user cannot read moves none of them.
struct AccountStates {
  std::string mailbox;
  std::string mailbox_list;  // Without the counts.
  std::string thread;
  std::string email;
  std::string email_delivery;  // Moves only when a new Email arrives (RFC 8621 §1.5).
  friend bool operator==(const AccountStates&, const AccountStates&) = default;
};

// What AccountView::states() would be, without the account's cache. Errors: as of AccountView::Open().
async::Task<base::Result<AccountStates>> ReadAccountStates(Mailboxes* user, store::AccountId account);

}  // namespace mailboxes
