#include "queue/decision.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "queue/retry.h"

namespace queue {
namespace {

constexpr std::size_t kTidyBytesMax = 1024;

// A lack of space often lasts only until other deliveries have freed their originals, so young mail is retried sooner
// than the schedule says.
base::WallTime NextAttemptForSpace(const Trial& trial, base::Random* random) {
  const base::WallTime soon =
      trial.now + std::max<base::WallTime::duration>(trial.now - trial.queued_at, std::chrono::seconds(1));
  // As if the mail were new, so that its lifetime does not end.
  return std::min(soon, NextAttempt(trial.schedule, trial.attempts, trial.now, trial.now, random).value_or(soon));
}

}  // namespace

RecipientOutcome RecipientOutcome::Own(std::uint32_t recipient, Outcome outcome, std::string_view status,
                                       std::string_view words) {
  return {.recipient = recipient,
          .outcome = outcome,
          .answer = fmt::format("{} {}", status, words),
          .status = std::string(status)};
}

Attempt RecipientOutcome::ToAttempt() const {
  return {.hold = hold,
          .status = status,
          .answer = answer,
          .is_remote = !remote_mta.empty(),
          .filing = filing,
          .account = account,
          .cause = cause,
          .failed_copy = hold == Hold::kFailedArchiveCopy ? FailedCopy::kArchive : FailedCopy::kNone,
          .actions = actions};
}

bool LacksSpace(const RecipientOutcome& outcome) {
  return LacksSpace(Attempt{.status = outcome.status, .is_remote = !outcome.remote_mta.empty()});
}

bool LacksSpace(const Attempt& attempt) {
  return attempt.status == kMailSystemFull && !attempt.is_remote;
}

Decision Decide(const RecipientOutcome& outcome, const Trial& trial, base::Random* random) {
  Decision decision{.recipient = outcome.recipient,
                    .state = RecipientState::kDelivered,
                    .next_attempt = trial.now,
                    .attempt = outcome.ToAttempt(),
                    .relay = Tidy(outcome.relay),
                    .cipher = Tidy(outcome.cipher)};
  if (outcome.outcome == Outcome::kRejected || outcome.outcome == Outcome::kQuarantined)
    decision.state = RecipientState::kHeld;
  if (outcome.outcome != Outcome::kRetryLater) return decision;
  const std::optional<base::WallTime> next =
      LacksSpace(outcome) ? NextAttemptForSpace(trial, random)
                          : NextAttempt(trial.schedule, trial.attempts, trial.queued_at, trial.now, random);
  decision.state = next.has_value() ? RecipientState::kWaiting : RecipientState::kHeld;
  decision.next_attempt = next.value_or(trial.now);
  decision.gave_up = !next.has_value();
  if (decision.gave_up) {
    decision.attempt.status = kDeliveryTimeExpired;
    decision.attempt.is_remote = false;
    decision.attempt.cause = Cause::kNone;
    decision.attempt.answer = fmt::format(
        "gave up after {} attempts in {} hours; the last answer: {}", trial.attempts,
        std::chrono::duration_cast<std::chrono::hours>(trial.now - trial.queued_at).count(), outcome.answer);
  }
  return decision;
}

Decision WithoutNotice(Decision decision, base::WallTime again) {
  if (!decision.told) return decision;
  decision.told = false;
  if (decision.state == RecipientState::kBounced) {
    decision.state = RecipientState::kWaiting;
    decision.next_attempt = again;
  }
  return decision;
}

std::string Tidy(std::string text) {
  constexpr std::string_view kCut = "...";
  if (text.size() > kTidyBytesMax) {
    const std::size_t end = base::CutText(text, kTidyBytesMax - kCut.size()).size();
    text.replace(end, std::string::npos, kCut);
  }
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = ' ';
  }
  return text;
}

}  // namespace queue
