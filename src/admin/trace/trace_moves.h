// Moves to Junk in the answer of trace.find. A move is in the history of the node that made it, which need not have
// the mail's arrival. So all nodes are asked for the moves after the mails have been found.
#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "async/asio.h"
#include "base/result.h"
#include "history/history.h"

namespace admin {

// The question for the moves of the mails in an answer. Nothing: the answer has no mail that can have been moved.
std::optional<boost::json::object> AskForMoves(const boost::json::object& answer);
bool AsksForMoves(const boost::json::object& question);

// What one node knows. `history` outlives the task. Errors: kInvalid (the question), and those of reading.
async::Task<base::Result<boost::json::object>> FindMoves(history::History* history, boost::json::object question);

// Adds them to the events of their mails.
void AddMoves(const boost::json::object& moves, boost::json::object* answer);

}  // namespace admin
