// ClusterHealth: collects from all nodes the warnings that bear on whether mail is safe, and their disk space.
// docs/format/cluster-words.md, "Commands for one node"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "admin/cluster/cluster_check.h"
#include "admin/commands/status_command.h"
#include "admin/control/command_table.h"
#include "cluster/member/member.h"

namespace admin {

// Thread: the node's shard.
struct ClusterHealth {
  struct Collected {
    // Those of the site, and those of each reachable node. Nodes with the same warning share one that names them all.
    std::vector<StatusWarning> warnings;
    std::map<std::uint32_t, boost::json::object> spaces;  // By node.
  };

  std::function<std::vector<StatusWarning>()> of_node;
  StatusCommand::FindWarnings of_site;
  StatusCommand::FindSpace space;
  // These two are the same at every node, so they are not collected.
  std::function<std::vector<StatusWarning>()> notes;
  StatusCommand::FindBackups backups;
  CountAccounts accounts;
  std::function<std::uint64_t()> volume_bytes;  // This is the size to which the volume may grow.

  // Adds `node.health`, with which the other nodes ask for `of_node` and `space`.
  void AddTo(CommandTable* table) const;
  async::Task<Collected> Collect(cluster::member::Member* member) const;
};

}  // namespace admin
