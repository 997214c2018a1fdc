#include "gateway/queue_host.h"

#include <algorithm>
#include <utility>

#include "gateway/gaps.h"

namespace gateway {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::QueueId;
using replog::PartitionId;

namespace {

// A mail may have a thousand recipients, and eight such mails take about a millisecond.
constexpr std::uint32_t kMailsListedAtOnce = 8;
constexpr std::size_t kRecipientsListedMax = 1000;

}  // namespace

Task<Result<QueueId>> QueueHost::Enqueue(mail::Envelope envelope, replog::Body body, std::string mark,
                                         std::optional<base::WallTime> date) {
  return queue_->Enqueue(std::move(envelope), std::move(body), std::move(mark), date);
}

Task<Result<QueueId>> QueueHost::EnqueueInto(PartitionId partition, mail::Envelope envelope, replog::Body body,
                                             std::string mark, std::optional<base::WallTime> date) {
  if (!leaders_->TakesMail(partition)) co_return Error(Errc::kBusy, "the queue of that node accepts no more mail");
  co_return co_await queue_->EnqueueInto(partition, std::move(envelope), std::move(body), std::move(mark), date);
}

// Its answer is still open: only who asks closes it.
Task<Result<QueueId>> QueueHost::EnqueueUnlessDone(PartitionId partition, mail::Envelope envelope, replog::Body body,
                                                   std::string mark, std::optional<base::WallTime> date) {
  if (mark.empty() || !date) co_return Error(Errc::kTimeout, "it is not known whether the mail was queued");
  // An entry that changes nothing: once it is committed, so is that of the first attempt, or it never will be.
  CO_RETURN_IF_ERROR(co_await CloseAnswers(partition, {}));
  if (leaders_->DependsOnWitness(partition)) co_return MayHaveNoReplica();
  const std::vector<replog::OpenAnswer> open = queue_->OpenAnswers(partition);
  if (const replog::OpenAnswer* const first = FindAnswer(open, *date, mark)) co_return QueueId{partition, first->index};
  co_return co_await EnqueueInto(partition, std::move(envelope), std::move(body), std::move(mark), date);
}

Task<Result<std::vector<replog::OpenAnswer>>> QueueHost::OpenAnswers(PartitionId partition) {
  // Mail of a node that has died may still be on its way.
  const std::vector only{partition};
  if (co_await leaders_->AwaitCalls(Leaders::Calls::kWithMailOfClients, only) != only) co_return StillStoring();
  if (leaders_->Knows(partition) && !leaders_->IsHere(partition))
    co_return Error(Errc::kBusy, "the leader has changed");
  co_return leaders_->OnlyReplicated(queue_->OpenAnswers(partition));
}

Task<Result<>> QueueHost::CloseAnswers(PartitionId partition, replog::ClosedAnswers closed) {
  if (!leaders_->Knows(partition)) co_return Result<>();
  co_return co_await queue_->CloseAnswers(partition, std::move(closed));
}

Task<Result<std::vector<replog::OpenAnswer>>> QueueHost::OpenSiteAnswers(PartitionId first) {
  const std::vector only{first};
  if (co_await leaders_->AwaitCalls(Leaders::Calls::kWithMailOfClients, only) != only) co_return StillStoring();
  if (!leaders_->runs_site_queue()) co_return Error(Errc::kBusy, "the coordinator has changed");
  co_return leaders_->OnlyReplicated(queue_->OpenAnswers());
}

Task<Result<>> QueueHost::CloseSiteAnswers(PartitionId /*first*/, PartitionId partition, replog::ClosedAnswers closed) {
  if (std::ranges::count(queue_->SitePartitions(), partition) == 0) co_return Error(Errc::kInvalid, "no such queue");
  const bool only_settles = closed.indexes.empty() && closed.changed.empty();
  CO_RETURN_IF_ERROR(co_await queue_->CloseAnswers(partition, std::move(closed)));
  // The caller is about to read the open answers, and would send a scheduled mail again if it missed that one's.
  if (only_settles && leaders_->DependsOnWitness(partition)) co_return MayHaveNoReplica();
  co_return Result<>();
}

Task<Result<std::vector<QueuedMail>>> QueueHost::List(QueueId after, std::uint32_t limit) {
  std::vector<QueuedMail> mails;
  for (std::size_t recipients = 0; mails.size() < limit && recipients < kRecipientsListedMax;) {
    const auto left = static_cast<std::uint32_t>(limit - mails.size());
    std::vector<QueuedMail> some = queue_->ListPartition(after, std::min(left, kMailsListedAtOnce));
    if (some.empty()) break;
    after = some.back().id;
    for (QueuedMail& mail : some) recipients += mails.emplace_back(std::move(mail)).recipients.size();
  }
  co_return mails;
}

Task<Result<std::optional<QueuedMail>>> QueueHost::Show(QueueId id) {
  co_return queue_->Show(id);
}

Task<Result<std::string>> QueueHost::ReadBody(QueueId id, std::uint64_t offset, std::uint64_t size) {
  return queue_->ReadBody(id, offset, size);
}

Task<Result<queue::QueueStatus>> QueueHost::Status(PartitionId partition) {
  co_return queue_->StatusOf({&partition, 1});
}

Task<Result<>> QueueHost::Change(QueueId id, QueueChange change, std::string by) {
  switch (change) {
    case QueueChange::kHold:
      return queue_->Hold(id);
    case QueueChange::kRelease:
      return queue_->Release(id);
    case QueueChange::kRequeue:
      return queue_->Requeue(id);
    case QueueChange::kRemove:
      break;
  }
  return queue_->Remove(id, std::move(by));
}

Task<Result<>> QueueHost::ChangeQuarantined(QueueId id, QuarantineChange change, std::vector<std::uint32_t> recipients,
                                            mail::Class cls) {
  if (change == QuarantineChange::kReclass) co_return co_await queue_->Reclass(id, cls);
  if (recipients.empty()) co_return Error(Errc::kInvalid, "no recipient is named");
  if (change == QuarantineChange::kDrop) co_return co_await queue_->Drop(id, std::move(recipients));
  co_return co_await queue_->Release(id, std::move(recipients), cls);
}

Task<Result<>> QueueHost::ReplaceArchive(QueueId id, std::vector<std::uint32_t> copies, std::string archive) {
  if (copies.empty() || archive.empty()) co_return Error(Errc::kInvalid, "no copy or no archive is named");
  co_return co_await queue_->ReplaceArchive(id, std::move(copies), std::move(archive));
}

// The partition tells at which node: each pauses for itself.
Task<Result<>> QueueHost::EndPause(PartitionId /*partition*/, std::string destination) {
  queue_->EndPause(destination);
  co_return Result<>();
}

}  // namespace gateway
