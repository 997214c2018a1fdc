// Network: streams between simulated nodes, with everything that goes wrong on the way.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/node.h"
#include "sim/world.h"

namespace sim {

class Network {
 public:
  struct Weather {
    Ms delay_max{10};
    std::uint64_t lost_in_1000 = 0;
    std::uint64_t doubled_in_1000 = 0;
  };

  explicit Network(World& world) : world_(world) {}
  void Add(raft::NodeId id, Node* node) { nodes_[id] = node; }
  void SetWeather(Weather weather) { weather_ = weather; }

  // One direction.
  void Cut(raft::NodeId from, raft::NodeId to) { cuts_[{from, to}] = true; }
  // As Cut() for a TCP connection, which stalls both ways: after a timeout each end closes it, and is told so once.
  void Break(raft::NodeId from, raft::NodeId to);
  void Heal();

  void Send(raft::NodeId from, raft::NodeId to, Parcel parcel);
  // Every 100 ms: greetings where two nodes have not met in these lives, and signs of life.
  void Tick();
  // A process was killed: its peers see their streams close.
  void Close(raft::NodeId dead);
  // The node's volume was set back: somebody noticed.
  const std::vector<raft::NodeId>& set_back() const { return set_back_; }
  void ForgetSetBack() { set_back_.clear(); }
  bool AllHaveMet() const;

 private:
  using Link = std::pair<raft::NodeId, raft::NodeId>;

  bool IsOpen(raft::NodeId from, raft::NodeId to) const { return !cuts_.contains({from, to}); }
  bool HaveMet(raft::NodeId a, raft::NodeId b) const;
  void Introduce(raft::NodeId a, raft::NodeId b);
  void Deliver(Link link, Ms delay, std::uint64_t life, const Parcel& parcel);
  void Listen(raft::NodeId at);

  World& world_;
  std::map<raft::NodeId, Node*> nodes_;
  Weather weather_;
  std::map<Link, bool> cuts_;
  std::set<Link> broken_;                                        // The lower node first.
  std::map<Link, std::pair<std::uint64_t, std::uint64_t>> met_;  // In which lives of the two.
  std::map<Link, Ms> heard_;                                     // (listener, speaker)
  std::vector<raft::NodeId> set_back_;
};

}  // namespace sim
