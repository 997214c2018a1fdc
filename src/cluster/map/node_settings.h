// Settings of the user map that describe one node: its host name, and its successor. Older programs replicate them
// without reading them. docs/format/cluster-map.md, "Nodes"
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/map/entries.h"
#include "cluster/map/user_map.h"

namespace cluster::map {

// Empty: the node has not published one.
std::string HostNameOf(const UserMap& map, NodeId node);
Set SetHostName(NodeId node, std::string name);

// The node that takes over the replicas of this silent one. Zero: none does.
NodeId SuccessorOf(const UserMap& map, NodeId node);
// The same, or a newer node at its address: then it can be removed. Zero: there is none.
NodeId ReplacementOf(const UserMap& map, NodeId node);

// The next entries for the coordinator to propose; `linked` are the nodes that it reaches, itself included.
//
// A linked node without any mailbox becomes the successor of a silent node that has some, preferably of one whose
// address it has. That ends when the silent node returns. The settings of forgotten nodes are removed.
std::vector<Set> NextNodeSettings(const UserMap& map, const std::set<NodeId>& linked);

}  // namespace cluster::map
