// Sharing between accounts: who finds whose mailboxes, and who may send as a team.
// docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/sharing/access_list.h"

namespace gateway {

// An account record of a user, whose key is the address of an account that has granted that user rights at some time.
// It grants nothing itself. It is written before the grant, so that no crash hides a shared mailbox.
struct SharingAccount {
  static constexpr std::string_view kName = "shared/";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend bool operator==(const SharingAccount&, const SharingAccount&) = default;
  friend auto Fields(base::Of<SharingAccount> auto& /*v*/) { return std::tie(); }
};

// A row of the site table, whose key is a domain: its accounts that have granted store::kAnyone rights. It does for all
// users of the domain what SharingAccount does for one. docs/format/accounts.md
struct OpenAccounts {
  static constexpr std::string_view kName = "open-accounts/";
  static constexpr std::uint8_t kRecordVersion = 1;
  // Each costs every user of the domain two calls in a LIST.
  static constexpr std::size_t kOwnersMax = 200;

  std::vector<store::AccountId> owners{};

  friend bool operator==(const OpenAccounts&, const OpenAccounts&) = default;
  friend auto Fields(base::Of<OpenAccounts> auto& v) { return std::tie(v.owners); }
};

// All addresses below are canonical. Each function borrows the client, which outlives the task.

// To be called before `user` is granted a right by `owner`. Errors: kNotFound (no such user), kInvalid.
async::Task<base::Result<>> IntroduceOwner(Client* client, std::string owner, std::string user);

// Runs `change`, which changes the rights of store::kAnyone on the owner's mailboxes, and keeps OpenAccounts in step.
// `grants`: it may add rights. Errors: those of `change`, kInvalid, kLimit.
async::Task<base::Result<>> ChangeRightsOfAnyone(Client* client, store::Account owner, bool grants,
                                                 async::Task<base::Result<>> change);
// Puts the account into the OpenAccounts of `domain`, or takes it out. Errors: kLimit.
async::Task<base::Result<>> SetIsOpen(Client* client, store::AccountId owner, std::string domain, bool is_open);
// Those of a domain, as this node's replica has them.
std::vector<store::AccountId> OpenAccountsOf(const Client& client, std::string_view domain);

// The accounts whose mailboxes the user may have rights on.
async::Task<base::Result<std::vector<store::Account>>> ListSharingAccounts(Client* client, store::AccountId user);
// kNotFound: it is not one of those.
async::Task<base::Result<store::AccountId>> FindSharingAccount(Client* client, store::AccountId user,
                                                               std::string owner);

// What the names of the owner's mailboxes begin with for other users.
std::string PrefixOfShared(const std::string& owner, const store::AccessList& list);
// Mail clients show only subscribed mailboxes. Subscribes the user to those of `folders` that the user may see, and
// unsubscribes from the others. Errors: kNotFound (no such user).
async::Task<base::Result<>> AdjustSubscriptions(Client* client, store::Account owner, std::string user,
                                                std::vector<store::Mailbox> folders);
// Returns the grants that are in force. An account without an access list has an empty one.
async::Task<base::Result<store::AccessList>> ReadAccessList(Client* client, store::AccountId owner);
// Also returns the placeholders of removed users, which decide what must stay hidden.
async::Task<base::Result<store::AccessList>> ReadAccessListWithPlaceholders(Client* client, store::AccountId owner);

// Takes all rights on the owner's mailboxes away from the user.
async::Task<base::Result<>> RevokeRights(Client* client, store::AccountId owner, std::string user);

// Whether the account may have had such a mailbox before, with fewer rights than its parent gives.
enum class MailboxPast : std::uint8_t { kNone, kPossible };
// For mailboxes that an undelete, a restore or an import has just created, before they get mail. It applies
// store::kDeletedMailboxes, and after a possible past it also takes back the rights that the parent has added.
async::Task<base::Result<>> RestrictRecreated(Client* client, store::AccountId owner,
                                              std::vector<store::MailboxId> mailboxes, MailboxPast past);

// Whether `team` is a team account on all of whose mailboxes the user has the right to post.
async::Task<base::Result<bool>> MaySendAsTeam(Client* client, std::string team, std::string user);

}  // namespace gateway
