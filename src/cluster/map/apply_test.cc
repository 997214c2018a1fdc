#include <set>

#include <gtest/gtest.h>

#include "cluster/map/entries.h"
#include "cluster/map/map_testing.h"

namespace cluster::map {
namespace {

using base::Errc;

const std::string kToken(Limits::kTokenBytes, 't');

Errc Refusal(const Entry& entry, UserMap map) {
  const auto applied = Apply(entry, &map);
  EXPECT_FALSE(applied.has_value());
  return applied.has_value() ? Errc::kIo : applied.error().code();
}

TEST(ApplyToMap, TheFirstNodeHasAllPartitions) {
  const UserMap map = ClusterIn({"a"}, 256);
  EXPECT_EQ(map.partitions.size(), 260U);
  for (const auto& [id, partition] : map.partitions) EXPECT_EQ(partition.copies, std::vector{NodeId(1)});
  EXPECT_EQ(map.partitions.at(PartitionId(kFirstQueuePartition)).home, NodeId(1));
  EXPECT_EQ(map.partitions.at(PartitionId(0)).home, NodeId());
}

TEST(ApplyToMap, AClusterBeginsWithFewQueuePartitions) {
  const Found found{.cluster = 7, .mailbox_partitions = 1, .queue_partitions = 257, .node = NodeIn("a")};
  EXPECT_EQ(Refusal(found, {}), Errc::kInvalid);
}

TEST(ApplyToMap, ATokenLetsOneNodeJoinOnceAndInTime) {
  UserMap map = ClusterIn({"a"}, 8);
  EXPECT_EQ(Refusal(Join{kToken, 1, NodeIn("b")}, map), Errc::kDenied);
  MustApply(AddToken{kToken, 10, 20}, &map);
  EXPECT_EQ(Refusal(Join{kToken, 20, NodeIn("b")}, map), Errc::kDenied);
  MustApply(Join{kToken, 19, NodeIn("b")}, &map);
  EXPECT_EQ(map.nodes.at(NodeId(2)).zone, "b");
  EXPECT_EQ(Refusal(Join{kToken, 19, NodeIn("c")}, map), Errc::kDenied);
}

// Delivery ids rest on it.
TEST(ApplyToMap, NoNumberOfANodeOrAQueuePartitionIsGivenTwice) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    base::Random random(seed);
    UserMap map = ClusterIn({"a"}, 2);
    std::set<NodeId> nodes = {NodeId(1)};
    std::set<PartitionId> queues;
    for (const auto& [id, partition] : map.partitions) queues.insert(id);
    for (int i = 0; i < 20; ++i) {
      JoinNode(NodeIn("a"), &map);
      const NodeId newest = map.nodes.rbegin()->first;
      EXPECT_TRUE(nodes.insert(newest).second) << "seed " << seed;
      std::size_t count = 0;
      for (const auto& [id, partition] : map.partitions) {
        if (partition.home == newest) count += queues.insert(id).second ? 1 : 0;
      }
      EXPECT_EQ(count, kQueuePartitionsOfNode) << "seed " << seed;
      if (random.OneIn(3)) continue;
      // It goes again, with all that it had.
      MustApply(SetState{newest, Node::State::kRemoved}, &map);
      std::vector<Entry> ends;
      for (const auto& [id, partition] : map.partitions) {
        if (partition.is_closing) ends.emplace_back(End{id});
      }
      EXPECT_EQ(ends.size(), kQueuePartitionsOfNode) << "seed " << seed;
      for (const Entry& end : ends) MustApply(end, &map);
      MustApply(Forget{newest}, &map);
    }
  }
}

