// token.add, token.list and token.revoke.
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/login/api_tokens.h"
#include "accounts/login/created_tokens.h"
#include "accounts/login/login_state.h"
#include "accounts/role.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::ApiToken;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint32_t kTokenDaysByDefault = 365;

// Empty: the account is gone.
async::Task<Result<std::string>> AddressForToken(const AccountParts* parts, store::AccountId id) {
  Result<store::Account> account = co_await parts->mail()->FindAccount(id);
  if (accounts::IsNotFound(account)) co_return std::string();
  CO_RETURN_IF_ERROR(account);
  co_return std::move(account->address);
}

std::string_view OriginOfToken(const ApiToken& token) {
  if (token.is_login()) return "login";
  if (token.creator) return "account";
  return token.is_from_command_line ? "command" : "unknown";
}

Answer DescribeToken(const AccountParts* parts, store::AccountId owner, ApiToken token) {
  json::object out{{"name", JsonText(token.name)},
                   {"role", token.role.name()},
                   {"domains", JsonTexts(token.role.domains)},
                   {"created", JsonTime(token.created)},
                   {"origin", OriginOfToken(token)}};
  if (token.expires != base::WallTime()) out["expires"] = JsonTime(token.expires);
  if (!token.parent.empty()) out["parent"] = JsonText(token.parent);
  if (token.last_used != base::WallTime()) {
    out["last_used"] = JsonTime(token.last_used);
    out["last_client"] = JsonText(token.last_client);
  }
  if (token.creator) {
    ASSIGN_OR_CO_RETURN(const std::string creator, co_await AddressForToken(parts, *token.creator));
    if (!creator.empty()) out["creator"] = JsonText(creator);
  }
  if (owner != store::kSiteTableAccount) {
    ASSIGN_OR_CO_RETURN(const std::string account, co_await AddressForToken(parts, owner));
    out["account"] = JsonText(account);
  }
  co_return out;
}

// That account, or else the site.
async::Task<Result<store::AccountId>> FindTokenOwner(const AccountParts* parts,
                                                     std::optional<op::ScopedAddress> address) {
  if (!address) co_return store::kSiteTableAccount;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindPerson(parts, *address));
  co_return account.id;
}

// A token that another token creates depends on whoever that one depends on. The caller is looked up again because a
// lock or a demotion since the start of the request has not seen the new token.
async::Task<Result<>> SetTokenOrigin(const AccountParts* parts, Caller caller, ApiToken* token) {
  const Error ended(Errc::kDenied, "the caller's own access has ended meanwhile");
  if (caller.actor.empty()) {
    token->is_from_command_line = true;
  } else if (caller.is_token()) {
    const std::string name = caller.actor.substr(Caller::kTokenPrefix.size());
    ASSIGN_OR_CO_RETURN(const auto parent, co_await accounts::FindSiteToken(parts->mail(), name));
    if (!parent) co_return Error(ended);
    token->parent = name;
    token->creator = parent->token.creator;
    token->is_from_command_line = parent->token.is_from_command_line;
  } else {
    ASSIGN_OR_CO_RETURN(const store::Account creator, co_await parts->users->FindAccount(caller.actor));
    ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await parts->mail()->FindCredentials(caller.actor));
    ASSIGN_OR_CO_RETURN(const accounts::Role role, co_await accounts::ReadRole(parts->mail(), creator.id));
    if (!ApiToken::MayBeCreatedBy(role) || accounts::LoginState::Of(credentials.password_hash).is_locked)
      co_return Error(ended);
    token->creator = creator.id;
  }
  co_return Result<>();
}

