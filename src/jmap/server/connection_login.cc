#include "jmap/server/connection_login.h"

#include <chrono>
#include <utility>

#include "auth/login_gate.h"
#include "auth/session_recheck.h"
#include "base/base64.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"

namespace jmap {
namespace {

// Only the provider knows that it has revoked a token.
constexpr std::chrono::seconds kTokenVerifiedFor{60};

async::Task<base::Result<>> CheckCookieAgain(const LoginServices* services, std::string cookie, std::string client_ip,
                                             std::string address) {
  ASSIGN_OR_CO_RETURN(const CookieUser now, co_await services->user_of_cookie(std::move(cookie), std::move(client_ip)));
  if (now.address != address) co_return base::Error(base::Errc::kBusy, "the account has been renamed");
  co_return base::Result<>();
}

}  // namespace

UsedCredentials UsedCredentials::Of(std::string_view text) {
  const std::string_view fingerprint = base::TakeUntil(&text, ' ');
  return {.fingerprint = std::string(fingerprint), .browser_login = std::string(text)};
}

async::Task<std::expected<Login*, Problem>> ConnectionLogin::Check(std::string authorization) {
  const auto digest = mail::DigestOf(authorization);
  if (digest == authorization_digest_ && IsStillValid()) co_return &*login_;
  login_.reset();
  token_verified_.reset();
  if (auto outcome = co_await LogIn(std::move(authorization)); !outcome) {
    session_.Leave();
    co_return std::unexpected(std::move(outcome).error());
  }
  authorization_digest_ = digest;
  co_return &*login_;
}

// A cookie that has expired is no guess, so it is not logged for fail2ban.
async::Task<std::expected<Login*, Problem>> ConnectionLogin::CheckCookie(std::string cookie) {
  const base::Result<> used = co_await UseCookie(std::move(cookie));
  if (used) co_return &*login_;
  login_.reset();
  session_.Leave();
  if (used.error().code() == base::Errc::kDenied)
    co_return std::unexpected(Problem{.status = 401, .detail = "The session has ended; log in again."});
  co_return std::unexpected(Refuse({}, used.error()));
}

async::Task<base::Result<>> ConnectionLogin::UseCookie(std::string cookie) {
  const std::string& ip = connection_->peer().ip;
  ASSIGN_OR_CO_RETURN(CookieUser user, co_await services_->user_of_cookie(cookie, ip));
  const std::string& address = user.address;
  const auto digest = mail::DigestOf('\n' + cookie);  // No Authorization field begins like that.
  if (digest == authorization_digest_ && IsStillValid() && login_->user.address == address) co_return base::Result<>();
  login_.reset();
  token_verified_.reset();
  session_.BeginLogin(services_->authenticator->sessions(), address, auth::Service::kJmap);
  ASSIGN_OR_CO_RETURN(auth::Credentials credentials, co_await services_->directory->Find(address));
  if (!credentials.Allows(auth::Service::kJmap))
    co_return base::Error(base::Errc::kLimit, "this account may not use jmap; ask your administrator");
  session_.SetCredentials(credentials.account_id, std::move(credentials.password_hash));
  session_.SetIsByToken(std::nullopt);
  CO_RETURN_IF_ERROR(co_await Open(address, std::move(user.browser_login)));
  login_->page_key = mail::HexDigestOf(cookie);
  login_->check_again = std::bind_front(CheckCookieAgain, services_, std::move(cookie), ip, login_->user.address);
  authorization_digest_ = digest;
  // Or the login could rest on a password that was set a moment ago to lock this browser out.
  co_return co_await login_->check_again();
}

bool ConnectionLogin::IsStillValid() const {
  if (!login_ || login_->is_ended()) return false;
  const base::Clock& clock = *services_->api->clock;
  if (login_->expires && clock.WallNow() >= *login_->expires) return false;
  return !token_verified_ || clock.SteadyNow() - *token_verified_ < kTokenVerifiedFor;
}

async::Task<std::expected<void, Problem>> ConnectionLogin::LogIn(std::string authorization) {
  std::string_view value = authorization;
  const std::string_view scheme = base::TakeUntil(&value, ' ');
  value = mail::Trim(value);
  const auth::LoginClient client{connection_->peer().ip, auth::Service::kJmap, &session_};
  std::string name;
  base::Result<std::string> address;
  if (mail::EqualsIgnoreCase(scheme, "Bearer") && !value.empty()) {
    token_verified_ = services_->api->clock->SteadyNow();
    address = co_await services_->authenticator->VerifyToken({}, std::string(value), client);
  } else if (const std::string pair = base::DecodeBase64(value).value_or("");
             mail::EqualsIgnoreCase(scheme, "Basic") && pair.contains(':')) {
    std::string_view password = pair;  // RFC 7617 §2.
    name = base::TakeUntil(&password, ':');
    address = co_await services_->authenticator->Verify(name, std::string(password), client);
  } else {
    co_return std::unexpected(Problem{.status = 401, .detail = "Log in with Basic or Bearer authentication."});
  }
  if (!address) co_return std::unexpected(Refuse(name, address.error()));
  if (const base::Result<> opened = co_await Open(*address); !opened)
    co_return std::unexpected(Refuse(*address, opened.error()));
  if (token_verified_)
    login_->check_again = std::bind_front(&ConnectionLogin::CheckTokenAgain, this, std::string(value));
  co_return std::expected<void, Problem>();
}

// A WebSocket or an event source has no further HTTP request that would repeat the login.
async::Task<base::Result<>> ConnectionLogin::CheckTokenAgain(std::string token) {
  if (IsStillValid()) co_return base::Result<>();
  const base::SteadyTime now = services_->api->clock->SteadyNow();
  const auth::LoginClient client{connection_->peer().ip, auth::Service::kJmap};
  CO_RETURN_IF_ERROR(
      co_await services_->authenticator->VerifyToken(login_.value().user.address, std::move(token), client));
  token_verified_ = now;
  co_return base::Result<>();
}

async::Task<base::Result<>> ConnectionLogin::Open(std::string address, std::string browser_login) {
  if (!place_) {
    auto place = services_->sessions->Admit(connection_->peer());
    if (!place) co_return base::Error(base::Errc::kBusy, "there are too many connections; see limits.connections");
    place_.emplace(*std::move(place));
    connection_->LeaveLimit();
  }
  ASSIGN_OR_CO_RETURN(mailboxes::Actor user, co_await mailboxes::FindActor(services_->api->mail, std::move(address)));
  CO_RETURN_IF_ERROR(
      session_.Open(co_await asio::this_coro::executor, "jmap", *connection_, [this] { connection_->Close(); }));
  services_->logins->Add();
  auth::LogLogin("jmap", user.address, *connection_);
  const UsedCredentials credentials{auth::FingerprintOf(session_.login()), std::move(browser_login)};
  login_ = Login{.user = std::move(user),
                 .credentials = credentials.ToText(),
                 .expires = session_.token_expires(),
                 .peer = connection_->peer(),
                 .is_tls = connection_->is_tls(),
                 .session = &session_};
  co_return base::Result<>();
}

// A store or directory that fails is no wrong password: the client must not throw its password away.
Problem ConnectionLogin::Refuse(std::string_view name, const base::Error& error) {
  const auth::LoginRefusal refusal = auth::LogRefusal("jmap", name, *connection_, error);
  if (refusal == auth::LoginRefusal::kForbidden) return {.status = 403, .detail = error.message()};
  if (refusal == auth::LoginRefusal::kNotNow)
    return {.status = 503, .detail = "Logging in is not possible at the moment; try again later."};
  services_->login_failures->Add();
  return {.status = 401, .detail = "The credentials are wrong."};
}

}  // namespace jmap
