#include "raft/driver.h"

#include <algorithm>
#include <functional>
#include <vector>

#include <gtest/gtest.h>

#include "raft/driver_testing.h"

namespace raft::driver_testing {
namespace {

TEST_F(DriverTest, AFollowerAcknowledgesWhatIsWrittenAndNotBefore) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t follower = leader % 3 + 1;
  Forget();
  nodes_[follower].disk_hangs = true;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  EXPECT_EQ(nodes_[follower].all.writes.size(), 1U);
  EXPECT_EQ(Sent(follower, Message::Type::kAppendAnswer), 0U);
  nodes_[follower].disk_hangs = false;
  Settle();
  EXPECT_GE(Sent(follower, Message::Type::kAppendAnswer), 1U);
}

TEST_F(DriverTest, ALeaderSendsWhileItWritesAndCommitsOnlyAfterwards) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Forget();
  nodes_[leader].disk_hangs = true;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  EXPECT_EQ(Sent(leader, Message::Type::kAppend), 2U);
  EXPECT_TRUE(nodes_[leader].all.commits.empty());
  for (auto& [id, node] : nodes_) EXPECT_TRUE(node.all.commits.empty()) << id;
  nodes_[leader].disk_hangs = false;
  Settle();
  for (auto& [id, node] : nodes_) EXPECT_EQ(node.all.commits.size(), 1U) << id;
}

TEST_F(DriverTest, ALearnerDoesNotApplyWhatTheOnlyVoterHasNotWritten) {
  Found({On(1)}, {On(2)});
  ASSERT_EQ(WaitForLeader(), 1U);
  for (int i = 0; i < 3; ++i) Tick();
  Forget();
  nodes_[1].disk_hangs = true;
  nodes_[1].driver->Propose(kGroup, 1);
  Settle();
  EXPECT_EQ(nodes_[2].all.writes.size(), 1U);
  EXPECT_TRUE(nodes_[2].all.commits.empty());
  nodes_[1].disk_hangs = false;
  Settle();
  for (int i = 0; i < 3; ++i) Tick();
  EXPECT_EQ(nodes_[2].all.commits.size(), 1U);
}

TEST_F(DriverTest, AReadIsConfirmedByAMajorityOrNotAtAll) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Forget();
  nodes_[leader].driver->Read(kGroup, 5);
  nodes_[leader].driver->Read(kGroup, 6);
  Settle();
  ASSERT_EQ(nodes_[leader].all.reads.size(), 2U);
  EXPECT_TRUE(nodes_[leader].all.reads[1].is_confirmed);
  EXPECT_EQ(nodes_[leader].all.reads[1].token, 6U);
  EXPECT_EQ(Sent(leader, Message::Type::kHeartbeat), 2U);  // One round for both.
  // Alone it answers nothing, and says so when it no longer leads.
  for (auto& [id, node] : nodes_) {
    if (id != leader) node.driver.reset();
  }
  Forget();
  nodes_[leader].driver->Read(kGroup, 7);
  Settle();
  EXPECT_TRUE(nodes_[leader].all.reads.empty());
  for (int i = 0; i < 25; ++i) Tick();
  ASSERT_EQ(nodes_[leader].all.reads.size(), 1U);
  EXPECT_FALSE(nodes_[leader].all.reads[0].is_confirmed);
}

// What was committed after the first round began need not be in the index that it confirms.
TEST_F(DriverTest, AReadWaitsForARoundThatBeganAfterIt) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Forget();
  nodes_[leader].driver->Read(kGroup, 5);
  Run(leader);  // The round is on its way.
  nodes_[leader].driver->Read(kGroup, 6);
  Settle();
  EXPECT_EQ(Sent(leader, Message::Type::kHeartbeat), 4U);  // Two rounds.
  EXPECT_EQ(nodes_[leader].all.reads.size(), 2U);
}

