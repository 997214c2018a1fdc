// Who may log in and manage what: app_password.*, role.* and audit.list.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/audit_log.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/login/app_passwords.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "admin/accounts/audited_change.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"
#include "auth/scram_keys.h"
#include "mail/ascii.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Role;
using base::Errc;
using base::Error;
using base::Result;

// ---- App passwords ----

json::object AppPasswordJson(const auth::AppPassword& password) {
  json::array scope;
  for (const auth::Service service : auth::kMailServices) {
    if (password.Allows(service)) scope.emplace_back(ToString(service));
  }
  json::object out{{"name", JsonText(password.name)},
                   {"scope", std::move(scope)},
                   {"other_accounts", password.opens_other_accounts()},
                   {"created", JsonTime(password.created)}};
  if (password.last_used != base::WallTime()) {
    out["last_used"] = JsonTime(password.last_used);
    out["last_client"] = password.last_client;
  }
  return out;
}

Result<std::uint8_t> ServicesOfScope(const std::vector<std::string>& names) {
  unsigned services = names.empty() ? auth::kAllMailServices : 0;
  for (const std::string& name : names) {
    const auto* const found = std::ranges::find_if(auth::kMailServices, [&name](auth::Service service) {
      return mail::EqualsIgnoreCase(ToString(service), mail::Trim(name));
    });
    if (found == auth::kMailServices.end())
      return Error(Errc::kInvalid, "a scope is some of imap, pop3, smtp, sieve, jmap, dav");
    services |= auth::BitOf(*found);
  }
  return static_cast<std::uint8_t>(services);
}

async::Task<Result<>> CheckMayOpenOtherAccounts(const AccountParts* parts, store::Account account, Caller caller) {
  // A token with the role user would otherwise get at the role of its account, and an administrator would keep a
  // colleague's role after losing the own one.
  if (!caller.actor.empty() && caller.actor != account.address)
    co_return Error(Errc::kDenied, "an app password that opens other accounts needs a login of its own user");
  ASSIGN_OR_CO_RETURN(const Role role, co_await accounts::ReadRole(parts->mail(), account.id));
  if (role.level >= accounts::Level::kDomainAdministrator) co_return Result<>();
  co_return Error(Errc::kInvalid, account.address + " is no administrator, and cannot log in as other users");
}

Answer AddAppPassword(const AccountParts* parts, op::AppPasswordAdd request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindPerson(parts, request.address));
  const std::string text = auth::NewAppPassword();
  auth::AppPassword password{
      .name = {}, .digest = auth::DigestOfAppPassword(text).value_or(""), .created = parts->site->clock->WallNow()};
  ASSIGN_OR_CO_RETURN(password.name, SecretName(request.name));
  ASSIGN_OR_CO_RETURN(password.services, ServicesOfScope(request.scope));
  if (request.other_accounts) {
    CO_RETURN_IF_ERROR(co_await CheckMayOpenOtherAccounts(parts, account, request.caller()));
    password.services |= auth::AppPassword::kOpensOtherAccounts;
  }
  ASSIGN_OR_CO_RETURN(const store::Credentials own, co_await parts->mail()->FindCredentials(account.address));
  if (const std::optional<auth::ScramKeys> keys = auth::ScramKeys::Parse(own.scram_keys)) {
    ASSIGN_OR_CO_RETURN(password.scram_keys, co_await parts->site->worker->Run([&] {
      return auth::DeriveScramKeys(text, keys->salt, keys->iterations).ToText();
    }));
  }
  CO_RETURN_IF_ERROR(co_await accounts::EditAppPasswords(
      parts->mail(), account.id, [&](std::vector<auth::AppPassword>* all) -> Result<> {
        if (std::ranges::count(*all, password.name, &auth::AppPassword::name) > 0) {
          return Error(Errc::kExists,
                       fmt::format("{} has an app password named \"{}\" already", account.address, password.name));
        }
        if (all->size() >= accounts::AppPasswords::kMax) {
          return Error(Errc::kLimit,
                       fmt::format("an account may have {} app passwords; revoke one", accounts::AppPasswords::kMax));
        }
        all->push_back(password);
        return {};
      }));
  json::object answer = AppPasswordJson(password);
  answer["password"] = text;
  co_return answer;
}

