#include "deliver/remote/script_limit.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/checked_clock.h"
#include "queue/delivery_log.h"

namespace deliver {

async::Task<void> ScriptLimit::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  if (settings_.recipients_per_hour == 0 || !mail::IsSentByRule(claim.envelope) || !MayDelay(claim))
    return world_.next->Deliver(std::move(claim), outcomes);
  const mail::Owner& owner = claim.envelope.owner;
  const std::string key = owner.id == store::AccountId() ? owner.address : std::to_string(owner.id.value());
  // Spam has a bucket of its own, so that a flood does not delay the forwarding of good mail (promise 3).
  std::string bucket = fmt::format("sieve {} {}", key, mail::IsParked(claim.cls) ? "spam" : "mail");
  return DeliverWithinLimit(std::move(bucket), std::move(claim), outcomes);
}

// A mail counts once, however often the next server defers it. An operator's release overrides the limit.
bool ScriptLimit::MayDelay(const queue::Claim& claim) const {
  if (base::AgeOf(*world_.clock, claim.queued_at) >= settings_.delay_max) return false;
  const std::optional<queue::QueuedMail> queued = world_.queue->Show(claim.id);
  if (!queued) return false;
  const queue::RecipientStatus& first = queued->recipients[claim.recipients.front()];
  return !first.was_released && (first.attempts == 0 || first.last.cause == queue::Cause::kScriptLimit);
}

async::Task<void> ScriptLimit::DeliverWithinLimit(std::string bucket, queue::Claim claim,
                                                  std::vector<queue::RecipientOutcome>* outcomes) {
  const std::uint64_t rate = settings_.recipients_per_hour;
  const auto verdict =
      co_await world_.buckets->TakeAnywhere(std::move(bucket), std::min<std::uint64_t>(claim.recipients.size(), rate),
                                            {.recipients_per_hour = rate}, world_.clock->SteadyNow());
  if (verdict == smtp::SubmissionLimit::Verdict::kMaySend)
    co_return co_await world_.next->Deliver(std::move(claim), outcomes);
  for (const std::uint32_t recipient : claim.recipients) {
    outcomes->push_back(queue::RecipientOutcome::Own(recipient, queue::Outcome::kRetryLater, "4.7.1",
                                                     "delayed by sieve.recipients_per_hour"));
    outcomes->back().cause = queue::Cause::kScriptLimit;
    LogDelivery(claim, outcomes->back(), world_.clock->WallNow());
  }
}

}  // namespace deliver
