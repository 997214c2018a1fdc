#include "cluster/map/planner.h"

#include <algorithm>
#include <cmath>
#include <set>

#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "cluster/map/planner_testing.h"

namespace cluster::map {
namespace {

using std::chrono::seconds;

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

TEST(Planner, SharesOutTheQueuesByThemselves) {
  Cluster cluster(1, ClusterIn(Zones(4), 100));
  for (int nodes = 4; nodes < 8; ++nodes) {
    ASSERT_TRUE(cluster.Settle());
    JoinNode(NodeIn(""), &cluster.map());
  }
  ASSERT_TRUE(Apply(GiveQueue{NodeId(1)}, &cluster.map()).has_value());
  ASSERT_TRUE(cluster.Settle());
  std::map<NodeId, int> copies;
  for (const auto& [id, partition] : cluster.map().partitions) {
    if (!IsOfNodeQueue(id) || (id.value() + 1) % kQueuePartitionsOfNode == 0) continue;
    for (const NodeId node : partition.copies) ++copies[node];
  }
  for (const auto& [node, count] : copies) EXPECT_EQ(count, 9) << node.value();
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

// Nodes join, drain, end and are lost; zones, weights and sizes are any.
TEST(Planner, KeepsItsPromisesWhateverHappensToTheNodes) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(40u, 200u); ++seed) {
    base::Random random(seed);
    const std::uint64_t zones = 1 + random.Below(4);
    const auto any_zone = [&] { return std::string(1, static_cast<char>('a' + random.Below(zones))); };
    Cluster cluster(seed, ClusterIn({any_zone(), any_zone(), any_zone(), any_zone()}, 16));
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
