#include "cluster/map/entries.h"

#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "cluster/map/footprint.h"
#include "cluster/map/map_testing.h"
#include "cluster/map/node_settings.h"
#include "cluster/map/zones.h"

namespace cluster::map {
namespace {

using base::Errc;

TEST(MapEntries, ComeBackAsTheyWereWritten) {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    base::Random random(seed);
    const Entry entry = AnyEntry(random).Entry();
    const auto read = DecodeEntry(Encode(entry));
    ASSERT_TRUE(read.has_value()) << "seed " << seed << ": " << read.error().message();
    EXPECT_EQ(*read, entry) << "seed " << seed;
  }
}

TEST(MapEntries, ThatAreCutShortOrTooLongAreNone) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    base::Random random(seed);
    const std::string bytes = Encode(AnyEntry(random).Entry());
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(DecodeEntry(std::string_view(bytes).substr(0, size)).has_value()) << "seed " << seed << ", " << size;
    }
    EXPECT_FALSE(DecodeEntry(bytes + '\0').has_value()) << "seed " << seed;
  }
}

// A node that left an entry out would have another map than all others.
TEST(MapEntries, OfANewerProgramStopTheNode) {
  std::string newer_type = Encode(Forget{NodeId(1)});
  newer_type[0] = std::variant_size_v<Entry> + 1;
  EXPECT_EQ(DecodeEntry(newer_type).error().code(), Errc::kUnsupported);
  std::string newer_version = Encode(Forget{NodeId(1)});
  newer_version[1] = 3;
  EXPECT_EQ(DecodeEntry(newer_version).error().code(), Errc::kUnsupported);
  std::string newer_map = Encode(UserMap{});
  newer_map[0] = 3;
  EXPECT_EQ(DecodeMap(newer_map).error().code(), Errc::kUnsupported);
}

TEST(MapEntries, HaveTheBytesOfTheirPage) {
  EXPECT_EQ(Encode(Forget{NodeId(300)}), std::string("\x07\x02\xac\x02", 4));
  EXPECT_EQ(Encode(Place{PartitionId(5), {NodeId(1)}, {NodeId(1), NodeId(2)}}),
            std::string("\x08\x02\x05\x01\x01\x02\x01\x02", 8));
}

TEST(MapEntries, OfVersion1AreRead) {
  EXPECT_EQ(std::get<Forget>(DecodeEntry("\x07\x01\xac\x02").value()).node, NodeId(300));
}

TEST(MapEntries, NameFiveNodesOnlyForASitePartitionAndOnceAllNodesKnowThat) {
  UserMap map = ClusterIn({"", "", "", "", ""}, 2);
  const std::vector five{NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)};
  const Place widen{PartitionId(0), {NodeId(1)}, five};
  EXPECT_EQ(Encode(widen), std::string("\x08\x02\x00\x01\x01\x05\x01\x02\x03\x04\x05", 11));
  EXPECT_FALSE(Apply(Place{PartitionId(1), {NodeId(1)}, five}, &map).has_value());
  UserMap mixed = map;
  mixed.nodes[NodeId(3)].version = kVersionWithFiveVoters - 1;
  EXPECT_FALSE(Apply(widen, &mixed).has_value());
  MustApply(widen, &map);
  EXPECT_FALSE(Apply(Place{PartitionId(0), five, {NodeId(1), NodeId(2)}}, &map).has_value());
  MustApply(Place{PartitionId(0), five, {NodeId(1), NodeId(2), NodeId(4)}}, &map);
}

TEST(MapSnapshot, TheGoldenOneIsReadAndWritten) {
  std::ifstream file("test/golden/cluster-map-2", std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(file), {});
  const UserMap map = DecodeMap(bytes).value();
  EXPECT_EQ(map.partitions.at(PartitionId(0)).copies.size(), 5U);
  EXPECT_EQ(PreferredZoneOf(map), "north");
  EXPECT_EQ(MaintenanceEndOf(map, NodeId(4)), 1'800'000'000U);
  EXPECT_EQ(FootprintOf(map, PartitionId(1)), (Footprint{300, {{0x04030201, 65'536}}}));
  EXPECT_EQ(Encode(map), bytes);
}

TEST(MapSnapshot, HoldsTheWholeMap) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    base::Random random(seed);
    UserMap map = ClusterIn({"a", "b"}, 8);
    for (int i = 0; i < 200; ++i) base::Ignore(Apply(AnyEntry(random).Entry(), &map));
    const auto read = DecodeMap(Encode(map));
    ASSERT_TRUE(read.has_value()) << "seed " << seed << ": " << read.error().message();
    EXPECT_EQ(*read, map) << "seed " << seed;
  }
}

TEST(MapSnapshot, ThatContradictsItselfIsRefused) {
  UserMap map = ClusterIn({"a", "b"}, 8);
  map.partitions[PartitionId(3)].copies = {NodeId(9)};
  EXPECT_EQ(DecodeMap(Encode(map)).error().code(), Errc::kCorrupt);
}

}  // namespace
}  // namespace cluster::map
