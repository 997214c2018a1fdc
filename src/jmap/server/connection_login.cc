#include "jmap/server/connection_login.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "auth/login_gate.h"
#include "auth/session_recheck.h"
#include "base/base64.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/mime/gzip_part.h"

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

// The webmail uses one connection for both services, whose logins end independently.
struct LoginsOfConnection {
  std::optional<net::ConnectionLimit::Slot> place;
  std::map<auth::Service, ConnectionLogin> by_service;
};

ConnectionLogin* ConnectionLoginOf(const LoginServices* services, const net::http::Request& request) {
  if (*request.connection_state == nullptr) *request.connection_state = std::make_shared<LoginsOfConnection>();
  auto* const logins = static_cast<LoginsOfConnection*>(request.connection_state->get());
  return &logins->by_service.try_emplace(services->service, services, request.connection, &logins->place).first->second;
}

// The URLs of the session lead to where the client has found the server, under whatever name and port. A client that
// lies about that misleads only itself. Nothing: the request names no host.
std::optional<std::string> OriginOfRequest(const net::http::Request& request) {
  const std::vector<std::string_view> forwarded = request.headers.Tokens("X-Forwarded-Host");
  const std::string_view host = forwarded.empty() ? request.headers.Get("Host") : forwarded.front();
  const auto is_of_host = [](char c) { return IsId({&c, 1}) || std::string_view(".:[]").contains(c); };
  if (host.empty() || host.size() > 260 || !std::ranges::all_of(host, is_of_host)) return std::nullopt;
  const bool is_https = request.is_tls || request.headers.Get("X-Forwarded-Proto") == "https";
  return fmt::format("{}://{}", is_https ? "https" : "http", host);
}

}  // namespace

std::string CookieOf(const LoginServices& services, const net::http::Request& request) {
  const std::optional<std::string> origin = OriginOfRequest(request);
  return origin && request.headers.Count("Authorization") == 0 ? services.cookie_of(request, *origin) : std::string();
}

async::Task<std::expected<Login*, Problem>> LogInRequest(const LoginServices* services,
                                                         const net::http::Request* request,
                                                         bool plaintext_on_loopback) {
  if (!auth::MayLogIn(*request->connection, plaintext_on_loopback)) {
    co_return std::unexpected(
        Problem{.status = 403, .detail = mail::UpperAscii(auth::ToString(services->service)) + " needs HTTPS."});
  }
  std::optional<std::string> origin = OriginOfRequest(*request);
  if (!origin || request->headers.Count("Authorization") > 1)
    co_return std::unexpected(Problem{.detail = "The request needs a valid Host and one Authorization field."});
  ConnectionLogin* const connection = ConnectionLoginOf(services, *request);
  std::string cookie = CookieOf(*services, *request);
  const std::expected<Login*, Problem> login =
      co_await (cookie.empty() ? connection->Check(std::string(request->headers.Get("Authorization")))
                               : connection->CheckCookie(std::move(cookie)));
  if (!login) co_return login;
  (*login)->origin = *std::move(origin);
  // All tabs of a browser have the cookie of the last login, also one with the unsent changes of an earlier user.
  const std::string_view meant = request->headers.Get("X-Posthorn-Account");
  if (!meant.empty() && meant != IdOfAccount((*login)->user.account))
    co_return std::unexpected(Problem{.status = 401, .detail = "Another user has logged in."});
  co_return login;
}

void AddChallenges(const LoginServices& services, bool is_browser, net::http::Headers* headers) {
  const std::string realm = mail::UpperAscii(auth::ToString(services.service));
  if (!is_browser) headers->Add("WWW-Authenticate", fmt::format(R"(Basic realm="{}", charset="UTF-8")", realm));
  if (is_browser || services.authenticator->TakesTokens())
    headers->Add("WWW-Authenticate", fmt::format(R"(Bearer realm="{}")", realm));
}

// Larger bodies would take too long to pack.
void PrepareForOwnPage(bool takes_gzip, net::http::Response* response) {
  constexpr std::size_t kPackedBytesMin = 1024;
  constexpr std::size_t kPackedBytesMax = 128u << 10;
  response->headers.Add("Cross-Origin-Resource-Policy", "same-origin");
  response->headers.Add("Vary", "Cookie");
  if (!takes_gzip || response->headers.Get("Content-Type") != "application/json") return;
  if (response->body.size() < kPackedBytesMin || response->body.size() > kPackedBytesMax) return;
  response->headers.Add("Content-Encoding", "gzip");
  response->body = mail::Gzip(response->body, mail::GzipLevel::kFast);
}

void EndSessions(const LoginServices& services) {
  auth::SessionRegistry* const sessions = services.authenticator->sessions();
  for (const auth::SessionLogin& login : sessions->LoginsInUse()) {
    if (login.service == services.service) sessions->End(login, auth::EndReason::kKicked);
  }
}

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
  const auth::LoginClient client{ip, services_->service};
  session_.BeginLogin(services_->authenticator->sessions(), address, client);
  ASSIGN_OR_CO_RETURN(auth::Credentials credentials, co_await services_->directory->Find(address));
  CO_RETURN_IF_ERROR(credentials.CheckServiceAndNetwork(client));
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
  // A reverse proxy sends the requests of many clients over one connection.
  if (!login_ || login_->is_ended() || login_->peer.ip != connection_->peer().ip) return false;
  const base::Clock& clock = *services_->api->clock;
  if (login_->expires && clock.WallNow() >= *login_->expires) return false;
  return !token_verified_ || clock.SteadyNow() - *token_verified_ < kTokenVerifiedFor;
}

async::Task<std::expected<void, Problem>> ConnectionLogin::LogIn(std::string authorization) {
  std::string_view value = authorization;
  const std::string_view scheme = base::TakeUntil(&value, ' ');
  value = mail::Trim(value);
  const auth::LoginClient client{connection_->peer().ip, services_->service, &session_};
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
  const auth::LoginClient client{connection_->peer().ip, services_->service};
  CO_RETURN_IF_ERROR(
      co_await services_->authenticator->VerifyToken(login_.value().user.address, std::move(token), client));
  token_verified_ = now;
  co_return base::Result<>();
}

async::Task<base::Result<>> ConnectionLogin::Open(std::string address, std::string browser_login) {
  if (!place_->has_value()) {
    auto place = services_->sessions->Admit(connection_->peer());
    if (!place) co_return base::Error(base::Errc::kBusy, "there are too many connections; see limits.connections");
    place_->emplace(*std::move(place));
    connection_->LeaveLimit();
  }
  ASSIGN_OR_CO_RETURN(mailboxes::Actor user, co_await mailboxes::FindActor(services_->api->mail, std::move(address)));
  CO_RETURN_IF_ERROR(
      session_.Open(co_await asio::this_coro::executor, protocol_, *connection_, [this] { connection_->Close(); }));
  services_->logins->Add();
  auth::LogLogin(protocol_, user.address, *connection_);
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
  const auth::LoginRefusal refusal = auth::LogRefusal(*services_->authenticator, protocol_, name, *connection_, error);
  if (refusal == auth::LoginRefusal::kForbidden) return {.status = 403, .detail = error.message()};
  if (refusal == auth::LoginRefusal::kNotNow)
    return {.status = 503, .detail = "Logging in is not possible at the moment; try again later."};
  services_->login_failures->Add();
  return {.status = 401, .detail = "The credentials are wrong."};
}

}  // namespace jmap
