#include "admin/commands/user_commands.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/domain/rename.h"
#include "accounts/domains.h"
#include "accounts/identity/public_id.h"
#include "accounts/import/migration_row.h"
#include "accounts/legal_hold.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/offboarding.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/app_passwords.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "accounts/role.h"
#include "admin/accounts/forward_search.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "auth/password_hash.h"
#include "auth/password_mistakes.h"
#include "auth/prepared_password.h"
#include "base/base64.h"
#include "base/text.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address/address.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "migration/migrator.h"
#include "store/sharing/access_list.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kAliasesNamedMax = 20;

// An error of a call about this account, for the operator.
Error OfAccount(const Error& error, const std::string& address) {
  if (error.code() != Errc::kNotFound) return error;
  return Error(Errc::kNotFound, fmt::format("there is no account {}; `posthorn user list` shows all", address));
}

async::Task<Result<>> CheckIsNoTeam(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail, account.id));
  if (!list.is_team) co_return Result<>();
  co_return Error(Errc::kInvalid, account.address + " is a team and has no password; its members log in as themselves");
}

// Each is the kind of a row that the backup has under the account's old id, a space, and its bytes in base64.
Result<std::vector<store::ValueChange>> RowsToRestore(const std::vector<std::string>& saved) {
  std::vector<store::ValueChange> rows;
  for (const std::string_view text : saved) {
    const std::string_view kind = text.substr(0, text.find(' '));
    if (!accounts::IsRestoredSetting(kind) || kind.size() == text.size())
      return Error(Errc::kInvalid, fmt::format("a row of the kind {} cannot be restored", kind));
    ASSIGN_OR_RETURN(std::string bytes, base::DecodeBase64(text.substr(kind.size() + 1)));
    if (kind == accounts::AccountPolicyRow::kName) {
      // The backup may be of another site, where the id of the copies' receiver was another account's.
      ASSIGN_OR_RETURN(auto policy, base::DecodeRecord<accounts::AccountPolicyRow>(bytes));
      accounts::PolicyEntry* const copy = policy.record.own.Find(accounts::Setting::kSentCopy);
      if (copy != nullptr) copy->value = 0;
      bytes = base::EncodeRecord(policy.record, policy.unknown_fields);
    }
    rows.push_back({.name = std::string(kind), .bytes = std::move(bytes)});
  }
  return rows;
}

// Errors: kDenied, kLimit, and kBusy if the command has decided by an older state.
async::Task<Result<accounts::Fate>> FindPurgedToRestore(const accounts::Site* site, const op::UserRestore* request,
                                                        std::string address) {
  if (request->saved_id.empty()) co_return accounts::Fate();
  const accounts::SavedIdentity saved{accounts::AccountOfKey(request->saved_id),
                                      static_cast<std::uint32_t>(request->inbox_uid_validity), address};
  ASSIGN_OR_CO_RETURN(accounts::Fate fate, co_await accounts::FindFate(site, saved));
  if (fate.account && fate.account->address != address)
    co_return Error(Errc::kBusy, "this account has just been restored under another address; run the command again");
  if (fate.tombstone && fate.tombstone->is_erased && !request->confirm_erased)
    co_return Error(Errc::kDenied, "this account has been erased");
  if (!co_await site->mail->FindAccount(address))
    CO_RETURN_IF_ERROR(
        co_await accounts::CheckRoomForAccounts(site->mail, std::string(accounts::DomainOf(address)), 1));
  co_return fate;
}

// The settings that the account had at its purge are newer than the backup's.
std::vector<store::ValueChange> RowsOfRestored(store::AccountId id, accounts::Fate fate,
                                               std::vector<store::ValueChange> rows) {
  const bool is_known = fate.tombstone && fate.is_certain;
  if (is_known && !fate.tombstone->is_erased) {
    rows.clear();
    for (const auto& [kind, bytes] : fate.tombstone->settings) rows.push_back({.name = kind, .bytes = bytes});
  }
  for (store::ValueChange& row : rows) row.name += accounts::KeyOf(id);
  if (!is_known) return rows;
  fate.tombstone->successor = id;
  fate.tombstone->access_digests.clear();
  rows.push_back(accounts::PutRow(accounts::KeyOf(fate.id), *fate.tombstone));
  return rows;
}

