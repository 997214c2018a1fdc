#include "gateway/sharing.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "gateway/account_records.h"
#include "mail/address/address_domain.h"
#include "mail/address/removed_address.h"
#include "mail/shared_names.h"

namespace gateway {
namespace {

template <class T>
bool IsNotFound(const base::Result<T>& result) {
  return !result.has_value() && result.error().code() == base::Errc::kNotFound;
}

base::Result<> CheckMayShare(std::string_view owner) {
  if (!owner.contains('/')) return {};
  return base::Error(base::Errc::kInvalid, "an account whose address contains a slash cannot share mailboxes");
}

// Those of the user's domain, without the user.
async::Task<base::Result<std::vector<store::AccountId>>> OpenAccountsFor(Client* client, store::AccountId user) {
  if (!client->site_table().MayHave(OpenAccounts::kName)) co_return std::vector<store::AccountId>();
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await client->FindAccount(user));
  std::vector<store::AccountId> owners = OpenAccountsOf(*client, mail::DomainOf(account.address));
  std::erase(owners, user);
  co_return owners;
}

// Whether the account has a grant to anyone, as OpenAccounts then says too.
async::Task<base::Result<bool>> RecordIfOpen(Client* client, const store::Account* owner) {
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await ReadAccessList(client, owner->id));
  const bool is_open = list.HasGrantToAnyone();
  CO_RETURN_IF_ERROR(co_await SetIsOpen(client, owner->id, std::string(mail::DomainOf(owner->address)), is_open));
  co_return is_open;
}

}  // namespace

async::Task<base::Result<>> IntroduceOwner(Client* client, std::string owner, std::string user) {
  if (user == owner) co_return base::Error(base::Errc::kInvalid, "the owner of a mailbox always has all rights");
  CO_RETURN_IF_ERROR(CheckMayShare(owner));
  const base::Result<store::Account> account = co_await client->FindAccount(user);
  if (IsNotFound(account) || mail::IsRemovedAddress(user))
    co_return base::Error(base::Errc::kNotFound, "there is no account " + user);
  if (!account.has_value()) co_return base::Error(account.error());
  co_return co_await UpdateRecord<SharingAccount>(client, account->id, std::move(owner),
                                                  [](std::optional<SharingAccount>& record) {
                                                    record.emplace();
                                                    return base::Result<>();
                                                  });
}

async::Task<base::Result<>> ChangeRightsOfAnyone(Client* client, store::Account owner, bool grants,
                                                 async::Task<base::Result<>> change) {
  if (grants) {
    CO_RETURN_IF_ERROR(CheckMayShare(owner.address));
    CO_RETURN_IF_ERROR(co_await SetIsOpen(client, owner.id, std::string(mail::DomainOf(owner.address)), true));
  }
  CO_RETURN_IF_ERROR(co_await std::move(change));
  ASSIGN_OR_CO_RETURN(const bool is_open, co_await RecordIfOpen(client, &owner));
  // Another session may have granted a right, and found the account in the row just before it was taken out.
  if (!is_open) CO_RETURN_IF_ERROR(co_await RecordIfOpen(client, &owner));
  co_return base::Result<>();
}

async::Task<base::Result<>> SetIsOpen(Client* client, store::AccountId owner, std::string domain, bool is_open) {
  const auto edit = [owner, is_open](std::optional<OpenAccounts>& row) -> base::Result<> {
    if (!row) row.emplace();
    if (!is_open) std::erase(row->owners, owner);
    if (is_open && std::ranges::count(row->owners, owner) == 0) row->owners.push_back(owner);
    if (row->owners.size() > OpenAccounts::kOwnersMax) {
      return base::Error(base::Errc::kLimit, "at most " + std::to_string(OpenAccounts::kOwnersMax) +
                                                 " accounts of a domain can share with anyone; name the users instead");
    }
    if (row->owners.empty()) row.reset();
    return {};
  };
  return UpdateRecord<OpenAccounts>(client, store::kSiteTableAccount, std::move(domain), edit);
}

std::vector<store::AccountId> OpenAccountsOf(const Client& client, std::string_view domain) {
  const std::optional<std::string> bytes = client.site_table().Find(OpenAccounts::kName, domain);
  if (!bytes) return {};
  const auto row = base::DecodeRecord<OpenAccounts>(*bytes);
  return row ? row->record.owners : std::vector<store::AccountId>();
}