TEST(ApplyToMap, APartitionNeverGetsFewerCopies) {
  UserMap map = ClusterIn({"a", "b", "c"}, 8);
  const PartitionId partition(3);
  const std::vector<NodeId> all = {NodeId(1), NodeId(2), NodeId(3)};
  MustApply(Place{partition, {NodeId(1)}, all}, &map);
  EXPECT_EQ(Refusal(Place{partition, all, {NodeId(1), NodeId(2)}}, map), Errc::kDenied);
  EXPECT_EQ(Refusal(Place{partition, {NodeId(1)}, all}, map), Errc::kBusy);  // It was placed otherwise meanwhile.
  EXPECT_EQ(Refusal(Place{partition, all, {NodeId(1), NodeId(3), NodeId(2)}}, map), Errc::kInvalid);
  EXPECT_EQ(Refusal(Place{partition, all, {NodeId(1), NodeId(2), NodeId(9)}}, map), Errc::kNotFound);
  MustApply(SetState{NodeId(3), Node::State::kRemoved}, &map);
  MustApply(Place{partition, all, {NodeId(1), NodeId(2)}}, &map);
}

TEST(ApplyToMap, ARemovedNodeStaysUntilItsCopiesAreElsewhereAndNeverComesBack) {
  UserMap map = ClusterIn({"a", "b"}, 1);
  MustApply(Place{PartitionId(0), {NodeId(1)}, {NodeId(1), NodeId(2)}}, &map);
  EXPECT_EQ(Refusal(Forget{NodeId(2)}, map), Errc::kBusy);
  MustApply(SetState{NodeId(2), Node::State::kRemoved}, &map);
  EXPECT_EQ(Refusal(Forget{NodeId(2)}, map), Errc::kBusy);
  EXPECT_EQ(Refusal(SetState{NodeId(2), Node::State::kActive}, map), Errc::kDenied);
  EXPECT_EQ(Refusal(SetState{NodeId(1), Node::State::kRemoved}, map), Errc::kDenied);  // The last one.
}

TEST(ApplyToMap, AProgramOlderThanWhatTheClusterWritesIsRefused) {
  UserMap map = ClusterIn({"a", "b"}, 1);
  const std::uint32_t next = kNewestVersion + 1;
  for (const std::uint32_t id : {1U, 2U}) MustApply(Describe{NodeId(id), {"192.0.2.1:7770"}, "a", next}, &map);
  EXPECT_EQ(map.Version(), next);
  EXPECT_EQ(Refusal(Describe{NodeId(1), {"192.0.2.1:7770"}, "a", 1}, map), Errc::kUnsupported);
  MustApply(AddToken{kToken, 1, 2}, &map);
  EXPECT_EQ(Refusal(Join{kToken, 1, NodeIn("b")}, map), Errc::kUnsupported);
}

TEST(ApplyToMap, ARemovedOlderNodeHoldsANewVersionBackUntilItIsForgotten) {
  UserMap map = ClusterIn({"a", "b"}, 1);
  map.nodes.at(NodeId(1)).version = kNewestVersion + 1;
  MustApply(SetState{NodeId(2), Node::State::kRemoved}, &map);
  EXPECT_EQ(map.Version(), kNewestVersion + 1);
  EXPECT_EQ(map.VersionInUse(), kNewestVersion);
  map.nodes.erase(NodeId(2));
  EXPECT_EQ(map.VersionInUse(), kNewestVersion + 1);
}

TEST(ApplyToMap, TheStaleRowOfANodeThatWasStoppedForItsUpgradeHoldsNothingBack) {
  UserMap map = ClusterIn({"a", "b"}, 1);
  map.nodes.at(NodeId(2)).version = kOldestVersion - 1;
  EXPECT_EQ(map.VersionInUse(), kOldestVersion);
}

TEST(ApplyToMap, SettingsHaveLimits) {
  UserMap map = ClusterIn({"a"}, 1);
  EXPECT_EQ(Refusal(Set{"big", std::string(Limits::kSettingBytesMax + 1, 'x')}, map), Errc::kLimit);
  const std::string value(Limits::kSettingBytesMax, 'x');
  int count = 0;
  while (Apply(Set{"name" + std::to_string(count), value}, &map).has_value()) ++count;
  EXPECT_EQ(count, 63);                  // The names take room too.
  MustApply(Set{"name5", value}, &map);  // In place of the old one.
  MustApply(Set{"name5", ""}, &map);
  EXPECT_FALSE(map.settings.contains("name5"));
}

