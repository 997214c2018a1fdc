// What an IMAP session is told: limits, policy, and whom it works with.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "budget/request_budget.h"
#include "imap/proto/command.h"
#include "imap/proto/command_reader.h"
#include "imap/sort/key_cache.h"
#include "mailboxes/services.h"
#include "net/tls_context.h"
#include "store/refusal_counters.h"

namespace imap {

struct Settings {
  std::string hostname = "localhost";
  std::uint64_t message_bytes_max = 50u << 20;  // Of an APPEND.
  std::uint32_t bad_commands_max = 20;          // In a row; then BYE.
  std::uint32_t login_failures_max = 5;         // On one connection; then BYE. The authenticator slows guessing down.
  std::chrono::seconds login_timeout{60};       // From the greeting to the login.
  std::chrono::seconds idle_timeout{1800};      // Between commands, and in IDLE (RFC 3501 §5.4: at least 30 minutes).
  std::chrono::seconds transfer_timeout{300};   // For a piece of a command that has begun, or of a response.
  std::uint32_t unseen_scan_max = 10'000;  // Messages looked at for SELECT's [UNSEEN]; past it the code is left out.
  bool plaintext_auth_on_loopback = false;
  // Before the login, since there may be many strangers: no more than an ID may have (RFC 2971 §3.3, 30 fields).
  ReaderLimits stranger{.line_bytes_max = 34 * 1024, .literal_bytes_max = 4 * 1024, .command_bytes_max = 34 * 1024};
  ReaderLimits reader;
  ParseLimits parser;
};

// Counters of all sessions; null where nobody counts. Filled in by node/sessions/session_metrics.cc, which has to name
// each: so none has a default.
struct SessionMetrics {
  base::Counter* logins;
  base::Counter* login_failures;
  base::Counter* commands;
  base::Counter* appended;
  store::RefusalCounters refused_appends;
};

struct RightsChange {
  std::string owner;
  std::string mailbox;
  std::string user;
  bool is_granted = false;  // Else rights were only taken away.
  std::string actor;
  std::string client_ip;
};

// All borrowed; they outlive every session.
struct Services {
  mailboxes::Services mail{};
  auth::Authenticator* authenticator = nullptr;
  net::TlsContext* tls = nullptr;  // Null: no STARTTLS.
  const base::Clock* clock = nullptr;
  KeyCache* sort_keys = nullptr;
  async::WorkerPool* sort_workers = nullptr;  // For SORT and THREAD.
  budget::RequestBudget* memory = nullptr;    // Null: commands are not counted.
  // Hears of each SETACL and DELETEACL that has succeeded. May be empty.
  std::function<async::Task<void>(RightsChange)> on_rights_changed{};
  SessionMetrics metrics{};
};

}  // namespace imap
