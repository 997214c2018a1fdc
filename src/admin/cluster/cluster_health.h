// ClusterHealth: collects the findings and the disk space of all nodes.
// docs/format/cluster-words.md, "Commands for one node"
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "admin/cluster/cluster_check.h"
#include "admin/commands/status_command.h"
#include "admin/control/command_table.h"
#include "admin/findings/own_findings.h"
#include "cluster/member/member.h"
#include "service/finding.h"

namespace admin {

// Thread: the node's shard.
struct ClusterHealth {
  struct Question {
    OwnFindings::Patience patience;  // For this node's checks.
    // With the space, each node counts its mail and runs its checks again. Without it, the others answer from memory.
    bool wants_space = true;
  };
  struct Collected {
    service::Findings findings;                           // All of this node, and what each reachable node has told.
    std::map<std::uint32_t, boost::json::object> spaces;  // By node.
    bool has_all_nodes = true;                            // Every node that is not removed has answered.
  };

  OwnFindings* own;
  StatusCommand::FindSpace space;
  StatusCommand::FindBackups backups;
  CountAccounts accounts;
  std::function<std::uint64_t()> volume_bytes;  // This is the size to which the volume may grow.

  // Adds `node.health`, with which the other nodes ask for this one's findings and space.
  void AddTo(CommandTable* table) const;
  // Another node that takes over two seconds becomes a finding.
  async::Task<Collected> Collect(cluster::member::Member* member, Question question) const;
};

}  // namespace admin
