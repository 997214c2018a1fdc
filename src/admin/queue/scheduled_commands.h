// scheduled.list, .hold, .release, .cancel and .restore. docs/reference/jmap.md, "Held mail"
#pragma once

#include <string>

#include <boost/json/array.hpp>

#include "admin/commands.h"

namespace admin {

void AddScheduledCommands(const NodeParts* parts, CommandTable* table);

// For a trace: the held mail with this id, or else the unsent mail of the account with this address.
async::Task<base::Result<boost::json::array>> FindScheduledMail(const NodeParts* parts, std::string id,
                                                                std::string address);

}  // namespace admin
