// Queues: all queued mail as an operator sees it: that of the site's queue, and in a large cluster that of each node's.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/queue_host.h"
#include "queue/mail_queue.h"

namespace gateway {

class Router;

// Its calls are those of QueueHost, at whichever node leads the partition. Where nobody does, this node's own copy is
// read if it has one.
//
// Thread: the engine's. A value, which borrows queue and router.
class Queues {
 public:
  // Partitions that could not be read.
  using Missing = std::set<replog::PartitionId>;

  // Without a router: only the site's queue.
  Queues(queue::MailQueue* queue, Router* router) : queue_(queue), router_(router) {}

  // The next few behind `after` in the order of their ids, at most `limit`; none at the end.
  async::Task<std::vector<queue::QueuedMail>> List(queue::QueueId after, std::uint32_t limit, Missing* missing) const;
  async::Task<base::Result<std::optional<queue::QueuedMail>>> Show(queue::QueueId id) const;
  // By this node's copy, unless that has moved away.
  std::optional<queue::QueuedMail> ShowOwn(queue::QueueId id) const;
  // The newest form of attempts that all nodes can read.
  mail::Form FormToShow() const { return queue_->FormToWrite(); }
  async::Task<base::Result<std::string>> ReadBody(queue::QueueId id, std::uint64_t offset, std::uint64_t size) const;
  // Its destinations are those of the node that has most.
  async::Task<queue::QueueStatus> Status(Missing* missing) const;
  async::Task<base::Result<>> Change(queue::QueueId id, QueueChange change, std::string by) const;
  async::Task<base::Result<>> Release(queue::QueueId id, std::vector<std::uint32_t> recipients, mail::Class cls) const;
  async::Task<base::Result<>> Drop(queue::QueueId id, std::vector<std::uint32_t> recipients) const;
  async::Task<base::Result<>> Reclass(queue::QueueId id, mail::Class cls) const;
  async::Task<base::Result<>> ReplaceArchive(queue::QueueId id, std::vector<std::uint32_t> copies,
                                             std::string archive) const;
  async::Task<base::Result<>> EndPause(replog::PartitionId partition, std::string destination) const;

 private:
  std::vector<replog::PartitionId> NodeQueues() const;
  template <class Call>
  async::Task<typename Call::Answer> Ask(typename Call::Arguments arguments) const;
  async::Task<void> AddStatusOf(replog::PartitionId partition, queue::QueueStatus* sum, Missing* missing) const;

  queue::MailQueue* queue_;
  Router* router_;
};

}  // namespace gateway
