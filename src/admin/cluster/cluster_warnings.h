// The findings about the cluster itself: its nodes, links, leaders and replicas.
#pragma once

#include <string>

#include "admin/cluster/cluster_commands.h"
#include "admin/cluster/cluster_health.h"
#include "cluster/member/member.h"
#include "service/finding.h"

namespace admin {

std::string DescribeBrokenLink(cluster::member::BrokenLink link);

// Returns what this node sees of the cluster. `counts` are those of the coordinator, and `needs_force` is
// Member::NeedsForce().
service::Findings FindingsOfCluster(const cluster::member::Member& member, const cluster::member::CopyCounts& counts,
                                    const ClusterConfig& config, bool needs_force,
                                    const ClusterHealth::Collected& health);
// Returns the part of that which is about broken links, and about nodes that this one does not reach.
service::Findings FindingsOfSilentNodes(const cluster::member::Member& member);

}  // namespace admin
