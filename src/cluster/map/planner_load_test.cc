// The planner beside partitions that hold or get more mail than others.
#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "cluster/map/planner_testing.h"

namespace cluster::map {
namespace {

constexpr std::uint32_t kMailboxes = 64;
constexpr std::uint64_t kKiB = 1024;
constexpr std::uint64_t kPercent = std::uint64_t{1} << 30;  // Of a volume.
constexpr NodeId kOne{1};
constexpr std::string_view kForVolume = "a node's volume is nearly full";
constexpr std::string_view kForMail = "a node holds far more mail than its share";
constexpr std::string_view kForWrites = "a node gets far more new mail than its share";

// Queues are on all nodes, and the planner of a real cluster does not hear of them.
void EquipNodes(Cluster* cluster) {
  std::erase_if(cluster->map().partitions, [](const auto& row) { return row.first.value() >= kFirstQueuePartition; });
  for (const auto& [id, node] : cluster->map().nodes) cluster->report(id).volume_bytes = 100 * kPercent;
}

// Partitions have found their places while they were empty. Then each has got that load.
Cluster Settled(std::uint64_t seed, const std::vector<std::string>& zones, const PartitionLoad& each = {}) {
  Cluster cluster(seed, ClusterIn(zones, kMailboxes));
  EquipNodes(&cluster);
  CHECK(cluster.Settle());
  cluster.Take();
  for (std::uint32_t id = 0; id < kMailboxes; ++id) cluster.SetLoad(PartitionId(id), each);
  return cluster;
}

std::vector<PartitionId> PartitionsOn(const UserMap& map, NodeId node) {
  std::vector<PartitionId> partitions;
  for (const auto& [id, partition] : map.partitions) {
    if (std::ranges::count(partition.copies, node) > 0) partitions.push_back(id);
  }
  return partitions;
}

std::vector<Move> PlacesOf(std::vector<Move> moves) {
  std::erase_if(moves, [](const Move& move) { return !std::holds_alternative<Place>(move.what); });
  return moves;
}

// Of eight nodes each has 24 partitions.
TEST(PlannerLoad, MovesOnlyWhatIsWorthItAndSaysWhy) {
  struct Row {
    std::string_view label;
    PartitionLoad each;
    PartitionLoad odd;              // Of one partition of the first node.
    std::uint64_t other_bytes = 0;  // In its volume.
    std::string_view why;
  };
  const Row rows[] = {
      {"even load", {2 * kPercent, 900 * kKiB}, {2 * kPercent, 900 * kKiB}, 0, ""},
      {"a larger partition", {2 * kPercent, 0}, {15 * kPercent, 0}, 0, ""},
      {"a far larger one", {kPercent, 0}, {30 * kPercent, 0}, 0, kForMail},
      {"the same in empty volumes", {kPercent / 3, 0}, {10 * kPercent, 0}, 0, ""},
      {"one that is nearly all the mail", {kPercent / 100, 0}, {60 * kPercent, 0}, 0, ""},
      {"a busier partition", {0, 100 * kKiB}, {0, 700 * kKiB}, 0, ""},
      {"a far busier one", {0, 100 * kKiB}, {0, 3000 * kKiB}, 0, kForWrites},
      {"the same in a quiet cluster", {0, 4 * kKiB}, {0, 120 * kKiB}, 0, ""},
      {"the same where nobody has room", {13 * kPercent / 4, 100 * kKiB}, {3 * kPercent, 3000 * kKiB}, 0, ""},
      {"a volume at 84 %", {kPercent, 0}, {kPercent, 0}, 60 * kPercent, ""},
      {"a volume at 88 %", {kPercent, 0}, {kPercent, 0}, 64 * kPercent, kForVolume},
      {"the same where nobody has room", {13 * kPercent / 4, 0}, {3 * kPercent, 0}, 10 * kPercent, ""},
  };
  const Cluster empty = Settled(1, Zones(8));
  for (const Row& row : rows) {
    Cluster cluster = empty;
    for (std::uint32_t id = 0; id < kMailboxes; ++id) cluster.SetLoad(PartitionId(id), row.each);
    cluster.SetLoad(PartitionsOn(cluster.map(), kOne).front(), row.odd);
    cluster.report(kOne).volume_used_bytes = row.other_bytes;
    const std::vector<Move> moves = PlacesOf(Plan(cluster.map(), cluster.Report()));
    EXPECT_EQ(moves.empty() ? "" : moves.front().why, row.why) << row.label;
  }
}

TEST(PlannerLoad, PartsTwoPartitionsThatEachAreMoreThanAShare) {
  Cluster cluster = Settled(1, Zones(8), {0, 10 * kKiB});
  const std::vector<PartitionId> own = PartitionsOn(cluster.map(), kOne);
  for (const PartitionId id : {own[0], own[1]}) cluster.SetLoad(id, {0, 5000 * kKiB});
  ASSERT_TRUE(cluster.Settle());
  for (const NodeId node : cluster.Lasting()) EXPECT_LT(cluster.LoadOn(node).bytes_per_second, 5500 * kKiB);
}

TEST(PlannerLoad, AFullNodeGivesWhatItMustThoughItsRoomComesBackLate) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(3U, 10U); ++seed) {
    Cluster cluster = Settled(seed, Zones(8), {kPercent, 0});
    cluster.report(kOne).volume_used_bytes = 66 * kPercent + kPercent / 2;
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    EXPECT_EQ(cluster.LoadOn(kOne).bytes, 18 * kPercent) << "seed " << seed;
  }
}