bool IsTemporary(const store::SiteTable& table, const store::Account& account, const op::UserPasswd& request) {
  const bool is_users_own = request.chosen_by_user || IsUserOf(request.caller(), account.address);
  return request.temporary ||
         (!is_users_own &&
          accounts::PolicyOf(table, account.address, account.id).IsOn(accounts::Setting::kTemporaryPasswords));
}

async::Task<Result<>> CheckDiffers(const accounts::Site* site, std::string password, std::string temporary_hash) {
  ASSIGN_OR_CO_RETURN(const bool is_same, co_await site->worker->Run([password, temporary_hash] {
    return auth::MatchesHash(auth::PreparedPassword(password), temporary_hash);
  }));
  if (is_same) co_return Error(Errc::kInvalid, "the new password must differ from the temporary one");
  co_return Result<>();
}

}  // namespace

void UserCommands::AddTo(CommandTable* table) {
  table->Add<op::UserAdd>(&UserCommands::Add, this);
  table->Add<op::UserRestore>(&UserCommands::Restore, this);
  table->Add<op::UserAddress>(&UserCommands::AddressOfId, this);
  table->Add<op::UserPasswd>(&UserCommands::SetPassword, this);
  table->Add<op::UserRemove>(&UserCommands::Remove, this);
  table->Add<op::UserQuota>(&UserCommands::Quota, this);
  table->Add<op::UserList>(&UserCommands::List, this);
  table->Add<op::UserSessions>(&UserCommands::Sessions, this);
  table->Add<op::UserKick>(&UserCommands::Kick, this);
  using enum accounts::Event;
  for (const auto& [event, reason] :
       {std::pair(kLock, auth::EndReason::kKicked), std::pair(kNewPassword, auth::EndReason::kPasswordChanged),
        std::pair(kDemotion, auth::EndReason::kKicked), std::pair(kRename, auth::EndReason::kKicked),
        std::pair(kRemoval, auth::EndReason::kAccountRemoved), std::pair(kFactorReset, auth::EndReason::kKicked)})
    parts_.site->events->On("sessions", event, std::bind_front(&UserCommands::EndSessionsAfter, this, reason));
}

