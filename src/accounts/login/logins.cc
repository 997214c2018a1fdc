#include "accounts/login/logins.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domain/rename.h"
#include "accounts/identity/user_name.h"
#include "accounts/login/app_passwords.h"
#include "accounts/login/enrolment.h"
#include "accounts/login/login_state.h"
#include "accounts/notices.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "accounts/tenure.h"
#include "async/hop.h"
#include "auth/foreign_hash.h"
#include "auth/password_mistakes.h"
#include "auth/scram_keys.h"
#include "base/base64.h"
#include "base/log.h"
#include "base/utc_time.h"
#include "gateway/email_log.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

constexpr std::chrono::minutes kUseNotedEvery{1};
constexpr std::chrono::hours kLoginToldEvery{1};
constexpr std::chrono::seconds kAuditAwaitedMax{5};

// What an SQL directory has as a password, in a form that auth checks. What cannot be read fits no password.
std::string HashOfSqlUser(const std::string& address, const directory::User& user, std::string_view scheme) {
  Result<auth::ForeignPassword> parsed = auth::ParseForeignPassword(user.password, scheme);
  if (parsed && parsed->is_plaintext) {
    if (Result<> checked = auth::CheckIsPassword(parsed->text); !checked) parsed = std::move(checked).error();
  }
  if (parsed && parsed->is_plaintext)
    return "{SHA256}" + base::EncodeBase64(auth::View(auth::ScramDigest(parsed->text)));
  if (parsed) return parsed->text;
  base::LogWarning(
      "directory_password_unusable",
      {{"account", address}, {"why", parsed.error().message()}, {"do", "set password_scheme, or a new password"}});
  return std::string(kNoPassword);
}

// While its domain is being renamed, an account may have just left the address. Its client must try again, and not ask
// its user for another password.
Task<Result<store::Credentials>> FindCredentialsForLogin(gateway::Client* mail, std::string address) {
  Result<store::Credentials> stored = co_await mail->FindCredentials(address);
  const store::SiteTable& table = mail->site_table();
  if (!IsNotFound(stored) || !table.MayHave(DomainRename::kName) || !address.contains('@')) co_return stored;
  const bool is_moving =
      table.Find(DomainRename::kName, DomainOf(address)) && table.Find(Alias::kName, AliasKey(address));
  co_return is_moving ? base::Error(base::Errc::kBusy, "the domain is being renamed") : stored;
}

bool IsToldIn(const Profile& profile, const AdministratorLogin& login) {
  return std::ranges::any_of(profile.administrator_logins, [&login](const AdministratorLogin& earlier) {
    return earlier.administrator == login.administrator && login.time - earlier.time < kLoginToldEvery;
  });
}

// A mail client opens several connections at once. They find the same profile, and so have the same occasion.
std::string OccasionOf(const Profile& profile, const AdministratorLogin& login) {
  base::WallTime after = std::chrono::floor<std::chrono::days>(login.time);
  for (const AdministratorLogin& earlier : profile.administrator_logins) after = std::max(after, earlier.time);
  return fmt::format("login of {} after {}", login.administrator, after.time_since_epoch().count());
}

base::Error RefusalOf(const oidc::VerifiedUser& user, std::string_view why) {
  return {base::Errc::kDenied, fmt::format("its claim {} is \"{}\", but {}", user.claim, user.name, why)};
}

}  // namespace

void Logins::SetProvider(const std::optional<oidc::Settings>& settings) {
  if (provider_ != nullptr && provider_->settings() == settings) return;
  provider_ = settings ? std::make_shared<oidc::Provider>(mail_->home(), *settings, clock_) : nullptr;
  takes_tokens_ = settings && !settings->rules.audiences.empty();
}

