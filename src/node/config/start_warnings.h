// What a node knows to be configured and not to work, told to the operator who has not asked, and to who asks for the
// node's status. `posthorn config check` tells the same while the node runs.
#pragma once

#include <vector>

#include "async/asio.h"
#include "node/node.h"
#include "routing/problem.h"
#include "service/finding.h"

namespace node {

// Rules and listed senders that are in force but cannot match.
void AddFilterWarnings(const Node::Parts& parts, std::vector<routing::Problem>* warnings);

// Logs them. When the services are open.
async::Task<void> LogStartWarnings(Node::Parts* parts);

// Judges the configuration in force by the accounts that exist now. May wait for a directory, a leader or the DNS.
async::Task<service::Findings> CheckConfiguration(Node::Parts* parts);

// Why volume.size_max has no effect.
async::Task<std::vector<routing::Problem>> VolumeLimitWarnings(Node::Parts* parts);

}  // namespace node
