#include "admin/commands/user_commands.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/api_tokens.h"
#include "accounts/app_passwords.h"
#include "accounts/domains.h"
#include "accounts/login_state.h"
#include "accounts/migration_row.h"
#include "accounts/profile.h"
#include "accounts/role.h"
#include "admin/accounts/forwarding.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "auth/password_hash.h"
#include "auth/prepared_password.h"
#include "base/text.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address.h"
#include "mail/ascii.h"
#include "mail/typed_text.h"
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

async::Task<Result<>> RemoveOtherLogins(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(const store::ValueListing secrets, co_await mail->ListValues(account.id, "secret/"));
  std::vector<store::ValueChange> removals;
  for (const store::AccountValue& value : secrets.values) {
    const bool is_login =
        value.name == accounts::AppPasswords::kName || value.name.starts_with(accounts::ApiToken::kName);
    if (is_login) removals.push_back({.name = value.name});
  }
  if (!removals.empty()) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(account.id, std::move(removals)));
  co_return Result<>();
}

// Those rows of the site table that give an account a way in or a right.
async::Task<Result<>> RemoveRowsOf(const accounts::Site* site, const store::Account& account) {
  const store::SiteTable& table = site->mail->site_table();
  std::vector<store::ValueChange> removals;
  if (table.Find(accounts::Role::kName, accounts::KeyOf(account.id)))
    removals.push_back(accounts::RemoveRow<accounts::Role>(accounts::KeyOf(account.id)));
  if (table.Find(accounts::Migration::kName, account.address))
    removals.push_back(accounts::RemoveRow<accounts::Migration>(account.address));
  return accounts::Commit(site, std::move(removals));
}

bool IsTemporary(const store::SiteTable& table, const store::Account& account, const op::UserPasswd& request) {
  const bool is_users_own = request.chosen_by_user || request.caller().actor == account.address;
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
  if (parts_.is_bypassed && parts_.is_bypassed(address)) answer["bypassed"] = true;
  co_return answer;
}

// Only a domain with a limit needs the lock. Without it, accounts that are created at the same time share a flush.
async::Task<Result<store::Account>> UserCommands::Create(std::string address, store::Credentials credentials) const {
  const std::string domain(accounts::DomainOf(address));
  async::TaskLock::Held held;
  if (accounts::FindRow<accounts::Domain>(parts_.mail->site_table(), domain)
          .value_or(accounts::Domain())
          .accounts_max != 0) {
    held = co_await parts_.site->changes->Take();
    if (!co_await parts_.mail->FindAccount(address))
      CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAccounts(parts_.mail, domain, 1));
  }
  co_return co_await accounts::CreateAccount(parts_.mail, std::move(address), std::move(credentials));
}

async::Task<Result<store::Account>> UserCommands::AddWithoutPassword(op::ScopedAddress given, bool may_exist) {
  ASSIGN_OR_CO_RETURN(const std::string address, NewAddress(given));
  const store::Credentials none{.password_hash = std::string(accounts::kNoPassword), .scram_keys = {}};
  Result<store::Account> account = co_await Create(address, none);
  if (account || account.error().code() != Errc::kExists || !may_exist) co_return account;
  ASSIGN_OR_CO_RETURN(store::Account old, co_await FindAccount(address));
  CO_RETURN_IF_ERROR(co_await RemoveOtherLogins(parts_.mail, old));
  CO_RETURN_IF_ERROR(co_await RemoveRowsOf(parts_.site, old));
  Result<> set = co_await parts_.mail->SetCredentials(address, none);
  CO_RETURN_IF_ERROR(co_await EndSessions(address, std::move(set), auth::EndReason::kPasswordChanged));
  co_return old;
}

Answer UserCommands::Restore(op::UserRestore request) {
  std::string scram_keys = request.scram_keys;
  ASSIGN_OR_CO_RETURN(const std::string address, NewAddress(request.address));
  const auto account = co_await parts_.mail->CreateAccount(
      address, {.password_hash = request.password_hash, .scram_keys = std::move(scram_keys)});
  const bool existed = !account && account.error().code() == Errc::kExists;
  if (!existed) CO_RETURN_IF_ERROR(account);
  json::object answer{{"address", JsonText(address)}, {"made", !existed}};
  if (existed) {
    ASSIGN_OR_CO_RETURN(const store::Credentials present, co_await parts_.mail->FindCredentials(address));
    answer["other_password"] = present.password_hash != request.password_hash;
  }
  if (parts_.is_bypassed && parts_.is_bypassed(address)) answer["bypassed"] = true;
  co_return answer;
}

