#include "gateway/queues.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <type_traits>
#include <utility>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "gateway/router.h"
#include "replog/merged_queue.h"

namespace gateway {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::QueueId;
using replog::PartitionId;

namespace {

// Whoever asks for the status may be looking for the node that hangs.
constexpr std::chrono::seconds kStatusMax{1};

// A restore may have merged a node's queue into the site's. Release addresses in old digests still have the old ids.
// False: the call is not about one mail.
template <class Call, class Subject>
bool TranslateMergedId(Subject* subject) {
  if constexpr (std::is_same_v<Subject, QueueId> && !std::is_same_v<Call, call::ListQueued>) {
    if (subject->index.value() >= replog::kMergedRangeIndexes) return false;
    *subject = {replog::MergedPartitionOf(subject->partition),
                replog::Index(replog::MergedOffsetOf(subject->partition) + subject->index.value())};
    return true;
  }
  return false;
}

}  // namespace

template <class Call>
Task<typename Call::Answer> Queues::Ask(typename Call::Arguments arguments) const {
  const PartitionId partition = call::QueueIn(std::get<0>(arguments));
  if (replog::IsOfNodeQueue(partition)) {
    if (router_ == nullptr || !router_->leaders().Knows(partition)) {
      if (!TranslateMergedId<Call>(&std::get<0>(arguments))) co_return Error(Errc::kNotFound, "no such queue");
      co_return co_await Ask<Call>(std::move(arguments));
    }
    const Leaders& leaders = router_->leaders();
    const bool is_read_here = Call::kNature < Nature::kChanges && leaders.Of(partition) == kNobody;
    if (!is_read_here || !leaders.HasCopy(partition)) co_return co_await router_->Ask<Call>(std::move(arguments));
  }
  QueueHost own(queue_, nullptr);
  co_return co_await Call::MakeAt(&own, &arguments);
}

std::vector<PartitionId> Queues::NodeQueues() const {
  return router_ == nullptr ? std::vector<PartitionId>() : router_->leaders().node_queues();
}

Task<std::vector<QueuedMail>> Queues::List(QueueId after, std::uint32_t limit, Missing* missing) const {
  std::vector<PartitionId> partitions = queue_->SitePartitions();
  std::ranges::copy(NodeQueues(), std::back_inserter(partitions));
  for (const PartitionId partition : partitions) {
    if (partition < after.partition) continue;
    Result<std::vector<QueuedMail>> mails = co_await Ask<call::ListQueued>({std::max(after, {partition, {}}), limit});
    if (mails && !mails->empty()) co_return *std::move(mails);
    if (!mails && mails.error().code() != Errc::kNotFound) missing->insert(partition);
  }
  co_return std::vector<QueuedMail>();
}

Task<Result<std::optional<QueuedMail>>> Queues::Show(QueueId id) const {
  Result<std::optional<QueuedMail>> mail = co_await Ask<call::ShowQueued>({id});
  if (!mail && mail.error().code() == Errc::kNotFound) co_return std::nullopt;
  co_return mail;
}

std::optional<QueuedMail> Queues::ShowOwn(QueueId id) const {
  const bool has_copy = !replog::IsOfNodeQueue(id.partition) || (router_ && router_->leaders().HasCopy(id.partition));
  return has_copy ? queue_->Show(id) : std::nullopt;
}

Task<Result<std::string>> Queues::ReadBody(QueueId id, std::uint64_t offset, std::uint64_t size) const {
  return Ask<call::ReadQueued>({id, offset, size});
}

Task<queue::QueueStatus> Queues::Status(Missing* missing) const {
  queue::QueueStatus sum = queue_->StatusOf(queue_->SitePartitions());
  std::vector<Task<void>> questions;
  for (const PartitionId partition : NodeQueues()) questions.push_back(AddStatusOf(partition, &sum, missing));
  if (!questions.empty()) co_await async::SideBySide(std::move(questions));
  co_return sum;
}

Task<void> Queues::AddStatusOf(PartitionId partition, queue::QueueStatus* sum, Missing* missing) const {
  const auto in_time = co_await async::WithDeadline(Ask<call::QueueStatus>({partition}), kStatusMax);
  const Result<queue::QueueStatus> status = in_time ? *in_time : Error(in_time.error());
  if (!status) {
    missing->insert(partition);
    co_return;
  }
  sum->mails += status->mails;
  sum->bytes += status->bytes;
  sum->recipients_waiting += status->recipients_waiting;
  sum->recipients_claimed += status->recipients_claimed;
  sum->recipients_held += status->recipients_held;
  sum->destinations = std::max(sum->destinations, status->destinations);
  sum->destinations_paused = std::max(sum->destinations_paused, status->destinations_paused);
}

Task<Result<>> Queues::Change(QueueId id, QueueChange change, std::string by) const {
  return Ask<call::ChangeQueued>({id, change, std::move(by)});
}

Task<Result<>> Queues::Release(QueueId id, std::vector<std::uint32_t> recipients, mail::Class cls) const {
  return Ask<call::ChangeQuarantined>({id, QuarantineChange::kRelease, std::move(recipients), cls});
}

Task<Result<>> Queues::Drop(QueueId id, std::vector<std::uint32_t> recipients) const {
  return Ask<call::ChangeQuarantined>({id, QuarantineChange::kDrop, std::move(recipients), mail::Class::kHeld});
}

Task<Result<>> Queues::Reclass(QueueId id, mail::Class cls) const {
  return Ask<call::ChangeQuarantined>({id, QuarantineChange::kReclass, std::vector<std::uint32_t>(), cls});
}

Task<Result<>> Queues::ReplaceArchive(QueueId id, std::vector<std::uint32_t> copies, std::string archive) const {
  return Ask<call::ReplaceArchive>({id, std::move(copies), std::move(archive)});
}

Task<Result<>> Queues::EndPause(PartitionId partition, std::string destination) const {
  return Ask<call::EndPause>({partition, std::move(destination)});
}

}  // namespace gateway
