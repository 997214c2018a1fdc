#include "admin/api/access.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/alias_patterns.h"
#include "accounts/aliases.h"
#include "accounts/domain/rename.h"
#include "accounts/identity/user_name.h"
#include "accounts/legal_hold.h"
#include "accounts/lifecycle/offboarding.h"
#include "accounts/login/created_tokens.h"
#include "accounts/login/enrolment.h"
#include "accounts/login/login_networks.h"
#include "accounts/login/login_state.h"
#include "accounts/policy.h"
#include "accounts/rights/team_member.h"
#include "admin/accounts/parts.h"
#include "admin/api/mail_viewer.h"
#include "admin/api/messages.h"
#include "admin/api/visible_answers.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "base/log.h"
#include "console/second_factor.h"
#include "gateway/sharing.h"
#include "routing/lookup.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using accounts::Level;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Error NotPermitted(const Actor& actor, std::string_view what) {
  return Error(Errc::kDenied, fmt::format("the role {} of {} does not permit {}", actor.role.name(), actor.name, what));
}

// The command reads the argument once more, so it must come to the same result as the check before it.
Result<std::string> PinDown(json::value* argument, Result<std::string> (*canonical)(const std::string&)) {
  if (argument == nullptr || !argument->is_string())
    return Error(Errc::kInvalid, "an address or a domain is missing, or is no string");
  ASSIGN_OR_RETURN(std::string text, canonical(std::string(argument->get_string())));
  if (canonical(text).value_or("") != text)
    return Error(Errc::kInvalid, "this address can only be managed by an administrator");
  *argument = text;
  return text;
}

// The history has the mail from before a domain's rename under its former name.
bool IsInScope(const store::SiteTable& table, const Actor& actor, const std::string& traced) {
  const std::string address = accounts::AddressAfterDomainRename(table, traced);
  return (!actor.address.empty() && address == actor.address) || actor.role.HasDomain(accounts::DomainOf(address)) ||
         actor.role.HasDomain(accounts::DomainOf(traced));
}

// A target may be in any domain, so only its rights count.
Task<Result<bool>> MayManageTarget(const accounts::Site* site, accounts::Role role, store::Account account) {
  const std::string domain(accounts::DomainOf(account.address));
  if (!role.HasDomain(domain)) role.domains.insert(std::ranges::lower_bound(role.domains, domain), domain);
  co_return co_await accounts::MayManage(site, std::move(role), std::move(account));
}

// An alias is protected if all accounts that it leads to are. Through any other one the actor has its mail anyway.
// Lists, the catch-all and postmaster belong to their domain, whoever gets their mail. An address that a pattern takes
// is protected as that pattern is.
Task<Result<bool>> MayManageAlias(const accounts::Site* site, accounts::Role role, std::string name,
                                  bool follows_patterns = true) {
  const auto address = mail::Address::Parse(name, mail::kStoredAddress);
  if (!address || address->IsPostmaster()) co_return true;
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(site->addresses(), *address));
  if (expansion.has_list) co_return true;
  bool is_protected = false;
  for (const routing::Destination& destination : expansion.destinations) {
    if (!destination.is_local()) continue;
    const Result<store::Account> account =
        co_await site->mail->FindAccount(accounts::CurrentAddress(site->mail->site_table(), destination.account));
    Result<bool> may_manage = true;
    if (accounts::IsNotFound(account)) {
      const routing::SharedEntry pattern = site->addresses()->live()->FindPattern(destination.account);
      if (pattern == nullptr || !follows_patterns) continue;
      may_manage = co_await MayManageAlias(site, role, pattern->key, /*follows_patterns=*/false);
    } else {
      CO_RETURN_IF_ERROR(account);
      may_manage = co_await MayManageTarget(site, role, *account);
    }
    if (!may_manage || *may_manage) co_return may_manage;
    is_protected = true;
  }
  co_return !is_protected;
}

