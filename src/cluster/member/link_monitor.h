// LinkMonitor: tells a broken link between two running nodes from a dead node.
// docs/design/cluster.md, "Broken links"
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include "base/clock.h"
#include "cluster/member/words.h"
#include "raft/types.h"

namespace cluster::member {

// To each end of a broken link the other one looks dead. Only a third node, the witness, can tell: it is linked to
// both, and each reports that it has no link to the other. A dead node reports nothing, so no timeout is needed.
//
// A value: no I/O, no clock.
class LinkMonitor {
 public:
  // After a start, a pause or an outage a node's links open one by one. For so long it reports none as missing.
  static constexpr std::chrono::seconds kConnectGrace{3};

  explicit LinkMonitor(raft::NodeId self) : self_(self) {}

  void LinkOpened(raft::NodeId node, base::SteadyTime now);
  void LinkClosed(raft::NodeId node) { linked_.erase(node); }
  void Hear(raft::NodeId node, const Pulse& pulse);

  // --- For this node's pulse ---
  // Those of `nodes` to which it has no link.
  std::vector<raft::NodeId> Unlinked(std::vector<raft::NodeId> nodes, base::SteadyTime now) const;
  // The broken links between two of its peers. Ascending.
  std::vector<BrokenLink> Witnessed() const;

  // All that this node or one of its peers witnesses.
  std::set<BrokenLink> Broken() const;

 private:
  struct Report {
    std::vector<raft::NodeId> unlinked;
    std::vector<BrokenLink> witnessed;
  };

  const raft::NodeId self_;
  std::map<raft::NodeId, Report> linked_;
  base::SteadyTime connected_since_{};  // When the first of the links opened.
};

}  // namespace cluster::member