Answer AddToken(const AccountParts* parts, op::TokenAdd request) {
  ApiToken token{.created = parts->site->clock->WallNow()};
  ASSIGN_OR_CO_RETURN(token.name, SecretName(request.name));
  ASSIGN_OR_CO_RETURN(token.role, accounts::Role::Parse(request.role, request.domains));
  CO_RETURN_IF_ERROR(CheckDomainsOfRole(parts, token.role));
  if (request.never_expires && request.days != 0)
    co_return Error(Errc::kInvalid, "give a number of days or let the token never expire, not both");
  if (!request.never_expires)
    token.expires = token.created + std::chrono::days(request.days != 0 ? request.days : kTokenDaysByDefault);
  if (request.address.has_value() != (token.role.level == accounts::Level::kUser)) {
    co_return Error(Errc::kInvalid,
                    "a token with the role user needs an account's address, and other tokens take none");
  }
  ASSIGN_OR_CO_RETURN(const store::AccountId owner, co_await FindTokenOwner(parts, request.address));
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await SetTokenOrigin(parts, request.caller(), &token));
  if (token.creator) CO_RETURN_IF_ERROR(co_await accounts::NoteTokenOwner(parts->mail(), *token.creator, owner));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await DescribeToken(parts, owner, token));
  ASSIGN_OR_CO_RETURN(answer["token"],
                      co_await accounts::AddApiToken(parts->mail(), owner, std::move(token), parts->site->clock));
  co_return answer;
}

async::Task<Result<std::vector<accounts::StoredToken>>> FindListedTokens(const AccountParts* parts,
                                                                         op::TokenList request) {
  if (request.creator) {
    if (request.address) co_return Error(Errc::kInvalid, "give an account or a creator, not both");
    ASSIGN_OR_CO_RETURN(const store::Account creator, co_await parts->users->FindNamedAccount(*request.creator));
    co_return co_await accounts::ListCreatedTokens(parts->mail(), creator.id);
  }
  store::AccountId owner = store::kSiteTableAccount;
  if (request.address) {
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(*request.address));
    owner = account.id;
  }
  ASSIGN_OR_CO_RETURN(auto stored, co_await gateway::ListRecords<ApiToken>(parts->mail(), owner));
  std::vector<accounts::StoredToken> tokens;
  for (auto& [id, token] : stored) tokens.push_back({.name = {.owner = owner, .id = id}, .token = std::move(token)});
  co_return tokens;
}

Answer ListTokens(const AccountParts* parts, op::TokenList request) {
  ASSIGN_OR_CO_RETURN(std::vector<accounts::StoredToken> tokens, co_await FindListedTokens(parts, std::move(request)));
  std::ranges::sort(tokens, {}, [](const accounts::StoredToken& one) { return one.token.created; });
  const base::WallTime now = parts->site->clock->WallNow();
  json::array rows;
  for (const auto& [name, token] : tokens) {
    if (token.is_login() && token.IsExpired(now)) continue;
    ASSIGN_OR_CO_RETURN(json::object row, co_await DescribeToken(parts, name.owner, token));
    rows.push_back(std::move(row));
  }
  co_return json::object{{"tokens", std::move(rows)}};
}

Answer RevokeToken(const AccountParts* parts, op::TokenRevoke request) {
  ASSIGN_OR_CO_RETURN(const std::string name, SecretName(request.name));
  ASSIGN_OR_CO_RETURN(const store::AccountId owner, co_await FindTokenOwner(parts, request.address));
  ASSIGN_OR_CO_RETURN(const auto tokens, co_await gateway::ListRecords<ApiToken>(parts->mail(), owner));
  std::vector<store::ValueChange> removals;
  std::vector<std::string> children;
  for (const auto& [id, token] : tokens) {
    if (token.name == name) {
      removals.push_back(accounts::RemoveRow<ApiToken>(id));
    } else if (token.parent == name && owner == store::kSiteTableAccount) {
      children.push_back(token.name);
    }
  }
  if (removals.empty())
    co_return Error(Errc::kNotFound,
                    fmt::format("there is no token named \"{}\"; `posthorn token list` shows all", name));
  CO_RETURN_IF_ERROR(co_await parts->mail()->ChangeValues(owner, std::move(removals)));
  json::object answer{{"name", JsonText(name)}};
  // They stay because that is how a program rotates its own token.
  if (!children.empty())
    answer["warnings"] =
        JsonTexts({fmt::format("the tokens that it has created still work: {}", fmt::join(children, ", "))});
  co_return answer;
}

}  // namespace

void AddTokenCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::TokenAdd>(AddToken, parts);
  table->Add<op::TokenList>(ListTokens, parts);
  table->Add<op::TokenRevoke>(RevokeToken, parts);
}

}  // namespace admin
