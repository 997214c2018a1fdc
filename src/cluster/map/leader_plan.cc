#include "cluster/map/leader_plan.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "cluster/map/distant_zones.h"

namespace cluster::map {
namespace {

// Each pass moves leaders from fuller nodes to emptier ones. A few are enough.
constexpr int kBalancingPassesMax = 32;

std::vector<NodeId> CandidatesAmong(std::vector<NodeId> replicas, const UserMap& map,
                                    const std::set<std::string>& distant) {
  const auto drawback = [&](NodeId id) {
    const Node& node = map.nodes.at(id);
    return std::pair(node.state != Node::State::kActive, distant.contains(node.zone));
  };
  std::erase_if(replicas, [&map](NodeId id) { return !map.nodes.contains(id); });
  if (replicas.empty()) return replicas;
  const auto least = drawback(std::ranges::min(replicas, {}, drawback));
  std::erase_if(replicas, [&](NodeId id) { return drawback(id) != least; });
  return replicas;
}

}  // namespace

std::uint64_t RankOf(PartitionId partition, NodeId node) {
  return base::Random(std::uint64_t{partition.value()} << 32 | node.value()).Next();
}

std::vector<NodeId> PlanLeaders(const UserMap& map) {
  const std::set<std::string> distant = DistantZonesOf(map);
  std::vector<std::vector<NodeId>> candidates;
  std::vector<NodeId> leaders;
  std::map<NodeId, std::uint64_t> led;
  // Starting from the ranks keeps most leaders in place when the map changes.
  for (const auto& [id, partition] : map.partitions) {
    if (id.value() >= kFirstQueuePartition) break;
    // The coordinator leads partition 0.
    const auto& nodes = candidates.emplace_back(id.value() == 0 ? std::vector<NodeId>()
                                                                : CandidatesAmong(partition.copies, map, distant));
    leaders.push_back(nodes.empty() ? NodeId() : std::ranges::min(nodes, {}, std::bind_front(RankOf, id)));
    led[leaders.back()] += 1;
  }
  const auto share_with_one_more = [&](NodeId node) {
    return (static_cast<double>(led[node]) + 0.5) / map.nodes.at(node).weight;
  };
  bool has_moved = true;
  for (int pass = 0; pass < kBalancingPassesMax && std::exchange(has_moved, false); ++pass) {
    for (std::size_t i = 0; i < leaders.size(); ++i) {
      if (candidates[i].size() < 2) continue;
      led[leaders[i]] -= 1;
      const NodeId emptiest = std::ranges::min(candidates[i], {}, share_with_one_more);
      if (share_with_one_more(emptiest) < share_with_one_more(leaders[i])) {
        leaders[i] = emptiest;
        has_moved = true;
      }
      led[leaders[i]] += 1;
    }
  }
  return leaders;
}

}  // namespace cluster::map
