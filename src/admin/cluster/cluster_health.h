// ClusterHealth: collects from all nodes the warnings that bear on whether mail is safe.
// docs/format/cluster-words.md, "Commands for one node"
#pragma once

#include <functional>
#include <vector>

#include "admin/commands/status_command.h"
#include "admin/control/command_table.h"
#include "cluster/member/member.h"

namespace admin {

// Thread: the node's shard.
struct ClusterHealth {
  std::function<std::vector<StatusWarning>()> of_node;
  StatusCommand::FindWarnings of_site;

  // Adds `node.health`, with which the other nodes ask for `of_node`.
  void AddTo(CommandTable* table) const;
  // Those of the site, and those of each reachable node. Nodes with the same warning share one that names them all.
  async::Task<std::vector<StatusWarning>> Collect(cluster::member::Member* member) const;
};

}  // namespace admin
