// Balance: how full nodes are of one kind of load, and what a move would make of it.
#pragma once

#include <map>

#include "cluster/map/user_map.h"

namespace cluster::map {

// A node is full (1) when it has its share of the load by its weight.
class Balance {
 public:
  void AddNode(NodeId id, double weight);
  // What there is in all. Of nodes that were not added it counts for the share, and nothing else.
  void SetTotal(double load) { total_ = load; }

  // With `more` load, which may be negative. The node was added.
  double Fullness(NodeId id, double more = 0) const;
  // Nothing happens for a node that was not added.
  void Add(NodeId id, double load);

  bool Has(NodeId id) const { return nodes_.contains(id); }
  // The fullest first.
  std::vector<NodeId> ByFullness() const;

 private:
  struct Side {
    double weight = 0;
    double load = 0;
  };
  std::map<NodeId, Side> nodes_;
  double weights_ = 0;
  double total_ = 0;
};

}  // namespace cluster::map
