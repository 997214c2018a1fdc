// The life of a mail as trace.find answers it. docs/reference/cli.md, "Tracing a mail"
#pragma once

#include <boost/json/object.hpp>

#include "base/clock.h"
#include "gateway/queues.h"
#include "history/finder.h"

namespace admin {

// Where it is now comes from this node's copy of the queue while it is there.
boost::json::object ToJson(const history::TracedMail& mail, const gateway::Queues& queues, base::WallTime now);

// Of such a mail, or of one of its events. A mail whose arrival is no longer kept has the time 0.
base::WallTime TracedTime(const boost::json::object& row);

// Returns the role in a row of `recipients`. Returns nothing for old mail, where only the settings tell an archive from
// an addressee.
std::optional<mail::Role> TracedRole(const boost::json::object& recipient);

}  // namespace admin
