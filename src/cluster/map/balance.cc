#include "cluster/map/balance.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace cluster::map {

void Balance::AddNode(NodeId id, double weight) {
  nodes_[id] = {.weight = weight, .load = 0};
  weights_ += weight;
}

void Balance::Add(NodeId id, double load) {
  if (const auto side = nodes_.find(id); side != nodes_.end()) side->second.load += load;
}

double Balance::Fullness(NodeId id, double more) const {
  const Side& side = nodes_.at(id);
  return total_ > 0 ? (side.load + more) * weights_ / (total_ * side.weight) : 0;
}

std::vector<NodeId> Balance::ByFullness() const {
  const auto ids = std::views::keys(nodes_);
  std::vector<NodeId> sorted(ids.begin(), ids.end());
  std::ranges::sort(sorted, {}, [&](NodeId id) { return std::pair(-Fullness(id), id); });
  return sorted;
}

}  // namespace cluster::map