// No member is left to answer the heartbeats of the read.
TEST_F(DriverTest, ReadsThatAreUnderWayAreConfirmedWhenAllOtherMembersAreRemoved) {
  for (const std::vector<MemberId>& voters : {std::vector{On(1), On(2)}, std::vector{On(1), On(2), On(3)}}) {
    nodes_.clear();
    Found(voters);
    const std::uint32_t leader = WaitForLeader();
    std::vector<MemberChange> changes;
    for (const MemberId voter : voters) {
      if (voter != On(leader)) changes.push_back({MemberChange::Kind::kRemove, voter});
    }
    Forget();
    nodes_[leader].driver->Change(kGroup, changes);
    constexpr std::uint64_t kReads = 20;
    for (std::uint64_t token = 1; token <= kReads; ++token) {
      nodes_[leader].driver->Read(kGroup, token);
      Step();
    }
    Settle();
    ASSERT_FALSE(nodes_[leader].all.members.empty());
    EXPECT_EQ(nodes_[leader].all.members.back().members.All(), std::vector{On(leader)});
    EXPECT_EQ(std::ranges::count_if(nodes_[leader].all.reads, &ReadAnswer::is_confirmed), kReads) << voters.size();
  }
}

// It has not applied yet what its predecessors committed, so it cannot decide anything.
TEST_F(DriverTest, ALeaderServesOnceTheFirstEntryOfItsTermIsCommitted) {
  Found({On(1)}, {On(2)});
  nodes_[1].disk_hangs = true;
  for (int i = 0; i < 60 && nodes_[1].all.writes.empty(); ++i) Tick();
  ASSERT_FALSE(nodes_[1].all.leads.empty());
  EXPECT_EQ(nodes_[1].all.leads.back().leader, On(1));
  EXPECT_FALSE(nodes_[1].all.leads.back().is_ours);
  nodes_[1].driver->Propose(kGroup, 1);
  Settle();
  ASSERT_EQ(nodes_[1].all.proposed.size(), 1U);
  EXPECT_EQ(nodes_[1].all.proposed[0].count, 0U);
  nodes_[1].disk_hangs = false;
  Settle();
  EXPECT_TRUE(nodes_[1].all.leads.back().is_ours);
}

TEST_F(DriverTest, AMessageToAFormerMemberReachesNobody) {
  Found({On(1), On(2), On(3)});
  WaitForLeader();
  Forget();
  const Message heartbeat{
      .type = Message::Type::kHeartbeat, .from = On(3), .to = {NodeId(2), 7}, .term = Term(99), .commit = {}};
  nodes_[2].driver->Receive(NodeId(3), std::vector<Packet>{{kGroup, heartbeat}});
  Settle();
  EXPECT_TRUE(nodes_[2].all.writes.empty());
  EXPECT_TRUE(nodes_[2].all.frames.empty());
}

TEST_F(DriverTest, AMemberSleepsOnlyByItsLeaderAndWithAllThatThatHas) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  Tick();
  const std::uint32_t id = leader % 3 + 1;
  Driver& driver = *nodes_[id].driver;
  const Message right{.type = Message::Type::kSleep,
                      .from = On(leader),
                      .to = On(id),
                      .term = nodes_[id].all.leads.back().term,
                      .index = nodes_[leader].all.commits.back().index};
  const auto sleeps_by = [&driver](const Message& message) {
    driver.Receive(message.from.node, std::vector<Packet>{{kGroup, message}});
    return driver.IsAsleep(kGroup);
  };
  std::vector<Message> wrong(3, right);
  wrong[0].from = On(id % 3 + 1);
  wrong[1].term = Term(right.term.value() - 1);
  wrong[2].index = right.index.Next();
  for (std::size_t i = 0; i < wrong.size(); ++i) EXPECT_FALSE(sleeps_by(wrong[i])) << i;
  EXPECT_TRUE(sleeps_by(right));
}

