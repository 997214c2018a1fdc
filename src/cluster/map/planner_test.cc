#include "cluster/map/planner.h"

#include <algorithm>
#include <cmath>
#include <set>

#include <gtest/gtest.h>

#include "cluster/map/map_testing.h"

namespace cluster::map {
namespace {

using std::chrono::seconds;

// A cluster that does what is planned: copies arrive after a while.
class Cluster {
 public:
  Cluster(std::uint64_t seed, UserMap map) : random_(seed), map_(std::move(map)) {}

  NodeReport& report(NodeId node) { return nodes_[node]; }
  void SetLoad(PartitionId partition, std::uint32_t load) { now_[partition].load = load; }
  void Lose(NodeId node) { SetSilence(node, seconds(3600)); }
  void SetSilence(NodeId node, seconds silence) { nodes_[node].silent_for = silence; }
  UserMap& map() { return map_; }
  const PartitionReport& now(PartitionId partition) { return now_[partition]; }

  // Until nothing is left to be done. False: it never ends.
  bool Settle() {
    for (int i = 0; i < 2000; ++i) {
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
      now.is_empty = true;
      const bool is_led = std::ranges::find(now.copies, now.leader) != now.copies.end();
      if (!is_led) now.leader = now.copies.empty() ? NodeId() : now.copies[random_.Below(now.copies.size())];
      reports.partitions[id] = now;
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
    double load = 0;
    for (const auto& [id, partition] : map_.partitions) {
      if (std::ranges::find(partition.copies, node) != partition.copies.end()) load += now_[id].load;
    }
    return load;
  }
  // What was done since the last call.
  std::vector<Move> Take() { return std::exchange(all_, {}); }
  const std::string& broken() const { return broken_; }

 private:
  bool IsLost(NodeId node) { return nodes_[node].silent_for >= seconds(600); }
  std::ptrdiff_t Living(const std::vector<NodeId>& copies) {
    return std::ranges::count_if(
        copies, [&](NodeId node) { return !IsLost(node) && map_.nodes.at(node).state != Node::State::kRemoved; });
  }

  void Do(const Place& place) {
    if (Living(place.copies) < Living(place.before)) broken_ = "a partition has fewer copies than before";
    Must(place);
  }
  void Do(const HandOver& move) {
    PartitionReport& now = now_[move.partition];
    if (std::ranges::find(now.copies, move.to) == now.copies.end()) broken_ = "a lead goes where no copy is";
    now.leader = move.to;
  }
  void Do(const End& end) { Must(end); }
  void Do(const Forget& forget) { Must(forget); }
  void Must(const Entry& entry) {
    const auto applied = Apply(entry, &map_);
    if (!applied.has_value()) broken_ = applied.error().message();
  }

  bool IsMoving() {
    return std::ranges::any_of(map_.partitions,
                               [&](const auto& row) { return now_[row.first].copies != Reachable(row.second); });
  }
  std::vector<NodeId> Reachable(const Partition& partition) {
    std::vector<NodeId> copies = partition.copies;
    std::erase_if(copies, [&](NodeId node) { return IsLost(node); });
    return copies;
  }
  void Arrive() {
    for (const auto& [id, partition] : map_.partitions) {
      if (random_.OneIn(2)) now_[id].copies = Reachable(partition);
    }
  }

  base::Random random_;
  UserMap map_;
  std::map<PartitionId, PartitionReport> now_;
  std::map<NodeId, NodeReport> nodes_;
  std::vector<Move> all_;
  std::string broken_;
};

std::vector<std::string> Zones(std::size_t nodes) {
  return std::vector<std::string>(nodes, "");
}

std::size_t ZonesOf(const UserMap& map, const auto& nodes) {
  std::set<std::string> zones;
  for (const NodeId node : nodes) zones.insert(map.nodes.at(node).zone);
  return zones.size();
}

TEST(Planner, LeavesAClusterOfOneNodeAlone) {
  Cluster cluster(1, ClusterIn({"a"}, 16));
  EXPECT_TRUE(Plan(cluster.map(), cluster.Report()).empty());
}

TEST(Planner, GivesASecondNodeACopyOfAllAndNoLead) {
  Cluster cluster(1, ClusterIn({"a", "b"}, 16));
  ASSERT_TRUE(cluster.Settle());
  for (const auto& [id, partition] : cluster.map().partitions) {
    EXPECT_EQ(partition.copies, (std::vector{NodeId(1), NodeId(2)}));
    EXPECT_EQ(cluster.now(id).leader, partition.home == NodeId(2) ? NodeId(2) : NodeId(1));
  }
}

TEST(Planner, SpreadsLeadsOverThreeNodes) {
  Cluster cluster(1, ClusterIn(Zones(3), 60));
  ASSERT_TRUE(cluster.Settle());
  std::map<NodeId, int> leads;
  for (const auto& [id, partition] : cluster.map().partitions) {
    EXPECT_EQ(partition.copies.size(), 3U);
    ++leads[cluster.now(id).leader];
  }
  for (const auto& [node, count] : leads) EXPECT_NEAR(count, 24, 2) << node.value();
}

TEST(Planner, MovesForANewNodeItsShareAndNothingElse) {
  Cluster cluster(1, ClusterIn(Zones(5), 100));
  ASSERT_TRUE(cluster.Settle());
  cluster.Take();
  JoinNode(NodeIn(""), &cluster.map());
  ASSERT_TRUE(cluster.Settle());
  const NodeId newest(6);
  const double share = 3.0 * static_cast<double>(cluster.map().partitions.size()) / 6;
  double moved = 0;
  for (const Move& move : cluster.Take()) {
    const auto* const place = std::get_if<Place>(&move.what);
    if (place == nullptr || place->before.size() < 3) continue;
    ++moved;
    EXPECT_NE(std::ranges::find(place->copies, newest), place->copies.end());
  }
  EXPECT_LE(moved, share);
  EXPECT_GE(cluster.CopiesOf(newest), 0.9 * share);
}

TEST(Planner, ReplacesTheCopiesOfALostNodeAfterTenMinutes) {
  Cluster cluster(1, ClusterIn(Zones(6), 100));
  ASSERT_TRUE(cluster.Settle());
  cluster.Take();
  const double had = cluster.CopiesOf(NodeId(2));
  cluster.SetSilence(NodeId(2), seconds(599));
  ASSERT_TRUE(Plan(cluster.map(), cluster.Report()).empty());
  cluster.Lose(NodeId(2));
  ASSERT_TRUE(cluster.Settle());
  double moved = 0;
  for (const Move& move : cluster.Take()) moved += std::holds_alternative<Place>(move.what) ? 1 : 0;
  EXPECT_GE(moved, had);
  EXPECT_LE(moved, 1.1 * had);
  EXPECT_EQ(cluster.CopiesOf(NodeId(2)), 0);
}

TEST(Planner, KeepsTheCopiesOfALostNodeWhenNobodyCanTakeThem) {
  Cluster cluster(1, ClusterIn(Zones(3), 10));
  ASSERT_TRUE(cluster.Settle());
  cluster.Lose(NodeId(2));
  ASSERT_TRUE(cluster.Settle());
  for (const auto& [id, partition] : cluster.map().partitions) EXPECT_EQ(partition.copies.size(), 3U);
}

TEST(Planner, EmptiesADrainedNodeAndForgetsARemovedOne) {
  Cluster cluster(1, ClusterIn(Zones(5), 40));
  ASSERT_TRUE(cluster.Settle());
  MustApply(SetState{NodeId(3), Node::State::kDraining}, &cluster.map());
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(cluster.CopiesOf(NodeId(3)), 0);
  MustApply(SetState{NodeId(3), Node::State::kActive}, &cluster.map());
  ASSERT_TRUE(cluster.Settle());
  for (const auto& [id, partition] : cluster.map().partitions) {
    if (partition.home == NodeId(3)) EXPECT_EQ(cluster.now(id).leader, NodeId(3));
  }
  MustApply(SetState{NodeId(3), Node::State::kRemoved}, &cluster.map());
  ASSERT_TRUE(cluster.Settle());
  EXPECT_FALSE(cluster.map().nodes.contains(NodeId(3)));
  EXPECT_EQ(cluster.map().partitions.size(), 40U + 4 * 4);
}

TEST(Planner, SharesByWeightTimesTheSizeOfTheVolume) {
  Cluster cluster(1, ClusterIn(Zones(7), 256));
  for (std::uint32_t id = 1; id <= 6; ++id) cluster.report(NodeId(id)).volume_bytes = id == 4 ? 500 : 1000;
  cluster.report(NodeId(5)).volume_bytes = 1500;
  MustApply(SetWeight{NodeId(6), 50}, &cluster.map());
  ASSERT_TRUE(cluster.Settle());
  const double usual = cluster.CopiesOf(NodeId(1));
  EXPECT_NEAR(cluster.CopiesOf(NodeId(4)) / usual, 0.5, 0.05);
  EXPECT_NEAR(cluster.CopiesOf(NodeId(5)) / usual, 1.5, 0.1);
  EXPECT_NEAR(cluster.CopiesOf(NodeId(6)) / usual, 0.5, 0.05);
  EXPECT_NEAR(cluster.CopiesOf(NodeId(7)) / usual, 1, 0.1) << "it has not told its size";
}

TEST(Planner, GivesNothingToANodeThatIsNearlyFull) {
  Cluster cluster(1, ClusterIn(Zones(6), 100));
  ASSERT_TRUE(cluster.Settle());
  const double had = cluster.CopiesOf(NodeId(3));
  cluster.report(NodeId(3)) = {.volume_bytes = 100, .volume_used_bytes = 85};
  cluster.Lose(NodeId(2));
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(cluster.CopiesOf(NodeId(2)), 0);
  EXPECT_EQ(cluster.CopiesOf(NodeId(3)), had);
  cluster.report(NodeId(3)).volume_used_bytes = 50;
  ASSERT_TRUE(cluster.Settle());
  EXPECT_GT(cluster.CopiesOf(NodeId(3)), 1.1 * had);
}

TEST(Planner, PartsTwoSlowNodesAndLeavesThemTheRest) {
  Cluster cluster(1, ClusterIn(Zones(8), 256));
  ASSERT_TRUE(cluster.Settle());
  const std::vector slow = {NodeId(7), NodeId(8)};
  const auto count_shared = [&] {
    return std::ranges::count_if(cluster.map().partitions,
                                 [&](const auto& row) { return std::ranges::includes(row.second.copies, slow); });
  };
  const auto shared = static_cast<double>(count_shared());
  const double had = cluster.CopiesOf(slow[0]) + cluster.CopiesOf(slow[1]);
  ASSERT_GT(shared, 0);
  for (const NodeId node : slow) cluster.report(node).is_slow = true;
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(count_shared(), 0);
  EXPECT_EQ(cluster.CopiesOf(slow[0]) + cluster.CopiesOf(slow[1]), had - shared);
}

// Nodes join, drain, end and are lost; zones, weights, loads and sizes are any.
TEST(Planner, KeepsItsPromisesWhateverHappensToTheNodes) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    base::Random random(seed);
    const std::uint64_t zones = 1 + random.Below(4);
    const auto any_zone = [&] { return std::string(1, static_cast<char>('a' + random.Below(zones))); };
    Cluster cluster(seed, ClusterIn({any_zone(), any_zone(), any_zone(), any_zone()}, 16));
    for (std::uint32_t id = 0; id < 16; ++id) {
      cluster.SetLoad(PartitionId(id), static_cast<std::uint32_t>(1 + random.Below(5)));
    }
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    for (int event = 0; event < 8; ++event) {
      const NodeId any(static_cast<std::uint32_t>(1 + random.Below(cluster.map().last_node.value())));
      const bool may_go = cluster.Lasting().size() > 3 && cluster.Lasting().contains(any);
      switch (random.Below(6)) {
        case 0:
          if (may_go) cluster.Lose(any);
          break;
        case 1:
          if (may_go) MustApply(SetState{any, Node::State::kDraining}, &cluster.map());
          break;
        case 2:
          if (may_go) MustApply(SetState{any, Node::State::kRemoved}, &cluster.map());
          break;
        case 3:
          base::Ignore(Apply(SetWeight{any, static_cast<std::uint32_t>(50 + random.Below(200))}, &cluster.map()));
          break;
        case 4:
          cluster.report(any).volume_bytes = 50 + random.Below(200);
          break;
        default:
          JoinNode(NodeIn(any_zone()), &cluster.map());
      }
      ASSERT_TRUE(cluster.Settle()) << "seed " << seed << ", event " << event << ": it never ends";
      ASSERT_EQ(cluster.broken(), "") << "seed " << seed << ", event " << event;
      const std::set<NodeId> lasting = cluster.Lasting();
      const std::size_t zones_most = std::min<std::size_t>(3, ZonesOf(cluster.map(), lasting));
      for (const auto& [id, partition] : cluster.map().partitions) {
        ASSERT_EQ(partition.copies.size(), 3U) << "seed " << seed << ", event " << event;
        ASSERT_TRUE(std::ranges::includes(lasting, partition.copies)) << "seed " << seed << ", event " << event;
        ASSERT_EQ(ZonesOf(cluster.map(), partition.copies), zones_most) << "seed " << seed << ", event " << event;
        ASSERT_TRUE(lasting.contains(cluster.now(id).leader)) << "seed " << seed << ", event " << event;
      }
    }
  }
}

}  // namespace
}  // namespace cluster::map