// By the account that has the address, or else for a change by those that it leads to.
Task<Result<bool>> MayManageAddress(const accounts::Site* site, const Actor* actor, const op::Route* route,
                                    std::string address) {
  const Result<store::Account> account = co_await site->mail->FindAccount(address);
  if (account) co_return co_await accounts::MayManage(site, actor->role, *account);
  if (!accounts::IsNotFound(account)) co_return Error(account.error());
  if (route->method == "GET") co_return true;
  ASSIGN_OR_CO_RETURN(const auto outranked, co_await accounts::FindOutrankedPatterns(site->mail, address));
  for (const std::string& pattern : outranked) {
    ASSIGN_OR_CO_RETURN(const bool may_manage, co_await MayManageAlias(site, actor->role, pattern));
    if (!may_manage) co_return false;
  }
  co_return co_await MayManageAlias(site, actor->role, std::move(address));
}

Task<Result<bool>> IsPermittedAsMember(gateway::Client* mail, const Actor* actor, const op::Route* route,
                                       json::value* argument) {
  const Result<std::string> address = PinDown(argument, CanonicalAddress);
  if (!address || actor->address.empty() || *address == actor->address) co_return false;
  const Result<store::Account> team = co_await mail->FindAccount(*address);
  if (accounts::IsNotFound(team)) co_return false;
  CO_RETURN_IF_ERROR(team);
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail, team->id));
  const auto member = accounts::TeamMember::Of(list, actor->address);
  co_return (route->own_account & op::kOrTeamReader) != 0 ? member.reads_all : member.sends;
}

Task<Result<bool>> IsPermittedAsOwner(gateway::Client* mail, const Actor* actor, json::value* argument) {
  const Result<std::string> address = PinDown(argument, CanonicalAddress);
  if (!address) co_return false;
  ASSIGN_OR_CO_RETURN(const auto list,
                      co_await accounts::ReadRow<accounts::MailingList>(mail, accounts::AliasKey(*address)));
  co_return list&& std::ranges::count(list->owners, actor->address) > 0;
}

Result<> PermitTrace(const store::SiteTable& table, const Actor& actor, const op::Operation& operation,
                     json::object* arguments) {
  if (actor.role.level == Level::kUser) arguments->emplace(operation.Find(op::kTraced)->name, actor.address);
  for (const op::Argument& declared : operation.arguments) {
    if (declared.scope != op::kTraced) continue;
    json::value argument(StringIn(*arguments, declared.name));
    const Result<std::string> address = PinDown(&argument, CanonicalAddressOrDomain);
    if (!address || !IsInScope(table, actor, *address)) continue;
    (*arguments)[declared.name] = std::move(argument);
    return {};
  }
  return NotPermitted(
      actor, "a trace unless \"address\", \"from\" or \"to\" is one of its addresses, or \"@\" and one of its domains");
}

Result<> PermitDomain(const Actor& actor, json::value* argument) {
  ASSIGN_OR_RETURN(const std::string domain, PinDown(argument, CanonicalDomainName));
  return actor.role.HasDomain(domain) ? Result<>() : NotPermitted(actor, "the domain " + domain);
}

json::array ViewerOf(const accounts::Role& role) {
  json::array words = JsonTexts(role.domains);
  words.insert(words.begin(), json::value(role.name()));
  return words;
}

// Returns the elements of a list, or else the value itself.
std::span<json::value> ElementsOf(json::value* value) {
  json::array* const list = value->if_array();
  return list == nullptr ? std::span(value, 1) : std::span(list->data(), list->size());
}

// Returns whether the value is one of the words that clear a setting.
bool NamesNobody(const op::Argument& setting, const json::value& value) {
  if (setting.shown_by.empty() || setting.is_required || !value.is_string()) return false;
  return value == "none" || (setting.type.list_depth == 0 && (value.get_string().empty() || value == "inherit"));
}

// Returns whether a member of this name, at any depth, is the address or lists it.
bool HasMemberWith(json::value* shown, std::string_view name, const json::value& address) {
  for (json::value& element : ElementsOf(shown)) {
    if (!element.is_object()) continue;
    for (json::key_value_pair& member : element.get_object()) {
      if (member.key() == name && std::ranges::count(ElementsOf(&member.value()), address) > 0) return true;
      if (HasMemberWith(&member.value(), name, address)) return true;
    }
  }
  return false;
}

