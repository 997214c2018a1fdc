#include "node/storage/kept_state.h"

#include <utility>

#include "accounts/role.h"
#include "accounts/site.h"
#include "base/log.h"
#include "mail/address.h"
#include "node/accounts/account_service.h"
#include "node/config/first_account.h"
#include "node/node_parts.h"

namespace node {
namespace {

async::Task<base::Result<>> CreateWithPassword(Node::Parts* parts, std::string address, std::string password) {
  auto made = co_await parts->file_worker.Run(
      [authenticator = parts->authenticator.get(), &password] { return authenticator->MakeCredentials(password); });
  CO_RETURN_IF_ERROR(made);
  CO_RETURN_IF_ERROR(*made);
  auto created = co_await parts->mail->CreateAccount(
      address, {.password_hash = std::move((*made)->password_hash), .scram_keys = std::move((*made)->scram_keys)});
  CO_RETURN_IF_ERROR(created);
  base::LogInfo("account_created", {{"account", address}});
  co_return base::Result<>();
}

}  // namespace

async::Task<base::Result<bool>> HasAnyAccount(const Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> accounts, co_await parts->store->ListAccounts("", 1));
  co_return !accounts.empty();
}

async::Task<base::Result<>> MakeFirstAccount(Node::Parts* parts) {
  if (parts->config.first_account_address.empty()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const bool has_account, co_await HasAnyAccount(parts));
  if (has_account) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(FirstAccount first, ReadFirstAccount(parts->config));
  co_return co_await CreateWithPassword(parts, std::move(first.address), std::move(first.password));
}

async::Task<base::Result<>> MakeDevAccounts(Node::Parts* parts) {
  for (const DevAccount& account : parts->config.dev_accounts) {
    auto address = mail::Address::Parse(account.address, {.utf8 = true});
    if (!address) co_return std::move(address).error().In("[[account]] " + account.address);
    const std::string key = address->CanonicalKey();
    auto found = co_await parts->mail->FindAccount(key);
    // In a cluster the node that has it may be missing: the others are served all the same.
    if (!found && found.error().code() == base::Errc::kBusy) continue;
    if (accounts::IsNotFound(found)) {
      CO_RETURN_IF_ERROR(co_await CreateWithPassword(parts, key, account.password));
      found = co_await parts->mail->FindAccount(key);
    }
    CO_RETURN_IF_ERROR(found);
    const std::string row = accounts::KeyOf(found->id);
    if (!account.is_admin || accounts::FindRow<accounts::Role>(parts->mail->site_table(), row)) continue;
    const accounts::Role role{.level = accounts::Level::kAdministrator};
    CO_RETURN_IF_ERROR(co_await parts->mail->ChangeValues(store::kSiteTableAccount, {accounts::PutRow(row, role)}));
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> LoadKeptState(Node::Parts* parts) {
  co_await parts->accounts->CatchUp();
  CO_RETURN_IF_ERROR(co_await parts->signing_keys->Load());
  if (parts->teacher) co_await parts->teacher->Load();
  if (parts->implicit_labels) parts->implicit_labels->Resume();
  CO_RETURN_IF_ERROR(co_await parts->held_mail->Load());
  CO_RETURN_IF_ERROR(co_await parts->forwarding->Load());
  if (parts->known_keeper) co_await parts->known_keeper->Load();
  co_return base::Result<>();
}

}  // namespace node
