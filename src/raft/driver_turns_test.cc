// Which events Driver keeps from the engine for a later turn.
#include <gtest/gtest.h>

#include "raft/driver_testing.h"

namespace raft::driver_testing {
namespace {

// A leader has proposed an entry, and all three are writing it.
class Turns : public DriverTest {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(DriverTest::SetUp());
    Found({On(1), On(2), On(3)});
    leader_ = WaitForLeader();
    first_ = leader_ % 3 + 1;
    second_ = first_ % 3 + 1;
    for (int i = 0; i < 3; ++i) Tick();
    Forget();
    nodes_[leader_].driver->Propose(kGroup, 1);
    for (const std::uint32_t id : {leader_, first_, second_}) Run(id);
  }
  std::uint64_t TurnsOfRun(std::uint32_t id) {
    const std::uint64_t before = nodes_[id].driver->turns();
    Run(id);
    return nodes_[id].driver->turns() - before;
  }
  std::uint64_t TurnsAfterWrite(std::uint32_t id) {
    nodes_[id].is_writing = false;
    nodes_[id].driver->Written(kGroup);
    return TurnsOfRun(id);
  }

  std::uint32_t leader_ = 0;
  std::uint32_t first_ = 0;
  std::uint32_t second_ = 0;
};

TEST_F(Turns, OnlyTheAnswerThatCommitsTakesOne) {
  EXPECT_EQ(TurnsAfterWrite(leader_), 0U);
  EXPECT_EQ(TurnsAfterWrite(first_), 0U);
  EXPECT_EQ(TurnsOfRun(leader_), 1U);
  EXPECT_EQ(nodes_[leader_].all.commits.size(), 1U);
  EXPECT_EQ(TurnsOfRun(second_), 0U) << "of the news of the commit, while it writes";
  TurnsAfterWrite(second_);
  EXPECT_EQ(nodes_[second_].all.commits.size(), 1U);
  EXPECT_EQ(TurnsOfRun(leader_), 0U);
}

TEST_F(Turns, AnswersThatComeWhileTheLeaderWritesCommitWhenThatEnds) {
  TurnsAfterWrite(first_);
  EXPECT_EQ(TurnsOfRun(leader_), 0U);
  TurnsAfterWrite(leader_);
  EXPECT_EQ(nodes_[leader_].all.commits.size(), 1U);
}

TEST_F(Turns, AWriteThatCommitsEarlierEntriesIsFollowedAtOnce) {
  TurnsAfterWrite(leader_);
  TurnsAfterWrite(first_);
  nodes_[leader_].driver->Propose(kGroup, 1);
  Run(leader_);
  ASSERT_TRUE(nodes_[leader_].all.commits.empty());
  TurnsAfterWrite(leader_);
  EXPECT_EQ(nodes_[leader_].all.commits.size(), 1U);
}

TEST_F(Turns, WhatWasKeptGoesWithTheNextTick) {
  nodes_.clear();
  Found({On(1), On(2), On(3)}, {}, {.follower_rest_ticks = 5});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t follower = leader % 3 + 1;
  nodes_[leader].driver->Propose(kGroup, 1);
  for (const std::uint32_t id : {leader, follower}) Run(id);
  ASSERT_EQ(TurnsAfterWrite(follower), 0U);
  nodes_[follower].driver->Tick();
  EXPECT_EQ(TurnsOfRun(follower), 1U);
}

TEST_F(Turns, AFollowerAppliesAtOnceWhatIsCommittedWhenItIsWritten) {
  for (const std::uint32_t id : {leader_, first_, second_}) TurnsAfterWrite(id);
  Settle();
  nodes_[leader_].driver->Propose(kGroup, 1);
  for (const std::uint32_t id : {leader_, first_}) Run(id);
  for (const std::uint32_t id : {first_, leader_}) TurnsAfterWrite(id);
  Forget();
  Run(second_);
  TurnsAfterWrite(second_);
  EXPECT_EQ(nodes_[second_].all.commits.size(), 1U);
}

TEST_F(Turns, ANewMemberHearsNothingOfWhatWasKeptForTheOneBefore) {
  TurnsAfterWrite(second_);
  TurnsAfterWrite(first_);
  TurnsAfterWrite(leader_);
  nodes_[leader_].driver->Propose(kGroup, 1);
  for (const std::uint32_t id : {leader_, first_}) Run(id);
  Forget();
  ASSERT_EQ(TurnsAfterWrite(first_), 0U) << "with the commit of the first entry";
  const MemberId next{NodeId(first_), 2};
  nodes_[first_].driver->Close(kGroup);
  ASSERT_TRUE(nodes_[first_].driver->Open(FirstOpen(kGroup, next, {On(leader_)}, {next})).has_value());
  Run(first_);
  EXPECT_TRUE(nodes_[first_].all.commits.empty());
}

TEST_F(Turns, AnHeirIsCalledAsSoonAsItHasAll) {
  TurnsAfterWrite(leader_);
  TurnsAfterWrite(first_);
  nodes_[leader_].driver->Transfer(kGroup, On(second_));
  Run(leader_);
  ASSERT_EQ(Sent(leader_, Message::Type::kStandNow), 0U);
  TurnsAfterWrite(second_);
  Run(leader_);
  EXPECT_EQ(Sent(leader_, Message::Type::kStandNow), 1U);
}

}  // namespace
}  // namespace raft::driver_testing
