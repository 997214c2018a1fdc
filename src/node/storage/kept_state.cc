#include "node/storage/kept_state.h"

#include <string>
#include <string_view>
#include <utility>

#include "accounts/login/password_rules.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "accounts/site.h"
#include "base/log.h"
#include "mail/address/address.h"
#include "node/accounts/account_service.h"
#include "node/config/first_account.h"
#include "node/node_parts.h"

namespace node {
namespace {

// The first account's password hash until it has its role. No password fits it.
constexpr std::string_view kUnfinishedFirstAccount = "!first-account";

async::Task<base::Result<store::Credentials>> CredentialsOfPassword(Node::Parts* parts, std::string password) {
  auto made = co_await parts->file_worker.Run(
      [authenticator = parts->authenticator.get(), &password] { return authenticator->MakeCredentials(password); });
  CO_RETURN_IF_ERROR(made);
  CO_RETURN_IF_ERROR(*made);
  co_return store::Credentials{.password_hash = std::move((*made)->password_hash),
                               .scram_keys = std::move((*made)->scram_keys)};
}

async::Task<base::Result<>> CreateAtStart(Node::Parts* parts, std::string address, store::Credentials credentials) {
  CO_RETURN_IF_ERROR(co_await parts->mail->CreateAccount(address, std::move(credentials)));
  base::LogInfo("account_created", {{"account", address}});
  co_return base::Result<>();
}

async::Task<bool> IsFirstAccountUnfinished(Node::Parts* parts) {
  const base::Result<std::string> address = FirstAddressOf(parts->config);
  if (!address) co_return false;
  const base::Result<store::Credentials> stored = co_await parts->mail->FindCredentials(*address);
  co_return stored && stored->password_hash == kUnfinishedFirstAccount;
}

// Gives a development site without a policy one that allows passwords such as those of its [[account]] tables.
async::Task<base::Result<>> SetDevPolicy(Node::Parts* parts) {
  const std::string key(accounts::PolicyRow::kSiteKey);
  if (parts->mail->site_table().Find(accounts::PolicyRow::kName, key)) co_return base::Result<>();
  // This node's replica may be behind.
  const auto stored = co_await accounts::ReadRow<accounts::PolicyRow>(parts->mail.get(), key);
  if (stored ? stored->has_value() : stored.error().code() == base::Errc::kBusy) co_return base::Result<>();
  CO_RETURN_IF_ERROR(stored);
  std::vector row{accounts::PutRow(key, accounts::UnrestrictedPolicy())};
  CO_RETURN_IF_ERROR(co_await parts->mail->ChangeValues(store::kSiteTableAccount, std::move(row)));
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
  if (has_account && !co_await IsFirstAccountUnfinished(parts)) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(FirstAccount first, ReadFirstAccount(parts->config));
  ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await CredentialsOfPassword(parts, first.password));
  if (!has_account) {
    CO_RETURN_IF_ERROR(co_await CreateAtStart(
        parts, first.address, {.password_hash = std::string(kUnfinishedFirstAccount), .scram_keys = {}}));
  }
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->mail->FindAccount(first.address));
  std::vector<store::ValueChange> rows{
      accounts::PutRow(accounts::KeyOf(account.id), accounts::Role{.level = accounts::Level::kAdministrator})};
  CO_RETURN_IF_ERROR(co_await parts->mail->ChangeValues(store::kSiteTableAccount, std::move(rows)));
  CO_RETURN_IF_ERROR(co_await parts->mail->SetCredentials(first.address, std::move(credentials)));
  // It is not refused, because a container that does not start tells its operator less than this line.
  if (const base::Result<> checked =
          co_await accounts::CheckPasswordOfAccount(parts->mail.get(), account, first.password);
      !checked) {
    base::LogWarning("first_password_weak", {{"account", account.address},
                                             {"why", checked.error().message()},
                                             {"do", "change it in the console, or with `posthorn user passwd`"}});
  }
  co_return base::Result<>();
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
      ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await CredentialsOfPassword(parts, account.password));
      CO_RETURN_IF_ERROR(co_await CreateAtStart(parts, key, std::move(credentials)));
      found = co_await parts->mail->FindAccount(key);
    }
    CO_RETURN_IF_ERROR(found);
    const std::string row = accounts::KeyOf(found->id);
    if (!account.is_admin || accounts::FindRow<accounts::Role>(parts->mail->site_table(), row)) continue;
    const accounts::Role role{.level = accounts::Level::kAdministrator};
    CO_RETURN_IF_ERROR(co_await parts->mail->ChangeValues(store::kSiteTableAccount, {accounts::PutRow(row, role)}));
  }
  if (!parts->config.dev_accounts.empty()) CO_RETURN_IF_ERROR(co_await SetDevPolicy(parts));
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