Answer UserCommands::AddressOfId(op::UserAddress request) {
  const auto id = base::ParseNumber<std::uint64_t>(request.id);
  if (!id) co_return Error(Errc::kInvalid, "give the account's id as a string of digits");
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts_.mail->FindAccount(store::AccountId(*id)));
  co_return json::object{{"address", JsonText(account.address)}};
}

// Whoever knew the old password may have set up forwarding, which a new one does not end.
Answer UserCommands::SetPassword(op::UserPasswd request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await ReplacePassword(request));
  if (parts_.forwarding != nullptr) co_await parts_.forwarding->Mention(account, /*warns=*/true, &answer);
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
  // Whoever had the old password may have made one. They share the salt of the account's SCRAM keys, if they stay.
  const std::size_t revoked = request.keep_sessions || request.keep_app_passwords ? 0 : app_passwords.size();
  ASSIGN_OR_CO_RETURN(
      store::Credentials made,
      co_await MakeCredentials(request.password, app_passwords.size() > revoked ? old->scram_keys : ""));
  const std::string old_hash = state.ToVerified();
  state.hash = std::move(made.password_hash);
  state.is_temporary = is_temporary;
  made.password_hash = state.ToStored();
  Result<> set = co_await parts_.mail->SetCredentials(address, made);
  Result<std::uint64_t> removed;
  if (set && revoked > 0)
    removed = co_await parts_.mail->ChangeValues(account.id, {accounts::RemoveRow<accounts::AppPasswords>({})});
  if (!request.keep_sessions) {
    ASSIGN_OR_CO_RETURN(json::object ended,
                        co_await EndSessions(address, std::move(set), auth::EndReason::kPasswordChanged));
    if (!removed) co_return std::move(removed).error().In("the password is set, but the app passwords are not revoked");
    if (revoked > 0) ended["app_passwords_revoked"] = revoked;
    co_return ended;
  }
  if (!set) co_return OfAccount(set.error(), address);
  sessions_.Keep({.account = address, .password_hash = old_hash}, state.ToVerified());
  parts_.authenticator->Forget(address);
  json::object answer;
  answer["address"] = JsonText(address);
  co_return answer;
}

Answer UserCommands::Remove(op::UserRemove request) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await NameOf(request.address));
  co_return co_await RemoveAccount(address);
}

Answer UserCommands::RemoveAccount(std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindAccount(address));
  if (parts_.check_removal) CO_RETURN_IF_ERROR(co_await parts_.check_removal(address));
  CO_RETURN_IF_ERROR(co_await RemoveRowsOf(parts_.site, account));
  if (const Result<> revoked = co_await gateway::RevokeRightsEverywhere(parts_.mail, address); !revoked) {
    co_return OfAccount(revoked.error(), address);
  }
  Result<> removed = co_await parts_.mail->RemoveAccount(address);
  ASSIGN_OR_CO_RETURN(json::object answer,
                      co_await EndSessions(address, std::move(removed), auth::EndReason::kAccountRemoved));
  if (!parts_.aliases_of) co_return answer;
  // The account is gone, whether or not they can be found.
  const auto aliases = co_await parts_.aliases_of(address);
  if (!aliases) co_return answer;
  json::array named;
  for (std::size_t i = 0; i < std::min(aliases->size(), kAliasesNamedMax); ++i)
    named.push_back(JsonText((*aliases)[i]));
  answer["aliases"] = std::move(named);
  answer["alias_count"] = aliases->size();
  co_return answer;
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
  if (!account) co_return OfAccount(account.error(), address);
  co_return account;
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

json::object UserCommands::ToJson(const store::ListedAccount& listed) const {
  const accounts::LoginState state = accounts::LoginState::Of(listed.password_hash);
  json::object out = ToJson(listed.account);
  out["locked"] = state.is_locked;
  out["password"] = state.has_password() ? "own" : "none";
  if (state.is_in_directory()) out["password"] = "directory";
  return out;
}

Answer UserCommands::List(op::UserList request) {
  store::AccountQuery query{.after = request.after, .limit = request.limit, .domains = request.domains};
  query.text = mail::LowerAscii(mail::Trim(request.text));
  ASSIGN_OR_CO_RETURN(const auto page, co_await parts_.mail->SearchAccounts(query));
  json::array rows;
  for (const store::ListedAccount& listed : page) rows.push_back(ToJson(listed));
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
