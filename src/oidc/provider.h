// Provider: checks OAuth 2.0 access tokens with one OpenID Connect provider. docs/reference/directories.md
#pragma once

#include <optional>
#include <string>
#include <utility>

#include <boost/json/object.hpp>

#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "net/http/message.h"
#include "oidc/claims.h"

namespace oidc {

struct Settings {
  ClaimRules rules;
  std::string ca_file{};
  // With these two each token is introspected (RFC 7662), so a revoked one fails at once. Without them it must be a
  // JWT, which is checked against the provider's published keys.
  std::string client_id{};
  std::string client_secret{};
  std::string tokeninfo_url{};  // Google's endpoint in the place of introspection.
  // The client as which the web console sends users to the provider. Empty: it does not. A public one has no secret.
  std::string login_client_id{};
  std::string login_client_secret{};
  std::string login_user_claim{};

  friend bool operator==(const Settings&, const Settings&) = default;
};

// One login in a browser: the authorization code flow (OpenID Connect Core 1.0 §3.1) with PKCE (RFC 7636).
struct BrowserLogin {
  std::string redirect_uri;
  std::string state;  // These three are random.
  std::string nonce;
  std::string code_verifier;
};

// The provider's metadata and keys are fetched at the first token, and again after an hour or for a key that is not
// known. While the provider is down, the keys that were fetched stay in use for a day.
//
// Thread: one shard; requests run on its own workers. Borrows the clock.
class Provider {
 public:
  Provider(async::Executor executor, Settings settings, const base::Clock* clock)
      : settings_(std::move(settings)), clock_(clock), refreshing_(std::move(executor)) {}

  // The user that the token is for. Errors: kDenied, kBusy (the provider cannot be asked).
  async::Task<base::Result<VerifiedUser>> Verify(std::string token);

  // Where the browser has to go. Errors: kBusy.
  async::Task<base::Result<std::string>> LoginUrl(BrowserLogin login);
  // The user who has logged in there, by the code that the browser has brought back. Errors: as Verify().
  async::Task<base::Result<VerifiedUser>> FinishLogin(BrowserLogin login, std::string code);

  // Makes each request that needs no user, for `config check`. Errors: kBusy.
  async::Task<base::Result<>> Try();

  const Settings& settings() const { return settings_; }

 private:
  // Errors: kBusy (the metadata is too old, and cannot be fetched).
  async::Task<base::Result<>> EnsureMetadata();
  // Fetches what Verify() needs, unless that was tried a moment ago. Errors: kBusy.
  async::Task<base::Result<>> Refresh();
  async::Task<base::Result<>> Discover();
  async::Task<base::Result<Jwt>> VerifyJwt(std::string token);
  async::Task<base::Result<Jwt>> Introspect(std::string token);
  // Asks the UserInfo endpoint if the claims do not say enough about the user.
  async::Task<base::Result<VerifiedUser>> FindUser(boost::json::object claims, ClaimRules rules, std::string token);
  // Errors: kBusy; kDenied, if the request has a user's token and the provider refuses that.
  async::Task<base::Result<boost::json::object>> Fetch(std::string url, net::http::Request request);
  bool introspects() const { return !settings_.client_id.empty() || !settings_.tokeninfo_url.empty(); }

  const Settings settings_;
  const base::Clock* clock_;
  boost::json::object metadata_;
  boost::json::object keys_;
  std::optional<base::SteadyTime> fetched_;
  std::optional<base::SteadyTime> tried_;
  base::Result<> last_try_;
  async::TaskLock refreshing_;
  async::WorkerPool workers_{{.name = "oidc", .threads = 4, .jobs_max = 256}};
};

}  // namespace oidc