Answer UserCommands::Add(op::UserAdd request) {
  if (request.no_password && request.password)
    co_return Error(Errc::kInvalid, "give a password or no_password, not both");
  if (!request.no_password) CO_RETURN_IF_ERROR(request.given().Text("password", op::kPasswordBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, NewAddress(request.address));
  store::Credentials made{.password_hash = std::string(accounts::kNoPassword), .scram_keys = {}};
  if (!request.no_password) {
    ASSIGN_OR_CO_RETURN(made,
                        co_await MakeFirstCredentials({address, request.name}, *request.password, request.temporary));
  }
  const auto account = co_await Create(address, std::move(made));
  if (!account && account.error().code() == Errc::kExists) {
    co_return Error(Errc::kExists,
                    fmt::format("the account {} exists; `posthorn user passwd` sets its password", address));
  }
  CO_RETURN_IF_ERROR(account);
  if (!request.name.empty()) {
    CO_RETURN_IF_ERROR(co_await accounts::EditProfile(
        parts_.mail, account->id, [&request](accounts::Profile* profile) { profile->name = request.name; }));
  }
  parts_.authenticator->Forget(address);
  json::object answer = ToJson(*account);
  std::vector<std::string> warnings =
      co_await accounts::WarnOfEarlierMentions(parts_.site, {address}, request.caller().actor);
  if (const std::string_view blanks = auth::WarningOfBlanks(request.password.value_or("")); !blanks.empty())
    warnings.emplace_back(blanks);
  if (IsBypassed(address)) {
    answer["bypassed"] = true;
    warnings.push_back(fmt::format(
        "it gets no mail: an alias or mail.postmaster sends that elsewhere; see `posthorn config resolve {}`",
        address));
  }
  if (!warnings.empty()) answer["warnings"] = JsonTexts(warnings);
  co_return answer;
}

// The lock is needed for a domain's limit, and wherever an undelete could take the address and hide the new account.
// Without it, accounts that are created at the same time share a flush.
async::Task<Result<store::Account>> UserCommands::Create(std::string address, store::Credentials credentials) const {
  const Result<> is_free = accounts::CheckIsNotDiverted(parts_.mail->site_table(), address);
  if (!is_free && !co_await parts_.mail->FindAccount(address)) co_return Error(is_free.error());
  const std::string domain(accounts::DomainOf(address));
  async::TaskLock::Held held;
  if (accounts::FindRow<accounts::Domain>(parts_.mail->site_table(), domain)
          .value_or(accounts::Domain())
          .accounts_max != 0) {
    held = co_await parts_.site->changes->Take();
    if (!co_await parts_.mail->FindAccount(address))
      CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAccounts(parts_.mail, domain, 1));
  } else if (parts_.mail->site_table().MayHave(accounts::Removal::kName)) {
    held = co_await parts_.site->changes->Take();
  }
  co_return co_await accounts::CreateAccount(parts_.mail, std::move(address), std::move(credentials));
}

async::Task<Result<store::Account>> UserCommands::AddWithoutPassword(op::ScopedAddress given, bool may_exist,
                                                                     std::string actor) {
  ASSIGN_OR_CO_RETURN(const std::string address, NewAddress(given));
  const store::Credentials none{.password_hash = std::string(accounts::kNoPassword), .scram_keys = {}};
  Result<store::Account> account = co_await Create(address, none);
  if (account || account.error().code() != Errc::kExists || !may_exist) co_return account;
  accounts::AccountChange change{.actor = std::move(actor)};
  ASSIGN_OR_CO_RETURN(change.account, co_await FindAccount(address));
  CO_RETURN_IF_ERROR(co_await TakeLoginsAway(&change));
  co_return change.account;
}

async::Task<Result<>> UserCommands::TakeLoginsAway(accounts::AccountChange* change) {
  const async::TaskLock::Held held = co_await parts_.site->changes->Take();
  const std::string& address = change->account.address;
  CO_RETURN_IF_ERROR(co_await accounts::ChangeRole(parts_.site, accounts::Role(), change));
  ASSIGN_OR_CO_RETURN(const bool takes_old_password,
                      co_await migration::TakesOldPassword(parts_.mail, change->account));
  // The old server would check its logins. A migration by the site login goes on.
  if (takes_old_password)
    CO_RETURN_IF_ERROR(co_await accounts::Commit(parts_.site, {accounts::RemoveRow<accounts::Migration>(address)}));
  Result<> set = co_await parts_.mail->SetCredentials(
      address, {.password_hash = std::string(accounts::kNoPassword), .scram_keys = {}});
  co_return co_await parts_.site->events->RunAfter(std::move(set), accounts::Event::kNewPassword, change);
}