// A role must be able to send back what a higher one has set, and to revoke what a user has granted to another domain.
// Only a shown address counts, so that the answer does not tell which accounts that domain has.
Task<bool> IsShownAlready(const Access* access, const Actor* actor, const op::Argument* argument, std::string subject,
                          json::value address) {
  const op::Operation* const showing = access->table()->Find(argument->shown_by);
  if (showing == nullptr || subject.empty()) co_return false;
  MailViewer viewer(access->site(), actor->address, actor->role);
  json::object question{{"address", subject}};
  Result<json::object> answer = co_await RunForViewer(access->table(), showing, &viewer, std::move(question), {});
  json::value shown = std::move(answer).value_or(json::object());
  co_return HasMemberWith(&shown, argument->name, address);
}

// What is no list of addresses is left to the command, which refuses it.
Result<> PermitMembers(const Actor& actor, const json::value* argument) {
  if (!argument->is_array()) return {};
  for (const json::value& member : argument->get_array()) {
    if (!member.is_string()) continue;
    const std::string text = CanonicalAddressOrDomain(std::string(member.get_string())).value_or("");
    if (text.starts_with('@') && !actor.role.HasDomain(text.substr(1)))
      return NotPermitted(actor, "the member " + text);
  }
  return {};
}

Task<Result<>> PermitIfNoLeaver(gateway::Client* mail, const Actor* actor, std::string address) {
  const Result<store::Account> account = co_await mail->FindAccount(address);
  if (accounts::IsNotFound(account)) co_return Result<>();
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const bool is_leaver, co_await accounts::IsOffboarded(mail, *account));
  if (!is_leaver) co_return Result<>();
  co_return NotPermitted(*actor, fmt::format("this for {}, which was offboarded", address));
}

Result<> NarrowListing(const Actor& actor, std::string_view name, json::object* arguments) {
  ASSIGN_OR_RETURN(const std::vector<std::string> domains, Arguments(*arguments).Domains(name));
  for (const std::string& domain : domains) {
    if (!actor.role.HasDomain(domain)) return NotPermitted(actor, "the domain " + domain);
  }
  (*arguments)[name] = JsonTexts(domains.empty() ? actor.role.domains : domains);
  return {};
}

// Credentials are found by the address, which a rename may have changed since `account` was read. This updates it then.
Task<Result<auth::Credentials>> FindCredentialsAcrossRename(gateway::Client* mail, accounts::Logins* logins,
                                                            store::Account* account) {
  Result<auth::Credentials> found = co_await logins->Find(account->address);
  if (found && found->account_id == account->id.value()) co_return found;
  ASSIGN_OR_CO_RETURN(store::Account renamed, co_await mail->FindAccount(account->id));
  if (renamed.address == account->address) co_return found;
  *account = std::move(renamed);
  co_return co_await logins->Find(account->address);
}

// Of a login with the password. The provider of a single sign-on has its own rules.
Task<Result<>> FindRequiredStep(const accounts::Site* site, store::Account account, bool must_change_password,
                                Actor* actor) {
  const auto duty = accounts::FactorDuty::Of(*site, account);
  if (must_change_password) {
    actor->required_step = RequiredStep::kChangePassword;
  } else if (duty.is_required) {
    ASSIGN_OR_CO_RETURN(const bool has_factor, co_await console::HasSecondFactor(site->mail, account.id));
    if (duty.is_enforced && !has_factor) actor->required_step = RequiredStep::kEnrol;
    actor->enrol_by = duty.EnrolBy(has_factor);
  }
  co_return Result<>();
}

Result<> CheckRequiredStep(const Actor& actor, const op::Route& route) {
  if (actor.required_step == RequiredStep::kChangePassword && (route.own_account & op::kChangesPassword) == 0)
    return Error(Errc::kDenied, "somebody else has set your password; change it first");
  if (actor.required_step == RequiredStep::kEnrol && (route.own_account & op::kEnrols) == 0)
    return Error(Errc::kDenied, "your account must have a second factor; add one first");
  return {};
}

bool LogsInByUserName(const oidc::Provider* provider) {
  if (provider == nullptr) return false;
  const auto is_name = [](const std::string& claim) {
    return oidc::VerifiedUser{.claim = claim, .name = {}}.IsUserName();
  };
  return is_name(provider->settings().rules.user_claim) || is_name(provider->settings().login_user_claim);
}

}  // namespace

