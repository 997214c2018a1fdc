// A member that has missed much, or lost it, catches up by itself.
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

// --- A member that was away for long ---

TEST_F(ReplicasTest, AMemberThatIsAwayDoesNotFillTheVolumesOfTheOthers) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t away = leader % 3 + 1;
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  rig.CutPower(away);
  // One that waits for the member, which has gone just now, must not hold the others up.
  PutNow(rig, kBox, "first", "x");
  rig.TakeSnapshot(leader, kBox);
  for (int n = 0; n < 40; ++n) RemoveNow(rig, PutNow(rig, kBox, "brief", kBrief));
  for (const std::uint32_t node : {leader, away % 3 + 1}) EXPECT_LT(LiveBytes(rig, node), 8 * kBrief.size());
}

// The engine has as many packets on their way to it as it may, and offers only entries far behind what it has.
TEST_F(ReplicasTest, AMemberThatWasAwayForAMomentCatchesUpThoughMailNeverPauses) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t away = rig.AwaitLeader(kBox) % 3 + 1;
  PutNow(rig, kBox, "on all", "x");
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  rig.CutPower(away);
  Index missed;
  for (int n = 0; n < 100; ++n) missed = PutNow(rig, kBox, "missed", "x");
  rig.Start(away);
  for (int n = 0; rig.at(away).keeper->states[kBox].reached < missed; ++n) {
    ASSERT_LT(n, 50);
    PutNow(rig, kBox, "meanwhile", "x");
  }
}

// A group of three with mail of all kinds, of which a follower misses more than the others keep.
class Absence : public ReplicasTest {
 protected:
  void Begin(std::uint64_t seed) {
    rig_.emplace(3, seed, [] { return MakeCore(); });
    rig().Found(kBox, {1, 2, 3});
    mails_.clear();
    const std::vector<Index> in_snapshot = PutEach();
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
    leader_ = rig().AwaitLeader(kBox);
    away_ = leader_ % 3 + 1;
    rig().TakeSnapshot(away_, kBox);
    ASSERT_TRUE(rig().RunUntil([&] { return LogOf(away_).in_force.reached >= in_snapshot.back(); }));
    const std::vector<Index> in_log = PutEach();
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
    rig().CutPower(away_);
    for (const Index gone : {in_snapshot[0], in_snapshot[1], in_log[0], in_log[1]}) {
      RemoveNow(rig(), gone);
      mails_.erase(gone);
    }
    PutEach();
    OutrunAbsent(rig());
  }
  // Two small ones and two large ones, in turns.
  std::vector<Index> PutEach() {
    std::vector<Index> indexes;
    for (const std::size_t bytes : {std::size_t{60'000}, kLarge, std::size_t{70'000}, kLarge}) {
      const std::string mail = MailText(mails_.size() + bytes, bytes);
      mails_[indexes.emplace_back(PutNow(rig(), kBox, "kept", mail))] = mail;
    }
    return indexes;
  }
  void ExpectAllAndNoMore() {
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox) && HasMembers(); }));
    EXPECT_EQ(rig().at(away_).keeper->states[kBox].kept.size(), mails_.size());
    for (const auto& [index, mail] : mails_) ExpectMail(rig(), away_, index, mail);
    ASSERT_TRUE(rig().RunUntil([&] {
      rig().TakeSnapshot(away_, kBox);
      return LogOf(away_).in_force.reached == LogOf(away_).applied;
    }));
    std::uint64_t bytes = 0;
    for (const auto& [index, mail] : mails_) bytes += mail.size();
    EXPECT_LT(LiveBytes(rig(), away_), bytes + 50'000) << "mail that is gone keeps its room";
  }
  bool HasMembers() { return !rig().at(away_).replicas->MembersOf(kBox).voters.empty(); }
  const replog::Partition& LogOf(std::uint32_t node) { return *rig().at(node).log->replicas().Of(kBox); }
  ClusterRig& rig() { return *rig_; }

  std::optional<ClusterRig> rig_;
  std::map<Index, std::string> mails_;
  std::uint32_t leader_ = 0;
  std::uint32_t away_ = 0;
};

TEST_F(Absence, TheMemberGetsTheStateWithOnlyTheMailsThatItLacks) {
  Begin(1);
  rig().Start(away_);
  const raft::MemberId member = rig().at(away_).replicas->SelfOf(kBox);
  ExpectAllAndNoMore();
  EXPECT_EQ(rig().at(away_).replicas->SelfOf(kBox), member);
  EXPECT_LT(rig().at(away_).volume->Status().bytes_written, 4 * kLarge) << "it lacked two large mails of four";
  rig().CutPower(away_);
  rig().Start(away_);
  ExpectAllAndNoMore();
}

async::Task<void> TrySnapshot(replog::Log* log, std::string* refusal) {
  const base::Result<> taken = co_await log->SnapshotNow(kBox);
  *refusal = taken ? "none" : taken.error().message();
}

// A damaged record may ask for one at any time. It would have half of the mails.
TEST_F(Absence, NoSnapshotIsBegunWhileTheStateIsLoaded) {
  Begin(1);
  rig().Start(away_);
  std::string refusal;
  rig().at(away_).keeper->while_loading = std::bind_front(TrySnapshot, rig().at(away_).log.get(), &refusal);
  ExpectAllAndNoMore();
  EXPECT_EQ(refusal, "its state is coming from another node");
}