Answer UserCommands::Restore(op::UserRestore request) {
  ASSIGN_OR_CO_RETURN(const std::string address, NewAddress(request.address));
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> rows, RowsToRestore(request.rows));
  const async::TaskLock::Held held = co_await parts_.site->changes->Take();
  ASSIGN_OR_CO_RETURN(accounts::Fate fate, co_await FindPurgedToRestore(parts_.site, &request, address));
  const store::Credentials credentials{.password_hash = request.password_hash, .scram_keys = request.scram_keys};
  // The rows are in another partition. A crash before they are written must leave an account that nobody can use.
  const bool has_rows = !rows.empty() || fate.tombstone.has_value();
  const accounts::LoginState closed{.hash = std::string(accounts::kNoPassword), .is_locked = true};
  store::Credentials first = credentials;
  if (has_rows) first = {.password_hash = closed.ToStored(), .scram_keys = {}};
  const auto account = co_await parts_.mail->CreateAccount(address, std::move(first));
  const bool existed = !account && account.error().code() == Errc::kExists;
  if (!existed) CO_RETURN_IF_ERROR(account);
  json::object answer{{"address", JsonText(address)}, {"made", !existed}};
  if (existed) {
    ASSIGN_OR_CO_RETURN(const store::Credentials present, co_await parts_.mail->FindCredentials(address));
    // All accounts of a directory have the same marker in place of a hash, so that proves nothing.
    const auto login = accounts::LoginState::Of(present.password_hash);
    answer["other_password"] =
        login.hash != accounts::LoginState::Of(request.password_hash).hash || !login.has_password();
  } else {
    CO_RETURN_IF_ERROR(co_await accounts::SetApartFromLostAccounts(parts_.mail, account->id));
    CO_RETURN_IF_ERROR(
        co_await accounts::Commit(parts_.site, RowsOfRestored(account->id, std::move(fate), std::move(rows))));
    if (has_rows) CO_RETURN_IF_ERROR(co_await parts_.mail->SetCredentials(address, credentials));
    parts_.authenticator->Forget(address);
  }
  if (IsBypassed(address)) answer["bypassed"] = true;
  co_return answer;
}

Answer UserCommands::AddressOfId(op::UserAddress request) {
  const auto id = base::ParseNumber<std::uint64_t>(request.id);
  if (!id) co_return Error(Errc::kInvalid, "give the account's id as a string of digits");
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts_.mail->FindAccount(store::AccountId(*id)));
  json::object answer{{"address", JsonText(account.address)}};
  if (mail::IsRemovedAddress(account.address))
    answer["removed_as"] = JsonText(accounts::OwnAddressOf(parts_.mail->site_table(), account));
  co_return answer;
}

// Whoever knew the old password may have set up forwarding, which a new one does not end.
Answer UserCommands::SetPassword(op::UserPasswd request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await ReplacePassword(request));
  if (parts_.forwarding != nullptr) co_await parts_.forwarding->Mention(account, /*warns=*/true, &answer);
  if (const std::string_view blanks = auth::WarningOfBlanks(request.password); !blanks.empty())
    answer.emplace("warnings", json::array()).first->value().as_array().emplace_back(blanks);
  co_return answer;
}

Answer UserCommands::ReplacePassword(op::UserPasswd request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(request.address));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindAccount(address));
  CO_RETURN_IF_ERROR(co_await CheckIsNoTeam(parts_.mail, account));
  const async::TaskLock::Held held = co_await parts_.site->changes->Take();
  const Result<store::Credentials> old = co_await parts_.mail->FindCredentials(address);
  if (!old) co_return OfAccount(old.error(), address);
  accounts::LoginState state = accounts::LoginState::Of(old->password_hash);
  if (state.is_in_directory() && parts_.site->addresses()->live()->HasDirectory(accounts::DomainOf(address))) {
    co_return Error(Errc::kInvalid, fmt::format("the password of {} is in the directory; change it there", address));
  }
  CO_RETURN_IF_ERROR(co_await accounts::CheckPasswordOfAccount(parts_.mail, account, request.password));
  const bool is_temporary = IsTemporary(parts_.mail->site_table(), account, request);
  if (state.is_temporary && !is_temporary)
    CO_RETURN_IF_ERROR(co_await CheckDiffers(parts_.site, request.password, state.hash));
  ASSIGN_OR_CO_RETURN(const auto app_passwords, co_await accounts::ReadAppPasswords(parts_.mail, account.id));
  accounts::AccountChange change{.account = account,
                                 .actor = request.caller().actor,
                                 .keeps_sessions = request.keep_sessions,
                                 .keeps_app_passwords = request.keep_sessions || request.keep_app_passwords};
  // App passwords that stay share the salt of the account's SCRAM keys.
  ASSIGN_OR_CO_RETURN(
      store::Credentials made,
      co_await MakeCredentials(request.password,
                               change.keeps_app_passwords && !app_passwords.empty() ? old->scram_keys : ""));
  const std::string old_hash = state.ToVerified();
  state.hash = std::move(made.password_hash);
  state.is_temporary = is_temporary;
  made.password_hash = state.ToStored();
  Result<> set = co_await parts_.mail->SetCredentials(address, made);
  if (set && request.keep_sessions) sessions_.Keep({.account = address, .password_hash = old_hash}, state.ToVerified());
  const Result<> done = co_await parts_.site->events->RunAfter(std::move(set), accounts::Event::kNewPassword, &change);
  if (!done) co_return OfAccount(done.error(), address);
  co_return ResultOf(change);
}

