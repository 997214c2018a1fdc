// Which node should lead each mailbox partition. docs/design/cluster.md, "Leaders"
#pragma once

#include <cstdint>
#include <vector>

#include "cluster/map/user_map.h"

namespace cluster::map {

// Each node has another rank for each partition, and keeps it whoever comes or goes (rendezvous hashing).
std::uint64_t RankOf(PartitionId partition, NodeId node);

// One of its replicas for each mailbox partition, by number, so that the nodes lead in proportion to their weights.
// Nodes that are not active, or in a distant zone, lead only what no other can. A pure function: all nodes that have
// the same map come to the same plan.
std::vector<NodeId> PlanLeaders(const UserMap& map);

}  // namespace cluster::map