TEST_F(DriverTest, AGroupWithoutWorkSleepsAndWakesForAProposal) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  for (int i = 0; i < 40; ++i) Tick();
  for (auto& [id, node] : nodes_) EXPECT_TRUE(node.driver->IsAsleep(kGroup)) << id;
  Forget();
  for (int i = 0; i < 100; ++i) Tick();
  for (auto& [id, node] : nodes_) EXPECT_TRUE(node.all.frames.empty()) << id;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  for (auto& [id, node] : nodes_) EXPECT_EQ(node.all.commits.size(), 1U) << id;
}

TEST_F(DriverTest, AMemberThatHasLostOnlyItsLinkDoesNotDeposeASleepingLeader) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t far = leader % 3 + 1;
  for (int i = 0; i < 40; ++i) Tick();
  ASSERT_TRUE(nodes_[leader].driver->IsAsleep(kGroup));
  Forget();
  cut_ = {{leader, far}, {far, leader}};
  nodes_[far].driver->PeerClosed(NodeId(leader));
  for (int i = 0; i < 200; ++i) Tick();
  EXPECT_GT(Sent(far, Message::Type::kPreVote), 0U);
  EXPECT_EQ(Leader(), 0U) << "there was an election";
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  EXPECT_EQ(nodes_[leader].all.commits.size(), 1U);
}

TEST_F(DriverTest, AFollowerThatLosesAnotherFollowerKeepsItsSleepingLeader) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t one = WaitForLeader() % 3 + 1;
  for (int i = 0; i < 40; ++i) Tick();
  Forget();
  nodes_[one].driver->PeerClosed(NodeId(one % 3 + 1));
  for (int i = 0; i < 100; ++i) Tick();
  for (auto& [id, node] : nodes_) {
    EXPECT_TRUE(node.all.leads.empty()) << id;
    EXPECT_TRUE(node.driver->IsAsleep(kGroup)) << id;
  }
}

constexpr DriverOptions kResting{.leader_rest_ticks = 2, .follower_rest_ticks = 8};

TEST_F(DriverTest, AGroupThatKeepsUpHasFewHeartbeatsUnlessANodeIsSilent) {
  Found({On(1), On(2), On(3)}, {}, kResting);
  const std::uint32_t leader = WaitForLeader();
  const auto heartbeats_of_work = [&] {
    Forget();
    for (int i = 0; i < 120; ++i) {
      nodes_[leader].driver->Propose(kGroup, 1);
      Settle();
      Tick();
    }
    for (auto& [id, node] : nodes_) EXPECT_TRUE(node.all.leads.empty()) << id;
    return Sent(leader, Message::Type::kHeartbeat);
  };
  EXPECT_LE(heartbeats_of_work(), 48U);
  nodes_[leader % 3 + 1].driver.reset();
  nodes_[leader].driver->PeerSilent(NodeId(leader % 3 + 1));
  EXPECT_EQ(heartbeats_of_work(), 120U);
}

class BusyGroupTest : public DriverTest {
 protected:
  std::size_t HeartbeatsOfWork(int ticks) {
    Forget();
    for (int i = 0; i < ticks; ++i) {
      nodes_[leader_].driver->Propose(kGroup, 3);
      Settle();
      Tick();
    }
    return Sent(leader_, Message::Type::kHeartbeat);
  }
  void Begin() {
    Found({On(1), On(2), On(3)});
    leader_ = WaitForLeader();
  }

  std::uint32_t leader_ = 0;
};

TEST_F(BusyGroupTest, HasHeartbeatsOnlyWhenItsWorkEndsOrAMemberLacksSome) {
  Begin();
  EXPECT_EQ(HeartbeatsOfWork(60), 0U);
  for (auto& [id, node] : nodes_) EXPECT_TRUE(node.all.leads.empty()) << id;
  Tick();
  Tick();
  EXPECT_EQ(Sent(leader_, Message::Type::kHeartbeat), 2U);
  nodes_[leader_ % 3 + 1].driver.reset();
  EXPECT_EQ(HeartbeatsOfWork(60), 60U);
}