Answer UserCommands::Remove(op::UserRemove request) {
  const auto from_leaders = parts_.mail->ReadFromLeaders();
  accounts::AccountChange change{.actor = request.caller().actor};
  ASSIGN_OR_CO_RETURN(change.account, co_await FindNamedAccount(request.address));
  const std::string address = change.account.address;
  const std::chrono::days kept = request.purge ? std::chrono::days(0) : parts_.site->keep_removed();
  // Not under the lock, since it may wait for a directory.
  CO_RETURN_IF_ERROR(co_await parts_.site->events->Check(accounts::Event::kRemoval, &change));
  if (parts_.forwarding != nullptr) {
    auto warnings = co_await WarnOfRulesFor(parts_.site, parts_.forwarding, change.account, request.caller(),
                                            /*has_successor=*/false);
    for (std::string& warning : warnings) change.Warn(std::move(warning));
  }
  bool purges = kept.count() == 0;
  if (!request.purge && accounts::IsHeld(parts_.mail->site_table(), change.account)) {
    purges = false;
    // Through the API the caller may be a domain administrator, who is not told of holds.
    if (change.actor.empty()) change.Warn("it is under a legal hold, so it is kept with its mail until that is lifted");
  }
  const Result<> removed = co_await RemoveUnderLock(purges, &change);
  if (!removed && removed.error().code() == Errc::kNoSpace && !purges) {
    co_return Error(Errc::kNoSpace,
                    "the volume is too full to set the account aside; make room with `posthorn undelete purge`, or "
                    "delete it for good with --purge");
  }
  if (!removed) co_return OfAccount(removed.error(), address);
  change.account.address = address;
  json::object answer = ResultOf(change);
  answer["id"] = accounts::KeyOf(change.account.id);
  answer["kept_days"] = kept.count();
  if (!parts_.aliases_of) co_return answer;
  // The account is gone, whether or not they can be found.
  auto aliases = co_await parts_.aliases_of(address);
  if (!aliases) co_return answer;
  const accounts::Role viewer = co_await accounts::FindViewerOfWarnings(parts_.mail, change.actor);
  if (!aliases->empty()) {
    answer.emplace("warnings", json::array())
        .first->value()
        .as_array()
        .push_back(JsonText(fmt::format(
            "these addresses still lead to it: {}; change the tables or mail.postmaster, and reload (`posthorn config "
            "check` names the lines)",
            accounts::NameSomeTo(viewer, *aliases))));
  }
  std::erase_if(*aliases, [&viewer](const std::string& one) { return !viewer.HasDomain(accounts::DomainOf(one)); });
  answer["alias_count"] = aliases->size();
  aliases->resize(std::min(aliases->size(), kAliasesNamedMax));
  answer["aliases"] = JsonTexts(*aliases);
  co_return answer;
}