json::object ToJson(const Actor& actor) {
  json::object me{
      {"name", JsonText(actor.name)}, {"role", actor.role.name()}, {"domains", JsonTexts(actor.role.domains)}};
  if (!actor.address.empty()) me["address"] = JsonText(actor.address);
  if (actor.required_step != RequiredStep::kNone)
    me["required_step"] = actor.required_step == RequiredStep::kEnrol ? "add_second_factor" : "change_password";
  if (actor.enrol_by) me["enrol_by"] = JsonTime(*actor.enrol_by);
  return me;
}

void LogFailedLogin(std::string_view name, std::string_view client_ip, std::string_view reason) {
  base::LogWarning("login_failed", {{"protocol", "api"}, {"account", name}, {"client", client_ip}, {"reason", reason}});
}

Result<> CheckNetworkOfLogin(const auth::Credentials& credentials, std::string_view name, std::string_view client_ip) {
  Result<> allowed = credentials.CheckNetwork(client_ip);
  if (!allowed) LogFailedLogin(name, client_ip, allowed.error().message());
  return allowed;
}

Task<Result<Actor>> Access::Authenticate(std::string token, std::string client_ip) const {
  const std::optional<accounts::TokenName> name = accounts::TokenName::Of(token);
  std::optional<Actor> actor;
  Result<> checked = co_await world_.authenticator->Throttle("api:" + (name ? name->id : std::string()), client_ip,
                                                             [&] { return CheckToken(token, client_ip, &actor); });
  if (checked && actor) {
    actor->client_ip = std::move(client_ip);
    co_return co_await WithRole(*std::move(actor));
  }
  if (!checked && checked.error().code() == Errc::kLimit) co_return Error(Errc::kDenied, checked.error().message());
  if (!checked && checked.error().code() != Errc::kDenied) co_return std::move(checked).error();
  LogFailedLogin("token", client_ip);
  co_return Error(Errc::kDenied, "the token is wrong, has expired or was revoked");
}

Task<Result<bool>> Access::CheckToken(std::string token, std::string client_ip, std::optional<Actor>* actor) const {
  const std::optional<accounts::TokenName> name = accounts::TokenName::Of(token);
  if (!name) co_return false;
  ASSIGN_OR_CO_RETURN(const auto found,
                      co_await accounts::FindApiToken(mail(), std::move(token), site()->clock->WallNow()));
  if (!found) {
    // A known token is not deferred, because it may be the one that creates a new site's first account.
    CO_RETURN_IF_ERROR(co_await world_.check_ready());
    co_return false;
  }
  ASSIGN_OR_CO_RETURN(*actor, co_await ActorOfToken(*name, *found, client_ip));
  if (!actor->has_value()) co_return false;
  co_await accounts::NoteTokenUse(site(), *name, *found, std::move(client_ip));
  co_return true;
}

Task<Result<std::optional<Actor>>> Access::FindActor(std::string token, std::string client_ip) const {
  std::optional<Actor> actor;
  CO_RETURN_IF_ERROR(co_await CheckToken(std::move(token), client_ip, &actor));
  if (actor) actor->client_ip = std::move(client_ip);
  co_return actor;
}

Task<Result<std::optional<Actor>>> Access::FindActorOfBrowser(accounts::TokenName login) const {
  ASSIGN_OR_CO_RETURN(std::optional<accounts::ApiToken> token, co_await accounts::FindBrowserLogin(mail(), login));
  if (!token) co_return std::nullopt;
  co_return co_await ActorOfToken(std::move(login), *std::move(token), {});
}

