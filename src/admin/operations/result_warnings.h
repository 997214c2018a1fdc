// The warnings that follow from members of a result. They are worded here, so that commands, the API and the console
// all give the same. docs/design/operations.md, "Warnings"
#pragma once

#include <string_view>

#include <boost/json/object.hpp>

namespace admin::op {

inline constexpr std::string_view kQueueIsIncomplete =
    "part of the queue is unavailable, and its mail was left out; see `posthorn cluster status`";

// Whether a result with this member may get "warnings".
bool MayCauseWarning(std::string_view member);
// Appends to the result's "warnings" those that it lacks.
void AddImpliedWarnings(boost::json::object* result);

}  // namespace admin::op
