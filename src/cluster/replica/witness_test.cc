// A full voter that is behind still makes a quorum for everything but new mail.
#include <map>

#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

class FullVoter : public ReplicasTest {
 protected:
  static constexpr PartitionId kBallast{2};

  void Begin() {
    rig_.emplace(3, 1, [] { return MakeCore(); });
    for (const std::uint32_t node : {1u, 2u, 3u}) rig().SetPacks(node, Packs::kWhenWritten);
    rig().Found(kBox, {1, 2, 3});
    old_ = PutNow(rig(), kBox, "on all", "x");
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
    leader_ = rig().AwaitLeader(kBox);
    other_ = leader_ % 3 + 1;
    full_ = other_ % 3 + 1;
    rig().Found(kBallast, {full_});
    rig().AwaitLeader(kBallast);
    while (Succeeds(rig().Put(full_, kBallast, "ballast", std::string(kLarge, 'b')))) {
    }
    for (int n = 0; n < 5; ++n) missed_ = PutNow(rig(), kBox, "missed", mail_);
    Pass(4);
    ASSERT_LT(LogOf(full_).next, missed_);
  }
  void MakeRoom() {
    rig().AwaitLeader(kBallast);
    for (const auto& [index, mail] : std::map(rig().at(full_).keeper->states[kBallast].kept)) {
      rig().Remove(full_, kBallast, index);
    }
  }
  bool Succeeds(const OutcomePtr& outcome) {
    return rig().RunUntil([&] { return outcome->IsDone(); }) && outcome->IsGood();
  }
  void ExpectNoLeader() {
    for (int step = 0; step < 150; ++step) {
      rig().Step();
      ASSERT_EQ(rig().LeaderOf(kBox), 0u);
    }
  }
  void ExpectCaughtUp() {
    const raft::MemberId member{raft::NodeId(full_), 1};
    ASSERT_TRUE(rig().RunUntil([&] {
      const std::uint32_t leader = rig().LeaderOf(kBox);
      return leader != 0 && rig().AreEqual(kBox) &&
             rig().at(leader).replicas->HealthOf(kBox, member) == Health::kInStep;
    }));
    ExpectMail(rig(), full_, missed_, mail_);
    EXPECT_FALSE(rig().Read(full_, kBox, old_).has_value());
  }
  void Pass(int steps) {
    for (int step = 0; step < steps; ++step) rig().Step();
  }
  const replog::Partition& LogOf(std::uint32_t node) { return *rig().at(node).log->replicas().Of(kBox); }
  ClusterRig& rig() { return *rig_; }

  const std::string mail_ = MailText(1, kLarge);
  std::optional<ClusterRig> rig_;
  Index old_;
  Index missed_;
  std::uint32_t leader_ = 0;
  std::uint32_t other_ = 0;
  std::uint32_t full_ = 0;
};

TEST_F(FullVoter, LetsANewLeaderReadAndDeleteAndCatchesUpWhenItHasRoom) {
  for (const bool needs_snapshot : {false, true}) {
    SCOPED_TRACE(needs_snapshot);
    ASSERT_NO_FATAL_FAILURE(Begin());
    Pass(50);  // Until then the full voter counts as in step, and snapshots wait for it.
    if (needs_snapshot) OutrunAbsent(rig());
    ASSERT_TRUE(rig().RunUntil([&] { return (LogOf(other_).in_force.reached > missed_) == needs_snapshot; }));
    rig().CutPower(leader_);
    ASSERT_TRUE(rig().RunUntil([&] { return rig().LeaderOf(kBox) == other_; }));
    const Lead lead = rig().at(other_).replicas->LeadOf(kBox);
    RemoveNow(rig(), old_);
    EXPECT_FALSE(Succeeds(rig().Put(other_, kBox, "new", "x")));
    Pass(350);
    ASSERT_EQ(rig().at(other_).replicas->LeadOf(kBox), lead);
    EXPECT_TRUE(rig().Run(rig().at(other_).replicas->Confirm(kBox)).has_value());
    MakeRoom();
    ExpectCaughtUp();
    PutNow(rig(), kBox, "new", "x");
  }
}

TEST_F(FullVoter, CatchesUpWithoutRoomOnceTheMailThatItLacksIsDeleted) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  for (const auto& [index, mail] : std::map(rig().at(leader_).keeper->states[kBox].kept)) RemoveNow(rig(), index);
  EXPECT_TRUE(rig().RunUntil([&] { return LogOf(full_).applied == LogOf(leader_).applied; }));
}

TEST_F(FullVoter, CatchesUpWithoutRoomOnceASmallMailThatItLacksIsDeleted) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  for (int n = 0; n < 20; ++n) PutNow(rig(), kBox, "small", MailText(n, 200'000));
  for (const auto& [index, mail] : std::map(rig().at(leader_).keeper->states[kBox].kept)) RemoveNow(rig(), index);
  Pass(200);
  EXPECT_TRUE(rig().RunUntil([&] { return LogOf(full_).applied == LogOf(leader_).applied; }));
}

TEST_F(FullVoter, IsBehindWhileItAnswersAndSilentOnceItsReplicaIsGone) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  const auto health = [&] { return rig().at(leader_).replicas->HealthOf(kBox, {raft::NodeId(full_), 1}); };
  Pass(600);
  ASSERT_EQ(health(), Health::kBehind);
  while (!rig().Run(rig().at(full_).replicas->Leave(kBox, base::WallTime(std::chrono::seconds(1))))) rig().Step();
  Pass(220);
  EXPECT_EQ(health(), Health::kSilent);
}

