#include "queue/delivery_log.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"

namespace queue {
namespace {

std::string_view StatusOf(Outcome outcome) {
  switch (outcome) {
    case Outcome::kDelivered:
      return "delivered";
    case Outcome::kRetryLater:
      return "deferred";
    case Outcome::kQuarantined:
      return "quarantined";
    case Outcome::kRejected:
      break;
  }
  return "rejected";
}

void Log(const Claim& claim, const RecipientOutcome& outcome, std::string_view status, base::WallTime now) {
  if (!base::LogEnabled(base::LogLevel::kInfo)) return;
  const std::chrono::duration<double> delay = std::max(now - claim.queued_at, base::WallTime::duration(0));
  base::LogInfo(
      "delivery",
      {{"id", claim.envelope.id},
       {"queue_id", claim.id.ToString()},
       {"from", claim.envelope.sender},
       {"to", claim.envelope.recipients[outcome.recipient].address},
       {"relay", outcome.relay.empty() ? "none" : outcome.relay},
       {"delay", fmt::format("{:.2f}", delay.count())},
       {"dsn", outcome.status},
       {"status", status},
       {"answer", outcome.actions.empty() ? outcome.answer : Render(outcome.ToAttempt(), Reader::kAdministrator)}});
}

}  // namespace

RecipientOutcome OutcomeOfMailbox(std::uint32_t recipient, mail::Class cls, std::string account) {
  std::string answer(AnswerOfMailbox(cls));
  if (!account.empty()) answer += " of " + account;
  return {.recipient = recipient,
          .outcome = Outcome::kDelivered,
          .answer = std::move(answer),
          .status = "2.0.0",
          .filing = cls == mail::Class::kSuspect ? Filing::kJunk : Filing::kInbox,
          .account = std::move(account)};
}

void LogDelivery(const Claim& claim, const RecipientOutcome& outcome, base::WallTime now) {
  Log(claim, outcome, StatusOf(outcome.outcome), now);
}

void LogExpiry(const Claim& claim, const Decision& decision, base::WallTime now) {
  const RecipientOutcome last{.recipient = decision.recipient,
                              .answer = Render(decision.attempt, Reader::kAdministrator),
                              .status = decision.attempt.status,
                              .relay = decision.relay};
  Log(claim, last, "expired", now);
}

}  // namespace queue