Task<Result<std::optional<Actor>>> Access::ActorOfToken(accounts::TokenName name, accounts::ApiToken token,
                                                        std::string client_ip) const {
  if (token.creator && token.creator != name.owner) {
    // After a restore, the creator's lock may not be in force yet.
    CO_RETURN_IF_ERROR(co_await world_.check_ready());
    ASSIGN_OR_CO_RETURN(const bool has_access, co_await accounts::CreatorHasAccess(site(), *token.creator));
    if (!has_access) co_return std::nullopt;
  }
  Actor actor{
      .name = std::string(Caller::kTokenPrefix) + token.name, .address = {}, .role = token.role, .client_ip = {}};
  if (name.owner == store::kSiteTableAccount) {
    CO_RETURN_IF_ERROR(co_await CheckNetworkOfSiteToken(std::move(token), std::move(client_ip)));
    co_return actor;
  }
  ASSIGN_OR_CO_RETURN(store::Account account, co_await mail()->FindAccount(name.owner));
  ASSIGN_OR_CO_RETURN(const auth::Credentials credentials,
                      co_await FindCredentialsAcrossRename(mail(), world_.logins, &account));
  // That lookup may have found another person at the address, whose credentials these are.
  if (credentials.is_locked || credentials.account_id != account.id.value()) co_return std::nullopt;
  if (token.is_login() && token.login_digest != accounts::DigestOfSecret(credentials.password_hash))
    co_return std::nullopt;
  if (!client_ip.empty()) CO_RETURN_IF_ERROR(CheckNetworkOfLogin(credentials, account.address, client_ip));
  actor.address = account.address;
  if (!token.is_login()) {
    actor.name += " of " + account.address;
    co_return actor;
  }
  actor.name = account.address;
  actor.login = name;
  actor.is_in_console = token.is_of_console;
  if (!token.is_by_provider)
    CO_RETURN_IF_ERROR(co_await FindRequiredStep(site(), account, credentials.must_change_password, &actor));
  co_return actor;
}

Task<Result<>> Access::CheckNetworkOfSiteToken(accounts::ApiToken token, std::string client_ip) const {
  if (!accounts::MayHaveMailPolicies(mail()->site_table())) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const accounts::PolicyChain chain, co_await accounts::FindLoginPolicy(mail(), token.creator));
  if (accounts::AllowsLoginFrom(chain, client_ip)) co_return Result<>();
  const Error refusal(Errc::kLimit, "this token may not be used from the network of " + client_ip);
  LogFailedLogin(std::string(Caller::kTokenPrefix) + token.name, client_ip, refusal.message());
  co_return Error(refusal);
}

Task<Result<Actor>> Access::WithRole(Actor actor) const {
  if (!actor.login || actor.required_step != RequiredStep::kNone) co_return actor;
  ASSIGN_OR_CO_RETURN(actor.role, co_await accounts::ReadRole(mail(), actor.login->owner));
  co_return actor;
}

Answer Access::Run(const Actor* actor, const op::Operation* operation, const op::Route* route,
                   json::object arguments) const {
  CO_RETURN_IF_ERROR(CheckRequiredStep(*actor, *route));
  const bool has_all = actor->role.level == Level::kAdministrator;
  if (!has_all) CO_RETURN_IF_ERROR(co_await Permit(actor, operation, route, &arguments));
  const op::Argument* const account = operation->Find(op::kAccount);
  const std::string address = account == nullptr ? "" : StringIn(arguments, account->name);
  if ((route->own_account & (op::kNeedsPassword | op::kNeedsPasswordInConsole)) != 0)
    CO_RETURN_IF_ERROR(co_await CheckCurrentPassword(actor, route, address, &arguments));
  MailViewer viewer(site(), actor->address, actor->role);
  const Caller caller{.actor = actor->name, .client_ip = actor->client_ip};
  Result<json::object> result =
      co_await (has_all ? table()->Run(std::string(operation->name), std::move(arguments), caller)
                        : RunForViewer(table(), operation, &viewer, std::move(arguments), caller));
  if (!has_all && !result && accounts::IsRefusalForHold(result.error()))
    co_return NotPermitted(*actor, "this now; ask an administrator");
  ASSIGN_OR_CO_RETURN(json::object answer, std::move(result));
  // Whoever has logged in with a stolen password must not stay in.
  if ((route->own_account & op::kEndsOtherLogins) != 0 && actor->login && address == actor->address)
    CO_RETURN_IF_ERROR(co_await accounts::RemoveLoginTokens(mail(), actor->login->owner, actor->login->id));
  co_return answer;
}

Answer Access::Run(const Actor* actor, std::string_view command, json::object arguments) const {
  const op::Operation* const operation = world_.table->Find(command);
  CHECK(operation != nullptr && operation->routes.size() > 0);
  return Run(actor, operation, operation->routes.begin(), std::move(arguments));
}

