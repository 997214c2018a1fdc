// `cluster.check`, and the warnings and metrics that follow from the same forecast.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "admin/control/command_table.h"
#include "cluster/member/member.h"
#include "service/finding.h"

namespace admin {

using AccountsByPartition = std::map<std::uint32_t, std::uint64_t>;
// Counts the accounts of the replicas on this node.
using CountAccounts = std::function<async::Task<AccountsByPartition>()>;

// Answers `node.accounts`, with which CheckCluster() asks the other nodes.
Answer ListAccountCounts(const CountAccounts* count);
// The member has replicas, and both arguments outlive the task.
Answer CheckCluster(cluster::member::Member* member, const CountAccounts* count);

// Returns the losses that would stop a group. One or two nodes without zones promise no failover, and so have none.
std::vector<cluster::map::Loss> FatalLosses(const cluster::member::Member& member);
service::Findings FindingsOfLosses(const cluster::member::Member& member);
// Returns one sentence for all moves that have the same reason and obstacle.
std::vector<std::string> WarningsOfBlockedMoves(const cluster::member::Member& member);

}  // namespace admin