TEST_F(Absence, TheMemberCatchesUpAndMakesAMajorityWhenAnotherOneHasDied) {
  Begin(2);
  rig().CutPower(away_ % 3 + 1);
  rig().Start(away_);
  mails_[PutNow(rig(), kBox, "after", "x")] = "x";
  rig().Start(away_ % 3 + 1);
  ExpectAllAndNoMore();
}

TEST_F(Absence, TheMemberCatchesUpWhereverItsPowerIsCut) {
  Begin(3);
  // Each try begins with what the one before it has left.
  for (std::uint64_t operations = 0;; ++operations) {
    SCOPED_TRACE(operations);
    ASSERT_LT(operations, 200u);
    rig().Start(away_);
    rig().at(away_).device->CutPowerAfter(operations);
    const auto is_cut = [&] { return rig().at(away_).device->PowerWasCut(); };
    ASSERT_TRUE(rig().RunUntil([&] { return is_cut() || (rig().AreEqual(kBox) && HasMembers()); }));
    const bool has_all = !is_cut();
    rig().CutPower(away_);
    if (has_all) break;
  }
  rig().Start(away_);
  ExpectAllAndNoMore();
}

class AbsenceWithStateAlone : public Absence {
 protected:
  // The leader dies when the member has the state. The entries behind it may have come in the same moment.
  void BeginUpToTheState(std::uint64_t seed) {
    rig_.emplace(3, seed, [] { return MakeCore(); });
    rig().Found(kBox, {1, 2, 3});
    leader_ = rig().AwaitLeader(kBox);
    away_ = leader_ % 3 + 1;
    const std::uint32_t third = away_ % 3 + 1;
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
    rig().CutPower(third);
    without_the_mail_ = *rig().at(third).image;
    PutNow(rig(), kBox, "on two", "x");
    rig().CutPower(away_);
    rig().Start(third);
    OutrunAbsent(rig());
    // The point that the leader offers lies behind its snapshot.
    PutNow(rig(), kBox, "behind the state", "x");
    std::optional<base::Result<>> changed;
    async::TaskGroup tasks(rig().executor(), "change");
    const raft::MemberId guest{raft::NodeId(third), 9};
    tasks.Spawn(rig().Change(leader_, kBox, {{raft::MemberChange::Kind::kLearner, guest}}, &changed));
    ASSERT_TRUE(rig().RunUntil([&] { return changed.has_value(); }));
    rig().Run(tasks.Stop());
    const Index state = LogOf(leader_).in_force.reached;
    for (std::uint64_t operations = 0; !rig().at(away_).is_up() || LogOf(away_).in_force.reached < state;
         ++operations) {
      ASSERT_LT(operations, 200u);
      if (!rig().at(away_).is_up()) rig().Start(away_);
      rig().at(away_).device->CutPowerAfter(operations);
      ASSERT_TRUE(rig().RunUntil([&] { return rig().at(away_).device->PowerWasCut(); }));
      rig().CutPower(away_);
      rig().Start(away_);
    }
    rig().CutPower(leader_);
  }

  std::optional<mffs::SimImage> without_the_mail_;  // Of the third node.
};

// It has the state and not the entries behind it, so its engine knows nothing of its log.
TEST_F(AbsenceWithStateAlone, TheMemberVotesForNobodyWhoLacksWhatItHadAcknowledged) {
  for (std::uint64_t seed = 4; seed == 4 || HasMembers(); ++seed) {
    ASSERT_LT(seed, 12u);
    ASSERT_NO_FATAL_FAILURE(BeginUpToTheState(seed));
  }
  const std::uint32_t third = away_ % 3 + 1;
  rig().CutPower(third);
  rig().at(third).image = without_the_mail_;
  rig().Start(third);
  for (int step = 0; step < 100; ++step) {
    rig().Step();
    ASSERT_EQ(rig().at(third).replicas->LeadOf(kBox).leader, raft::MemberId());
  }
}

// --- A volume that was set back ---

TEST_F(ReplicasTest, AMemberThatHasForgottenWhatItAcknowledgedBecomesAnotherOne) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t node = leader % 3 + 1;
  const Index first = PutNow(rig, kBox, "first", "x");
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  rig.CutPower(node);
  const mffs::SimImage older = *rig.at(node).image;
  rig.Start(node);
  const raft::MemberId before = rig.at(node).replicas->SelfOf(kBox);
  const Index second = PutNow(rig, kBox, "second", "y");
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  const Progress reached = rig.at(node).replicas->progress();
  rig.CutPower(node);
  rig.Start(node);
  EXPECT_GE(rig.at(node).replicas->progress().found, reached.lasting);

  rig.CutPower(node);
  rig.at(node).image = older;
  rig.Start(node);
  EXPECT_LT(rig.at(node).replicas->progress().found, reached.lasting);
  // Nobody has told it: it hears it from the leader.
  ASSERT_TRUE(rig.RunUntil([&] { return rig.at(node).replicas->SelfOf(kBox) != before; }));
  const raft::MemberId after = rig.at(node).replicas->SelfOf(kBox);
  ASSERT_EQ(after.node, before.node);
  std::optional<base::Result<>> changed;
  async::TaskGroup tasks(rig.executor(), "change");
  tasks.Spawn(rig.Change(leader, kBox, {{raft::MemberChange::Kind::kLearner, after}}, &changed));
  ASSERT_TRUE(rig.RunUntil([&] { return changed.has_value() && rig.AreEqual(kBox); }));
  rig.Run(tasks.Stop());
  ExpectMail(rig, node, first, "x");
  ExpectMail(rig, node, second, "y");
}

}  // namespace
}  // namespace cluster::replica
