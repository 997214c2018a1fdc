#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/audit_log.h"
#include "accounts/identity/decisions.h"
#include "accounts/identity/public_id.h"
#include "accounts/identity/user_name.h"
#include "accounts/login/login_state.h"
#include "accounts/login/password_rules.h"
#include "accounts/profile.h"
#include "accounts/role_addresses.h"
#include "admin/accounts/parts.h"
#include "admin/api/scim_addresses.h"
#include "admin/api/scim_details.h"
#include "admin/api/scim_resources.h"
#include "admin/control/json_values.h"
#include "mail/ascii.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using accounts::Profile;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Answer UserJson(gateway::Client* mail, store::ListedAccount listed, Profile profile) {
  ASSIGN_OR_CO_RETURN(const std::string id, co_await accounts::ReadPublicId(mail, listed.account.id));
  const std::string& address = listed.account.address;
  json::object user{{"id", id},
                    {"userName", profile.user_name.empty() ? address : profile.user_name},
                    {"active", !accounts::LoginState::Of(listed.password_hash).is_locked}};
  user["emails"].emplace_array().push_back(json::object{{"value", address}, {"type", "work"}, {"primary", true}});
  if (!profile.external_id.empty()) user["externalId"] = profile.external_id;
  if (!profile.name.empty()) user["displayName"] = JsonText(profile.name);
  json::object name;
  if (!profile.given_name.empty()) name["givenName"] = profile.given_name;
  if (!profile.family_name.empty()) name["familyName"] = profile.family_name;
  if (!name.empty()) user["name"] = std::move(name);
  AddScimDetails(profile, &user);
  co_return user;
}

// As the arguments of user.set.
json::object ProfileOfUser(const json::object& user) {
  const json::value* const given = FindAttribute(user, "name");
  const json::object name = given != nullptr && given->is_object() ? given->get_object() : json::object();
  return {{"name", TextAttribute(user, "displayName")},
          {"given_name", TextAttribute(name, "givenName")},
          {"family_name", TextAttribute(name, "familyName")},
          {"external_id", TextAttribute(user, "externalId")}};
}

std::string AddressOfUser(const json::object& resource) {
  return StringIn(resource.at("emails").at(0).as_object(), "value");
}

// Where an account is to be, and what it is to be called. The name is empty if the address follows the userName.
struct Naming {
  std::string address;
  std::string user_name;
};

// Some providers let users edit their own address.
Result<> CheckEmailMayBeTaken(const OfferedAddresses& offered) {
  if (offered.of_email == offered.of_user_name || !accounts::IsRoleAddress(offered.of_email)) return {};
  return Error(Errc::kExists, offered.of_email + " is reserved; only an administrator can give it to a user");
}

Result<Naming> NamingOfNewUser(const json::object& wanted, const OfferedAddresses& offered) {
  const std::string name = TextAttribute(wanted, "userName");
  RETURN_IF_ERROR(CheckEmailMayBeTaken(offered));
  if (!offered.of_email.empty()) return Naming{.address = offered.of_email, .user_name = name};
  // user.add says what is wrong with the domain of an address.
  if (Result<std::string> address = CanonicalAddress(name))
    return Naming{.address = *std::move(address), .user_name = {}};
  return Error(Errc::kInvalid,
               R"(the primary one of "emails", or "userName", must be an address in a domain of this token)");
}

Result<Naming> NamingAfterChange(const Naming& old, const json::object& wanted, const OfferedAddresses& offered,
                                 bool stays_active) {
  if (old.user_name.empty() && !offered.of_user_name.empty())
    return Naming{.address = offered.of_user_name, .user_name = {}};
  Naming naming{.address = old.address, .user_name = TextAttribute(wanted, "userName")};
  const bool is_name_moving = CanonicalAddress(old.user_name).value_or("") == old.address &&
                              !offered.of_user_name.empty() && offered.of_user_name != old.address;
  // Microsoft Entra ID frees a leaver's address by changing only the userName.
  if (is_name_moving && (!stays_active || offered.of_email.empty())) {
    naming.address = offered.of_user_name;
  } else if (!offered.of_email.empty() && offered.of_email != old.address) {
    RETURN_IF_ERROR(CheckEmailMayBeTaken(offered));
    naming.address = offered.of_email;
  }
  return naming;
}

class ScimUsers final : public ScimResources {
 public:
  ScimUsers(const Access* access, const Actor* actor) : access_(access), actor_(actor), mail_(access->mail()) {}

