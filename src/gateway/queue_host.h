// QueueHost: what a node does for the partitions of queues that it leads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/leaders.h"
#include "queue/mail_queue.h"

namespace gateway {

// What an operator does to a queued mail, as the calls of these names in queue::MailQueue.
enum class QueueChange : std::uint8_t { kHold, kRelease, kRequeue, kRemove };
// The same for what happens to a mail in quarantine.
enum class QuarantineChange : std::uint8_t { kRelease, kDrop, kReclass };

// Its calls are those of queue::MailQueue. Thread: the engine's. Borrows queue and leaders; without leaders it has only
// the site's queue.
class QueueHost {
 public:
  QueueHost(queue::MailQueue* queue, Leaders* leaders) : queue_(queue), leaders_(leaders) {}

  // Into the site's queue, which is with the first partition.
  async::Task<base::Result<queue::QueueId>> Enqueue(mail::Envelope envelope, replog::Body body, std::string mark,
                                                    std::optional<base::WallTime> date);
  async::Task<base::Result<queue::QueueId>> EnqueueInto(replog::PartitionId partition, mail::Envelope envelope,
                                                        replog::Body body, std::string mark,
                                                        std::optional<base::WallTime> date);
  // The same unless an attempt whose answer was lost has queued it, here or at an earlier leader.
  async::Task<base::Result<queue::QueueId>> EnqueueUnlessDone(replog::PartitionId partition, mail::Envelope envelope,
                                                              replog::Body body, std::string mark,
                                                              std::optional<base::WallTime> date);
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenAnswers(replog::PartitionId partition);
  // Of a partition that has ended, all are closed.
  async::Task<base::Result<>> CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed);
  // The same two for the site's queue. `first` is the first partition, by which the call finds this node.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenSiteAnswers(replog::PartitionId first);
  async::Task<base::Result<>> CloseSiteAnswers(replog::PartitionId first, replog::PartitionId partition,
                                               replog::ClosedAnswers closed);

  // Of the partition of `after`. Fewer than `limit` if they have many recipients; none only at the end.
  async::Task<base::Result<std::vector<queue::QueuedMail>>> List(queue::QueueId after, std::uint32_t limit);
  async::Task<base::Result<std::optional<queue::QueuedMail>>> Show(queue::QueueId id);
  async::Task<base::Result<std::string>> ReadBody(queue::QueueId id, std::uint64_t offset, std::uint64_t size);
  async::Task<base::Result<queue::QueueStatus>> Status(replog::PartitionId partition);
  async::Task<base::Result<>> Change(queue::QueueId id, QueueChange change, std::string by);
  async::Task<base::Result<>> ChangeQuarantined(queue::QueueId id, QuarantineChange change,
                                                std::vector<std::uint32_t> recipients, mail::Class cls);
  async::Task<base::Result<>> ReplaceArchive(queue::QueueId id, std::vector<std::uint32_t> copies, std::string archive);
  async::Task<base::Result<>> EndPause(replog::PartitionId partition, std::string destination);

 private:
  queue::MailQueue* const queue_;
  Leaders* const leaders_;
};

}  // namespace gateway
