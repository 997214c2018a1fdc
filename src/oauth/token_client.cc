#include "oauth/token_client.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "base/text.h"
#include "mail/text/typed_text.h"
#include "net/http/blocking_client.h"
#include "net/pem.h"
#include "net/tls_context.h"
#include "net/url.h"

namespace oauth {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kGmailScope = "https://mail.google.com/";
constexpr std::string_view kExchangeScope = "https://outlook.office365.com/.default";
constexpr std::chrono::seconds kRenewBefore{300};

// An empty path gives an empty text.
Result<std::string> ReadKeyFile(std::string_view key, const std::string& path) {
  if (path.empty()) return {};
  Result<std::string> text = net::ReadPemFile(path);
  if (!text) return std::move(text).error().In(key);
  return mail::LabelledTextOfFile(*std::move(text));
}

Result<std::string> ReadSecret(std::string_view key, const std::string& path) {
  ASSIGN_OR_RETURN(std::string secret, ReadKeyFile(key, path));
  secret.erase(secret.find_last_not_of(" \t\r\n") + 1);
  const bool is_one_line = !secret.empty() && std::ranges::all_of(secret, [](char c) { return c >= ' ' && c <= '~'; });
  if (path.empty() || is_one_line) return secret;
  return Error(Errc::kInvalid, fmt::format("{}: {} must hold only the secret, as one line of ASCII", key, path));
}

}  // namespace

Result<std::shared_ptr<TokenClient>> TokenClient::Make(const Settings& settings, const base::Clock* clock) {
  CHECK(settings.IsSet());
  RETURN_IF_ERROR(Check(settings));
  std::shared_ptr<TokenClient> client(new TokenClient(settings, clock));
  RETURN_IF_ERROR(client->Prepare());
  return client;
}

TokenClient::TokenClient(Settings settings, const base::Clock* clock) : settings_(std::move(settings)), clock_(clock) {}

Result<> TokenClient::Prepare() {
  if (!settings_.ca_file.empty()) {
    if (auto loaded = net::LoadAuthorities(settings_.ca_file); !loaded) {
      return std::move(loaded).error().In("oauth_ca_file");
    }
  }
  if (const std::string& path = settings_.service_account_file; !path.empty()) {
    ASSIGN_OR_RETURN(const std::string json, ReadKeyFile("oauth_service_account_file", path));
    Result<ServiceAccount> account = ParseServiceAccount(json);
    if (!account) return std::move(account).error().In("oauth_service_account_file: " + path);
    if (settings_.token_url.empty()) settings_.token_url = account->token_url;
    if (settings_.scope.empty()) settings_.scope = kGmailScope;
    account->token_url = settings_.token_url;
    account_ = *std::move(account);
    return {};
  }
  ASSIGN_OR_RETURN(client_secret_, ReadSecret("oauth_client_secret_file", settings_.client_secret_file));
  ASSIGN_OR_RETURN(const std::string token, ReadSecret("oauth_refresh_token_file", settings_.refresh_token_file));
  refresh_token_.With([&](std::string& kept) { kept = token; });
  if (settings_.tenant.empty()) return {};
  if (settings_.token_url.empty()) {
    settings_.token_url = fmt::format("https://login.microsoftonline.com/{}/oauth2/v2.0/token", settings_.tenant);
  }
  if (settings_.scope.empty()) {
    settings_.scope = fmt::format("{}{}", kExchangeScope, token.empty() ? "" : " offline_access");
  }
  return {};
}

Result<std::string> TokenClient::Token(const std::string& user, net::SocketBreaker* breaker) {
  if (std::optional<std::string> cached = CachedToken(user)) return *std::move(cached);
  const base::SteadyTime requested = clock_->SteadyNow();
  Result<IssuedToken> issued = Request(user, breaker);
  if (!issued) {
    // Only the host, because the queue keeps 200 bytes of a reason.
    return std::move(issued).error().In("get an OAuth token from " +
                                        net::ParseUrl(settings_.token_url).value_or(net::Url()).host);
  }
  if (!settings_.refresh_token_file.empty() && !issued->refresh_token.empty()) KeepRefreshToken(issued->refresh_token);
  const base::SteadyTime until = requested + issued->lifetime - std::min(kRenewBefore, issued->lifetime / 2);
  tokens_.With([&](auto& tokens) { tokens.Touch(CacheKeyOf(user)) = {issued->access_token, until}; });
  return std::move(issued->access_token);
}

std::optional<std::string> TokenClient::CachedToken(const std::string& user) {
  return tokens_.With([&](auto& tokens) -> std::optional<std::string> {
    const Cached* const cached = tokens.Find(CacheKeyOf(user));
    if (cached == nullptr || clock_->SteadyNow() >= cached->until) return std::nullopt;
    return cached->token;
  });
}

void TokenClient::Forget(const std::string& user) {
  tokens_.With([&](auto& tokens) { tokens.Touch(CacheKeyOf(user)) = {}; });
}

Result<IssuedToken> TokenClient::Request(const std::string& user, net::SocketBreaker* breaker) {
  ASSIGN_OR_RETURN(const net::http::Parameters grant, GrantFor(user));
  const net::http::Request request{
      .method = "POST",
      .headers = {{"Content-Type", "application/x-www-form-urlencoded"}, {"Accept", "application/json"}},
      .body = net::http::FormOf(grant)};
  const Result<net::http::Response> response =
      net::http::SendBlocking(settings_.token_url, request,
                              {.wait_max = kTimeout,
                               .ca_file = settings_.ca_file,
                               .tls_advice = "put its certificate authority into oauth_ca_file",
                               .breaker = breaker});
  if (!response) return Error(Errc::kBusy, response.error().message());
  return ParseTokenResponse(response->status, response->body);
}

// The client's secret goes into the form (RFC 6749 §2.3.1), which is how Microsoft and Google document it.
Result<net::http::Parameters> TokenClient::GrantFor(const std::string& user) {
  if (account_) {
    ASSIGN_OR_RETURN(const std::string assertion, MakeAssertion(*account_, user, settings_.scope, clock_->WallNow()));
    return net::http::Parameters{{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"},
                                 {"assertion", assertion}};
  }
  const std::string refresh_token = refresh_token_.With([](const std::string& kept) { return kept; });
  net::http::Parameters grant{{"grant_type", refresh_token.empty() ? "client_credentials" : "refresh_token"},
                              {"client_id", settings_.client_id},
                              {"client_secret", client_secret_},
                              {"refresh_token", refresh_token},
                              {"scope", settings_.scope}};
  std::erase_if(grant, [](const auto& parameter) { return parameter.second.empty(); });
  return grant;
}

void TokenClient::KeepRefreshToken(const std::string& token) {
  const bool is_new = refresh_token_.With([&](std::string& kept) { return std::exchange(kept, token) != token; });
  if (!is_new || is_saving_.exchange(true)) return;
  const Result<> saved = base::ReplaceFile(settings_.refresh_token_file, token + '\n');
  is_saving_ = false;
  if (saved) return;
  base::LogWarning(
      "oauth_refresh_token_not_saved",
      {{"error", saved.error().message()},
       {"advice", "move oauth_refresh_token_file to a folder that Posthorn can write, such as its data folder"}});
}

}  // namespace oauth