TEST(PlannerLoad, AFullNodeGivesAlsoToBusyOnes) {
  Cluster cluster = Settled(1, Zones(4), {kPercent, 0});
  const auto lacks_it = [](const auto& row) { return row.second.copies.front() != kOne; };
  cluster.SetLoad(std::ranges::find_if(cluster.map().partitions, lacks_it)->first, {kPercent, 5000 * kKiB});
  cluster.report(kOne).volume_used_bytes = 42 * kPercent;
  ASSERT_TRUE(cluster.Settle());
  EXPECT_LE(cluster.LoadOn(kOne).bytes, 43 * kPercent);
}

TEST(PlannerLoad, ALostCopyIsNotMadeWhereItWouldFillTheVolume) {
  Cluster cluster = Settled(1, Zones(4));
  const auto lacks_fourth = [](const auto& row) { return row.second.copies.back() == NodeId(3); };
  const PartitionId large = std::ranges::find_if(cluster.map().partitions, lacks_fourth)->first;
  cluster.SetLoad(large, {50 * kPercent, 0});
  cluster.report(NodeId(4)).volume_used_bytes = 36 * kPercent;
  cluster.Lose(kOne);
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(PartitionsOn(cluster.map(), kOne), std::vector{large});
  cluster.report(NodeId(4)).volume_used_bytes = 34 * kPercent;
  ASSERT_TRUE(cluster.Settle());
  EXPECT_EQ(cluster.CopiesOf(kOne), 0);
}

// Its accounts have copied their mail from mailbox to mailbox.
TEST(PlannerLoad, APartitionIsNoLargerThanWhatItsNodesHold) {
  Cluster cluster = Settled(1, Zones(8), {kPercent / 10, 0});
  const Reports reports = cluster.Report();
  cluster.SetLoad(PartitionId(3), {60 * kPercent, 0});
  EXPECT_TRUE(PlacesOf(Plan(cluster.map(), reports)).empty());
}

TEST(PlannerLoad, UnderEvenLoadNodesJoinAndLeaveAsWithoutAny) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2U, 6U); ++seed) {
    const auto moves_under = [seed](const PartitionLoad& each) {
      Cluster cluster = Settled(seed, Zones(3), each);
      for (std::uint64_t joined = 0; joined < seed; ++joined) JoinNode(NodeIn(""), &cluster.map());
      EquipNodes(&cluster);
      EXPECT_TRUE(cluster.Settle());
      MustApply(SetState{kOne, Node::State::kDraining}, &cluster.map());
      EXPECT_TRUE(cluster.Settle());
      std::vector<std::string> moves;
      for (const Move& move : PlacesOf(cluster.Take())) moves.push_back(Encode(std::get<Place>(move.what)));
      return moves;
    };
    EXPECT_EQ(moves_under({kPercent, 500 * kKiB}), moves_under({})) << "seed " << seed;
  }
}

// A node's partitions grow, or get busy.
TEST(PlannerLoad, NoNodeKeepsFarMoreThanItsShare) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(3U, 10U); ++seed) {
    base::Random random(seed);
    const std::size_t nodes = 6 + random.Below(3);
    Cluster cluster = Settled(seed, Zones(nodes));
    const auto part = random.OneIn(2) ? &PartitionLoad::bytes : &PartitionLoad::bytes_per_second;
    const std::uint64_t unit = part == &PartitionLoad::bytes ? kPercent / 100 : kKiB;
    double all = 0;
    for (const auto& [id, partition] : cluster.map().partitions) {
      PartitionLoad load;
      load.*part = unit * (partition.copies.front() == kOne ? 150 + random.Below(100) : random.Below(80));
      cluster.SetLoad(id, load);
      all += 3 * static_cast<double>(load.*part);
    }
    const auto shares_of = [&](NodeId node) {
      return static_cast<double>(cluster.LoadOn(node).*part) * static_cast<double>(nodes) / all;
    };
    ASSERT_GT(shares_of(kOne), 1.5) << "seed " << seed;
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    for (const NodeId node : cluster.Lasting()) EXPECT_LE(shares_of(node), 1.3) << "seed " << seed;
  }
}