Answer ListAppPasswords(const AccountParts* parts, op::AppPasswordList request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const std::vector<auth::AppPassword> all,
                      co_await accounts::ReadAppPasswords(parts->mail(), account.id));
  json::array rows;
  for (const auth::AppPassword& password : all) rows.push_back(AppPasswordJson(password));
  co_return json::object{{"app_passwords", std::move(rows)}};
}

Answer RevokeAppPassword(const AccountParts* parts, op::AppPasswordRevoke request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const std::string name, SecretName(request.name));
  CO_RETURN_IF_ERROR(co_await accounts::EditAppPasswords(
      parts->mail(), account.id, [&](std::vector<auth::AppPassword>* all) -> Result<> {
        if (std::erase_if(*all, [&name](const auth::AppPassword& one) { return one.name == name; }) > 0) return {};
        return Error(Errc::kNotFound, fmt::format("{} has no app password named \"{}\"", account.address, name));
      }));
  const std::vector<json::object> rechecked =
      co_await parts->every_node->Run("node.recheck_sessions", {{"address", account.address}});
  const std::size_t nodes = parts->every_node->nodes().size();
  co_return json::object{{"name", JsonText(name)}, {"silent_nodes", nodes - std::min(nodes, rechecked.size())}};
}

// ---- Roles ----

json::object RoleJson(const std::string& address, const Role& role) {
  return {{"address", JsonText(address)}, {"role", role.name()}, {"domains", JsonTexts(role.domains)}};
}

Answer SetRole(const AccountParts* parts, op::RoleSet request) {
  ASSIGN_OR_CO_RETURN(const Role role, Role::Parse(request.role, request.domains));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindPerson(parts, request.address));
  ASSIGN_OR_CO_RETURN(const Role old, co_await accounts::ReadRole(parts->mail(), account.id));
  // A role that is sent back as it was listed may name a domain that has been removed since.
  if (role != old) CO_RETURN_IF_ERROR(CheckDomainsOfRole(parts, role));
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  accounts::AccountChange change{.account = account, .actor = request.caller().actor};
  CO_RETURN_IF_ERROR(co_await accounts::ChangeRole(parts->site, role, &change));
  // The policy may keep an administrator's password out of mail clients.
  if (old.level == accounts::Level::kUser && accounts::MayHavePolicies(parts->mail()->site_table()))
    co_await parts->every_node->Run("node.recheck_sessions", {{"address", account.address}});
  json::object answer = ResultOf(change);
  answer["role"] = role.name();
  answer["domains"] = JsonTexts(role.domains);
  co_return answer;
}

Answer ListRoles(const AccountParts* parts, op::RoleList request) {
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<Role>(parts->mail(), page));
  std::map<std::string, std::string> addresses;
  for (const auto& [key, role] : rows) {
    const Result<store::Account> account = co_await parts->mail()->FindAccount(accounts::AccountOfKey(key));
    if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account) addresses[key] = account->address;
  }
  co_return PageOf("roles", rows, page.limit,
                   [&](const std::string& key, const Role& role) { return RoleJson(addresses[key], role); });
}

// ---- The audit log ----

json::object AuditJson(const CommandTable* table, const std::string& /*key*/, const accounts::AuditEntry& entry) {
  json::object out{{"time", JsonTime(entry.time)},     {"actor", JsonText(entry.actor)},
                   {"source", JsonText(entry.source)}, {"action", JsonText(entry.action)},
                   {"target", JsonText(entry.target)}, {"details", JsonText(entry.details)}};
  out["time_us"] = base::MicrosOf(entry.time);
  if (const op::Operation* const operation = table->Find(entry.action)) out["summary"] = operation->summary;
  if (const std::string change = AuditedChange::Of(entry).Describe(); !change.empty()) out["change"] = JsonText(change);
  if (!entry.error.empty()) out["error"] = JsonText(entry.error);
  return out;
}

