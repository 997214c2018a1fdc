// What an operator has to see to in a cluster, for the terminal and for the browser.
#pragma once

#include <string>
#include <vector>

#include "admin/cluster_commands.h"
#include "cluster/member/member.h"

namespace admin {

// A sentence each. `counts`: of the node that serves.
std::vector<std::string> WarningsOf(const cluster::member::Member& member, const cluster::member::CopyCounts& counts,
                                    const ClusterConfig& config);

}  // namespace admin
