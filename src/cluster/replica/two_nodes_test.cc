// Of two nodes one votes alone, and its answers wait for the other.
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

class TwoNodes : public ReplicasTest {
 protected:
  void SetUp() override {
    ReplicasTest::SetUp();
    if (HasFatalFailure()) return;
    rig_.emplace(2, 1, [] { return MakeCore(); });
    rig().Found(kBox, {1});
    rig().Found(kQueue, {1});
    for (const PartitionId partition : {kBox, kQueue}) PutNow(rig(), partition, "first", "x");
    EXPECT_FALSE(first().LacksSecondCopy()) << "a node without another one misses nobody";
    for (const PartitionId partition : {kBox, kQueue}) LetJoin(rig(), partition, 2);
    first().SetServes(true);
    AwaitBoth();
  }
  void AwaitBoth() {
    for (int step = 0; step < 5; ++step) rig().Step();
    ASSERT_TRUE(rig().RunUntil([&] { return !first().LacksSecondCopy(); }));
  }
  int StepsUntilDone(const OutcomePtr& put) {
    int steps = 0;
    for (; steps < 100 && !put->IsDone(); ++steps) rig().Step();
    return steps;
  }
  ClusterRig& rig() { return *rig_; }
  Replicas& first() { return *rig().at(1).replicas; }

  std::optional<ClusterRig> rig_;
};