// Zones and weights are any; a few partitions are far larger, or busier, than all others.
Cluster AnyCluster(std::uint64_t seed, base::Random* random) {
  std::vector<std::string> zones(4 + random->Below(6));
  const std::uint64_t kinds = 1 + random->Below(4);
  for (std::string& zone : zones) zone = std::to_string(random->Below(kinds));
  Cluster cluster = Settled(seed, zones);
  MustApply(SetWeight{kOne, static_cast<std::uint32_t>(50 + random->Below(100))}, &cluster.map());
  CHECK(cluster.Settle());
  const auto any = [random](std::uint64_t usual) { return random->Below(usual * (random->OneIn(12) ? 30 : 2)); };
  for (std::uint32_t id = 0; id < kMailboxes; ++id) {
    cluster.SetLoad(PartitionId(id), {any(kPercent * zones.size() / 12), any(100 * kKiB)});
  }
  cluster.Take();
  return cluster;
}

TEST(PlannerLoad, PlansEndKeepZonesAndFillNobodyWhateverTheLoads) {
  std::set<std::string_view> causes;
  for (std::uint64_t seed = 1; seed <= 14; ++seed) {
    base::Random random(seed);
    Cluster cluster = AnyCluster(seed, &random);
    cluster.report(NodeId(2)).volume_used_bytes = random.Below(70) * kPercent;
    const UserMap before = cluster.map();
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    for (const auto& [id, partition] : cluster.map().partitions) {
      ASSERT_GE(ZonesOf(before, partition.copies), ZonesOf(before, before.partitions.at(id).copies)) << "seed " << seed;
    }
    JoinNode(NodeIn("0"), &cluster.map());
    EquipNodes(&cluster);
    cluster.Lose(NodeId(3));
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    ASSERT_EQ(cluster.broken(), "") << "seed " << seed;
    for (const Move& move : cluster.Take()) causes.insert(move.why);
  }
  for (const std::string_view why : {kForVolume, kForMail, kForWrites}) EXPECT_TRUE(causes.contains(why)) << why;
}

// The worst case: all that a node has which had to give goes up while all else goes down, and then the other way round.
// Beside their shares the figures of nodes swing by up to 17 % then.
TEST(PlannerLoad, NothingMovesToAndFroWhileLoadsWobble) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2U, 8U); ++seed) {
    base::Random random(seed);
    Cluster cluster = AnyCluster(seed, &random);
    ASSERT_TRUE(cluster.Settle()) << "seed " << seed;
    NodeId giver = kOne;
    for (const Move& move : PlacesOf(cluster.Take())) {
      if (move.why != kForMail && move.why != kForWrites) continue;
      const Place& place = std::get<Place>(move.what);
      std::ranges::set_difference(place.before, place.copies, &giver);
    }
    const UserMap usual = cluster.map();
    const auto moves_in_a_swing = [&] {
      for (const bool is_up : {true, false}) {
        for (const auto& [id, partition] : usual.partitions) {
          const std::uint64_t percent = (std::ranges::count(partition.copies, giver) > 0) == is_up ? 104 : 96;
          const PartitionLoad load = LoadOf(usual, id);
          cluster.SetLoad(id, {load.bytes * percent / 100, load.bytes_per_second * percent / 100});
        }
        EXPECT_TRUE(cluster.Settle()) << "seed " << seed;
      }
      return PlacesOf(cluster.Take()).size();
    };
    for (int swing = 0; swing < 4; ++swing) moves_in_a_swing();
    EXPECT_EQ(moves_in_a_swing(), 0U) << "seed " << seed;
  }
}

TEST(PartitionLoad, IsReadAsItWasNotedAlsoWithMoreBehindItAndNotWhenCutShort) {
  const PartitionLoad load{.bytes = 300, .bytes_per_second = 5};
  const Set note = NoteOf(PartitionId(17), load);
  EXPECT_EQ(note.name, "load.17");
  EXPECT_EQ(note.value, "\xac\x02\x05");
  UserMap map;
  map.settings[note.name] = note.value + "more";
  EXPECT_EQ(LoadOf(map, PartitionId(17)), load);
  EXPECT_EQ(LoadOf(map, PartitionId(1)), PartitionLoad());
  map.settings[note.name] = note.value.substr(0, 2);
  EXPECT_EQ(LoadOf(map, PartitionId(17)), PartitionLoad());
}

}  // namespace
}  // namespace cluster::map
