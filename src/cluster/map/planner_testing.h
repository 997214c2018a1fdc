// For tests of the planner.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/map/map_testing.h"
#include "cluster/map/partition_load.h"
#include "cluster/map/planner.h"

namespace cluster::map {

// A cluster that does what is planned: copies arrive after a while, and their room comes back later still. What a
// test says of a volume's use is beside the copies in it.
class Cluster {
 public:
  Cluster(std::uint64_t seed, UserMap map) : random_(seed), map_(std::move(map)) {}

  NodeReport& report(NodeId node) { return nodes_[node]; }
  void SetLoad(PartitionId partition, const PartitionLoad& load) { MustApply(NoteOf(partition, load), &map_); }
  void Lose(NodeId node) { SetSilence(node, std::chrono::seconds(3600)); }
  void SetSilence(NodeId node, std::chrono::seconds silence) { nodes_[node].silent_for = silence; }
  UserMap& map() { return map_; }
  const PartitionReport& now(PartitionId partition) { return now_[partition]; }

  // Until nothing is left to be done. False: it never ends.
  bool Settle() {
    for (int i = 0; i < 2000; ++i) {
      // As their leaders see to, when they are empty.
      std::erase_if(map_.partitions, [](const auto& row) { return row.second.is_closing; });
      const std::vector<Move> moves = Plan(map_, Report());
      for (const Move& move : moves) {
        std::visit([this](const auto& what) { Do(what); }, move.what);
        all_.push_back(move);
      }
      if (moves.empty() && !IsMoving()) return true;
      Arrive();
    }
    return false;
  }

  Reports Report() {
    Reports reports;
    for (const auto& [id, node] : map_.nodes) reports.nodes[id] = nodes_[id];
    for (const auto& [id, partition] : map_.partitions) {
      PartitionReport& now = now_[id];
      if (now.copies.empty()) now.copies = partition.copies;  // It was just made.
      std::erase_if(now.copies, [&](NodeId node) { return IsLost(node); });
      const bool is_led = std::ranges::find(now.copies, now.leader) != now.copies.end();
      if (!is_led) now.leader = now.copies.empty() ? NodeId() : now.copies[random_.Below(now.copies.size())];
      reports.partitions[id] = now;
      const std::uint64_t bytes = LoadOf(map_, id).bytes;
      for (const NodeId node : now.copies) reports.nodes[node].volume_used_bytes += bytes;
    }
    for (const auto& [node, bytes] : trash_) {
      if (!map_.nodes.contains(node)) continue;
      reports.nodes[node].volume_used_bytes += bytes;
      reports.nodes[node].gives_up_copies = true;
    }
    return reports;
  }

  std::set<NodeId> Lasting() {
    std::set<NodeId> lasting;
    for (const auto& [id, node] : map_.nodes) {
      if (node.state == Node::State::kActive && !IsLost(id)) lasting.insert(id);
    }
    return lasting;
  }
  double CopiesOf(NodeId node) {
    return static_cast<double>(std::ranges::count_if(
        map_.partitions, [node](const auto& row) { return std::ranges::count(row.second.copies, node) > 0; }));
  }
  // Of all copies that it is to have.
  PartitionLoad LoadOn(NodeId node) {
    PartitionLoad sum;
    for (const auto& [id, partition] : map_.partitions) {
      if (std::ranges::count(partition.copies, node) == 0) continue;
      sum.bytes += LoadOf(map_, id).bytes;
      sum.bytes_per_second += LoadOf(map_, id).bytes_per_second;
    }
    return sum;
  }
  // What was done since the last call.
  std::vector<Move> Take() { return std::exchange(all_, {}); }
  const std::string& broken() const { return broken_; }

 private:
  bool IsLost(NodeId node) { return nodes_[node].silent_for >= std::chrono::seconds(600); }
  std::ptrdiff_t Living(const std::vector<NodeId>& copies) {
    return std::ranges::count_if(
        copies, [&](NodeId node) { return !IsLost(node) && map_.nodes.at(node).state != Node::State::kRemoved; });
  }

  void Do(const Place& place) {
    if (Living(place.copies) < Living(place.before)) broken_ = "a partition has fewer copies than before";
    Must(place);
    for (const NodeId node : place.copies) {
      if (std::ranges::count(place.before, node) > 0 || LoadOf(map_, place.partition).bytes == 0) continue;
      const std::uint64_t used = nodes_[node].volume_used_bytes + LoadOn(node).bytes;
      if (100 * used > 85 * nodes_[node].volume_bytes) broken_ = "a move fills its taker";
    }
  }
  void Do(const HandOver& move) {
    PartitionReport& now = now_[move.partition];
    if (std::ranges::find(now.copies, move.to) == now.copies.end()) broken_ = "a lead goes where no copy is";
    now.leader = move.to;
  }
  void Do(const Forget& forget) { Must(forget); }
  void Must(const Entry& entry) {
    const auto applied = Apply(entry, &map_);
    if (!applied.has_value()) broken_ = applied.error().message();
  }

  bool IsMoving() {
    return !trash_.empty() || std::ranges::any_of(map_.partitions, [&](const auto& row) {
      return now_[row.first].copies != Reachable(row.second);
    });
  }
  std::vector<NodeId> Reachable(const Partition& partition) {
    std::vector<NodeId> copies = partition.copies;
    std::erase_if(copies, [&](NodeId node) { return IsLost(node); });
    return copies;
  }
  void Arrive() {
    std::erase_if(trash_, [this](const auto&) { return random_.OneIn(2); });
    for (const auto& [id, partition] : map_.partitions) {
      if (random_.OneIn(2)) continue;
      for (const NodeId node : std::exchange(now_[id].copies, Reachable(partition))) {
        if (std::ranges::count(partition.copies, node) == 0) trash_[node] += LoadOf(map_, id).bytes;
      }
    }
  }

  base::Random random_;
  UserMap map_;
  std::map<PartitionId, PartitionReport> now_;
  std::map<NodeId, NodeReport> nodes_;
  std::map<NodeId, std::uint64_t> trash_;  // Bytes.
  std::vector<Move> all_;
  std::string broken_;
};

inline std::vector<std::string> Zones(std::size_t nodes) {
  return std::vector<std::string>(nodes, "");
}

std::size_t ZonesOf(const UserMap& map, const auto& nodes) {
  std::set<std::string> zones;
  for (const NodeId node : nodes) zones.insert(map.nodes.at(node).zone);
  return zones.size();
}

}  // namespace cluster::map
