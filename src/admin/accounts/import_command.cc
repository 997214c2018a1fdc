#include "admin/accounts/import_command.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/offboarding.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "admin/control/json_values.h"
#include "admin/operations/accounts.h"
#include "async/side_by_side.h"
#include "auth/foreign_hash.h"
#include "auth/password_hash.h"
#include "auth/password_mistakes.h"
#include "auth/prepared_password.h"
#include "base/base64.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kPasswordsHashedMax = 100;  // Each takes some 50 ms.

struct NewAccount {
  std::string address;
  std::string password{};  // Empty: `state` has its hash, or that it has none.
  accounts::LoginState state{};
  store::OwnQuota quota{};
  accounts::Profile profile{};
  bool exists = false;
  bool is_leaver = false;
  Result<> outcome{};
};

accounts::PasswordOwner OwnerOf(const NewAccount& account) {
  const accounts::Profile& profile = account.profile;
  return {account.address, fmt::format("{} {} {}", profile.name, profile.given_name, profile.family_name)};
}

Result<> ReadImportedPassword(const op::AccountEntry& entry, NewAccount* account) {
  account->password = entry.password;
  account->state.hash = accounts::kNoPassword;
  if (entry.password_hash.empty()) return auth::CheckIsPassword(account->password);
  if (!account->password.empty()) return Error(Errc::kInvalid, "give a password or its hash, not both");
  ASSIGN_OR_RETURN(auth::ForeignPassword parsed, auth::ParseForeignPassword(entry.password_hash));
  (parsed.is_plaintext ? account->password : account->state.hash) = std::move(parsed.text);
  return auth::CheckIsPassword(account->password);
}

Result<> ReadNewAccount(const AccountParts* parts, const Arguments& given, NewAccount* account) {
  for (const auto& member : given.members()) {
    if (op::kNewAccount.Find(member.key()) != nullptr) continue;
    std::vector<std::string_view> names;
    for (const op::Argument& argument : op::ArgumentsOf<op::AccountEntry>()) names.push_back(argument.name);
    return Error(Errc::kInvalid, fmt::format("an account has only the members {}", fmt::join(names, ", ")));
  }
  ASSIGN_OR_RETURN(const op::AccountEntry entry, op::Parse<op::AccountEntry>(given));
  ASSIGN_OR_RETURN(account->address, parts->users->NewAddress(entry.address));
  RETURN_IF_ERROR(ReadImportedPassword(entry, account));
  account->state.is_locked = entry.locked;
  account->profile = {.name = entry.name,
                      .given_name = entry.given_name,
                      .family_name = entry.family_name,
                      .title = entry.title,
                      .department = entry.department,
                      .company = entry.company,
                      .phone = entry.phone,
                      .mobile = entry.mobile};
  account->quota.bytes = entry.quota_bytes;
  if (!entry.quota_bytes) return {};
  return accounts::CheckQuota(*parts->mail(), accounts::DomainOf(account->address), account->quota);
}

async::Task<void> FindImported(gateway::Client* mail, NewAccount* account) {
  const Result<store::Account> found = co_await mail->FindAccount(account->address);
  account->exists = found.has_value();
  if (found) {
    const Result<bool> is_leaver = co_await accounts::IsOffboarded(mail, *found);
    account->is_leaver = is_leaver.value_or(false);
    if (!is_leaver) account->outcome = Error(is_leaver.error());
  }
  if (!found && !accounts::IsNotFound(found)) account->outcome = Error(found.error());
  if (accounts::IsNotFound(found))
    account->outcome = accounts::CheckIsNotDiverted(mail->site_table(), account->address);
  if (!accounts::IsNotFound(found) || account->password.empty()) co_return;
  // Before any account is created. One that exists keeps its password, so the file's may be older than the policy.
  account->outcome = accounts::CheckPasswordRules(
      account->password, OwnerOf(*account), accounts::PolicyOf(mail->site_table(), account->address, std::nullopt));
}

async::Task<Result<>> CreateImported(const AccountParts* parts, NewAccount* account) {
  store::Credentials credentials;
  if (!account->password.empty()) {
    ASSIGN_OR_CO_RETURN(credentials, co_await parts->users->MakeFirstCredentials(OwnerOf(*account), account->password,
                                                                                 /*is_temporary=*/false));
    const bool is_locked = account->state.is_locked;
    account->state = accounts::LoginState::Of(credentials.password_hash);
    account->state.is_locked = is_locked;
  }
  credentials.password_hash = account->state.ToStored();
  const Result<store::Account> made =
      co_await accounts::CreateAccount(parts->mail(), account->address, std::move(credentials), account->quota);
  account->exists = !made && made.error().code() == Errc::kExists;
  if (!made) co_return account->exists ? Result<>() : Error(made.error());
  if (account->profile == accounts::Profile()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await parts->mail()->ChangeValues(made->id, {accounts::PutRow({}, account->profile)}));
  co_return Result<>();
}

async::Task<void> CreateAndNote(const AccountParts* parts, NewAccount* account) {
  account->outcome = co_await CreateImported(parts, account);
}

bool AreAllWell(const std::vector<NewAccount>& batch) {
  return std::ranges::all_of(batch, [](const NewAccount& account) { return account.outcome.has_value(); });
}