// The target of most commands begins with an address or a domain of the site. The others are for administrators only.
bool IsAboutDomains(const store::SiteTable& table, const accounts::AuditEntry& entry,
                    const std::vector<std::string>& domains) {
  constexpr std::array<std::string_view, 8> kOthers{"role.",    "senders.",    "token.", "queue.",
                                                    "cluster.", "quarantine.", "hold.",  "compliance."};
  if (std::ranges::any_of(kOthers, [&entry](std::string_view prefix) { return entry.action.starts_with(prefix); }))
    return false;
  const std::string first = mail::LowerAscii(entry.target.substr(0, entry.target.find(' ')));
  const std::string_view domain = accounts::DomainOf(first);
  if (std::ranges::count(domains, domain) + std::ranges::count(domains, accounts::NewNameOfDomain(table, domain)) == 0)
    return false;
  return entry.time >= accounts::IdentityOfDomain(table, domain).since;
}

// A page has the matches among `limit` entries, so it may be empty although more follow.
Answer ListAudit(const AccountParts* parts, accounts::AuditLog* audit, const CommandTable* table,
                 op::AuditList request) {
  const auto time_of = [](std::uint64_t seconds) { return base::WallTime(std::chrono::seconds(seconds)); };
  store::ValueQuery page{.after = request.after, .limit = request.limit};
  if (request.until) page.after = std::max(page.after, accounts::AuditLog::KeyBefore(time_of(*request.until)));
  const std::string text = SearchText(request.text);
  ASSIGN_OR_CO_RETURN(auto rows, co_await audit->List(page.after, page.limit));
  // The page is then short, and so the last.
  std::erase_if(rows, [&](const auto& row) { return row.second.time < time_of(request.since); });
  const auto is_left_out = [&](const auto& row) {
    const accounts::AuditEntry& entry = row.second;
    if (!request.domains.empty() && !IsAboutDomains(parts->mail()->site_table(), entry, request.domains)) return true;
    return !text.empty() && !HasAuditedText(AuditJson(table, row.first, entry), text);
  };
  co_return PageOfMatches("entries", std::move(rows), page.limit, is_left_out, std::bind_front(AuditJson, table));
}

// The change has been made, so its answer waits for the entry only briefly. The entry is not lost by that.
async::Task<void> AuditCommand(accounts::AuditLog* audit, CommandReport report) {
  if (report.name == "volume.checkpoint") co_return;  // It changes nothing that anybody could see.
  if (report.name == "directory.settle") co_return;   // It writes an entry for each account that it changes.
  accounts::AuditEntry entry = AuditEntryOf(report.caller);
  entry.action = std::move(report.name);
  entry.target = std::move(report.target);
  entry.details = std::move(report.details);
  entry.error = std::move(report.error);
  if (!report.is_batch || !audit->IsRepeated(entry)) co_await audit->Add(std::move(entry), std::chrono::seconds(1));
}

}  // namespace

accounts::AuditEntry AuditEntryOf(const Caller& caller) {
  return {.actor = caller.actor.empty() ? fmt::format("uid {}", caller.user_id) : caller.actor,
          .source = caller.client_ip.empty() ? "socket" : caller.client_ip};
}

void AddAccessCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::AppPasswordAdd>(AddAppPassword, parts);
  table->Add<op::AppPasswordList>(ListAppPasswords, parts);
  table->Add<op::AppPasswordRevoke>(RevokeAppPassword, parts);
  table->Add<op::RoleSet>(SetRole, parts);
  table->Add<op::RoleList>(ListRoles, parts);
  table->Add<op::AuditList>(ListAudit, parts, parts->audit, table);
  table->SetAuditor(std::bind_front(AuditCommand, parts->audit));
}

}  // namespace admin
