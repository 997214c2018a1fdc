// The options that say which mails of the queue are meant.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "app/cli/subcommand.h"

namespace app {

// "90", "90s", "5m", "5min", "2h", "3d", "1w": at least a second. Nothing: it is no duration.
std::optional<std::chrono::seconds> ParseDuration(std::string_view text);

// Adds --sender and the others.
void AppendCriteriaOptions(std::vector<CommandOption>* options);
// Those that were given and are not empty, as the queue's operations take them.
boost::json::object CriteriaOf(const CommandCall& call);

}  // namespace app