// Operation::Validate() has made sure that there is an argument with a scope.
Task<Result<>> Access::Permit(const Actor* actor, const op::Operation* operation, const op::Route* route,
                              json::object* arguments) const {
  if ((route->own_account & (op::kOrTeamReader | op::kOrTeamSender)) != 0) {
    json::value* const team = arguments->if_contains(operation->Find(op::kAccount)->name);
    ASSIGN_OR_CO_RETURN(const bool is_member, co_await IsPermittedAsMember(mail(), actor, route, team));
    if (is_member) co_return Result<>();
  }
  if ((route->own_account & op::kOrListOwner) != 0) {
    json::value* const list = arguments->if_contains(operation->Find(op::kAccount)->name);
    ASSIGN_OR_CO_RETURN(const bool is_owner, co_await IsPermittedAsOwner(mail(), actor, list));
    if (is_owner) co_return Result<>();
  }
  // Only a program passes on a password that its user has chosen.
  if (actor->login && arguments->contains("chosen_by_user"))
    co_return NotPermitted(*actor, "the argument \"chosen_by_user\" without an API token");
  const bool is_own_only = actor->role.level < route->level;
  if (is_own_only && ((route->own_account & op::kOrOwn) == 0 || actor->address.empty()))
    co_return NotPermitted(*actor, operation->name);
  if (operation->Find(op::kTraced) != nullptr)
    CO_RETURN_IF_ERROR(PermitTrace(mail()->site_table(), *actor, *operation, arguments));
  std::vector<op::Argument> declared = operation->arguments;
  const op::Argument* const account = operation->Find(op::kAccount);
  if (account != nullptr && operation->Find(op::kDomains) != nullptr) {
    // Such a listing is of one account, or else of some domains.
    if (is_own_only) arguments->emplace(account->name, actor->address);
    const op::Scope unused = arguments->contains(account->name) ? op::kDomains : op::kAccount;
    std::erase_if(declared, [unused](const op::Argument& one) { return one.scope == unused; });
  }
  CO_RETURN_IF_ERROR(co_await PermitArguments(actor, std::move(declared), route, arguments));
  if (account == nullptr || actor->role.level >= operation->level_for_leavers) co_return Result<>();
  co_return co_await PermitIfNoLeaver(mail(), actor, StringIn(*arguments, account->name));
}

Task<Result<>> Access::PermitArguments(const Actor* actor, std::vector<op::Argument> declared, const op::Route* route,
                                       json::object* arguments) const {
  // What is acted on comes first, because the uses of other addresses depend on it.
  const auto account = std::ranges::find(declared, op::kAccount, &op::Argument::scope);
  if (account != declared.end()) std::rotate(declared.begin(), account, account + 1);
  std::string subject;
  for (const op::Argument& argument : declared) {
    json::value* const value = arguments->if_contains(argument.name);
    if (value != nullptr && actor->role.level < argument.level)
      co_return NotPermitted(*actor, fmt::format("the argument \"{}\"", argument.name));
    if (argument.scope == op::kAccount) {
      CO_RETURN_IF_ERROR(co_await PermitAddress(actor, route, value));
      subject = StringIn(*arguments, argument.name);
    }
    if (value != nullptr) CO_RETURN_IF_ERROR(co_await PermitUse(actor, &argument, route, subject, value));
    if (argument.scope == op::kDomain) CO_RETURN_IF_ERROR(PermitDomain(*actor, value));
    if (argument.scope == op::kDomains) CO_RETURN_IF_ERROR(NarrowListing(*actor, argument.name, arguments));
    if (argument.scope == op::kViewer) (*arguments)[argument.name] = ViewerOf(actor->role);
    if (argument.of_entry == nullptr || value == nullptr || !value->is_array()) continue;
    for (json::value& entry : value->get_array()) {
      json::object none;
      CO_RETURN_IF_ERROR(
          co_await PermitArguments(actor, argument.of_entry(), route, entry.is_object() ? &entry.get_object() : &none));
    }
  }
  co_return Result<>();
}

