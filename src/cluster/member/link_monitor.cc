#include "cluster/member/link_monitor.h"

#include <algorithm>

namespace cluster::member {

using raft::NodeId;

void LinkMonitor::LinkOpened(NodeId node, base::SteadyTime now) {
  if (linked_.empty()) connected_since_ = now;
  linked_[node] = {};
}

void LinkMonitor::Hear(NodeId node, const Pulse& pulse) {
  const auto found = linked_.find(node);
  if (found != linked_.end()) found->second = {.unlinked = pulse.unlinked, .witnessed = pulse.witnessed};
}

std::vector<NodeId> LinkMonitor::Unlinked(std::vector<NodeId> nodes, base::SteadyTime now) const {
  if (now < connected_since_ + kConnectGrace) return {};
  std::erase_if(nodes, [this](NodeId node) { return node == self_ || linked_.contains(node); });
  return nodes;
}

std::vector<BrokenLink> LinkMonitor::Witnessed() const {
  std::vector<BrokenLink> links;
  for (const auto& [low, report] : linked_) {
    for (const NodeId high : report.unlinked) {
      const auto other = linked_.find(high);
      if (high <= low || other == linked_.end()) continue;
      if (std::ranges::count(other->second.unlinked, low) > 0) links.push_back({low, high});
    }
  }
  std::ranges::sort(links);
  return links;
}

std::set<BrokenLink> LinkMonitor::Broken() const {
  const std::vector<BrokenLink> own = Witnessed();
  std::set<BrokenLink> links(own.begin(), own.end());
  for (const auto& [node, report] : linked_) links.insert(report.witnessed.begin(), report.witnessed.end());
  // An end knows of the repair before any witness does.
  std::erase_if(links, [this](BrokenLink link) {
    return link.EndsAt(self_) && linked_.contains(link.low == self_ ? link.high : link.low);
  });
  return links;
}

}  // namespace cluster::member