Task<Result<auth::Credentials>> Logins::Find(std::string address) {
  CO_RETURN_IF_ERROR(co_await world_.check_ready());
  std::optional<directory::User> user;
  if (address.contains('@') && world_.directories->Has(DomainOf(address))) {
    ASSIGN_OR_CO_RETURN(user, co_await world_.directories->FindUser(address));
  }
  ASSIGN_OR_CO_RETURN(store::Credentials stored, co_await FindCredentialsForLogin(mail_, address));
  const LoginState state = LoginState::Of(stored.password_hash);
  ASSIGN_OR_CO_RETURN(const store::Recipient account, co_await mail_->FindRecipient(address));
  auth::Credentials found{.password_hash = state.ToVerified(),
                          .scram_keys = std::move(stored.scram_keys),
                          .is_locked = state.is_locked,
                          .account_id = account.id.value()};
  found.must_change_password = state.is_temporary;
  found.needs_app_password = mail_->site_table().MayHave(AppPasswordsOnly::kName) &&
                             mail_->site_table().Find(AppPasswordsOnly::kName, KeyOf(account.id)).has_value();
  CO_RETURN_IF_ERROR(co_await ApplyPolicy(address, account, &found));
  if (!state.is_in_directory()) {
    found.is_remote = state.hash == kNoPassword && world_.is_migrating(address);
    co_return found;
  }
  found.is_kept_here = false;
  found.is_locked = state.is_locked || !user || user->is_disabled;
  if (found.is_locked) {
    // Another hash than its sessions have, so that they are ended.
    found.password_hash = LoginState{.hash = state.hash, .is_locked = true}.ToStored();
  } else if (user->dn.empty()) {
    found.password_hash =
        HashOfSqlUser(address, *user, world_.directories->SettingsOf(DomainOf(address)).password_scheme);
  } else {
    found.is_remote = true;
    // All that rests on a password remembers this hash, and so ends with a new one.
    found.password_hash += user->password_set_at;
  }
  co_return found;
}

Task<Result<>> Logins::ApplyPolicy(std::string address, store::Recipient account, auth::Credentials* found) {
  const Policy policy = PolicyOf(mail_->site_table(), address, account.id);
  found->services = policy.AllowedServices();
  if (policy.IsOn(Setting::kLoginNetworks)) {
    const std::string text = PolicyTextOf(mail_->site_table(), Setting::kLoginNetworks, address, account.id).text;
    found->is_in_networks = std::bind_front(&routing::Networks::Contains, LoginNetworksOf(text));
  }
  if (FactorDuty::Of(mail_->site_table(), policy, account.id, clock_->WallNow()).is_enforced)
    found->needs_app_password = true;
  const bool may_have_factor = account.values_revision != store::kNoRevision;
  if (found->needs_app_password || !may_have_factor || policy.second_factor() < SecondFactorRule::kEnrolled)
    co_return Result<>();
  if (!world_.is_policy_migrated() &&
      PolicyChain::Of(mail_->site_table(), DomainOf(address), account.id).IsDefault(Setting::kSecondFactor))
    co_return Result<>();
  ASSIGN_OR_CO_RETURN(found->needs_app_password, co_await world_.site->has_second_factor(account.id));
  co_return Result<>();
}

Task<Result<>> Logins::AddScramKeys(std::string address, auth::Credentials credentials) {
  return mail_->AddScramKeys(std::move(address), {.password_hash = std::move(credentials.password_hash),
                                                  .scram_keys = std::move(credentials.scram_keys)});
}

Task<Result<>> Logins::SwapCredentials(std::string address, std::string old_hash, auth::Credentials credentials) {
  return mail_->SwapCredentials(
      std::move(address), std::move(old_hash),
      {.password_hash = std::move(credentials.password_hash), .scram_keys = std::move(credentials.scram_keys)});
}

// A directory and an old server can only check a password that the client has sent.
bool Logins::AllHaveScramKeys() const {
  return world_.directories->is_empty() && !has_old_server_ && mail_->AllHaveScramKeys();
}

std::string Logins::CurrentLoginName(std::string address) const {
  return AddressAfterDomainRename(mail_->site_table(), std::move(address));
}

Task<Result<std::string>> Logins::ResolveLoginName(std::string name, std::string address) {
  if (world_.directories->is_empty()) co_return address;
  CO_RETURN_IF_ERROR(co_await world_.check_ready());
  co_return co_await world_.directories->ResolveLoginName(std::move(name), std::move(address));
}

Task<Result<bool>> Logins::CheckRemotely(std::string address, std::string password) {
  ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await mail_->FindCredentials(address));
  if (LoginState::Of(stored.password_hash).is_in_directory()) {
    co_return co_await world_.directories->CheckPassword(std::move(address), std::move(password));
  }
  co_return co_await async::WaitOn(mail_->home(), [&] { return world_.check_at_old_server(address, password); });
}

Task<Result<std::vector<auth::AppPassword>>> Logins::ListAppPasswords(std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail_->FindAccount(std::move(address)));
  co_return co_await ReadAppPasswords(mail_, account.id);
}

