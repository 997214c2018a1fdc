#include "deliver/remote/script_limit.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/checked_clock.h"
#include "base/crc32c.h"
#include "queue/delivery_log.h"
#include "sieve/rule_mail.h"

namespace deliver {
namespace {

constexpr std::string_view kOverScriptLimit = "4.7.1 delayed by sieve.recipients_per_hour";

// Not the address itself, which would stay in the history after its account is erased.
std::string ScriptKeyOf(std::string_view account) {
  return fmt::format("{:08x}", base::Crc32c(base::AsBytes(account)));
}

// Of the account whose script has sent the mail. Empty: no script has.
std::string ScriptKeyOf(const mail::Envelope& envelope) {
  if (envelope.protocol == sieve::kScriptProtocol) return envelope.helo;
  const std::string account = sieve::RuleOwnerOf(envelope);
  return account.empty() ? account : ScriptKeyOf(account);
}

}  // namespace

void MarkAsSentByScript(std::string_view account, mail::Envelope* envelope) {
  envelope->protocol = sieve::kScriptProtocol;
  envelope->aliases = {std::string(account)};
  envelope->helo = ScriptKeyOf(account);
}

async::Task<void> ScriptLimit::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  const std::string key = settings_.recipients_per_hour == 0 ? "" : ScriptKeyOf(claim.envelope);
  if (key.empty() || !MayDelay(claim)) return world_.next->Deliver(std::move(claim), outcomes);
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
  return !first.was_released && (first.attempts == 0 || first.last.answer.contains(kOverScriptLimit));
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
    outcomes->push_back({recipient, queue::Outcome::kRetryLater, std::string(kOverScriptLimit)});
    LogDelivery(claim, outcomes->back(), world_.clock->WallNow());
  }
}

}  // namespace deliver
