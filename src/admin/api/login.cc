#include "admin/api/login.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "base/base64_url.h"
#include "gateway/account_records.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using console::SecondFactor;

constexpr std::size_t kAssertionFieldBytesMax = 8192;

Result<std::optional<console::Assertion>> AssertionIn(const Arguments& arguments) {
  const json::value* const passkey = arguments.members().if_contains("passkey");
  if (passkey == nullptr) return std::nullopt;
  const Arguments fields(passkey->is_object() ? passkey->get_object() : json::object());
  console::Assertion assertion;
  for (const auto& [name, bytes] :
       {std::pair("id", &assertion.id), std::pair("client_data", &assertion.client_data),
        std::pair("authenticator_data", &assertion.authenticator_data), std::pair("signature", &assertion.signature)}) {
    ASSIGN_OR_RETURN(const std::string text, fields.Text(name, kAssertionFieldBytesMax));
    ASSIGN_OR_RETURN(*bytes, base::DecodeBase64Url(text));
  }
  return assertion;
}

json::object ChoicesOf(const SecondFactor& factor, const std::string& challenge) {
  json::array passkeys;
  for (const console::Passkey& passkey : factor.passkeys) passkeys.emplace_back(base::EncodeBase64Url(passkey.id));
  return {{"totp", !factor.totp_secret.empty()},
          {"passkeys", std::move(passkeys)},
          {"challenge", base::EncodeBase64Url(challenge)}};
}

template <class T>
bool IsDenied(const Result<T>& result) {
  return !result && result.error().code() == Errc::kDenied;
}

Error NoLoginToken() {
  return {Errc::kInvalid, "no login has made this token; `posthorn token revoke` ends it"};
}

}  // namespace

Task<Result<LoginResult>> Login::WithPassword(Arguments arguments, std::string client_ip,
                                              std::chrono::seconds lasts) const {
  ASSIGN_OR_CO_RETURN(const std::string typed, arguments.Text("address", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string password, arguments.Text("password", kArgumentBytesMax));
  const auth::LoginClient client{.ip = client_ip, .service = auth::Service::kApi};
  const Result<std::string> address = co_await world_.authenticator->Verify(typed, password, client);
  if (IsDenied(address)) LogFailedLogin(world_.authenticator->NameForLog(typed), client_ip);
  CO_RETURN_IF_ERROR(address);
  ASSIGN_OR_CO_RETURN(const auth::Credentials credentials, co_await world_.logins->Find(*address));
  // Once more, or the token could be bound to a password that was set a moment ago to lock this client out.
  CO_RETURN_IF_ERROR(co_await world_.authenticator->Verify(*address, password, client));
  ASSIGN_OR_CO_RETURN(store::Account account, co_await mail()->FindAccount(*address));
  const Result<json::object> missing = co_await CheckSecondFactor(account.id, std::move(arguments));
  if (IsDenied(missing)) {
    LogFailedLogin(*address, client_ip);
    world_.activity->NoteFailedLogin(*address, auth::Service::kApi, client_ip);
  }
  CO_RETURN_IF_ERROR(missing);
  if (!missing->empty()) co_return LoginResult{.second_factor = *missing};
  co_return co_await Issue({std::move(account), credentials.password_hash, std::move(client_ip)}, lasts);
}

Task<Result<json::object>> Login::CheckSecondFactor(store::AccountId account, Arguments arguments) const {
  ASSIGN_OR_CO_RETURN(const std::string code, arguments.OptionalText("code", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const std::optional<console::Assertion> assertion, AssertionIn(arguments));
  const console::Challenges challenges(world_.authenticator->scram_secret(), account);
  const base::WallTime now = world_.site->clock->WallNow();
  Result<json::object> outcome;
  CO_RETURN_IF_ERROR(
      co_await gateway::UpdateRecord<SecondFactor>(mail(), account, {}, [&](std::optional<SecondFactor>& factor) {
        outcome = json::object();
        if (!factor || !factor->is_on()) return Result<>();
        if (!assertion && code.empty()) {
          outcome = ChoicesOf(*factor, challenges.Issue(now));
        } else if (const Result<> used =
                       assertion ? factor->UsePasskey(*assertion, challenges, now) : factor->UseCode(code, now);
                   !used) {
          outcome = Error(used.error());
        }
        return Result<>();  // A failure is stored too.
      }));
  co_return outcome;
}

Task<Result<LoginResult>> Login::WithProvider(oidc::VerifiedUser user, std::string client_ip,
                                              std::chrono::seconds lasts) const {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await world_.logins->FindAddressOf(user));
  const Result<auth::Credentials> credentials = co_await world_.logins->Find(address);
  if (accounts::IsNotFound(credentials) || (credentials && credentials->is_locked)) {
    LogFailedLogin(address, client_ip);
    co_return Error(Errc::kDenied, "its claim " + user.claim + " is \"" + user.name +
                                       "\", but the user has no account here, or it is locked");
  }
  CO_RETURN_IF_ERROR(credentials);
  CO_RETURN_IF_ERROR(CheckNetworkOfLogin(*credentials, address, client_ip));
  ASSIGN_OR_CO_RETURN(store::Account account, co_await mail()->FindAccount(address));
  co_return co_await Issue(
      {std::move(account), credentials->password_hash, std::move(client_ip), /*is_by_provider=*/true}, lasts);
}

Task<Result<LoginResult>> Login::Issue(Identified user, std::chrono::seconds lasts) const {
  const base::WallTime now = world_.site->clock->WallNow();
  const accounts::ApiToken token{.name = "login",
                                 .created = now,
                                 .expires = now + std::min<std::chrono::seconds>(lasts, kLoginLastsMax),
                                 .login_digest = accounts::DigestOfSecret(user.password_hash),
                                 .is_of_console = client_ == Client::kConsole,
                                 .is_by_provider = user.is_by_provider};
  std::string replaced;
  if (earlier_ && earlier_->owner == user.account.id) {
    replaced = earlier_->id;
  } else if (earlier_) {
    CO_RETURN_IF_ERROR(co_await accounts::RemoveBrowserLogin(mail(), *earlier_));
  }
  ASSIGN_OR_CO_RETURN(std::string text, co_await accounts::AddApiToken(mail(), user.account.id, token,
                                                                       world_.site->clock, std::move(replaced)));
  const std::string& address = user.account.address;
  world_.activity->NoteLogin(address, auth::Service::kApi, user.client_ip);
  co_await world_.audit->Add({.actor = address, .source = user.client_ip, .action = "api.login", .target = address},
                             std::chrono::seconds(1));
  co_return LoginResult{.token = std::move(text), .expires = token.expires};
}

Task<Result<>> Login::Renew(Actor actor, std::chrono::seconds lasts) const {
  if (!actor.login) co_return NoLoginToken();
  const base::WallTime wanted = world_.site->clock->WallNow() + std::min<std::chrono::seconds>(lasts, kLoginLastsMax);
  co_return co_await gateway::UpdateRecord<accounts::ApiToken>(
      mail(), actor.login->owner, actor.login->id, [wanted](std::optional<accounts::ApiToken>& token) {
        if (token) token->expires = std::min<base::WallTime>(wanted, token->created + kLoginLastsMax);
        return Result<>();
      });
}

Task<Result<>> Login::LogOut(Actor actor) const {
  if (!actor.login) co_return NoLoginToken();
  CO_RETURN_IF_ERROR(
      co_await mail()->ChangeValues(actor.login->owner, {accounts::RemoveRow<accounts::ApiToken>(actor.login->id)}));
  co_return Result<>();
}

}  // namespace admin::api