async::Task<base::Result<std::vector<store::Account>>> ListSharingAccounts(Client* client, store::AccountId user) {
  ASSIGN_OR_CO_RETURN(const auto records, co_await ListRecords<SharingAccount>(client, user));
  std::vector<store::Account> accounts;
  for (const auto& [owner, record] : records) {
    base::Result<store::Account> account = co_await client->FindAccount(owner);
    if (IsNotFound(account)) continue;
    if (!account.has_value()) co_return std::move(account).error();
    accounts.push_back(*std::move(account));
  }
  ASSIGN_OR_CO_RETURN(const auto open, co_await OpenAccountsFor(client, user));
  for (const store::AccountId owner : open) {
    if (std::ranges::count(accounts, owner, &store::Account::id) > 0) continue;
    base::Result<store::Account> account = co_await client->FindAccount(owner);
    if (IsNotFound(account)) continue;
    if (!account.has_value()) co_return std::move(account).error();
    accounts.push_back(*std::move(account));
  }
  co_return accounts;
}

async::Task<base::Result<store::AccountId>> FindSharingAccount(Client* client, store::AccountId user,
                                                               std::string owner) {
  ASSIGN_OR_CO_RETURN(const auto record, co_await ReadRecord<SharingAccount>(client, user, owner));
  if (record.has_value()) {
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await client->FindAccount(std::move(owner)));
    co_return account.id;
  }
  ASSIGN_OR_CO_RETURN(const auto open, co_await OpenAccountsFor(client, user));
  if (!open.empty()) {
    const base::Result<store::Account> account = co_await client->FindAccount(std::move(owner));
    if (!IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account && std::ranges::count(open, account->id) > 0) co_return account->id;
  }
  co_return base::Error(base::Errc::kNotFound, "there is no such mailbox");
}

std::string PrefixOfShared(const std::string& owner, const store::AccessList& list) {
  return std::string(list.is_team ? mail::kTeamsPrefix : mail::kOtherUsersPrefix) + owner + '/';
}

async::Task<base::Result<>> AdjustSubscriptions(Client* client, store::Account owner, std::string user,
                                                std::vector<store::Mailbox> folders) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await client->FindAccount(user));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await ReadAccessList(client, owner.id));
  for (const store::Mailbox& folder : folders) {
    if (!folder.exists) continue;
    const bool is_shown = store::HasAll(list.RightsOf(user, folder.uid_validity), store::right::kLookup);
    CO_RETURN_IF_ERROR(
        co_await client->Subscribe(account.id, PrefixOfShared(owner.address, list) + folder.name, is_shown));
  }
  co_return base::Result<>();
}

async::Task<base::Result<store::AccessList>> ReadAccessList(Client* client, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(store::AccessList list, co_await ReadAccessListWithPlaceholders(client, owner));
  std::erase_if(list.grants, [](const store::Grant& grant) { return mail::IsRemovedAddress(grant.user); });
  co_return list;
}

async::Task<base::Result<store::AccessList>> ReadAccessListWithPlaceholders(Client* client, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(const auto list, co_await ReadRecord<store::AccessList>(client, owner));
  co_return list.value_or(store::AccessList());
}

async::Task<base::Result<>> RevokeRights(Client* client, store::AccountId owner, std::string user) {
  return UpdateRecord<store::AccessList>(
      client, owner, {}, [user = std::move(user)](std::optional<store::AccessList>& list) {
        if (list.has_value())
          std::erase_if(list->grants, [&user](const store::Grant& grant) { return grant.user == user; });
        return base::Result<>();
      });
}

async::Task<base::Result<>> RestrictRecreated(Client* client, store::AccountId owner,
                                              std::vector<store::MailboxId> mailboxes, MailboxPast past) {
  for (const store::MailboxId id : mailboxes) {
    ASSIGN_OR_CO_RETURN(const store::Mailbox mailbox, co_await client->MailboxState(id));
    const auto edit = [past, which = mailbox.uid_validity](std::optional<store::AccessList>& list) -> base::Result<> {
      if (!list.has_value()) return {};
      if (past == MailboxPast::kPossible) RETURN_IF_ERROR(list->DropAddedRights(which));
      return list->ApplyKeptRestrictions(which);
    };
    CO_RETURN_IF_ERROR(co_await UpdateRecord<store::AccessList>(client, owner, {}, edit));
  }
  co_return base::Result<>();
}

async::Task<base::Result<bool>> MaySendAsTeam(Client* client, std::string team, std::string user) {
  const base::Result<store::Account> account = co_await client->FindAccount(std::move(team));
  if (IsNotFound(account)) co_return false;
  if (!account.has_value()) co_return base::Error(account.error());
  ASSIGN_OR_CO_RETURN(const auto list, co_await ReadRecord<store::AccessList>(client, account->id));
  if (!list.has_value() || !list->is_team) co_return false;
  co_return store::HasAll(list->RightsOf(user, store::kAllMailboxes), store::right::kPost);
}

}  // namespace gateway
