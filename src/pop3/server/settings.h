// What a POP3 session is told: limits, policy, and whom it works with.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "auth/authenticator.h"
#include "base/metrics.h"
#include "budget/request_budget.h"
#include "mailboxes/services.h"
#include "net/tls_context.h"
#include "pop3/proto/uidl_format.h"
#include "pop3/server/maildrop_locks.h"

namespace pop3 {

struct Settings {
  std::string hostname = "localhost";
  std::chrono::seconds idle_max{600};  // RFC 1939 §3: at least ten minutes.
  std::uint32_t bad_commands_max = 20;
  std::uint32_t login_failures_max = 3;  // Then the connection is closed.
  std::uint32_t messages_max = 200'000;  // Of a maildrop that one session shows: the oldest.
  UidlFormat uidl_format;
  bool plaintext_auth_on_loopback = false;
};

// Counters of all sessions; null where nobody counts. Filled in by node/sessions/session_metrics.cc, which has to name
// each: so none has a default.
struct SessionMetrics {
  base::Counter* logins;
  base::Counter* login_failures;
  base::Counter* retrieved;
  base::Counter* deleted;
};

// All borrowed; they outlive every session.
struct Services {
  mailboxes::Services mail{};
  auth::Authenticator* authenticator = nullptr;
  net::TlsContext* tls = nullptr;  // Null: no STLS.
  MaildropLocks* locks = nullptr;
  budget::RequestBudget* memory = nullptr;  // Null: commands are not counted.
  // In their place, for the sessions of all nodes of a cluster. Errors: kBusy. Null: the node is alone.
  std::function<async::Task<base::Result<std::optional<MaildropLocks::Lock>>>(store::AccountId)> lock_everywhere{};
  SessionMetrics metrics{};
};

}  // namespace pop3
