// The node's part in a cluster: where other nodes reach it, and what it says of itself.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "admin/cluster/cluster_commands.h"
#include "base/result.h"
#include "node/node.h"
#include "service/finding.h"

namespace node {

// The Raft engine's shared object: beside the program, as it is built, or where the package has it.
std::filesystem::path RaftEnginePath();
// What the node must not forget of its cluster. A node alone has no such file.
std::string ClusterMemoryPath(const NodeConfig& config);
// It belongs to one, or other nodes can reach it.
bool MayHavePartInCluster(const NodeConfig& config);

// After the store is opened.
void MakeJoinGate(Node::Parts* parts);
// The part is that of a node alone until Cluster::Start(). Before the first service is opened.
void MakeCluster(Node::Parts* parts);
// Opens `cluster.listen`.
base::Result<> OpenCluster(Node::Parts* parts);
// Returns what only this node knows about its place in the cluster.
service::Findings FindingsOfMember(const Node::Parts& parts);
// The shared keys in which this node's files differ from the cluster's configuration.
std::vector<std::string> OwnDifferences(const Node::Parts& parts);
admin::ClusterConfig ClusterConfigOf(Node::Parts* parts);

}  // namespace node