// A mailbox takes no name twice, and would drop the new mail.
TEST_F(ReplicasTest, TheOnlyVoterOfAQueueGivesNoIndexAgainThatRotHasTakenFromItsEnd) {
  ClusterRig rig = Make(2);
  for (const PartitionId partition : {kBox, kQueue}) rig.Found(partition, {1});
  PutNow(rig, kBox, "first", "x");
  std::vector<Index> lost;
  for (int n = 0; n < 3; ++n) lost.push_back(PutNow(rig, kQueue, "rots", MailText(1, 20'000)));
  for (int n = 0; n < 3; ++n) PutNow(rig, kBox, "behind", MailText(2, 20'000));
  for (const Index index : lost) rig.Rot(1, rig.at(1).keeper->states[kQueue].kept.at(index).body.extents.front(), 10);
  rig.CutPower(1);
  rig.ForgetStates();
  rig.Start(1);
  const Index next = PutNow(rig, kQueue, "new", "x");
  EXPECT_GT(next, lost.back());
  LetJoin(rig, kQueue, 2);
  EXPECT_EQ(rig.Read(2, kQueue, next).value_or(""), "x");
}

TEST_F(TwoNodes, TheAnswerWaitsForBothDisks) {
  rig().at(2).device->HoldSyncs(true);
  const OutcomePtr put = rig().Put(1, kBox, "held", "x");
  for (int step = 0; step < 15; ++step) rig().Step();
  EXPECT_FALSE(put->IsDone());
  rig().at(2).device->HoldSyncs(false);
  EXPECT_LE(StepsUntilDone(put), 2);
  EXPECT_TRUE(put->IsGood());
  EXPECT_EQ(put->copies, 2u);
  EXPECT_FALSE(first().LacksSecondCopy());
}

TEST_F(TwoNodes, AfterTwoSecondsWithoutTheSecondMailGoesOnWithAnAlarmUntilThatHasAll) {
  rig().at(2).device->HoldSyncs(true);
  const OutcomePtr put = rig().Put(1, kBox, "waits", "x");
  EXPECT_NEAR(StepsUntilDone(put), 20, 1);
  EXPECT_TRUE(put->IsGood());
  EXPECT_TRUE(first().LacksSecondCopy());
  const OutcomePtr next = rig().Put(1, kQueue, "does not wait", "x");
  EXPECT_LE(StepsUntilDone(next), 1);
  EXPECT_TRUE(next->IsGood());
  for (int step = 0; step < 30; ++step) rig().Step();
  EXPECT_TRUE(first().LacksSecondCopy());

  rig().at(2).device->HoldSyncs(false);
  AwaitBoth();
  EXPECT_EQ(rig().at(2).log->replicas().Of(kQueue)->next, rig().at(1).log->replicas().Of(kQueue)->next);
  rig().at(2).device->HoldSyncs(true);
  EXPECT_GT(StepsUntilDone(rig().Put(1, kBox, "waits again", "x")), 15);
  rig().at(2).device->HoldSyncs(false);
}

TEST_F(TwoNodes, WithTwoCopiesAtLeastMailIsRefusedMeanwhileAndOtherChangesGoOn) {
  first().SetCopiesMin(2);
  const Index kept = PutNow(rig(), kBox, "kept", "x");
  rig().CutPower(2);
  const OutcomePtr under_way = rig().Put(1, kBox, "under way", "x");
  StepsUntilDone(under_way);
  EXPECT_FALSE(under_way->IsGood());
  EXPECT_TRUE(first().LacksSecondCopy());
  EXPECT_EQ(first().Admit().error().code(), base::Errc::kBusy);
  const std::size_t mails = rig().at(1).keeper->states[kBox].kept.size();
  const OutcomePtr refused = rig().Put(1, kBox, "refused", "x");
  StepsUntilDone(refused);
  EXPECT_FALSE(refused->IsGood());
  EXPECT_EQ(rig().at(1).keeper->states[kBox].kept.size(), mails);
  RemoveNow(rig(), kept);

  rig().Start(2);
  AwaitBoth();
  EXPECT_TRUE(first().Admit().has_value());
  PutNow(rig(), kBox, "taken again", "x");
}

// Both learners get their votes while their disks take nothing.
class ThirdNode : public TwoNodes {
 protected:
  void SetUp() override {
    ReplicasTest::SetUp();
    if (HasFatalFailure()) return;
    rig_.emplace(3, 1, [] { return MakeCore(); });
    rig().Found(kBox, {1});
    PutNow(rig(), kBox, "first", "x");
    for (const std::uint32_t node : {2u, 3u}) LetJoin(rig(), kBox, node);
    AwaitBoth();
    HoldLearners(true);
    before_ = rig().Put(1, kBox, "before the change", "x");
    rig().Step();
    tasks_.emplace(rig().executor(), "change");
    constexpr auto kVoter = raft::MemberChange::Kind::kVoter;
    tasks_->Spawn(rig().Change(1, kBox, {{kVoter, {raft::NodeId(2), 1}}, {kVoter, {raft::NodeId(3), 1}}}, &changed_));
    ASSERT_TRUE(rig().RunUntil([&] { return first().MembersOf(kBox).IsJoint(); }));
  }
  void TearDown() override {
    if (!tasks_) return;
    HoldLearners(false);
    rig().Run(tasks_->Stop());
  }
  void HoldLearners(bool holds) {
    for (const std::uint32_t node : {2u, 3u}) rig().at(node).device->HoldSyncs(holds);
  }

  OutcomePtr before_;
  std::optional<base::Result<>> changed_;
  std::optional<async::TaskGroup> tasks_;
};

TEST_F(ThirdNode, WhatWasCommittedAloneStillWaitsForASecondDisk) {
  for (int step = 0; step < 15; ++step) rig().Step();
  EXPECT_FALSE(before_->IsDone());
  HoldLearners(false);
  StepsUntilDone(before_);
  EXPECT_TRUE(before_->IsGood());
  EXPECT_GE(before_->copies, 2u);
}

TEST_F(ThirdNode, TheWaitEndsAfterTwoSecondsWithTheAlarm) {
  EXPECT_NEAR(StepsUntilDone(before_), 20, 2);
  EXPECT_TRUE(first().LacksSecondCopy());
  HoldLearners(false);
  EXPECT_TRUE(rig().RunUntil([&] { return !first().LacksSecondCopy(); }));
}

}  // namespace
}  // namespace cluster::replica
