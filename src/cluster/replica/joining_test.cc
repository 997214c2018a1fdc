// New members of a group get all that it has.
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

TEST_F(ReplicasTest, GrowsFromOneNodeToThree) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1});
  const std::string mail = MailText(3, kLarge);
  const Index index = PutNow(rig, kBox, "first", mail);
  LetJoin(rig, kBox, 2);
  LetJoin(rig, kBox, 3);
  std::optional<base::Result<>> voters;
  async::TaskGroup tasks(rig.executor(), "change");
  ASSERT_TRUE(rig.RunUntil([&] {
    // Until the engine, too, has seen that they are in step.
    if (!voters || !voters->has_value()) {
      voters.reset();
      tasks.Spawn(rig.Change(1, kBox,
                             {{raft::MemberChange::Kind::kVoter, {raft::NodeId(2), 1}},
                              {raft::MemberChange::Kind::kVoter, {raft::NodeId(3), 1}}},
                             &voters));
      for (int step = 0; step < 10 && !voters; ++step) rig.Step();
    }
    const raft::Members members = rig.at(2).replicas->MembersOf(kBox);
    return voters && voters->has_value() && members.voters.size() == 3 && !members.IsJoint();
  }));
  rig.Run(tasks.Stop());
  rig.CutPower(1);
  PutNow(rig, kBox, "second", "x");
  ExpectMail(rig, 2, index, mail);
  ExpectMail(rig, 3, index, mail);
}

TEST_F(ReplicasTest, GivesANewMemberTheStateThatLiesBeforeTheLog) {
  ClusterRig rig = Make(2);
  rig.Found(kBox, {1});
  std::map<Index, std::string> mails;
  for (const std::size_t bytes : {std::size_t{0}, std::size_t{3'000}, std::size_t{262'144}, kLarge}) {
    const std::string mail = MailText(bytes, bytes);
    mails[PutNow(rig, kBox, std::to_string(bytes), mail)] = mail;
  }
  const base::Result<> taken = rig.Run(rig.at(1).log->SnapshotNow(kBox));
  ASSERT_TRUE(taken.has_value()) << taken.error().message();
  // Given up behind the state that the new member gets.
  const Index gone = std::prev(mails.end())->first;
  const OutcomePtr removed = rig.Remove(1, kBox, gone);
  ASSERT_TRUE(rig.RunUntil([&] { return removed->IsGood(); }));
  mails.erase(gone);
  const std::string late = MailText(9, 5'000);
  mails[PutNow(rig, kBox, "late", late)] = late;

  LetJoin(rig, kBox, 2);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (const auto& [index, mail] : mails) ExpectMail(rig, 2, index, mail);
  // As it lies on its disk, too.
  rig.CutPower(2);
  rig.Start(2);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (const auto& [index, mail] : mails) ExpectMail(rig, 2, index, mail);
}

TEST_F(ReplicasTest, MailsForANewMemberAreReadManyAtATime) {
  for (const bool is_in_snapshot : {false, true}) {
    SCOPED_TRACE(is_in_snapshot);
    ClusterRig rig = Make(2);
    rig.Found(kBox, {1});
    std::map<Index, std::string> mails;
    for (std::size_t i = 0; i < 40; ++i) mails[PutNow(rig, kBox, "mail", MailText(i, 70'000))] = MailText(i, 70'000);
    if (is_in_snapshot) ASSERT_TRUE(rig.Run(rig.at(1).log->SnapshotNow(kBox)).has_value());
    rig.CutPower(1);
    rig.Start(1);
    rig.AwaitLeader(kBox);
    // The first two reads may be of the snapshot's piece: once to send it, and once to find the requested mails.
    mffs::SimDevice& disk = *rig.at(1).device;
    disk.Plant({.kind = mffs::PlantedFault::Kind::kHang,
                .on = mffs::SimOperation::kRead,
                .skip = 2,
                .times = mffs::PlantedFault::kAlways});

    const raft::MemberId learner{raft::NodeId(2), 1};
    ASSERT_TRUE(rig.Run(rig.at(2).replicas->Join(kBox, learner)).has_value());
    std::optional<base::Result<>> changed;
    async::TaskGroup tasks(rig.executor(), "change");
    tasks.Spawn(rig.Change(1, kBox, {{raft::MemberChange::Kind::kLearner, learner}}, &changed));
    EXPECT_TRUE(rig.RunUntil([&] { return disk.hanging() >= 4; })) << disk.hanging();
    disk.Unhang();
    EXPECT_TRUE(rig.RunUntil([&] { return changed && rig.at(2).keeper->states[kBox].kept.size() == mails.size(); }));
    rig.Run(tasks.Stop());
    for (const auto& [index, mail] : mails) ExpectMail(rig, 2, index, mail);
  }
}

TEST_F(ReplicasTest, ANewMemberIsBehindUntilItHasAllAndALateSnapshotDoesNotCutItOff) {
  ClusterRig rig = Make(2);
  rig.Found(kBox, {1});
  const std::string mail = MailText(1, kLarge);
  const Index first = PutNow(rig, kBox, "first", mail);
  ASSERT_TRUE(rig.Run(rig.at(1).log->SnapshotNow(kBox)).has_value());
  const Index second = PutNow(rig, kBox, "second", "x");
  const raft::MemberId learner{raft::NodeId(2), 1};
  ASSERT_TRUE(rig.Run(rig.at(2).replicas->Join(kBox, learner)).has_value());
  // Its disk is so slow that it would ask for the state again and again.
  rig.at(2).device->HoldSyncs(true);
  std::optional<base::Result<>> changed;
  async::TaskGroup tasks(rig.executor(), "change");
  tasks.Spawn(rig.Change(1, kBox, {{raft::MemberChange::Kind::kLearner, learner}}, &changed));
  for (int step = 0; step < 70; ++step) {
    rig.Step();
    EXPECT_NE(rig.at(1).replicas->HealthOf(kBox, learner), Health::kInStep);
    if (step == 10) rig.TakeSnapshot(1, kBox);
  }
  rig.at(2).device->HoldSyncs(false);
  rig.Run(tasks.Stop());
  ASSERT_TRUE(rig.RunUntil([&] { return rig.at(1).replicas->HealthOf(kBox, learner) == Health::kInStep; }));
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  ExpectMail(rig, 2, first, mail);
  ExpectMail(rig, 2, second, "x");
}

TEST_F(ReplicasTest, TheLastMemberGoesOnAloneBehindAGapAndOthersJoinIt) {
  constexpr std::uint64_t kGap = 1u << 20;
  ClusterRig rig = Make(4);
  rig.Found(kBox, {1, 2, 3});
  const std::string mail = MailText(1, kLarge);
  const Index before = PutNow(rig, kBox, "before", mail);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  rig.CutPower(2);
  rig.CutPower(3);
  const base::Result<> alone = rig.Run(rig.at(1).replicas->GoOnAlone(kBox, kGap));
  ASSERT_TRUE(alone.has_value()) << alone.error().message();
  rig.CutPower(1);
  rig.Start(1);
  const Index after = PutNow(rig, kBox, "after", "x");
  EXPECT_GT(after.value(), before.value() + kGap);
  LetJoin(rig, kBox, 4);
  for (const std::uint32_t node : {1u, 4u}) {
    ExpectMail(rig, node, before, mail);
    ExpectMail(rig, node, after, "x");
  }
}

}  // namespace
}  // namespace cluster::replica