TEST_F(BusyGroupTest, AsksAgainForAReadWhoseHeartbeatsWereLost) {
  Begin();
  nodes_[leader_].driver->Read(kGroup, 7);
  ASSERT_FALSE(nodes_[leader_].driver->Run()->frames.empty());
  EXPECT_EQ(HeartbeatsOfWork(20), 2U);
  ASSERT_EQ(nodes_[leader_].all.reads.size(), 1U);
  EXPECT_TRUE(nodes_[leader_].all.reads[0].is_confirmed);
}

TEST_F(DriverTest, MembersThatRestMissTheirLeaderAsSoonAsOthers) {
  const auto ticks_until_one_stands = [this](DriverOptions options) {
    nodes_.clear();
    Found({On(1), On(2), On(3)}, {}, options);
    const std::uint32_t leader = WaitForLeader();
    nodes_[leader].driver->Propose(kGroup, 1);
    Settle();
    Forget();
    nodes_[leader].driver.reset();
    int ticks = 0;
    for (; ticks < 50 && Sent(leader % 3 + 1, Message::Type::kPreVote) == 0; ++ticks) Tick();
    return ticks;
  };
  const int usual = ticks_until_one_stands({});
  EXPECT_LT(usual, 50);
  EXPECT_EQ(ticks_until_one_stands(kResting), usual);
}

TEST_F(DriverTest, AKilledLeaderIsReplacedWithinHalfASecondAlsoAsleep) {
  for (const bool is_asleep : {false, true}) {
    nodes_.clear();
    Found({On(1), On(2), On(3)});
    const std::uint32_t leader = WaitForLeader();
    for (int i = 0; is_asleep && i < 40; ++i) Tick();
    Forget();
    nodes_[leader].driver.reset();
    for (auto& [id, node] : nodes_) {
      if (node.driver != nullptr) node.driver->PeerClosed(NodeId(leader));
    }
    int ticks = 0;
    while (Leader() == 0 && ticks < 50) {
      Tick();
      ++ticks;
    }
    EXPECT_LE(ticks, 5) << is_asleep;
  }
}

TEST_F(DriverTest, WhoIsToldToStandLeadsAtOnceWhenTheLeaderIsGoneAndHarmsNoneThatLives) {
  Found({On(1), On(2), On(3)}, {}, {.spreads_leads = false});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t heir = leader % 3 + 1;
  Forget();
  nodes_[heir].driver->Stand(kGroup);
  Settle();
  EXPECT_TRUE(nodes_[leader].all.leads.empty());
  for (int i = 0; i < 3; ++i) Tick();
  nodes_[leader].driver.reset();
  for (const std::uint32_t id : {heir, heir % 3 + 1}) nodes_[id].driver->PeerClosed(NodeId(leader));
  nodes_[heir].driver->Stand(kGroup);
  Settle();
  EXPECT_EQ(Leader(), heir);
}

TEST_F(DriverTest, ToStandAgainEndsNoElectionWhoseVotesAreBeingWritten) {
  Found({On(1), On(2), On(3)}, {}, {.spreads_leads = false});
  nodes_[2].disk_hangs = nodes_[3].disk_hangs = true;
  for (int i = 0; i < 4; ++i) {
    nodes_[1].driver->Stand(kGroup);
    Tick();
  }
  ASSERT_EQ(Leader(), 0U);
  nodes_[2].disk_hangs = false;
  Settle();
  EXPECT_EQ(Leader(), 1U);
}