TEST_F(FullVoter, CountsWhatItWitnessesAsProgress) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  RemoveNow(rig(), old_);
  const Progress before = rig().at(full_).replicas->progress();
  RemoveNow(rig(), missed_);
  EXPECT_GT(rig().at(full_).replicas->progress().lasting, before.lasting);
}

TEST_F(FullVoter, YieldsAsCoordinatorWhileItIsAWitnessOfTheSiteQueue) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().Found(kQueue, {1, 2, 3});
  ASSERT_TRUE(rig().RunUntil([&] {
    rig().at(rig().AwaitLeader(kQueue)).replicas->HandOver(kQueue, raft::NodeId(leader_));
    return rig().LeaderOf(kQueue) == leader_;
  }));
  const Index queued = PutNow(rig(), kQueue, "queued", mail_);
  rig().CutPower(other_);
  EXPECT_FALSE(rig().at(full_).replicas->LacksRoomAlone(kBox));
  ASSERT_TRUE(Succeeds(rig().Remove(leader_, kQueue, queued)));
  EXPECT_TRUE(rig().at(full_).replicas->LacksRoomAlone(kBox));
}

TEST_F(FullVoter, LetsNoMailBeAcknowledgedThatWasBeingStoredWhenTheOtherVoterFailed) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().Throttle(leader_, other_, 0);
  const OutcomePtr put = rig().Put(leader_, kBox, "on one disk", "x");
  Pass(1);
  ASSERT_GT(LogOf(leader_).next, missed_.Next());
  rig().CutPower(other_);
  EXPECT_FALSE(rig().at(leader_).replicas->DependsOnWitness(kBox));
  EXPECT_TRUE(Succeeds(rig().Remove(leader_, kBox, old_)));
  EXPECT_FALSE(Succeeds(put));
  EXPECT_TRUE(rig().at(leader_).replicas->DependsOnWitness(kBox));
  rig().Start(other_);
  ASSERT_TRUE(rig().RunUntil([&] { return !rig().at(leader_).replicas->DependsOnWitness(kBox); }));
  EXPECT_EQ(LogOf(other_).next, LogOf(leader_).next);
}

TEST_F(FullVoter, StillCountsAsNeededAtALeaderThatHasLostItsQuorum) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  RemoveNow(rig(), old_);
  rig().CutPower(full_);
  ASSERT_TRUE(rig().RunUntil([&] { return rig().LeaderOf(kBox) == 0; }));
  EXPECT_TRUE(rig().at(leader_).replicas->DependsOnWitness(kBox));
}

TEST_F(FullVoter, LetsANewLeaderCommitMailWhoseFateItHasNotHeard) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  // The follower hears of the commit only with the next heartbeat.
  ASSERT_TRUE(Succeeds(rig().Put(leader_, kBox, "last", mail_)));
  ASSERT_LE(LogOf(other_).applied, missed_);
  rig().CutPower(leader_);
  ASSERT_TRUE(rig().RunUntil([&] { return rig().LeaderOf(kBox) == other_; }));
  RemoveNow(rig(), old_);
  ExpectMail(rig(), other_, missed_.Next(), mail_);
}

TEST_F(FullVoter, IsNoWitnessOnceTheOtherVoterIsBack) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  RemoveNow(rig(), old_);
  rig().Start(other_);
  ASSERT_TRUE(rig().RunUntil([&] { return LogOf(other_).applied == LogOf(leader_).applied; }));
  rig().Throttle(leader_, other_, 0);
  const OutcomePtr removed = rig().Remove(leader_, kBox, missed_);
  Pass(40);
  EXPECT_FALSE(removed->IsGood());
}

TEST_F(FullVoter, ElectsNobodyWhoLacksWhatItHasWitnessedEvenAfterARestart) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  RemoveNow(rig(), old_);
  for (const std::uint32_t node : {full_, leader_}) rig().CutPower(node);
  for (const std::uint32_t node : {full_, other_}) rig().Start(node);
  MakeRoom();
  ExpectNoLeader();
  rig().Start(leader_);
  ExpectCaughtUp();
}

// The witness has caught up with the other voter, which would therefore vote for it.
TEST_F(FullVoter, IsNotElectedWhileItLacksWhatItHasWitnessed) {
  ASSERT_NO_FATAL_FAILURE(Begin());
  rig().CutPower(other_);
  for (int n = 0; n < 60; ++n) PutNow(rig(), kBox, std::string(50'000, 'n'), "");
  rig().Throttle(leader_, full_, 0);
  MakeRoom();
  ASSERT_TRUE(rig().RunUntil([&] {
    rig().Throttle(leader_, full_, 200'000);
    return LogOf(full_).next > missed_;
  }));
  const Index witnessed = LogOf(leader_).applied;
  rig().CutPower(leader_);
  ASSERT_LT(LogOf(full_).next, witnessed);
  rig().Start(other_);
  ExpectNoLeader();
}

}  // namespace
}  // namespace cluster::replica