  Task<Result<ScimPage>> List(ScimQuery query) override {
    ScimPage page;
    CO_RETURN_IF_ERROR(query.filter.CheckHasOnly(
        {"id", "username", "externalid", "displayname", "active", "emails.value", "emails.type", "emails.primary"}));
    ASSIGN_OR_CO_RETURN(const auto candidates, co_await LookUpCandidates(&query.filter));
    if (candidates) {
      for (const store::Account& account : *candidates) {
        ASSIGN_OR_CO_RETURN(store::ListedAccount listed, co_await Complete(account));
        CO_RETURN_IF_ERROR(co_await AddToPage(std::move(listed), &query, &page));
      }
      co_return page;
    }
    for (store::AccountQuery search{.limit = 1000, .domains = actor_->role.domains};;) {
      ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> some, co_await mail_->SearchAccounts(search));
      for (const store::ListedAccount& listed : some) CO_RETURN_IF_ERROR(co_await AddToPage(listed, &query, &page));
      if (some.size() < search.limit) co_return page;
      search.after = some.back().account.address;
    }
  }

  Task<Result<json::object>> Get(std::string id) override {
    ASSIGN_OR_CO_RETURN(const store::ListedAccount listed,
                        co_await Complete(co_await FindScimUser(mail_, actor_, std::move(id))));
    ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadVisibleProfile(listed.account));
    if (IsDeleted(listed, profile)) co_return Error(Errc::kNotFound, "there is no such user");
    co_return co_await UserJson(mail_, listed, profile);
  }

  // A new resource is a new person, whatever its externalId (decision 0121).
  Task<Result<std::string>> Create(json::object wanted) override {
    ASSIGN_OR_CO_RETURN(const auto offered, OfferedAddresses::Of(wanted, *access_->site()->addresses(), *actor_));
    ASSIGN_OR_CO_RETURN(const Naming naming, NamingOfNewUser(wanted, offered));
    const std::string& address = naming.address;
    ASSIGN_OR_CO_RETURN(const bool is_active, FlagAttribute(wanted, "active", true));
    CO_RETURN_IF_ERROR(co_await CheckUserNameIsFree(TextAttribute(wanted, "userName"), ""));
    if (const std::string password = TextAttribute(wanted, "password"); !password.empty()) {
      // Before an account is left behind.
      CO_RETURN_IF_ERROR(accounts::CheckPasswordRules(password, {address, StringIn(ProfileOfUser(wanted), "name")},
                                                      accounts::PolicyOf(mail_->site_table(), address, std::nullopt)));
    }
    CO_RETURN_IF_ERROR(co_await FreeFromLeaver(address));
    const Result<json::object> made =
        co_await access_->Run(actor_, "user.add", {{"address", address}, {"no_password", true}});
    if (!made && made.error().code() == Errc::kExists)
      co_return Error(Errc::kExists,
                      "the account " + address +
                          " exists; if it is this user's, give it the userName with `posthorn user set --user-name`");
    if (const Result<> free = accounts::CheckIsNotDiverted(mail_->site_table(), address);
        !made && made.error().code() == Errc::kInvalid && !free)
      co_return Error(Errc::kExists, free.error().message());
    CO_RETURN_IF_ERROR(made);
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail_->FindAccount(address));
    if (!is_active) CO_RETURN_IF_ERROR(co_await SetActive(address, false));
    CO_RETURN_IF_ERROR(co_await SetUserName(naming));
    CO_RETURN_IF_ERROR(co_await SetDetails(address, {}, std::move(wanted)));
    co_return co_await accounts::ReadPublicId(mail_, account.id);
  }

  Task<Result<>> Change(json::object old, json::object wanted) override {
    const std::string address = AddressOfUser(old);
    const bool was_active = old.at("active").as_bool();
    ASSIGN_OR_CO_RETURN(const bool is_active, FlagAttribute(wanted, "active", was_active));
    // First, so that nothing else that is wrong with the request leaves a leaver's account open.
    if (was_active && !is_active) CO_RETURN_IF_ERROR(co_await SetActive(address, false));
    ASSIGN_OR_CO_RETURN(const auto offered, OfferedAddresses::Of(wanted, *access_->site()->addresses(), *actor_));
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindScimUser(mail_, actor_, StringIn(old, "id")));
    ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadVisibleProfile(account));
    ASSIGN_OR_CO_RETURN(const Naming naming, NamingAfterChange({.address = address, .user_name = profile.user_name},
                                                               wanted, offered, was_active && is_active));
    if (const std::string name = TextAttribute(wanted, "userName"); name != StringIn(old, "userName"))
      CO_RETURN_IF_ERROR(co_await CheckUserNameIsFree(name, address));
    CO_RETURN_IF_ERROR(co_await SetDetails(address, std::move(old), std::move(wanted)));
    if (!was_active && is_active) CO_RETURN_IF_ERROR(co_await SetActive(address, true));
    // Before the name, so that a repeated request still sees that the name has changed.
    if (naming.address != address) CO_RETURN_IF_ERROR(co_await Rename(address, naming.address));
    if (naming.user_name != profile.user_name) CO_RETURN_IF_ERROR(co_await SetUserName(naming));
    co_return Result<>();
  }

  // A mistake in an identity provider's assignments must not destroy mail.
  Task<Result<>> Delete(json::object old) override {
    CO_RETURN_IF_ERROR(co_await access_->Run(actor_, "user.lock", {{"address", AddressOfUser(old)}}));
    CO_RETURN_IF_ERROR(
        co_await access_->Run(actor_, "user.set", {{"address", AddressOfUser(old)}, {"deprovisioned", true}}));
    co_return Result<>();
  }

 private:
  static bool IsLocked(const store::ListedAccount& listed) {
    return accounts::LoginState::Of(listed.password_hash).is_locked;
  }
  static bool IsDeleted(const store::ListedAccount& listed, const Profile& profile) {
    return profile.is_deprovisioned && IsLocked(listed);
  }

  // The rest of the API shows only the address, the name and the lock of an account that the actor may not manage.
  Task<Result<Profile>> ReadVisibleProfile(store::Account account) {
    ASSIGN_OR_CO_RETURN(Profile profile, co_await accounts::ReadProfile(mail_, account));
    ASSIGN_OR_CO_RETURN(const bool may_manage, co_await accounts::MayManage(access_->site(), actor_->role, account));
    if (may_manage) co_return profile;
    Profile shown;
    shown.name = std::move(profile.name);
    shown.is_deprovisioned = profile.is_deprovisioned;
    co_return shown;
  }

  Task<Result<>> SetActive(std::string address, bool is_active) {
    CO_RETURN_IF_ERROR(co_await access_->Run(actor_, is_active ? "user.unlock" : "user.lock",
                                             {{"address", address}, {"by_provider", true}}));
    co_return Result<>();
  }

  Task<Result<>> SetUserName(Naming naming) {
    if (naming.user_name.empty()) co_return Result<>();
    CO_RETURN_IF_ERROR(
        co_await access_->Run(actor_, "user.set", {{"address", naming.address}, {"user_name", naming.user_name}}));
    co_return Result<>();
  }

  Task<Result<>> SetDetails(std::string address, json::object old, json::object wanted) {
    json::object details = ChangedScimDetails(old, wanted);
    if (json::object profile = ProfileOfUser(wanted); profile != ProfileOfUser(old) || !details.empty()) {
      profile["address"] = address;
      details.insert(profile.begin(), profile.end());
      CO_RETURN_IF_ERROR(co_await access_->Run(actor_, "user.set", std::move(details)));
    }
    if (const std::string password = TextAttribute(wanted, "password"); !password.empty()) {
      json::object change{{"address", address}, {"password", password}, {"keep_app_passwords", true}};
      if (!actor_->login) change["chosen_by_user"] = true;
      CO_RETURN_IF_ERROR(co_await access_->Run(actor_, "user.passwd", std::move(change)));
    }
    co_return Result<>();
  }

  Task<Result<>> Rename(std::string from, std::string to) {
    if (accounts::CurrentAddress(mail_->site_table(), to) != from) CO_RETURN_IF_ERROR(co_await FreeFromLeaver(to));
    CO_RETURN_IF_ERROR(co_await access_->Run(actor_, "user.rename", {{"address", from}, {"to", to}}));
    co_return Result<>();
  }

  // Those of the actor's domains.
  Task<Result<std::vector<store::Account>>> FindByUserName(std::string name) {
    ASSIGN_OR_CO_RETURN(auto found,
                        co_await accounts::FindByUserName(mail_, name, CanonicalAddress(name).value_or("")));
    std::erase_if(found, [this](const store::Account& one) { return !IsVisible(one.address); });
    co_return found;
  }
  bool IsVisible(std::string_view address) const { return actor_->role.HasDomain(accounts::DomainOf(address)); }

  Task<Result<>> CheckUserNameIsFree(std::string name, std::string own_address) {
    ASSIGN_OR_CO_RETURN(const auto found, co_await FindByUserName(name));
    for (const store::Account& account : found) {
      if (account.address != own_address) co_return Error(Errc::kExists, "the user " + name + " exists");
    }
    co_return co_await access_->PermitUserName(actor_, std::move(name));
  }

  // As FindByUserName(), by the userName that the actor is shown.
  Task<Result<std::vector<store::Account>>> FindByShownUserName(std::string name) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::Account> named, co_await FindByUserName(name));
    std::vector<store::Account> found;
    for (const store::Account& account : named) {
      ASSIGN_OR_CO_RETURN(const bool may_manage, co_await accounts::MayManage(access_->site(), actor_->role, account));
      if (may_manage) found.push_back(account);
    }
    const Result<std::string> address = CanonicalAddress(name);
    if (!address || !IsVisible(*address)) co_return found;
    const Result<store::Account> holder = co_await mail_->FindAccount(*address);
    if (accounts::IsNotFound(holder)) co_return found;
    CO_RETURN_IF_ERROR(holder);
    ASSIGN_OR_CO_RETURN(const bool may_manage, co_await accounts::MayManage(access_->site(), actor_->role, *holder));
    if (!may_manage) found.push_back(*holder);
    co_return found;
  }

  // Answers one term of the filter without reading all accounts, and takes it out. Nothing: it has no such term.
  Task<Result<std::optional<std::vector<store::Account>>>> LookUpCandidates(ScimFilter* filter) {
    std::vector<store::Account> found;
    Result<store::Account> account = Error(Errc::kNotFound, "there is no such user");
    if (const std::optional<std::string> name = filter->Take("username")) {
      ASSIGN_OR_CO_RETURN(found, co_await FindByShownUserName(*name));
    } else if (const std::optional<std::string> id = filter->Take("id")) {
      account = co_await FindScimUser(mail_, actor_, *id);
    } else if (const std::optional<std::string> email = filter->Take("emails.value")) {
      const Result<std::string> address = CanonicalAddress(*email);
      if (address && IsVisible(*address)) account = co_await mail_->FindAccount(*address);
    } else {
      co_return std::nullopt;
    }
    if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account) found.push_back(*std::move(account));
    co_return found;
  }

  // A deleted user's account may still have the address. Microsoft Entra ID instead renames and deactivates a leaver,
  // which leaves an alias there.
  Task<Result<>> FreeFromLeaver(std::string address) {
    const Result<store::Account> holder = co_await mail_->FindAccount(address);
    if (!accounts::IsNotFound(holder)) CO_RETURN_IF_ERROR(holder);
    ASSIGN_OR_CO_RETURN(const bool is_leavers, co_await (holder ? accounts::IsDeletedByScim(mail_, *holder)
                                                                : accounts::IsFormerAddressOfLeaver(mail_, address)));
    if (is_leavers) CO_RETURN_IF_ERROR(co_await access_->Run(actor_, "user.new_person", {{"address", address}}));
    co_return Result<>();
  }

  Task<Result<store::ListedAccount>> Complete(Result<store::Account> account) {
    CO_RETURN_IF_ERROR(account);
    ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await mail_->FindCredentials(account->address));
    co_return store::ListedAccount{*std::move(account), std::move(credentials.password_hash)};
  }

  // The profile is read only where it may matter, so that counting all users is cheap.
  Task<Result<>> AddToPage(store::ListedAccount listed, const ScimQuery* query, ScimPage* page) {
    const bool is_shown = page->total >= query->skipped && page->resources.size() < query->count;
    const bool is_needed = is_shown || !query->filter.terms.empty();
    Profile profile;
    if (is_needed || IsLocked(listed)) {
      ASSIGN_OR_CO_RETURN(profile, co_await ReadVisibleProfile(listed.account));
    }
    if (IsDeleted(listed, profile)) co_return Result<>();
    json::object user;
    if (is_needed) {
      ASSIGN_OR_CO_RETURN(user, co_await UserJson(mail_, std::move(listed), std::move(profile)));
    }
    if (!query->filter.Matches(user)) co_return Result<>();
    page->total += 1;
    if (!is_shown) co_return Result<>();
    page->resources.push_back(std::move(user));
    co_return Result<>();
  }

  const Access* access_;
  const Actor* actor_;
  gateway::Client* mail_;
};

}  // namespace

std::unique_ptr<ScimResources> MakeScimUsers(const Access* access, const Actor* actor) {
  return std::make_unique<ScimUsers>(access, actor);
}

Task<Result<store::Account>> FindScimUser(gateway::Client* mail, const Actor* actor, std::string id) {
  const store::AccountId number = accounts::AccountOfKey(id);
  const auto missing = [] { return Error(Errc::kNotFound, "there is no such user"); };
  if (!mail->IsMailboxPartition(store::PartitionOf(number))) co_return missing();
  Result<store::Account> account = co_await mail->FindAccount(number);
  if (accounts::IsNotFound(account)) co_return missing();
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const std::string public_id, co_await accounts::ReadPublicId(mail, number));
  if (public_id != id || !actor->role.HasDomain(accounts::DomainOf(account->address))) co_return missing();
  co_return account;
}

}  // namespace admin::api
