// What an operator has to see to in a cluster, for the terminal and for the browser.
#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

namespace admin {

// Of the answer to cluster.status, a sentence each.
std::vector<std::string> WarningsOf(const boost::json::object& status);

}  // namespace admin
