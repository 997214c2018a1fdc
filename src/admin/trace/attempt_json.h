// A queue::Attempt in a recipient's row of trace.find: `answer` has it as text, and `outcome` as values.
#pragma once

#include <boost/json/object.hpp>

#include "mail/envelope/envelope.h"
#include "queue/attempt.h"

namespace admin {

// Replaces the row's attempt. In the old form the row has only the text, because a node of an older release hides
// nothing else from a sender.
void SetAttempt(const queue::Attempt& attempt, mail::Form form, boost::json::object* row);

// Reads either form.
queue::Attempt AttemptIn(const boost::json::object& row);

}  // namespace admin