TEST_F(DriverTest, AnHeirThatIsWritingTakesTheLeadWhenItHasWritten) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t heir = leader % 3 + 1;
  const Term term = nodes_[leader].all.leads.back().term;
  Forget();
  nodes_[heir].disk_hangs = true;
  nodes_[leader].driver->Propose(kGroup, 1);
  Settle();
  const Message call{.type = Message::Type::kStandNow, .from = On(leader), .to = On(heir), .term = term};
  nodes_[heir].driver->Receive(NodeId(leader), std::vector<Packet>{{kGroup, call}});
  Settle();
  nodes_[heir].disk_hangs = false;
  Settle();
  EXPECT_EQ(Leader(), heir);
}

TEST_F(DriverTest, AHandOverThatIsNotFollowedCanBeTakenBack) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t heir = leader % 3 + 1;
  nodes_[heir].driver->SetMayStand(kGroup, false);
  Forget();
  for (const std::uint32_t to : {heir, leader}) {
    nodes_[leader].driver->Transfer(kGroup, On(to));
    nodes_[leader].driver->Propose(kGroup, 1);
    Settle();
    EXPECT_EQ(nodes_[leader].all.proposed.back().count, to == leader ? 1U : 0U);
  }
}

TEST_F(DriverTest, AMemberWithoutAnIndexVotesAndDoesNotLead) {
  Found({On(1), On(2), On(3)});
  for (auto& [id, node] : nodes_) node.driver->SetMayStand(kGroup, false);
  for (int i = 0; i < 60; ++i) Tick();
  EXPECT_EQ(Leader(), 0U);
  nodes_[3].driver->SetMayStand(kGroup, true);
  EXPECT_EQ(WaitForLeader(), 3U);
}

TEST_F(DriverTest, AProposalToAFollowerIsRefused) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t follower = leader % 3 + 1;
  Forget();
  nodes_[follower].driver->Propose(kGroup, 1);
  Settle();
  ASSERT_EQ(nodes_[follower].all.proposed.size(), 1U);
  EXPECT_EQ(nodes_[follower].all.proposed[0].count, 0U);
}

TEST_F(DriverTest, AJointChangeEndsOnceWhileEntriesCome) {
  Found({On(1)}, {On(2), On(3)});
  ASSERT_EQ(WaitForLeader(), 1U);
  for (int i = 0; i < 5; ++i) Tick();
  Forget();
  nodes_[1].driver->Change(kGroup, {{MemberChange::Kind::kVoter, On(2)}, {MemberChange::Kind::kVoter, On(3)}});
  for (int i = 0; i < 20; ++i) {
    nodes_[1].driver->Propose(kGroup, 1);
    Run(i % 3 + 1);
  }
  Settle();
  for (auto& [id, node] : nodes_) {
    EXPECT_TRUE(node.all.closed.empty()) << id;
    ASSERT_EQ(node.all.members.size(), 2U) << id;  // The joint ones, and those after it.
    EXPECT_EQ(node.all.members[1].members, (Members{{On(1), On(2), On(3)}, {}, {}, {}})) << id;
  }
}

// One that leaves by the change would refuse such a snapshot, and a majority may need it.
TEST_F(DriverTest, NoSnapshotIsTakenWithinAJointChange) {
  Found({On(1)}, {On(2), On(3)});
  ASSERT_EQ(WaitForLeader(), 1U);
  for (int i = 0; i < 5; ++i) Tick();
  Forget();
  nodes_[1].driver->Change(kGroup, {{MemberChange::Kind::kVoter, On(2)}, {MemberChange::Kind::kVoter, On(3)}});
  Settle();
  const std::vector<MembersChanged>& changes = nodes_[1].all.members;
  ASSERT_EQ(changes.size(), 2U);
  const auto within = nodes_[1].driver->MembersAt(kGroup, changes[0].index);
  ASSERT_FALSE(within.has_value());
  EXPECT_EQ(within.error().code(), base::Errc::kBusy);
  EXPECT_EQ(nodes_[1].driver->MembersAt(kGroup, changes[1].index).value(), changes[1].members);
}

