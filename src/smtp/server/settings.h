// What an SMTP session is told: limits, policy, and whom it works with.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "auth/authenticator.h"
#include "base/metrics.h"
#include "base/random.h"
#include "mail/address.h"
#include "net/tls_context.h"
#include "routing/address_book.h"
#include "smtp/intake/intake_context.h"
#include "smtp/intake/open_answers.h"
#include "smtp/intake/transaction.h"
#include "smtp/server/log_limit.h"
#include "smtp/server/recipient_check.h"
#include "smtp/server/submission_limit.h"

namespace smtp {

enum class LineEnds : std::uint8_t { kRefuse, kNormalize };

struct Settings : IntakeSettings {
  std::string domain_of_names = "localhost";  // Completes addresses without one in the mail of our users.
  std::set<std::string, std::less<>>
      auto_create_domains;  // Accounts are made at their first RCPT; only with dev = true.
  std::uint64_t message_bytes_max = 50u << 20;
  std::uint32_t recipients_max = 1000;  // RFC 5321 §4.5.3.1.8: at least 100. Aliases count with all they lead to.
  std::uint32_t bad_commands_max = 20;
  std::chrono::seconds command_timeout{300};  // RFC 5321 §4.5.3.2.
  std::chrono::seconds data_timeout{180};
  LineEnds line_ends = LineEnds::kRefuse;
  std::set<std::string, std::less<>>
      normalize_clients;  // IPs whose bare CR and LF are normalised whatever line_ends says.
  bool plaintext_auth_on_loopback = false;
  bool submission = false;  // RFC 6409: nothing without AUTH.
  bool lmtp = false;        // RFC 2033. The listener admits only clients that are trusted to use it.
  // Of clients that have logged in, wherever they did:
  bool check_sender = true;                 // MAIL FROM must be an address that the account may send as.
  bool check_from = false;                  // So must the addresses in the From field.
  SubmissionLimit::Rates submission_rates;  // An account's.
  bool takes_unchecked = false;  // Recipients whose server cannot be asked (RecipientCheck); else they get 451.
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

// What a node that may lack its site's data does with recipients (node::JoinGate).
enum class Gate : std::uint8_t {
  kOpen,
  kDefersUnknown,  // It answers 451 in place of 550.
  kDefersAll,
};

// All borrowed; they outlive every session. `random` makes mail ids.
struct Services : IntakeServices {
  // Never null. A reload puts another one here, on the sessions' shard; whoever waits in between keeps the one it began
  // with.
  std::shared_ptr<const routing::AddressBook> addresses;
  Answers* answers = nullptr;
  // In a cluster they count instead, for a session that begins while this gives any.
  std::function<Answers*()> far_answers{};
  RecipientCheck* recipient_check = nullptr;  // Null: the recipients of relay domains are not asked for.
  // Whose notices come to this recipient, a sender that forwarded mail has got here. Nothing: it is none. An error: it
  // only looks like one; kBusy: that is not known now. Asked of what begins as such a sender does. Null: it never is.
  std::function<async::Task<std::optional<base::Result<mail::Address>>>(mail::Address recipient)> original_sender{};
  // Whether accounts have this domain though it is not served here: a mistake of the operator's. Null: it never is.
  std::function<bool(const std::string& domain)> is_lost_domain{};
  // Whether a mail to this release address would let something through (deliver::held::Releases::Check); kBusy: that is
  // not known now. Null: no address is one.
  std::function<async::Task<base::Result<>>(mail::Address address)> check_release{};
  // As it was at the last refresh, without I/O. Null: it is always open.
  std::function<Gate()> gate{};
  // Brings `gate` up to date. True: it is not open.
  std::function<async::Task<bool>()> refresh_gate{};
  // These hear of each mail, on the session's thread. `account` has logged in, or is empty. Null: nobody does.
  std::function<void(std::string_view account, const std::vector<Accepted>& recipients)> on_accepted{};
  std::function<void(const RefusedDelivery&)> on_refused{};
  auth::Authenticator* authenticator = nullptr;
  SubmissionLimit* submission_limit = nullptr;
  LogLimit* log_limit = nullptr;
  net::TlsContext* tls = nullptr;  // Null: no STARTTLS.
  base::Random* random = nullptr;
  SessionMetrics metrics{};
  SessionMetrics lmtp_metrics{};
};

}  // namespace smtp
