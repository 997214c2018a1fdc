// The commands on the model that the site's training adds to the spam filter.
#pragma once

#include <boost/json/object.hpp>

#include "admin/commands.h"

namespace admin {

// As op::kFilterModel.
boost::json::object FilterModelJson(const filter::Trainer& teacher);

void AddFilterModelCommands(const NodeParts* parts, CommandTable* table);

}  // namespace admin