Task<void> Logins::NoteUse(std::string address, auth::AppPassword used, std::string client_ip) {
  const base::WallTime now = clock_->WallNow();
  if (now - used.last_used < kUseNotedEvery) co_return;
  const Result<store::Account> account = co_await mail_->FindAccount(std::move(address));
  if (!account) co_return;
  // The login goes on without it.
  base::Ignore(co_await EditAppPasswords(mail_, account->id, [&](std::vector<auth::AppPassword>* all) {
    const auto found = std::ranges::find(*all, used.digest, &auth::AppPassword::digest);
    if (found != all->end()) std::tie(found->last_used, found->last_client) = std::tie(now, client_ip);
    return Result<>();
  }));
}

Task<Result<auth::TokenUser>> Logins::VerifyToken(std::string token) {
  return async::WaitOn(mail_->home(), [this, token = std::move(token)] { return VerifyTokenHere(token); });
}

Task<Result<auth::TokenUser>> Logins::VerifyTokenHere(std::string token) {
  const std::shared_ptr<oidc::Provider> provider = provider_;
  if (provider == nullptr) co_return base::Error(base::Errc::kDenied, "no OpenID Connect provider is configured");
  const auto logged = [](const base::Error& error) {
    if (error.code() == base::Errc::kDenied) base::LogInfo("token_refused", {{"why", error.message()}});
    return error;
  };
  const Result<oidc::VerifiedUser> user = co_await provider->Verify(std::move(token));
  if (!user) co_return logged(user.error());
  const Result<std::string> address = co_await FindAddressOf(*user);
  if (!address) co_return logged(address.error());
  if (const Result<> checked = co_await CheckIsNotOfFormerOwner(*user, *address); !checked)
    co_return logged(checked.error());
  co_return auth::TokenUser{.account = *address, .claim = user->claim, .name = user->name, .expires = user->expires};
}

Task<Result<std::string>> Logins::FindAddressOf(oidc::VerifiedUser user) {
  CO_RETURN_IF_ERROR(co_await world_.check_ready());
  const std::string domain = user.name.contains('@') ? "" : "@" + world_.site->addresses()->default_domain();
  const Result<mail::Address> parsed = mail::Address::Parse(user.name + domain, mail::kStoredAddress);
  std::string address = CurrentLoginName(parsed ? parsed->CanonicalKey() : mail::LowerAscii(user.name));
  if (user.IsUserName()) {
    ASSIGN_OR_CO_RETURN(address, co_await ResolveLoginName(user.name, address));
  }
  // This lookup may be the first to find a newcomer, and creates the account then.
  if (address.contains('@') && world_.directories->Has(DomainOf(address)))
    CO_RETURN_IF_ERROR(co_await world_.directories->FindUser(address));
  if (!user.IsUserName()) co_return address;
  co_return co_await FindAddressByUserName(std::move(user), std::move(address));
}

Task<Result<std::string>> Logins::FindAddressByUserName(oidc::VerifiedUser user, std::string address) {
  ASSIGN_OR_CO_RETURN(const auto found, co_await FindByUserName(mail_, user.name, std::move(address)));
  if (found.empty()) co_return RefusalOf(user, "no account has that user name");
  if (found.size() > 1) {
    co_return RefusalOf(user, fmt::format("both {} and {} have that user name; see `posthorn user set --user-name`",
                                          found[0].address, found[1].address));
  }
  ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadProfile(mail_, found.front()));
  if (user.issued && *user.issued < profile.user_name_since)
    co_return RefusalOf(user, "it was issued (iat) before the account had that user name");
  co_return found.front().address;
}

// A token names an address, and may outlive its user's claim to it.
Task<Result<>> Logins::CheckIsNotOfFormerOwner(oidc::VerifiedUser user, std::string address) {
  if (!user.issued) co_return Result<>();
  const std::optional<Tenure> ended = FindEndedTenure(mail_->site_table(), *clock_, address, *user.issued);
  if (!ended) co_return Result<>();
  const Result<store::Recipient> present = co_await mail_->FindRecipient(address);
  if (!IsNotFound(present)) CO_RETURN_IF_ERROR(present);
  if (!present || present->id == ended->account) co_return Result<>();
  co_return RefusalOf(user, "it was issued (iat) while the address was another account's");
}

