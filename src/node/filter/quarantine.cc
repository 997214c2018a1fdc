#include "node/filter/quarantine.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "campaign/withdrawal.h"
#include "deliver/quarantine/time_of_day.h"

namespace node {
namespace {

// An operator can still review a smaller quarantine.
constexpr std::uint64_t kLargeQuarantineRecipients = 1000;
// Expiry waits for a digest, and for a day after it.
constexpr std::chrono::days kQuarantineExpiryGrace{7};

deliver::held::DigestMetrics AddDigestMetrics(base::MetricsRegistry* registry) {
  return {.digests = &registry->AddCounter("posthorn_held_digests", "Quarantine digests sent to users."),
          .expired = &registry->AddCounter("posthorn_held_expired",
                                           "Quarantined messages that expired after filter.held_days.")};
}

}  // namespace

deliver::held::DigestRules DigestRulesOf(const NodeConfig& config) {
  return {.at = deliver::held::ParseTimeOfDay(config.filter_digest),
          .keep = std::chrono::days(config.filter_held_days),
          .time_zone = config.time_zone};
}

deliver::held::WithdrawnRecipients WithdrawnRecipientsAt(const gateway::Client* mail) {
  return std::bind_front(campaign::WithdrawnRecipientsOf, std::cref(mail->site_table()));
}

Quarantine::Quarantine(World world, const NodeConfig& config)
    : queue_(world.queue),
      clock_(world.clock),
      key_(world.store),
      releases_({.show = std::bind_front(&gateway::Queues::Show, world.mailboxes->queues()),
                 .release = std::bind_front(&gateway::Queues::Release, world.mailboxes->queues()),
                 .key = &key_,
                 .owner_of = world.owner_of,
                 .released = &world.metrics->AddCounter("posthorn_held_released",
                                                        "Quarantined messages released by their recipients."),
                 .before_release = world.before_release,
                 .withdrawn = WithdrawnRecipientsAt(world.mailboxes)}),
      digests_({.queue = world.queue,
                .find_account = [mailboxes = world.mailboxes](
                                    std::string address) { return mailboxes->FindAccount(std::move(address)); },
                .clock = world.clock,
                .key = &key_,
                .owner_of = world.owner_of,
                .metrics = AddDigestMetrics(world.metrics),
                .node_queues = world.node_queues,
                .check_expiry = world.check_expiry,
                .withdrawn = WithdrawnRecipientsAt(world.mailboxes)},
               DigestRulesOf(config)),
      replay_(world.executor, {.queue = world.queue,
                               .judge = world.judge,
                               .account_of = world.account_of,
                               .all_queues = world.mailboxes->queues()}) {}

async::Task<base::Result<>> Quarantine::Load() {
  base::Result<> loaded = co_await key_.Load();
  // The next digest makes another one.
  if (!loaded && loaded.error().code() == base::Errc::kCorrupt) co_return base::Result<>();
  co_return loaded;
}

deliver::Courier* Quarantine::Wrap(deliver::Courier* mailboxes) {
  courier_ = std::make_unique<deliver::QuarantineCourier>(queue_, &releases_, clock_, mailboxes);
  return courier_.get();
}

void Quarantine::AddFindings(service::Findings* findings) const {
  service::AddFinding(service::FindingCode::kQuarantineGrowing, WhyItGrows(), findings);
}

// This goes by the queue's state and not by samples of its size, which a restart would forget.
std::optional<std::string> Quarantine::WhyItGrows() const {
  const std::uint64_t held = queue_->CountHeld(queue::Hold::kFilter);
  if (held < kLargeQuarantineRecipients) return std::nullopt;
  const std::chrono::days keep = digests_.rules().keep;
  const bool expires = keep.count() > 0;
  const std::optional<queue::QueuedMail> oldest = queue_->OldestHeld(queue::Hold::kFilter);
  if (expires && oldest && clock_->WallNow() - oldest->queued_at <= keep + kQuarantineExpiryGrace) return std::nullopt;
  return fmt::format(
      "the quarantine keeps growing: mail is held for {} recipients, and {} review it with `posthorn queue list --hold quarantine`",
      held, expires ? "some of it does not expire;" : "none of it expires; set filter.held_days, or");
}

}  // namespace node
