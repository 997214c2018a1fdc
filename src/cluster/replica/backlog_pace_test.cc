#include "cluster/replica/backlog_pace.h"

#include <vector>

#include <gtest/gtest.h>

namespace cluster::replica {
namespace {

// What a member gets, one packet after the other, that takes so many ticks for each.
std::vector<std::size_t> PacketsFor(const std::vector<std::uint32_t>& ticks_taken) {
  BacklogPace pace;
  std::vector<std::size_t> packets;
  std::uint64_t have = 1;
  std::uint32_t tick = 0;
  for (const std::uint32_t ticks : ticks_taken) {
    packets.push_back(pace.Allow(raft::Index(have), 300, raft::Index(have), tick));
    have += packets.back();
    tick += ticks;
  }
  return packets;
}

TEST(BacklogPace, AQuickMemberSoonGetsWholePacketsAndASlowOneNever) {
  EXPECT_EQ(PacketsFor({0, 1, 5, 0, 0}), (std::vector<std::size_t>{32, 64, 128, 256, 300}));
  EXPECT_EQ(PacketsFor({6, 90, 6}), (std::vector<std::size_t>{32, 32, 32}));
  EXPECT_EQ(PacketsFor({0, 0, 6, 0}), (std::vector<std::size_t>{32, 64, 128, 32}));
}

TEST(BacklogPace, NoMoreGoesUntilTheMemberHasAcknowledged) {
  BacklogPace pace;
  const raft::Index have(10);
  EXPECT_EQ(pace.Allow(have, 300, have, 0), 32u);
  EXPECT_EQ(pace.Allow(raft::Index(42), 300, have, 0), 0u);
  EXPECT_EQ(pace.Allow(have, 300, have, 1), 32u) << "the same again, as the engine offers it with each heartbeat";
}

}  // namespace
}  // namespace cluster::replica
