#include "node/cluster/sent_once.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "async/deadline.h"
#include "base/log.h"
#include "node/node_parts.h"
#include "queue/entry.h"

namespace node {
namespace {

// By then the successor has tried the mail itself.
constexpr std::chrono::minutes kSuccessorMax{10};
constexpr std::chrono::milliseconds kBetweenOffers{100};

async::Task<base::Result<>> ConfirmMail(Node::Parts* parts, const queue::Claim* claim) {
  if (!parts->cluster->IsHosting()) co_return base::Result<>();
  cluster::member::Member* const member = parts->cluster->member();
  // First: an attempt that ends there has its outcome recorded here before.
  if (member != nullptr && co_await member->IsAttemptedElsewhere(claim->id.partition, claim->id.index)) {
    co_return base::Error(base::Errc::kBusy, "the previous leader of this queue is still sending this mail");
  }
  CO_RETURN_IF_ERROR(co_await parts->replicas->Confirm(claim->id.partition));
  if (!replog::IsOfNodeQueue(claim->id.partition) && !parts->replicas->serves()) co_return parts->replicas->Admit();
  // The lead may have gone and come back since the attempt began, or a predecessor may have told of its own.
  const std::optional<queue::QueuedMail> mail = parts->queue->Show(claim->id);
  const auto has_it = [&mail](std::uint32_t recipient) { return queue::IsOver(mail->recipients[recipient].state); };
  if (mail && std::ranges::none_of(claim->recipients, has_it)) co_return base::Result<>();
  co_return base::Error(base::Errc::kNotFound, "another attempt has settled the mail, or it has left the queue");
}

base::Result<queue::OutcomeEntry> OutcomeOf(const cluster::replica::LateEntry& entry) {
  if (entry.type == static_cast<std::uint8_t>(queue::EntryType::kOutcome))
    return queue::OutcomeEntry::Decode(entry.meta);
  ASSIGN_OR_RETURN(queue::OutcomeWithNoticeEntry both, queue::OutcomeWithNoticeEntry::Decode(entry.meta));
  return std::move(both.outcome);
}

}  // namespace

std::function<async::Task<base::Result<>>(const queue::Claim*)> ConfirmerOf(Node::Parts* parts) {
  if (parts->replicas == nullptr && parts->config.cluster_listen.empty()) return nullptr;
  return std::bind_front(ConfirmMail, parts);
}

bool IsAttempted(const Node::Parts& parts, queue::QueueId id) {
  const std::optional<queue::QueuedMail> mail = parts.queue->Show(id);
  return mail &&
         std::ranges::count(mail->recipients, queue::RecipientState::kClaimed, &queue::RecipientStatus::state) > 0;
}

bool IsOutcome(replog::PartitionId partition, std::uint8_t type) {
  const auto kind = static_cast<queue::EntryType>(type);
  return partition >= replog::kFirstQueuePartition &&
         (kind == queue::EntryType::kOutcome || kind == queue::EntryType::kOutcomeWithNotice);
}

async::Task<base::Result<replog::Index>> PassOutcomeOn(Node::Parts* parts, cluster::replica::LateEntry entry) {
  ASSIGN_OR_CO_RETURN(const queue::OutcomeEntry outcome, OutcomeOf(entry));
  // "Try again later" would only put the successor's attempt off.
  const auto settles = [](const auto& recipient) { return recipient.state != queue::RecipientState::kWaiting; };
  if (std::ranges::none_of(outcome.recipients, settles) || parts->cluster->member() == nullptr) {
    co_return base::Error(base::Errc::kBusy,
                          "another node of the cluster leads this queue now, and will deliver the mail");
  }
  const base::SteadyTime end = parts->world.clock->SteadyNow() + kSuccessorMax;
  for (;;) {
    // An outcome that is recorded twice changes nothing more, and its notice is queued once.
    base::Result<replog::Index> given = co_await parts->cluster->member()->GiveToSuccessor(entry);
    if (given) {
      base::LogInfo("outcome_passed_on", {{"queue_id", queue::QueueId{entry.partition, outcome.mail}.ToString()}});
    }
    if (given || !cluster::member::MayPass(given.error()) || parts->is_stopping ||
        parts->world.clock->SteadyNow() > end)
      co_return given;
    co_await async::Sleep(kBetweenOffers);
  }
}

}  // namespace node
