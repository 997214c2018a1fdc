// The subject of a queued mail: an operator knows a mail by it sooner than by its id.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "async/asio.h"
#include "gateway/queues.h"

namespace admin {

// Adds "subject" in UTF-8; nothing if the mail has none, or is gone meanwhile. `out` outlives the task.
async::Task<void> AddSubject(gateway::Queues queues, queue::QueueId id, boost::json::object* out);

// The same for each of `mails`, which are objects with an "id", and outlive the task.
async::Task<void> AddSubjects(gateway::Queues queues, boost::json::array* mails);

}  // namespace admin
