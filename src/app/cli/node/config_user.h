// What the user that a node becomes (run_as) cannot do with the configuration's files. Root, who checks them, can read
// all, and a certificate that only root can read is found at the next reload, or keeps the node from starting.
#pragma once

#include <string>
#include <vector>

#include "app/privileges.h"
#include "node/config/config.h"
#include "routing/problem.h"

namespace app {

// Nothing unless root asks, for whom the node becomes somebody else.
std::vector<routing::Problem> CheckNodeUser(const node::NodeConfig& config);

// Those that are there and that `user` may not read. Asks in a process of its own, which becomes the user. Root only.
std::vector<std::string> FilesClosedTo(const RunAs& user, const std::vector<std::string>& paths);

}  // namespace app
