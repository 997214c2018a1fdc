#include "cluster/map/leader_plan.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/map/distant_zones.h"
#include "cluster/map/planner_testing.h"

namespace cluster::map {
namespace {

// With the replicas where the planner puts them.
UserMap PlannedMap(std::uint32_t nodes, std::uint32_t partitions = 256) {
  Cluster cluster(nodes, ClusterIn(Zones(nodes), partitions));
  EXPECT_TRUE(cluster.Settle());
  return cluster.map();
}

std::map<NodeId, int> CountLeaders(const UserMap& map) {
  std::map<NodeId, int> led;
  const std::vector<NodeId> leaders = PlanLeaders(map);
  for (std::uint32_t number = 1; number < leaders.size(); ++number) {
    EXPECT_EQ(std::ranges::count(map.partitions.at(PartitionId(number)).copies, leaders[number]), 1);
    led[leaders[number]] += 1;
  }
  return led;
}

TEST(PlanLeaders, GivesEachNodeItsShareWithinTwoPartitions) {
  for (const auto& [nodes, partitions] : {std::pair(3u, 256u), {5u, 256u}, {8u, 256u}, {16u, 256u}, {64u, 1024u}}) {
    const std::map<NodeId, int> led = CountLeaders(PlannedMap(nodes, partitions));
    EXPECT_EQ(led.size(), nodes);
    for (const auto& [node, count] : led) EXPECT_NEAR(count, (partitions - 1.0) / nodes, 2) << nodes << " nodes";
  }
}

TEST(PlanLeaders, FollowsTheWeights) {
  UserMap map = PlannedMap(3);
  map.nodes.at(NodeId(2)).weight = 300;
  EXPECT_EQ(CountLeaders(map), (std::map<NodeId, int>{{NodeId(1), 51}, {NodeId(2), 153}, {NodeId(3), 51}}));
}

TEST(PlanLeaders, LeavesOutADrainedNodeAndMovesFewOtherLeaders) {
  UserMap map = PlannedMap(8);
  const std::vector<NodeId> before = PlanLeaders(map);
  map.nodes.at(NodeId(4)).state = Node::State::kDraining;
  EXPECT_FALSE(CountLeaders(map).contains(NodeId(4)));
  const std::vector<NodeId> after = PlanLeaders(map);
  int needless = 0;
  for (std::size_t i = 0; i < before.size(); ++i) needless += before[i] != NodeId(4) && before[i] != after[i] ? 1 : 0;
  EXPECT_LT(needless, 256 / 4);
}

// Three nodes; those of different zones are 80 ms apart.
class LeadersInZones : public testing::Test {
 protected:
  // The nodes that lead anything after so many seconds.
  std::set<std::uint32_t> LeadersAfter(int seconds, const std::vector<std::string>& zones,
                                       const std::vector<std::uint64_t>& connections, std::uint32_t apart_ms = 80) {
    std::vector<ZoneReport> nodes;
    for (std::uint32_t i = 0; i < zones.size(); ++i) {
      map_.nodes.at(NodeId(i + 1)).zone = zones[i];
      ZoneReport& node = nodes.emplace_back(zones[i], connections[i]);
      for (const std::string& other : zones) node.round_trips[other] = other == zones[i] ? 0 : apart_ms;
    }
    for (int second = 0; second < seconds; ++second) {
      if (const std::optional<Set> setting = judge_.Look(map_, nodes)) MustApply(*setting, &map_);
    }
    std::set<std::uint32_t> leading;
    for (const auto& [node, count] : CountLeaders(map_)) leading.insert(node.value());
    return leading;
  }

  UserMap map_ = PlannedMap(3);
  ZoneJudge judge_;
};

TEST_F(LeadersInZones, AvoidANodeThatIsAloneAndFarAway) {
  EXPECT_EQ(LeadersAfter(1, {"", "east", "east"}, {0, 0, 0}), (std::set{2u, 3u}));
}

TEST_F(LeadersInZones, AreEverywhereIfZonesAreNearEachOther) {
  EXPECT_EQ(LeadersAfter(600, {"a", "b", "c"}, {5000, 0, 0}, 2).size(), 3u);
}

TEST_F(LeadersInZones, FollowTheUsersButNoShortPeak) {
  const std::vector<std::string> zones{"a", "b", "c"};
  EXPECT_EQ(LeadersAfter(1, zones, {500, 500, 500}).size(), 3u);
  EXPECT_EQ(LeadersAfter(5, zones, {500, 2000, 500}).size(), 3u);
  EXPECT_EQ(LeadersAfter(300, zones, {500, 2000, 500}), std::set{2u});
  EXPECT_EQ(LeadersAfter(300, zones, {500, 500, 500}).size(), 3u);
}

TEST_F(LeadersInZones, StayWhileADistanceIsNotKnown) {
  EXPECT_FALSE(judge_.Look(map_, {{"a", 0, {{"b", 80}}}, {"a", 0, {}}, {"b", 0, {}}}).has_value());
}

}  // namespace
}  // namespace cluster::map