TEST_F(DriverTest, AChangeOfMembersIsWrittenAsCommittedBeforeItCounts) {
  Found({On(1), On(2), On(3)});
  const std::uint32_t leader = WaitForLeader();
  const std::uint32_t stays = leader % 3 + 1;
  Forget();
  nodes_[leader].driver->Change(kGroup, {{MemberChange::Kind::kRemove, On(stays % 3 + 1)}});
  Settle();
  for (int i = 0; i < 3; ++i) Tick();
  ASSERT_EQ(nodes_[stays].all.members.size(), 1U);
  EXPECT_EQ(nodes_[stays].all.writes.back().state.commit, nodes_[stays].all.members[0].index);
}

// It was elected while the change that removes it was under way.
TEST_F(DriverTest, ALeaderThatIsNoMemberAnyMoreHandsOver) {
  Found({On(1), On(2), On(3)});
  for (auto& [id, node] : nodes_) {
    node.driver->Close(kGroup);
    OpenGroup open = FirstOpen(kGroup, On(id), {On(1), On(2), On(3)});
    open.last = Index(2);
    open.special = {{Index(2), {Entry::Kind::kMembers, Term(1), {{MemberChange::Kind::kRemove, On(1)}}}}};
    ASSERT_TRUE(node.driver->Open(std::move(open)).has_value());
    node.driver->SetMayStand(kGroup, id == 1);
  }
  for (int i = 0; i < 60 && nodes_[1].all.members.empty(); ++i) Tick();
  ASSERT_EQ(nodes_[1].all.members.size(), 1U);
  for (const std::uint32_t id : {2U, 3U}) nodes_[id].driver->SetMayStand(kGroup, true);
  Forget();
  for (int i = 0; i < 30 && Leader() == 0; ++i) Tick();
  EXPECT_GT(Leader(), 1U);
}

TEST_F(DriverTest, ANewMemberGetsASnapshotThatNamesIt) {
  Found({On(1)});
  ASSERT_EQ(WaitForLeader(), 1U);
  nodes_[2].driver->Close(kGroup);
  OpenGroup empty;
  empty.group = kGroup;
  empty.member = On(2);
  ASSERT_TRUE(nodes_[2].driver->Open(empty).has_value());
  Forget();
  nodes_[1].driver->Change(kGroup, {{MemberChange::Kind::kLearner, On(2)}});
  for (int i = 0; i < 5; ++i) Tick();
  ASSERT_FALSE(nodes_[1].all.stale_snapshots.empty());
  EXPECT_TRUE(nodes_[2].all.fetches.empty());
  const Committed newest = nodes_[1].all.commits.back();
  const Members members = *nodes_[1].driver->MembersAt(kGroup, newest.index);
  EXPECT_EQ(members.learners, std::vector{On(2)});
  nodes_[1].driver->SnapshotTaken(kGroup, {newest.index, newest.term, members}, newest.index);
  for (int i = 0; i < 5; ++i) Tick();
  ASSERT_EQ(nodes_[2].all.fetches.size(), 1U);
  EXPECT_EQ(nodes_[2].all.fetches[0].snapshot.index, newest.index);
  nodes_[2].driver->SnapshotFetched(kGroup);
  nodes_[1].driver->Propose(kGroup, 1);
  for (int i = 0; i < 5; ++i) Tick();
  ASSERT_FALSE(nodes_[2].all.commits.empty());
  EXPECT_EQ(nodes_[2].all.commits.back().index, newest.index.Next());
}