Task<Result<>> Logins::CheckAdministrator(auth::Impersonation impersonation) {
  return async::RunOn(mail_->home(),
                      [this, asked = std::move(impersonation)] { return CheckAdministratorHere(asked); });
}

Task<Result<>> Logins::CheckAdministratorHere(auth::Impersonation impersonation) {
  ASSIGN_OR_CO_RETURN(const store::Account own, co_await mail_->FindAccount(impersonation.administrator));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail_->FindAccount(impersonation.user));
  ASSIGN_OR_CO_RETURN(const Role role, co_await ReadRole(mail_, own.id));
  ASSIGN_OR_CO_RETURN(const bool may_manage, co_await MayManage(world_.site, role, account));
  if (role.level < Level::kDomainAdministrator || !may_manage)
    co_return base::Error(base::Errc::kDenied, "the address or the password is wrong");
  if (impersonation.is_by_app_password) co_return Result<>();
  // A mail protocol cannot ask for a second factor, so a password alone must not get past that of either account.
  ASSIGN_OR_CO_RETURN(const bool has_second_factor, co_await world_.site->has_second_factor(own.id));
  ASSIGN_OR_CO_RETURN(const auth::Credentials user, co_await Find(impersonation.user));
  if (!has_second_factor && !user.needs_app_password) co_return Result<>();
  co_return base::Error(base::Errc::kLimit,
                        "to log in as this user, use an app password of yours that opens other accounts");
}

Task<Result<>> Logins::AdmitAdministrator(auth::Impersonation impersonation, auth::LoginClient client) {
  return async::RunOn(mail_->home(), [this, asked = std::move(impersonation), client = std::move(client)] {
    return AdmitAdministratorHere(asked, client);
  });
}

Task<Result<>> Logins::AdmitAdministratorHere(auth::Impersonation impersonation, auth::LoginClient client) {
  const Result<> allowed = co_await CheckAdministratorHere(impersonation);
  if (!allowed && allowed.error().code() != base::Errc::kDenied && allowed.error().code() != base::Errc::kLimit)
    co_return allowed;
  AdministratorLogin login{.time = clock_->WallNow(),
                           .administrator = std::move(impersonation.administrator),
                           .service = std::string(auth::ToString(client.service)),
                           .client_ip = std::move(client.ip)};
  base::LogInfo("administrator_login", {{"administrator", login.administrator},
                                        {"account", impersonation.user},
                                        {"protocol", login.service},
                                        {"client", login.client_ip},
                                        {"result", allowed ? "ok" : "denied"}});
  CO_RETURN_IF_ERROR(allowed);
  ASSIGN_OR_CO_RETURN(store::Account account, co_await mail_->FindAccount(impersonation.user));
  co_return co_await RecordLogin(std::move(account), std::move(login));
}

// Nobody gets in unseen: the login fails unless all of this has been stored.
Task<Result<>> Logins::RecordLogin(store::Account user, AdministratorLogin login) {
  ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadProfile(mail_, user));
  const bool was_told = IsToldIn(profile, login);
  const AuditEntry entry{.actor = login.administrator,
                         .source = login.client_ip,
                         .action = "login.as_user",
                         .target = user.address,
                         .details = fmt::format(R"({{"protocol":"{}"}})", login.service)};
  if (!co_await world_.audit->Add(entry, kAuditAwaitedMax))
    co_return base::Error(base::Errc::kBusy, "the audit log cannot be written");
  if (was_told) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await world_.site->notices->PutOnce(
      user.id, OccasionOf(profile, login), "An administrator has logged in to your account",
      fmt::format(
          "The administrator {} has logged in to your account\r\n{}.\r\n\r\nTime: {}\r\nProtocol: {}\r\nFrom: {}\r\n\r\n"
          "Your password was not used and has not changed.\r\n",
          login.administrator, user.address,
          base::FormatUtc(std::chrono::floor<std::chrono::seconds>(login.time), "%Y-%m-%d %H:%M UTC"), login.service,
          login.client_ip)));
  co_return co_await EditProfile(mail_, user.id, [&login](Profile* stored) {
    if (IsToldIn(*stored, login)) return;
    std::vector<AdministratorLogin>& logins = stored->administrator_logins;
    if (logins.size() >= Profile::kAdministratorLoginsMax) logins.erase(logins.begin());
    logins.push_back(login);
  });
}

}  // namespace accounts
