// What a ManageSieve session is told: limits, policy, and whom it works with.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/metrics.h"
#include "budget/request_budget.h"
#include "gateway/client.h"
#include "net/tls_context.h"
#include "sieve/account/account_scripts.h"

namespace managesieve {

struct Settings {
  std::chrono::seconds idle_max{1800};  // RFC 5804 §1.2: at least 30 minutes after the login.
  std::chrono::seconds idle_before_login_max{180};
  std::uint32_t bad_commands_max = 20;
  std::uint32_t login_failures_max = 3;  // Then the connection is closed.
  std::size_t redirects_max = sieve::kDefaultRedirectsMax;
  bool plaintext_auth_on_loopback = false;
};

// Counters of all sessions, never null. node/sessions/session_metrics.cc has to name each, so none has a default.
struct SessionMetrics {
  base::Counter* logins;
  base::Counter* login_failures;
  base::Counter* scripts_stored;
};

// All borrowed; they outlive every session.
struct Services {
  gateway::Client* mail = nullptr;
  auth::Authenticator* authenticator = nullptr;
  net::TlsContext* tls = nullptr;       // Null: no STARTTLS.
  async::WorkerPool* worker = nullptr;  // Compiles scripts.
  budget::RequestBudget* memory = nullptr;
  SessionMetrics metrics{};
  // What checks the changes that a client at this IP address makes to the scripts of an account. Null: nothing does.
  std::function<sieve::ScriptGuard(const store::Account&, const std::string& client_ip)> guard_of{};
};

}  // namespace managesieve