async::Task<Result<>> CheckLimitsOfImport(gateway::Client* mail, std::vector<NewAccount>* batch) {
  std::vector<async::Task<void>> lookups;
  for (NewAccount& account : *batch) lookups.push_back(FindImported(mail, &account));
  co_await async::SideBySide(std::move(lookups));
  std::map<std::string, std::uint64_t> new_by_domain;
  std::size_t passwords = 0;
  for (const NewAccount& account : *batch) {
    new_by_domain[std::string(accounts::DomainOf(account.address))] += account.exists ? 0 : 1;
    passwords += account.password.empty() ? 0 : 1;
  }
  if (passwords > kPasswordsHashedMax) {
    co_return Error(Errc::kInvalid,
                    fmt::format("one request takes at most {} passwords that are not hashed", kPasswordsHashedMax));
  }
  for (const auto& [domain, count] : new_by_domain)
    CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAccounts(mail, domain, count));
  co_return Result<>();
}

// If any entry is wrong, no account is created. One that exists is left as it is, so an import can be run again.
Answer ImportAccounts(const AccountParts* parts, op::UserImport request) {
  const std::vector<Arguments>& entries = request.accounts;
  std::vector<NewAccount> batch(entries.size());
  for (std::size_t i = 0; i < entries.size(); ++i) batch[i].outcome = ReadNewAccount(parts, entries[i], &batch[i]);
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  if (AreAllWell(batch)) CO_RETURN_IF_ERROR(co_await CheckLimitsOfImport(parts->mail(), &batch));
  const bool is_valid = AreAllWell(batch);
  std::vector<async::Task<void>> creations;
  for (NewAccount& account : batch) {
    if (is_valid && !request.dry_run && !account.exists) creations.push_back(CreateAndNote(parts, &account));
  }
  co_await async::SideBySide(std::move(creations));
  json::array errors;
  std::size_t created = 0;
  std::set<std::string> addresses;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (!batch[i].outcome)
      errors.push_back(json::object{{"index", i}, {"error", JsonText(batch[i].outcome.error().message())}});
    if (!is_valid || !batch[i].outcome || batch[i].exists) continue;
    created += 1;
    addresses.insert(batch[i].address);
  }
  json::object answer{{"created", created},
                      {"existing", std::ranges::count_if(batch, &NewAccount::exists)},
                      {"errors", std::move(errors)}};
  const std::vector<std::string> warnings =
      co_await accounts::WarnOfEarlierMentions(parts->site, std::move(addresses), request.caller().actor);
  if (!warnings.empty()) answer["warnings"] = JsonTexts(warnings);
  std::vector<std::string> leavers;
  for (const NewAccount& account : batch) {
    if (account.is_leaver) leavers.push_back(account.address);
  }
  if (!leavers.empty()) answer["offboarded"] = JsonTexts(leavers);
  co_return answer;
}

// For a client that cannot parse the file itself. It changes nothing.
Answer ReadAccountFile(const AccountParts* parts, op::UserReadFile request) {
  ASSIGN_OR_CO_RETURN(const std::string bytes, base::DecodeBase64(request.base64));
  accounts::AccountFileOptions options;
  options.domain = request.domain;
  ASSIGN_OR_CO_RETURN(const Result<accounts::AccountFile> file,
                      co_await parts->site->worker->Run([&] { return accounts::ParseAccountFile(bytes, options); }));
  CO_RETURN_IF_ERROR(file);
  json::array entries;
  json::array lines;
  for (const accounts::AccountLine& account : file->accounts) {
    entries.push_back(EntryOfAccount(account));
    lines.push_back(account.line);
  }
  json::array aliases;
  for (const accounts::AliasLine& alias : file->aliases) {
    aliases.push_back(
        json::object{{"address", alias.address}, {"targets", JsonTexts(alias.targets)}, {"line", alias.line}});
  }
  json::array errors;
  for (const auto& [line, error] : file->errors)
    errors.push_back(json::object{{"line", line}, {"error", JsonText(error)}});
  co_return json::object{{"accounts", std::move(entries)}, {"lines", std::move(lines)},
                         {"errors", std::move(errors)},    {"ignored_columns", JsonTexts(file->ignored_columns)},
                         {"aliases", std::move(aliases)},  {"notes", JsonTexts(file->notes)},
                         {"invitees", InviteesOf(*file)}};
}

Answer HasPassword(const AccountParts* parts, op::UserHasPassword request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await parts->mail()->FindCredentials(account.address));
  const accounts::LoginState state = accounts::LoginState::Of(credentials.password_hash);
  ASSIGN_OR_CO_RETURN(const bool matches, co_await parts->site->worker->Run([password = request.password, state] {
    return state.has_password() && auth::MatchesHash(auth::PreparedPassword(password), state.hash);
  }));
  co_return json::object{{"matches", matches}};
}

}  // namespace

json::object EntryOfAccount(const accounts::AccountLine& account) {
  json::object entry{{"address", account.address}};
  if (!account.password.empty()) entry["password"] = account.password;
  if (!account.password_hash.empty()) entry["password_hash"] = account.password_hash;
  if (!account.name.empty()) entry["name"] = account.name;
  if (!account.given_name.empty()) entry["given_name"] = account.given_name;
  if (!account.family_name.empty()) entry["family_name"] = account.family_name;
  for (const auto& [name, value] : account.details) entry[name] = value;
  if (account.quota_bytes) entry["quota_bytes"] = *account.quota_bytes;
  if (account.is_locked) entry["locked"] = true;
  return entry;
}

json::array InviteesOf(const accounts::AccountFile& file) {
  json::array invitees;
  for (const accounts::AccountLine& account : file.accounts) {
    if (account.password.empty() && account.password_hash.empty() && !account.is_locked)
      invitees.push_back(json::object{{"address", account.address}, {"to", account.recovery_address}});
  }
  return invitees;
}

void AddImportCommand(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserReadFile>(ReadAccountFile, parts);
  table->Add<op::UserHasPassword>(HasPassword, parts);
  table->Add<op::UserImport>(ImportAccounts, parts);
}

}  // namespace admin