TEST(ApplyToMap, LostNodesAreForgottenAtOnceAndThoseThatStayAreNamedInTheirPlaces) {
  UserMap map = ClusterIn({"a", "a", "a", "a", "a"}, 2);
  const std::vector lost{NodeId(1), NodeId(2)};
  MustApply(Place{PartitionId(0), {NodeId(1)}, {NodeId(1), NodeId(2), NodeId(4)}}, &map);
  EXPECT_TRUE(map.Spreads());
  EXPECT_EQ(Refusal(Force{NodeId(1), lost}, map), Errc::kInvalid);
  MustApply(Force{NodeId(3), lost}, &map);
  EXPECT_FALSE(map.Spreads());
  EXPECT_EQ(map.settings.at(kForcedSetting), "3");
  EXPECT_EQ(map.partitions.at(PartitionId(0)).copies, (std::vector{NodeId(3), NodeId(4), NodeId(5)}));
  JoinNode(NodeIn("a"), &map);
  EXPECT_EQ(map.last_node, NodeId(106));
}

TEST(ApplyToMap, ForceClosesTheQueuesOfAllNodesAndTheirNextOnesHaveNumbersThatNobodyKnows) {
  UserMap map = ClusterIn({"a", "a", "a", "a", "a"}, 2);
  EXPECT_TRUE(map.LacksQueue(NodeId(1))) << "it has only the site's";
  EXPECT_EQ(Refusal(GiveQueue{NodeId(2)}, map), Errc::kExists);
  MustApply(GiveQueue{NodeId(1)}, &map);
  EXPECT_FALSE(map.LacksQueue(NodeId(1)));

  const PartitionId placed(kFirstQueuePartition + kQueuePartitionsOfNode);
  MustApply(Place{placed, {NodeId(2)}, {NodeId(2), NodeId(3), NodeId(5)}}, &map);
  UserMap other = map;
  MustApply(End{placed.Next()}, &other);
  MustApply(Set{SettingThatOpens(placed), "1"}, &other);
  EXPECT_EQ(Refusal(End{placed}, other), Errc::kDenied);
  EXPECT_EQ(Refusal(End{PartitionId(kFirstQueuePartition)}, other), Errc::kDenied);
  MustApply(GiveQueue{NodeId(2)}, &other);
  EXPECT_TRUE(other.partitions.at(placed).is_closing);
  const std::uint32_t given = map.queue_partitions;
  MustApply(Force{NodeId(1), {NodeId(5)}}, &map);
  EXPECT_TRUE(map.IsOpen(placed)) << "it may have mail of which this map has not heard";
  EXPECT_FALSE(map.IsOpen(placed.Next()));
  EXPECT_TRUE(map.LacksQueue(NodeId(2)));
  MustApply(GiveQueue{NodeId(2)}, &map);
  EXPECT_EQ(map.partitions.at(PartitionId(kFirstQueuePartition + given + 400)).home, NodeId(2));
  MustApply(End{placed}, &map);
  EXPECT_FALSE(map.IsOpen(placed));
}

TEST(ApplyToMap, NothingIsSpreadWhileANodeHasAnOlderProgram) {
  UserMap map = ClusterIn({"a", "a", "a", "a"}, 2);
  map.nodes.at(NodeId(2)).version = kVersionThatSpreads - 1;
  EXPECT_FALSE(map.Spreads());
}

TEST(ApplyToMap, WhatIsRefusedChangesNothingAndNoMapContradictsItself) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    base::Random random(seed);
    UserMap map = random.OneIn(2) ? UserMap{} : ClusterIn({"a", "b", "c"}, 8);
    for (int i = 0; i < 200; ++i) {
      const UserMap before = map;
      const bool is_done = Apply(AnyEntry(random).Entry(), &map).has_value();
      ASSERT_TRUE(is_done || map == before) << "seed " << seed << ", step " << i;
      ASSERT_TRUE(map.Check().has_value()) << "seed " << seed << ", step " << i;
    }
  }
}

}  // namespace
}  // namespace cluster::map
