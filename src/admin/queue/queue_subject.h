// The subject of a queued mail: an operator knows a mail by it sooner than by its id.
#pragma once

#include <map>
#include <string>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "async/asio.h"
#include "gateway/queues.h"

namespace admin {

// Adds "subject" in UTF-8; nothing if the mail has none, or is gone meanwhile. What a mail says is for those alone who
// may use the control socket, or have a key of the queue page. `out` outlives the task.
async::Task<void> AddSubject(gateway::Queues queues, queue::QueueId id, boost::json::object* out);

// The same for the mails of a list that is asked for again and again: each is read from the disk once.
//
// Thread: the queue's shard. Borrows the queue.
class ListedSubjects {
 public:
  explicit ListedSubjects(gateway::Queues queues) : queues_(queues) {}

  // `mails` are objects with an "id", and outlive the task.
  async::Task<void> AddTo(boost::json::array* mails);

 private:
  static constexpr std::size_t kKeptMax = 1000;

  gateway::Queues queues_;
  std::map<queue::QueueId, std::string> kept_;
};

}  // namespace admin
