// How queued mail is printed for people: the list, the count by destination, one mail in full.
#pragma once

#include <string>

#include <boost/json/object.hpp>

namespace app {

// The head of a list, and the lines of a mail in it: one of its own, then one for each recipient that is told.
std::string QueueListHead();
std::string QueueListLines(const boost::json::object& mail);

// The answer of queue.tally as a table: what mail waits for, for how long, and why. `columns`: of the terminal, or 0.
std::string QueueTallyText(const boost::json::object& tally, std::size_t columns);

// The answer of queue.show.
std::string QueuedMailText(const boost::json::object& mail);

}  // namespace app
