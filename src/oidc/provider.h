// Provider: checks OAuth 2.0 access tokens with one OpenID Connect provider. docs/reference/accounts.md, "OAuth 2.0"
#pragma once

#include <optional>
#include <string>
#include <utility>

#include <boost/json/object.hpp>

#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "net/http/message.h"
#include "oidc/jwt.h"

namespace oidc {

struct Settings {
  ClaimRules rules;
  std::string ca_file{};
  // With these two each token is introspected (RFC 7662), so a revoked one fails at once. Without them it must be a
  // JWT, which is checked against the provider's published keys.
  std::string client_id{};
  std::string client_secret{};

  friend bool operator==(const Settings&, const Settings&) = default;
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
  async::Task<base::Result<std::string>> Verify(std::string token);

  const Settings& settings() const { return settings_; }

 private:
  // Fetches what Verify() needs, unless that was tried a moment ago. Errors: kBusy.
  async::Task<base::Result<>> Refresh();
  async::Task<base::Result<>> Discover();
  async::Task<base::Result<boost::json::object>> ClaimsOfJwt(std::string token);
  async::Task<base::Result<boost::json::object>> Introspect(std::string token);
  async::Task<base::Result<boost::json::object>> Fetch(std::string url, net::http::Request request);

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