TEST_F(DriverTest, AChangeOfMembersThatIsBeingWrittenDoesNotCountBehindANewerSnapshot) {
  Found({On(1), On(2), On(3)});
  Driver& driver = *nodes_[2].driver;
  const auto hear = [&](Message message) {
    message.from = On(1);
    message.to = On(2);
    message.term = Term(2);
    driver.Receive(NodeId(1), std::vector{Packet{kGroup, std::move(message)}});
    Run(2);
  };
  nodes_[1].driver.reset();
  const Entry change{.kind = Entry::Kind::kMembers, .term = Term(2), .changes = {{MemberChange::Kind::kRemove, On(3)}}};
  hear({.type = Message::Type::kAppend,
        .log_term = Term(1),
        .index = Index(1),
        .commit = Index(2),
        .entries = {change}});
  ASSERT_TRUE(nodes_[2].is_writing);
  const Members later{.voters = {On(1), On(2), On(3)}};
  hear({.type = Message::Type::kSnapshot, .snapshot = Snapshot{Index(9), Term(2), later}});
  driver.SnapshotFetched(kGroup);
  Settle();
  hear({.type = Message::Type::kStandNow});
  Forget();
  Settle();
  EXPECT_EQ(Sent(2, Message::Type::kVote), 2U) << "it does not ask all who vote by the snapshot";
}

// Else they could have more than the leader finds after a power cut. They would refuse it their votes, and not stand
// themselves, since they take themselves for learners.
TEST_F(DriverTest, NewVotersGetNoUnwrittenEntriesUntilTheyHearThatTheyVote) {
  Found({On(1)}, {On(2), On(3)});
  ASSERT_EQ(WaitForLeader(), 1U);
  for (int i = 0; i < 3; ++i) Tick();
  Forget();
  nodes_[1].disk_hangs = true;
  nodes_[1].driver->Change(kGroup, {{MemberChange::Kind::kVoter, On(2)}, {MemberChange::Kind::kVoter, On(3)}});
  nodes_[1].driver->Propose(kGroup, 1);
  Settle();
  ASSERT_EQ(nodes_[1].all.writes.size(), 1U);
  EXPECT_EQ(nodes_[1].all.writes[0].entries.size(), 2U);
  EXPECT_EQ(Sent(1, Message::Type::kAppend), 0U);
  nodes_[1].disk_hangs = false;
  Settle();
  ASSERT_FALSE(nodes_[2].all.members.empty());
  EXPECT_TRUE(nodes_[2].all.members.back().members.IsVoter(On(2)));
}

TEST_F(DriverTest, AWriteNamesTheLastTermWhoseLeaderHasAllItsEntries) {
  const Entry old{.kind = Entry::Kind::kPlain, .term = Term(2), .changes = {}};
  struct Case {
    const char* label;
    Message next;  // Of term 3, behind entry 2 of term 2.
    Term accepted_in;
  };
  const Case cases[] = {
      {"a heartbeat", {.type = Message::Type::kHeartbeat}, Term(2)},
      {"an append that is refused", {.type = Message::Type::kAppend, .log_term = Term(3), .index = Index(2)}, Term(2)},
      {"one that ends before it", {.type = Message::Type::kAppend, .log_term = Term(1), .index = Index(1)}, Term(2)},
      {"one that goes on with the older term",
       {.type = Message::Type::kAppend, .log_term = Term(2), .index = Index(2), .entries = {old}},
       Term(3)},
  };
  for (const Case& c : cases) {
    Found({On(1), On(2), On(3)});
    Driver& driver = *nodes_[2].driver;
    const auto hear = [&](std::uint32_t from, Term term, Message message) {
      message.from = On(from);
      message.to = On(2);
      message.term = term;
      driver.Receive(NodeId(from), std::vector{Packet{kGroup, std::move(message)}});
    };
    hear(1, Term(2), {.type = Message::Type::kAppend, .log_term = Term(1), .index = Index(1), .entries = {old}});
    hear(3, Term(3), c.next);
    const Actions actions = *driver.Run();
    ASSERT_EQ(actions.writes.size(), 1U) << c.label;
    EXPECT_EQ(actions.writes[0].state.term, Term(3)) << c.label;
    EXPECT_EQ(actions.writes[0].accepted_in, c.accepted_in) << c.label;
  }
}

}  // namespace
}  // namespace raft::driver_testing
