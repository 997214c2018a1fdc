// QueueWalk: goes through the mails of the queue in the order of their ids, however many they are.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <boost/json/object.hpp>

#include "async/turn.h"
#include "gateway/queues.h"

namespace admin {

// Few mails are copied at a time, and the shard is passed on every millisecond. What comes or goes meanwhile may be
// seen or not; what stays is seen once.
//
// Thread: the node's shard. The queues outlive it.
class QueueWalk {
 public:
  // Begins behind `after`.
  QueueWalk(gateway::Queues queues, queue::QueueId after) : queues_(queues), after_(after) {}

  // The next few, at most `limit`; empty at the end. Valid until the next call.
  async::Task<std::span<const queue::QueuedMail>> Next(std::uint64_t limit);

  // The last mail that was given.
  queue::QueueId reached() const { return after_; }
  std::uint64_t examined() const { return examined_; }
  // Partitions that it has passed over, since no node answered for them.
  std::size_t missing() const { return missing_.size(); }

 private:
  gateway::Queues queues_;
  gateway::Queues::Missing missing_;
  queue::QueueId after_;
  std::uint64_t examined_ = 0;
  std::vector<queue::QueuedMail> mails_;
  async::Turn turn_;
};

// As "missing", if there are any.
void AddMissing(std::size_t partitions, boost::json::object* answer);

}  // namespace admin