// `subject` is the address that is acted on, which has been permitted. It is empty if the operation has none.
Task<Result<>> Access::PermitUse(const Actor* actor, const op::Argument* argument, const op::Route* route,
                                 std::string subject, json::value* value) const {
  if (argument->scope == op::kMembers) co_return PermitMembers(*actor, value);
  if (argument->is_user_name && value->is_string() && !value->get_string().empty())
    co_return co_await PermitUserName(actor, std::string(value->get_string()));
  if (!op::IsManagedPeer(argument->scope)) co_return Result<>();
  // Users share their own folders with whom they like, as they can over IMAP. "anyone" stays in the subject's domain.
  const bool is_own = (route->own_account & op::kOrOwn) != 0 && !subject.empty() && subject == actor->address;
  if (argument->scope == op::kGetsRights && (is_own || *value == json::value(store::kAnyone))) co_return Result<>();
  for (json::value& address : ElementsOf(value)) {
    const bool is_caller = !actor->address.empty() && address == json::value(actor->address);
    if (NamesNobody(*argument, address) || (argument->scope == op::kSentAs && is_caller)) continue;
    Result<> permitted = co_await PermitAddress(actor, route, &address);
    if (!permitted && !co_await IsShownAlready(this, actor, argument, subject, address)) co_return permitted;
  }
  co_return Result<>();
}

// An alias at an address that leads to an account, or at a sub-address of it, would get that account's mail.
Task<Result<>> Access::PermitAddress(const Actor* actor, const op::Route* route, json::value* argument) const {
  ASSIGN_OR_CO_RETURN(const std::string address, PinDown(argument, CanonicalAddressOrDomain));
  if ((route->own_account & op::kOrOwn) != 0 && address == actor->address) co_return Result<>();
  if (actor->role.level < route->level || !actor->role.HasDomain(accounts::DomainOf(address)))
    co_return NotPermitted(*actor, "this for " + address);
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return Result<>();
  for (const std::string& name :
       std::set{address, parsed->WithoutDetail(world_.recipient_delimiter->front()).CanonicalKey()}) {
    ASSIGN_OR_CO_RETURN(const bool may, co_await MayManageAddress(site(), actor, route, name));
    if (!may)
      co_return NotPermitted(
          *actor,
          fmt::format("this for {}, which concerns the mail of an archive or of an account with more rights", name));
  }
  co_return Result<>();
}

// A name that two accounts have opens neither, so a second one would lock the first one's user out.
Task<Result<>> Access::PermitUserName(const Actor* actor, std::string name) const {
  if (actor->role.level == Level::kAdministrator) co_return Result<>();
  const bool has_domain = name.contains('@');
  const std::string address = world_.logins->CurrentLoginName(
      CanonicalAddress(has_domain ? name : name + '@' + site()->addresses()->default_domain()).value_or(""));
  const std::string domain(accounts::DomainOf(address));
  if (has_domain && site()->addresses()->IsLocalDomain(domain) && !actor->role.HasDomain(domain))
    co_return NotPermitted(*actor, "the user name " + name);
  // Then names need not differ between domains, and none learns those of another.
  if (!LogsInByUserName(world_.logins->provider().get())) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto holders, co_await accounts::FindByUserName(mail(), name, address));
  for (const store::Account& holder : holders) {
    ASSIGN_OR_CO_RETURN(const bool may_manage, co_await accounts::MayManage(site(), actor->role, holder));
    if (!may_manage) co_return Error(Errc::kExists, "the user name " + name + " is in use; ask an administrator");
  }
  co_return Result<>();
}

// Whoever has found a token must not be able to lock its user out.
Task<Result<>> Access::CheckCurrentPassword(const Actor* actor, const op::Route* route, std::string address,
                                            json::object* arguments) const {
  std::string current = StringIn(*arguments, kCurrentPassword);
  arguments->erase(kCurrentPassword);
  if (actor->address.empty() || CanonicalAddress(address).value_or("") != actor->address) co_return Result<>();
  if ((route->own_account & op::kNeedsPassword) == 0) {
    if (!actor->is_in_console) co_return Result<>();
    ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await mail()->FindCredentials(actor->address));
    // A user of single sign-on may have no password, and still needs app passwords.
    if (accounts::LoginState::Of(stored.password_hash).hash == accounts::kNoPassword) co_return Result<>();
  }
  if (current.empty())
    co_return Error(Errc::kDenied, "for this change of your own account, give your password as \"current_password\"");
  CO_RETURN_IF_ERROR(co_await world_.authenticator->Verify(actor->address, std::move(current),
                                                           {.ip = actor->client_ip, .service = auth::Service::kApi}));
  co_return Result<>();
}

}  // namespace admin::api