async::Task<Result<>> UserCommands::RemoveUnderLock(bool purges, accounts::AccountChange* change) const {
  const async::TaskLock::Held held = co_await parts_.site->changes->Take();
  // Again, because two administrators may be removing each other.
  CO_RETURN_IF_ERROR(co_await accounts::CheckIsNotLastAdministrator(parts_.site, change));
  co_return co_await (purges ? accounts::DeleteAccount(parts_.site, change)
                             : accounts::SetAccountAside(parts_.site, change));
}

async::Task<Result<>> UserCommands::EndSessionsAfter(auth::EndReason reason, accounts::AccountChange* change) {
  const std::string address = change->old_address.empty() ? change->account.address : change->old_address;
  parts_.authenticator->Forget(address);
  if (change->keeps_sessions) co_return Result<>();
  const json::object ended = co_await sessions_.End(address, reason);
  for (const char* const count : {"sessions_ended", "silent_nodes"}) change->counts[count] = CountIn(ended, count);
  co_return Result<>();
}

Answer UserCommands::EndSessions(std::string address, Result<> changed, auth::EndReason reason) {
  // After a failover nobody knows whether the change was committed. If it was not, the clients log in again.
  const bool is_in_doubt =
      !changed && (changed.error().code() == Errc::kTimeout || changed.error().code() == Errc::kClosed);
  if (!changed && !is_in_doubt) co_return OfAccount(changed.error(), address);
  parts_.authenticator->Forget(address);
  json::object answer = co_await sessions_.End(address, reason);
  CO_RETURN_IF_ERROR(changed);
  co_return answer;
}

Answer UserCommands::Sessions(op::UserSessions request) {
  auth::SessionQuery query{.after = request.after, .limit = request.limit};
  if (!request.address.text().empty()) {
    ASSIGN_OR_CO_RETURN(query.account, co_await NameOf(request.address));
    CO_RETURN_IF_ERROR(co_await FindAccount(query.account));
  }
  co_return co_await sessions_.List(std::move(query));
}

Answer UserCommands::Kick(op::UserKick request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(request.address));
  // First, since that needs no store. A mistyped address must not look like an account without sessions.
  json::object answer = co_await sessions_.End(address, auth::EndReason::kKicked);
  const Result<store::Account> account = co_await FindAccount(address);
  if (accounts::IsNotFound(account) && answer.at("sessions_ended") != 0) co_return answer;
  CO_RETURN_IF_ERROR(account);
  CO_RETURN_IF_ERROR(co_await accounts::RemoveLoginTokens(parts_.mail, account->id));
  co_return answer;
}

async::Task<Result<store::Account>> UserCommands::FindNamedAccount(op::ScopedAddress given) const {
  ASSIGN_OR_CO_RETURN(std::string address, co_await NameOf(std::move(given)));
  co_return co_await FindAccount(std::move(address));
}

async::Task<Result<store::Account>> UserCommands::FindAccount(std::string address) const {
  auto account = co_await parts_.mail->FindAccount(address);
  if (account) co_return account;
  // Its user may still log in with this address, so whoever wants to lock the account must not take it for gone.
  const std::string_view domain = accounts::DomainOf(address);
  const std::string new_name = accounts::NewNameOfDomain(parts_.mail->site_table(), domain);
  if (account.error().code() != Errc::kNotFound || new_name.empty()) co_return OfAccount(account.error(), address);
  co_return Error(Errc::kNotFound,
                  fmt::format("there is no account {}; {} has been renamed to {}", address, domain, new_name));
}

