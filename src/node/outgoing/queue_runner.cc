#include "node/outgoing/queue_runner.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "base/checked_clock.h"
#include "base/log.h"
#include "deliver/signing/forwarding.h"
#include "deliver/signing/key_ring.h"
#include "node/cluster/shared_config/shared_config.h"
#include "node/filter/quarantine.h"
#include "node/outgoing/next_hop_status.h"
#include "smtp/intake/open_answers.h"

namespace node {

using cluster::member::NodeQueues;
using replog::PartitionId;

namespace {

constexpr std::chrono::seconds kBetweenReadings{1};
// Then it does without the secret, as the node that serves does; and if that is not enough, others run its queue.
constexpr std::uint32_t kTriesMax = 10;

std::uint32_t CountQueues(const std::vector<NodeQueues::Lead>& leads) {
  std::set<std::uint32_t> queues;
  for (const NodeQueues::Lead& lead : leads) queues.insert(lead.partition.value() / replog::kPartitionsOfAQueue);
  return static_cast<std::uint32_t>(queues.size());
}

}  // namespace

QueueRunner::QueueRunner(World world) : world_(std::move(world)) {}

std::vector<service::Job> QueueRunner::Jobs() {
  return {{.name = "node queues", .trigger = &news_, .run = [this] { return RunQueues(); }}};
}

NodeQueues QueueRunner::Seam() {
  return {.led_by = std::bind_front(&QueueRunner::Follow, this),
          .count_attempts = [this](PartitionId partition) { return world_.queue->CountClaimed(partition); },
          .shuns = [this] { return !world_.site_values().config->CanUseAll() || (!is_ready_ && tries_ > kTriesMax); },
          .is_over = std::bind_front(&QueueRunner::IsOver, this)};
}

void QueueRunner::Follow(const std::vector<NodeQueues::Lead>& leads, bool is_in_step) {
  std::vector<gateway::NodeQueue> queues;
  std::set<PartitionId> to_run;
  for (const NodeQueues::Lead& lead : leads) {
    const bool is_here = lead.leader == world_.own_node();
    queues.push_back({.partition = lead.partition,
                      .leader = is_here ? gateway::kThisNode : gateway::NodeNumber(lead.leader.value()),
                      .has_copy = lead.has_copy,
                      .takes_mail = lead.takes_mail,
                      .is_offered = lead.is_offered,
                      .busy_percent = lead.busy_percent});
    if (lead.is_run_here) to_run.insert(lead.partition);
  }
  world_.router->SetNodeQueues(queues);
  if (const std::uint32_t count = CountQueues(leads); std::exchange(queue_count_, count) != count)
    ApplyNextHopLimits(*world_.next_hops, count, world_.queue);
  const cluster::member::Member* const member = world_.member();
  // An empty map knows of no older node.
  if (member != nullptr && !member->map().map().nodes.empty()) {
    world_.router->SetVersion(member->map().map().VersionInUse());
  }
  for (const PartitionId partition : to_run_) {
    if (!to_run.contains(partition)) world_.queue->Rest(partition);
  }
  const bool has_news = to_run != to_run_ || has_queues_ == leads.empty() || (is_in_step && !is_in_step_ && !is_ready_);
  to_run_ = std::move(to_run);
  has_queues_ = !leads.empty();
  is_in_step_ = is_in_step;
  if (has_news) news_.Wake();
}

std::vector<PartitionId> QueueRunner::Running() const {
  return is_ready_ ? std::vector(to_run_.begin(), to_run_.end()) : std::vector<PartitionId>();
}

bool QueueRunner::IsOver(PartitionId partition) const {
  const gateway::Leaders& leaders = world_.router->leaders();
  const auto may_come_again = [this](const replog::OpenAnswer& answer) {
    return base::AgeOf(*world_.clock, answer.accepted) < smtp::OpenAnswersOptions().kept;
  };
  return leaders.IsHere(partition) && !leaders.TakesMail(partition) && leaders.IsIdle(partition) &&
         world_.queue->CountClaimed(partition) == 0 && world_.queue->StatusOf({&partition, 1}).mails == 0 &&
         std::ranges::none_of(world_.queue->OpenAnswers(partition), may_come_again);
}

async::Task<base::Result<service::NextRun>> QueueRunner::RunQueues() {
  if (has_queues_ && is_in_step_) {
    if (co_await ReadSiteValues()) is_ready_ = true;
    if (!is_ready_ && tries_++ == kTriesMax) {
      base::LogError("queue_not_run", {{"why", "the site's keys cannot be read here"},
                                       {"do", "see `posthorn status`; other nodes run its queue"}});
    }
  }
  if (to_run_.empty() && world_.queue->CountClaimed() == 0) couriers_.reset();
  const std::set<PartitionId> wanted = to_run_;
  for (const PartitionId partition : wanted) {
    if (!is_ready_ || !to_run_.contains(partition)) continue;
    if (!couriers_) couriers_.emplace(&world_.router->leaders());
    co_await world_.queue->Run(partition);
  }
  const bool has_work = has_queues_ || couriers_.has_value();
  co_return has_work ? service::NextRun::After(kBetweenReadings) : service::NextRun::WhenWoken();
}

// What is wrong with the store is told elsewhere. An error of the job would delay the queues that this node is given.
async::Task<bool> QueueRunner::ReadSiteValues() {
  const SiteValues site = world_.site_values();
  if (world_.is_coordinator()) {
    co_await site.forwarding->EnsureSecret();
    base::Ignore(co_await site.held_mail->EnsureKey());  // It is tried again in a second.
    co_return true;
  }
  if (world_.is_taking_over()) co_return false;
  if (!is_ready_) co_await site.config->AwaitInForce();
  if (!site.forwarding->has_secret() && !co_await site.forwarding->Load()) co_return false;
  co_return (co_await site.signing_keys->Load()).has_value() && (site.forwarding->has_secret() || tries_ >= kTriesMax);
}

}  // namespace node
