// What Driver does about a disk that hangs, or is busy.
#include <algorithm>
#include <vector>

#include <gtest/gtest.h>

#include "raft/driver_testing.h"

namespace raft::driver_testing {
namespace {

TEST_F(DriverTest, ANodeWhoseDiskHangsGivesUpTheLead) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Forget();
  nodes_[leader].disk_hangs = true;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  for (int i = 0; i < 40; ++i) Tick();
  EXPECT_NE(Leader(), 0U);
  EXPECT_NE(Leader(), leader);
}

// The engine says nothing of a group while it is written.
TEST_F(DriverTest, ALeaderWhoseWriteHangsSaysThatItServesNoMoreAndCallsASuccessor) {
  Found({On(1), On(2), On(3)}, {}, {.disk_ticks_max = 2});
  const std::uint32_t leader = WaitForLeader();
  Forget();
  nodes_[leader].disk_hangs = true;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  for (int i = 0; i < 3; ++i) Tick();
  ASSERT_EQ(nodes_[leader].all.leads.size(), 1U);
  EXPECT_FALSE(nodes_[leader].all.leads[0].is_ours);
  EXPECT_NE(Leader(), 0U);
}

TEST_F(DriverTest, ALeaderThatNobodySucceedsServesAgainWhenAllThatItTookIsCommitted) {
  Found({On(1), On(2), On(3)}, {}, {.disk_ticks_max = 2});
  const std::uint32_t leader = WaitForLeader();
  for (auto& [id, node] : nodes_) {
    node.driver->SetMayStand(kGroup, false);
    node.disk_hangs = true;
  }
  Forget();
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  for (int i = 0; i < 3; ++i) Tick();
  nodes_[leader].disk_hangs = false;
  for (int i = 0; i < 2; ++i) Tick();
  EXPECT_EQ(Leader(), 0U);
  for (auto& [id, node] : nodes_) node.disk_hangs = false;
  for (int i = 0; i < 2; ++i) Tick();
  EXPECT_EQ(Leader(), leader);
}

// The write that hangs is another group's.
TEST_F(DriverTest, ALeaderThatGivesUpRefusesInOrderAndTakesProposalsAtOnceWhenItServesAgain) {
  constexpr GroupId kOther(2);
  Found({On(1), On(2), On(3)}, {}, {.disk_ticks_max = 2});
  const MemberId self = On(WaitForLeader());
  for (auto& [id, node] : nodes_) node.driver->SetMayStand(kGroup, false);
  Node& leader = nodes_[self.node.value()];
  ASSERT_TRUE(leader.driver->Open(FirstOpen(kOther, self, {self})).has_value());
  leader.disk_hangs = true;
  leader.driver->Stand(kOther);
  Settle();
  for (int i = 0; i < 2; ++i) Tick();
  Forget();
  leader.driver->Propose(kGroup, 1);
  leader.driver->Tick();
  leader.driver->Propose(kGroup, 2);
  Settle();
  leader.disk_hangs = false;
  for (int i = 0; i < 3; ++i) {
    leader.driver->Written(kOther);
    Settle();
    Tick();
  }
  leader.driver->Propose(kGroup, 3);
  Settle();
  std::vector<std::uint64_t> counts;
  for (const Proposed& proposed : leader.all.proposed) counts.push_back(proposed.count);
  EXPECT_EQ(counts, (std::vector<std::uint64_t>{1, 0, 3}));
}

TEST_F(DriverTest, TheOnlyVoterServesOnThoughItsDiskHangs) {
  Found({On(1)}, {On(2), On(3)});
  ASSERT_EQ(WaitForLeader(), 1U);
  Forget();
  nodes_[1].disk_hangs = true;
  nodes_[1].driver->Propose(kGroup, 1);
  for (int i = 0; i < 20; ++i) Tick();
  EXPECT_TRUE(nodes_[1].all.leads.empty());
}

// The group's write waits behind those of another one, which end.
class BusyDisks : public DriverTest {
 protected:
  static constexpr GroupId kOther{2};

  void Propose(const std::vector<std::uint32_t>& busy) {
    busy_ = busy;
    for (const std::uint32_t id : busy) {
      ASSERT_TRUE(nodes_[id].driver->Open(FirstOpen(kOther, On(id), {On(id)})).has_value());
      nodes_[id].disk_hangs = true;
      nodes_[id].driver->Stand(kOther);
    }
    nodes_[Leader()].driver->Propose(kGroup, 1);
    Forget();
  }
  void Wait(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      for (const std::uint32_t id : busy_) nodes_[id].driver->Propose(kOther, 1);
      Tick();
      for (const std::uint32_t id : busy_) nodes_[id].driver->Written(kOther);
      Settle();
    }
  }
  std::ptrdiff_t LeadChanges() {
    std::ptrdiff_t count = 0;
    for (auto& [id, node] : nodes_) count += std::ranges::count(node.all.leads, kGroup, &LeadChange::group);
    return count;
  }

 private:
  std::vector<std::uint32_t> busy_;
};

TEST_F(BusyDisks, ThatEndOtherWritesDoNotHang) {
  Found({On(1), On(2), On(3)}, {}, {.disk_ticks_max = 2});
  const std::uint32_t leader = WaitForLeader();
  Propose({leader});
  Wait(6);
  EXPECT_EQ(Sent(leader, Message::Type::kStandNow), 0U);
}

TEST_F(BusyDisks, CostNoLeadWhicheverTheyAre) {
  for (std::uint32_t which = 1; which < 8; ++which) {
    SCOPED_TRACE(which);
    nodes_.clear();
    Found({On(1), On(2), On(3)});
    WaitForLeader();
    std::vector<std::uint32_t> busy;
    for (const std::uint32_t id : {1U, 2U, 3U}) {
      if ((which >> (id - 1) & 1) != 0) busy.push_back(id);
    }
    Propose(busy);
    Wait(39);
    for (auto& [id, node] : nodes_) node.disk_hangs = false;
    for (int i = 0; i < 3; ++i) Tick();
    EXPECT_EQ(LeadChanges(), 0);
  }
}

TEST_F(BusyDisks, GetNothingAgainThatTheyAreWriting) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Propose({leader % 3 + 1, (leader + 1) % 3 + 1});
  Settle();
  Forget();
  Wait(20);
  EXPECT_EQ(Sent(leader, Message::Type::kAppend), 0U);
}

TEST_F(BusyDisks, CostTheLeadIfAWriteNeverEnds) {
  Found({On(1), On(2), On(3)});
  Propose({WaitForLeader()});
  Wait(80);
  EXPECT_GT(LeadChanges(), 0);
}

}  // namespace
}  // namespace raft::driver_testing
