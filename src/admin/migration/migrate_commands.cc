// The commands that start, repeat and end migrations. They only change an account's row, and the coordinator does what
// the row says. docs/reference/migration.md
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/import/migration_row.h"
#include "accounts/login/login_state.h"
#include "admin/migration/migrate_parts.h"
#include "admin/migration/migration_json.h"
#include "admin/migration/usual_login.h"
#include "admin/operations/migration.h"
#include "gateway/sharing.h"
#include "migration/collection_progress.h"
#include "migration/folder_progress.h"

namespace admin {
namespace {

using accounts::Migration;
using base::Errc;
using base::Error;
using base::Result;
using MigrationState = Migration::State;

// Whether its login is known to name the right mailbox: by that user's password, or by an administrator's word.
bool IsLoginProven(const Migration& row) {
  return row.first_login != base::WallTime();
}

bool IsOnlyChecked(const Migration& row) {
  return row.state == MigrationState::kChecking || row.state == MigrationState::kChecked;
}

// Its round is a new one also if an earlier migration of the account has left its folders' records.
async::Task<Result<Migration>> NewMigration(gateway::Client* mail, store::AccountId account, std::string login) {
  ASSIGN_OR_CO_RETURN(const auto folders, co_await gateway::ListRecords<migration::FolderProgress>(mail, account));
  Migration row{.account = account, .login = std::move(login)};
  for (const auto& [key, folder] : folders) row.round = std::max(row.round, folder.round + 1);
  ASSIGN_OR_CO_RETURN(const auto others, co_await gateway::ListRecords<migration::CollectionProgress>(mail, account));
  for (const auto& [key, collection] : others) row.round = std::max(row.round, collection.round + 1);
  co_return row;
}

// Changes the row of the account as one step, and returns it. No rename or removal comes in between.
Answer EditMigration(const MigrateParts* parts, std::string address, store::RecordEdit<Migration> edit) {
  const async::TaskLock::Held held = co_await parts->accounts->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await parts->accounts->users->FindAccount(address));
  Migration edited;
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Migration>(parts->accounts->site, address,
                                                             [&](std::optional<Migration>& row) -> Result<> {
                                                               RETURN_IF_ERROR(edit(row));
                                                               edited = row.value_or(Migration());
                                                               return {};
                                                             }));
  parts->migrator->Wake();
  co_return MigrationJson(address, edited, parts->now());
}

async::Task<Result<store::Account>> FindOrAddAccount(const AccountParts* parts, op::ScopedAddress address) {
  Result<store::Account> account = co_await parts->users->FindNamedAccount(address);
  if (accounts::IsNotFound(account)) account = co_await parts->users->AddWithoutPassword(std::move(address), false);
  co_return account;
}

Error HasOtherLogin(const std::string& address, const Migration& row) {
  return Error(Errc::kExists, fmt::format("{} has begun to move in from the login {}; to change that, first run "
                                          "`posthorn migrate remove {}`",
                                          address, row.login, address));
}

// ---- At the first login, with the user's password ----

async::Task<Result<>> CheckTakesOldPassword(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await mail->FindCredentials(account.address));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail, account.id));
  if (!list.is_team && accounts::LoginState::Of(credentials.password_hash).hash == accounts::kNoPassword)
    co_return Result<>();
  co_return Error(Errc::kExists, account.address +
                                     " is a team or has a password here; set migration.master_user or OAuth, or use "
                                     "`posthorn import`");
}

// The old server checks the logins only of an account without a password.
async::Task<Result<>> DropPassword(const AccountParts* parts, std::string address) {
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  accounts::AccountChange change;
  ASSIGN_OR_CO_RETURN(change.account, co_await parts->users->FindAccount(address));
  CO_RETURN_IF_ERROR(
      co_await accounts::EditLogin(parts->mail(), address, [](accounts::LoginState* state, std::string* scram_keys) {
        *state = {.hash = std::string(accounts::kNoPassword), .is_locked = state->is_locked};
        scram_keys->clear();
        return Result<>();
      }));
  co_return co_await parts->site->events->Run(accounts::Event::kNewPassword, &change);
}

Answer AwaitFirstLogin(const MigrateParts* parts, std::string address, op::MigrateAdd request) {
  if (request.dry_run) {
    co_return Error(Errc::kInvalid,
                    "a dry run logs in without the user's password; set migration.master_user or OAuth, or use "
                    "`posthorn import imap --dry-run`");
  }
  ASSIGN_OR_CO_RETURN(const auto old, co_await accounts::ReadRow<Migration>(parts->mail(), address));
  const bool has_failed = old && old->state == MigrationState::kFailed;
  if (old && (has_failed ? !request.restart : IsLoginProven(*old))) {
    if (!request.login.empty() && request.login != old->login) co_return HasOtherLogin(address, *old);
    co_return MigrationJson(address, *old, parts->now());
  }
  if (has_failed) CO_RETURN_IF_ERROR(co_await DropPassword(parts->accounts, address));
  if (request.login.empty()) request.login = has_failed ? old->login : UsualLogin(*parts, address);
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindOrAddAccount(parts->accounts, request.address));
  CO_RETURN_IF_ERROR(co_await CheckTakesOldPassword(parts->mail(), account));
  ASSIGN_OR_CO_RETURN(const Migration fresh, co_await NewMigration(parts->mail(), account.id, request.login));
  co_return co_await EditMigration(parts, std::move(address), [&](std::optional<Migration>& row) {
    if (has_failed || !row || !IsLoginProven(*row)) row = fresh;
    return Result<>();
  });
}

// ---- At once, with the site login ----