// Without a limit it only tells.
Answer UserCommands::Quota(op::UserQuota request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(request.address));
  auto account = co_await FindAccount(address);
  CO_RETURN_IF_ERROR(account);
  if (request.bytes_max.empty() && request.mails_max.empty()) co_return ToJson(*account);
  store::OwnQuota own = account->own_quota;
  CO_RETURN_IF_ERROR(ReadQuotaLimit("bytes_max", request.bytes_max, &own.bytes));
  CO_RETURN_IF_ERROR(ReadQuotaLimit("mails_max", request.mails_max, &own.mails));
  // An account that is sent back as it was shown keeps following the configuration.
  const store::QuotaLimits configured = parts_.mail->quota_rule().limits;
  if (request.own_bytes_max == false && own.bytes == configured.bytes) own.bytes.reset();
  if (request.own_mails_max == false && own.mails == configured.mails) own.mails.reset();
  // The account may have had this quota before its domain got a lower maximum.
  if (own != account->own_quota)
    CO_RETURN_IF_ERROR(accounts::CheckQuota(*parts_.mail, accounts::DomainOf(address), own));
  auto set = co_await parts_.mail->SetQuota(address, own);
  if (!set) co_return OfAccount(set.error(), address);
  account->own_quota = own;
  co_return ToJson(*account);
}

// Limits that are 0 are none.
json::object UserCommands::ToJson(const store::Account& account) const {
  const store::QuotaLimits limits = store::LimitsOf(account.own_quota, parts_.mail->quota_rule().limits);
  json::object out;
  out["address"] = JsonText(account.address);
  out["mails"] = account.usage.mails;
  out["bytes"] = account.usage.bytes;
  out["mails_max"] = limits.mails;
  out["bytes_max"] = limits.bytes;
  out["percent"] = store::PercentOf(account.usage, limits);
  out["own_mails_max"] = account.own_quota.mails.has_value();
  out["own_bytes_max"] = account.own_quota.bytes.has_value();
  out["scram"] = account.has_scram_keys;
  return out;
}

Answer UserCommands::Describe(store::ListedAccount listed) const {
  const accounts::LoginState state = accounts::LoginState::Of(listed.password_hash);
  json::object out = ToJson(listed.account);
  out["locked"] = state.is_locked;
  out["password"] = state.has_password() ? "own" : "none";
  if (state.is_in_directory()) out["password"] = "directory";
  ASSIGN_OR_CO_RETURN(const bool is_offboarded, co_await accounts::IsOffboarded(parts_.mail, std::move(listed)));
  if (is_offboarded) out["offboarded"] = true;
  co_return out;
}

Answer UserCommands::List(op::UserList request) {
  store::AccountQuery query{.after = request.after, .limit = request.limit, .domains = request.domains};
  query.text = mail::LowerAscii(mail::Trim(request.text));
  ASSIGN_OR_CO_RETURN(const auto page, co_await parts_.mail->SearchAccounts(query));
  json::array rows;
  for (const store::ListedAccount& listed : page) {
    Result<json::object> row = co_await Describe(listed);
    if (accounts::IsNotFound(row)) continue;  // The account has been purged since it was listed.
    CO_RETURN_IF_ERROR(row);
    rows.push_back(*std::move(row));
  }
  json::object answer;
  answer["accounts"] = std::move(rows);
  if (page.size() == query.limit) answer["next"] = JsonText(page.back().account.address);
  co_return answer;
}

Result<std::string> UserCommands::NewAddress(const op::ScopedAddress& given) const {
  return AccountAddress(given.text(), *parts_.domains, parts_.recipient_delimiter->front(), &parts_.mail->site_table());
}

async::Task<Result<std::string>> UserCommands::NameOf(op::ScopedAddress given) const {
  const std::string& text = given.text();
  // An account may have been made of characters that nobody sees.
  if (const auto literal = mail::Address::Parse(text, {.utf8 = true}); literal && !mail::IsAscii(text)) {
    std::string address = literal->CanonicalKey();
    if (co_await parts_.mail->FindAccount(address)) co_return address;
  }
  ASSIGN_OR_CO_RETURN(const mail::Address typed, mail::Address::Parse(mail::TypedAddress(text), {.utf8 = true}));
  if (typed.domain == mail::kRemovedDomain)
    co_return Error(Errc::kNotFound, "this account is removed; `posthorn user undelete` brings it back");
  if (typed.domain == mail::kShardDomain)
    co_return Error(Errc::kNotFound, "this is a shard of an archive; give the archive's own address");
  co_return typed.CanonicalKey();
}

