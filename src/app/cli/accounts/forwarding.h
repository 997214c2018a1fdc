// How commands print the forwarding of an account.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

namespace app {

// The list `name` of the row, on one line.
std::string ForwardingCell(const boost::json::object& row, std::string_view name);

}  // namespace app
