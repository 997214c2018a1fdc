// What an SMTP session is told: limits, policy, and whom it works with.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "auth/authenticator.h"
#include "base/metrics.h"
#include "net/tls_context.h"
#include "smtp/intake/open_answers.h"
#include "smtp/intake/transaction.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

enum class LineEnds : std::uint8_t { kRefuse, kNormalize };

struct Settings : SubmissionSettings {
  std::uint32_t bad_commands_max = 20;
  std::chrono::seconds command_timeout{300};  // RFC 5321 §4.5.3.2.
  std::chrono::seconds data_timeout{180};
  LineEnds line_ends = LineEnds::kRefuse;
  std::set<std::string, std::less<>>
      normalize_clients;  // IPs whose bare CR and LF are normalised whatever line_ends says.
  bool plaintext_auth_on_loopback = false;
  bool submission = false;  // RFC 6409: nothing without AUTH.
  friend bool operator==(const Settings&, const Settings&) = default;
};

// Counters of all sessions; null where nobody counts. Filled in by node/sessions/session_metrics.cc, which has to name
// each: so none has a default.
struct SessionMetrics {
  base::Counter* mails_direct;  // Accepted straight into a mailbox partition.
  base::Counter* mails_queued;  // Accepted through the queue.
  base::Counter* bytes;
  base::Counter* refused_temporary;  // 4xx to MAIL, RCPT or DATA.
  base::Counter* refused_permanent;  // 5xx to the same.
  // Of the refusals, those that the store is the reason for.
  base::Counter* refused_no_space;
  base::Counter* refused_read_only;
  base::Counter* refused_busy;
  base::Counter* refused_over_quota;
  base::Counter* refused_failed;
  base::Histogram* commit_seconds;  // From the last byte of a mail to its 250.
  base::Counter* logins;
  base::Counter* login_failures;  // By a wrong name or password.
};

// Mail for an account here that was refused or deferred. The views are valid during the call that gets them.
struct RefusedDelivery {
  std::string_view account;
  std::string_view sender;
  std::string_view header;  // Empty: it was refused before its header came.
  std::string_view reply;
};

// All borrowed; they outlive every session.
struct Services : SubmissionServices {
  Answers* answers = nullptr;
  // In a cluster they count instead, for a session that begins while this gives any.
  std::function<Answers*()> far_answers{};
  // Gives the host names of the cluster's nodes. Empty without a cluster.
  std::function<async::Task<std::vector<std::string>>()> find_node_names{};
  // These hear of each mail, on the session's thread. `account` has logged in, or is empty. Null: nobody does.
  std::function<void(std::string_view account, const std::vector<Accepted>& recipients)> on_accepted{};
  std::function<void(const RefusedDelivery&)> on_refused{};
  auth::Authenticator* authenticator = nullptr;
  net::TlsContext* tls = nullptr;  // Null: no STARTTLS.
  SessionMetrics metrics{};
  SessionMetrics lmtp_metrics{};
};

}  // namespace smtp