async::Task<Result<store::Credentials>> UserCommands::MakeFirstCredentials(accounts::PasswordOwner owner,
                                                                           std::string password,
                                                                           bool is_temporary) const {
  const accounts::Policy policy = accounts::PolicyOf(parts_.mail->site_table(), owner.address, std::nullopt);
  CO_RETURN_IF_ERROR(accounts::CheckPasswordRules(password, owner, policy));
  ASSIGN_OR_CO_RETURN(store::Credentials made, co_await MakeCredentials(std::move(password), {}));
  const accounts::LoginState state{.hash = made.password_hash,
                                   .is_temporary = is_temporary || policy.IsOn(accounts::Setting::kTemporaryPasswords)};
  made.password_hash = state.ToStored();
  co_return made;
}

async::Task<Result<store::Credentials>> UserCommands::MakeCredentials(std::string password,
                                                                      std::string old_scram_keys) const {
  ASSIGN_OR_CO_RETURN(
      auto made, co_await parts_.site->worker->Run([password, old_scram_keys, authenticator = parts_.authenticator] {
        return authenticator->MakeCredentials(password, old_scram_keys);
      }));
  if (!made) co_return std::move(made).error().In("set the password");
  co_return store::Credentials{.password_hash = std::move(made->password_hash),
                               .scram_keys = std::move(made->scram_keys)};
}

json::object ResultOf(const accounts::AccountChange& change) {
  json::object result{{"address", JsonText(change.account.address)}};
  for (const auto& [name, count] : change.counts) result[name] = count;
  if (!change.warnings.empty()) result["warnings"] = JsonTexts(change.warnings);
  return result;
}

Result<> ReadQuotaLimit(std::string_view name, std::string_view text, std::optional<std::uint64_t>* limit) {
  if (text.empty()) return {};
  if (text == "default") {
    limit->reset();
    return {};
  }
  const auto number = base::ParseNumber<std::uint64_t>(text);
  if (text != "none" && (!number || *number == UINT64_MAX)) {
    return Error(Errc::kInvalid, fmt::format("{} must be a number, \"none\" or \"default\"", name));
  }
  *limit = number.value_or(0);
  return {};
}

Result<std::string> AccountAddress(std::string_view text, const std::vector<std::string>& domains,
                                   char recipient_delimiter, const store::SiteTable* table) {
  auto parsed = mail::Address::Parse(mail::TypedAddress(std::string(text)), {.utf8 = true});
  if (!parsed) {
    return Error(Errc::kInvalid,
                 fmt::format("\"{}\" is not an address ({}); write it as name@domain", text, parsed.error().message()));
  }
  if (table != nullptr && (accounts::IsFormerDomain(*table, parsed->domain) ||
                           table->Find(accounts::DomainRename::kName, parsed->domain))) {
    return Error(Errc::kInvalid,
                 fmt::format("{0} has been renamed; `posthorn domain show {0}` shows its new name", parsed->domain));
  }
  const bool is_managed = table != nullptr && accounts::IsManagedDomain(*table, parsed->domain);
  if (!is_managed && std::ranges::find(domains, parsed->domain) == domains.end()) {
    const std::string ours = domains.empty() ? "it has none yet" : fmt::format("it has {}", fmt::join(domains, ", "));
    return Error(Errc::kInvalid,
                 fmt::format("{0} is not a domain of this node ({1}); add it to mail.domains in the configuration and "
                             "reload, or run `posthorn domain add {0}`",
                             parsed->domain, ours));
  }
  if (!parsed->Detail(recipient_delimiter).empty() || *parsed != parsed->WithoutDetail(recipient_delimiter)) {
    return Error(
        Errc::kInvalid,
        fmt::format("\"{}\" in {} starts a sub-address, which has no account of its own; use {}", recipient_delimiter,
                    parsed->ToString(), parsed->WithoutDetail(recipient_delimiter).ToString()));
  }
  return parsed->CanonicalKey();
}

}  // namespace admin