// `fresh` is the row of an account that is not listed yet.
Result<> StartListed(const op::MigrateAdd& request, const std::string& address, const Migration& fresh,
                     std::optional<Migration>* stored) {
  const bool is_proven = *stored && IsLoginProven(**stored);
  Migration& row = *stored ? **stored : stored->emplace(fresh);
  const bool has_other_login = row.login != fresh.login;
  if (is_proven && !IsOnlyChecked(row))
    return has_other_login && !request.login.empty() ? HasOtherLogin(address, row) : Result<>();
  if (!is_proven && has_other_login && request.login.empty()) {
    return Error(Errc::kExists,
                 fmt::format("{} is listed with the login {}, which no password has confirmed; give the right one "
                             "with --login",
                             address, row.login));
  }
  if (!request.login.empty()) row.login = request.login;
  if (!is_proven) row.first_login = fresh.first_login;
  row.StartRound(request.dry_run ? MigrationState::kChecking : MigrationState::kFetching);
  return {};
}

// The site login opens every mailbox of the old server, also those of administrators and of other domains. So only an
// administrator may say which of them belongs to an account.
Answer StartWithSiteLogin(const MigrateParts* parts, std::string address, op::MigrateAdd request) {
  if (request.viewer.level != op::kAdmin)
    co_return Error(Errc::kDenied, "with a master user or OAuth, only the role admin can add a migration");
  ASSIGN_OR_CO_RETURN(const auto listed, co_await accounts::ReadRow<Migration>(parts->mail(), address));
  if (request.login.empty() && !(listed && IsLoginProven(*listed)))
    CO_RETURN_IF_ERROR(co_await CheckUsualLoginIsOwn(parts, address));
  ASSIGN_OR_CO_RETURN(const store::Account account,
                      co_await (request.dry_run ? parts->accounts->users->FindAccount(address)
                                                : FindOrAddAccount(parts->accounts, request.address)));
  std::string login = request.login.empty() ? UsualLogin(*parts, address) : request.login;
  ASSIGN_OR_CO_RETURN(Migration fresh, co_await NewMigration(parts->mail(), account.id, std::move(login)));
  fresh.first_login = parts->now();
  co_return co_await EditMigration(
      parts, address, [&](std::optional<Migration>& row) { return StartListed(request, address, fresh, &row); });
}

// An account that has begun to move in is left as it is, so a list can be given again.
Answer AddMigration(MigrateParts parts, op::MigrateAdd request) {
  ASSIGN_OR_CO_RETURN(std::string address, parts.accounts->users->NewAddress(request.address));
  if (parts.settings().server.empty())
    co_return Error(Errc::kInvalid, "set migration.server in the configuration, and reload");
  const auto start = parts.settings().has_site_login() ? StartWithSiteLogin : AwaitFirstLogin;
  co_return co_await start(&parts, std::move(address), std::move(request));
}

// ---- Further rounds ----

// Whether the coordinator can log in for the account.
Result<> CheckCanRun(const MigrateParts& parts, const std::string& address, const Migration& row) {
  const bool has_site_login = parts.settings().has_site_login();
  if (row.is_running() && !IsOnlyChecked(row)) return {};
  if (has_site_login && IsLoginProven(row)) return {};
  if (has_site_login) return Error(Errc::kInvalid, fmt::format("start it with `posthorn migrate add {}`", address));
  if (row.state == MigrationState::kWaiting) return Error(Errc::kInvalid, address + " has not logged in yet");
  const bool has_failed = row.state == MigrationState::kFailed;
  return Error(Errc::kInvalid, fmt::format("no password of {} is stored; set migration.master_user or OAuth, or use "
                                           "`posthorn {}`",
                                           address, has_failed ? "migrate add --restart" : "import imap"));
}

Answer RunMigration(MigrateParts parts, op::MigrateRun request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await parts.accounts->users->NameOf(request.address));
  co_return co_await EditMigration(&parts, address, [&](std::optional<Migration>& row) -> Result<> {
    if (!row) return NotMovingIn(address);
    RETURN_IF_ERROR(CheckCanRun(parts, address, *row));
    row->StartRound(MigrationState::kFetching);
    return {};
  });
}

Answer FinishMigration(MigrateParts parts, op::MigrateFinish request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await parts.accounts->users->NameOf(request.address));
  co_return co_await EditMigration(&parts, address, [&](std::optional<Migration>& row) -> Result<> {
    if (!row) return NotMovingIn(address);
    if (row->state == MigrationState::kWaiting) row->state = MigrationState::kDone;
    if (row->state == MigrationState::kDone) return {};
    RETURN_IF_ERROR(CheckCanRun(parts, address, *row));
    row->StartRound(MigrationState::kFinishing);
    return {};
  });
}

// The password goes first, so that no crash leaves it behind without a row.
Answer RemoveMigration(MigrateParts parts, op::MigrateRemove request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts.accounts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto row, co_await accounts::ReadRow<Migration>(parts.mail(), account.address));
  if (!row) co_return NotMovingIn(account.address);
  CO_RETURN_IF_ERROR(
      co_await parts.mail()->ChangeValues(account.id, {accounts::RemoveRow<migration::OldPassword>({})}));
  CO_RETURN_IF_ERROR(
      co_await accounts::Commit(parts.accounts->site, {accounts::RemoveRow<Migration>(account.address)}));
  co_return MigrationJson(account.address, *row, parts.now());
}

}  // namespace

void AddMigrateCommands(const AccountParts* parts, migration::Migrator* migrator, CommandTable* table) {
  const MigrateParts shared{.accounts = parts, .migrator = migrator};
  table->Add<op::MigrateAdd>(AddMigration, shared);
  table->Add<op::MigrateRun>(RunMigration, shared);
  table->Add<op::MigrateFinish>(FinishMigration, shared);
  table->Add<op::MigrateRemove>(RemoveMigration, shared);
  AddMigrateReports(shared, table);
}

}  // namespace admin
