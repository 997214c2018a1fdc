// Replicated partitions on whole members: what is answered is on most disks, and stays whoever dies.
#include "cluster/replica/replicas.h"

#include <cstdlib>
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "cluster/replica/replica_rig.h"
#include "raft/engine_testing.h"

namespace cluster::replica {
namespace {

using replog::Index;
using replog::PartitionId;

constexpr PartitionId kBox{1};
constexpr PartitionId kQueue{replog::kFirstQueuePartition};
constexpr std::size_t kLarge = 700'000;  // In parts.
constexpr std::size_t kLargestSmall = replog::BodyWriter::kPartBytes;

class ReplicasTest : public raft::WithEngine {
 protected:
  static ClusterRig Make(std::uint32_t nodes, std::uint64_t seed = 1) {
    return {nodes, seed, [] { return MakeCore(); }};
  }
  // Puts a mail, and waits until it is answered.
  static Index PutNow(ClusterRig& rig, PartitionId partition, const std::string& name, const std::string& mail) {
    OutcomePtr put;
    // A lead may end just now: then the client tries again.
    const bool is_done = rig.RunUntil([&] {
      if (put == nullptr || (put->IsDone() && !put->IsGood())) {
        const std::uint32_t leader = rig.LeaderOf(partition);
        if (leader != 0) put = rig.Put(leader, partition, name, mail);
      }
      return put != nullptr && put->IsGood();
    });
    EXPECT_TRUE(is_done) << name << " was not taken";
    return is_done ? (**put->result).index : Index();
  }
  static void ExpectMail(ClusterRig& rig, std::uint32_t node, Index index, const std::string& mail) {
    const auto read = rig.Read(node, kBox, index);
    ASSERT_TRUE(read.has_value()) << "node " << node << ", entry " << index.value() << ": " << read.error().message();
    EXPECT_TRUE(*read == mail) << "node " << node << " has other bytes in entry " << index.value();
  }
  static void RemoveNow(ClusterRig& rig, Index index) {
    const OutcomePtr removed = rig.Remove(rig.AwaitLeader(kBox), kBox, index);
    ASSERT_TRUE(rig.RunUntil([&] { return removed->IsDone(); }));
    ASSERT_TRUE(removed->IsGood()) << removed->result->error().message();
  }
  // Mail comes and goes until the leader's log begins behind all that it has now.
  static void OutrunAbsent(ClusterRig& rig) {
    const replog::Partition* const log = rig.at(rig.AwaitLeader(kBox)).log->replicas().Of(kBox);
    const Index now = log->applied;
    for (int n = 0; n < 20 && log->in_force.reached <= now; ++n) RemoveNow(rig, PutNow(rig, kBox, "brief", kBrief));
    ASSERT_GT(log->in_force.reached, now);
  }
  static std::uint64_t LiveBytes(ClusterRig& rig, std::uint32_t node) {
    return rig.at(node).volume->Status().space.live_bytes;
  }

  static inline const std::string kBrief = MailText(0, kLargestSmall);
};

TEST_F(ReplicasTest, BringsMailOfAllSizesToAllMembers) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  std::map<Index, std::string> mails;
  for (const std::size_t bytes : {std::size_t{0}, std::size_t{1}, std::size_t{9'000}, std::size_t{262'144}, kLarge}) {
    const std::string mail = MailText(bytes, bytes);
    mails[PutNow(rig, kBox, std::to_string(bytes), mail)] = mail;
  }
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    for (const auto& [index, mail] : mails) ExpectMail(rig, node, index, mail);
  }
}

TEST_F(ReplicasTest, AnswersOnlyWhatAMajorityHasOnItsDisks) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    if (node != leader) rig.at(node).device->HoldSyncs(true);
  }
  const OutcomePtr put = rig.Put(leader, kBox, "held", MailText(1, 5'000));
  for (int step = 0; step < 5; ++step) rig.Step();
  EXPECT_FALSE(put->IsDone()) << "it was answered with one copy on a disk";
  rig.at(leader % 3 + 1).device->HoldSyncs(false);
  ASSERT_TRUE(rig.RunUntil([&] { return put->IsDone(); }));
  EXPECT_TRUE(put->IsGood());
  EXPECT_GE(put->copies, 2u);
  rig.at((leader + 1) % 3 + 1).device->HoldSyncs(false);
}

async::Task<void> Confirm(Replicas* replicas, std::optional<bool>* is_confirmed) {
  *is_confirmed = (co_await replicas->Confirm(kBox)).has_value();
}

bool IsConfirmed(ClusterRig& rig, std::uint32_t node) {
  std::optional<bool> is_confirmed;
  async::TaskGroup tasks(rig.executor(), "confirmation");
  tasks.Spawn(Confirm(rig.at(node).replicas.get(), &is_confirmed));
  CHECK(rig.RunUntil([&] { return is_confirmed.has_value(); }));
  rig.Run(tasks.Stop());
  return *is_confirmed;
}

TEST_F(ReplicasTest, ALeaderIsConfirmedOnlyWhileAMajorityFollowsIt) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  rig.CutPower(leader % 3 + 1);
  EXPECT_TRUE(IsConfirmed(rig, leader));
  rig.CutPower((leader + 1) % 3 + 1);
  ASSERT_TRUE(rig.at(leader).replicas->LeadOf(kBox).is_ours);
  EXPECT_FALSE(IsConfirmed(rig, leader));
}

TEST_F(ReplicasTest, ReplacesADeadLeaderAndLosesNothing) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::string small = MailText(1, 3'000);
  const std::string large = MailText(2, kLarge);
  const Index first = PutNow(rig, kBox, "small", small);
  const Index second = PutNow(rig, kBox, "large", large);
  const std::uint32_t dead = rig.AwaitLeader(kBox);
  rig.CutPower(dead);
  const Index third = PutNow(rig, kBox, "after", small);
  EXPECT_GT(third, second);
  rig.Start(dead);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox) && rig.at(dead).keeper->states[kBox].reached >= third; }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    ExpectMail(rig, node, first, small);
    ExpectMail(rig, node, second, large);
    ExpectMail(rig, node, third, small);
  }
}

TEST_F(ReplicasTest, BringsAFollowerThatWasAwayUpToDate) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t away = rig.AwaitLeader(kBox) % 3 + 1;
  rig.CutPower(away);
  std::map<Index, std::string> mails;
  for (std::uint64_t n = 0; n < 40; ++n) {
    const std::string mail = MailText(n, n % 10 == 0 ? kLarge : 500 * n);
    mails[PutNow(rig, kBox, std::to_string(n), mail)] = mail;
  }
  // Given up before it ever came there.
  const Index gone = mails.begin()->first;
  const OutcomePtr removed = rig.Remove(rig.AwaitLeader(kBox), kBox, gone);
  ASSERT_TRUE(rig.RunUntil([&] { return removed->IsDone(); }));
  mails.erase(gone);
  rig.Start(away);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (const auto& [index, mail] : mails) ExpectMail(rig, away, index, mail);
}

TEST_F(ReplicasTest, HandsTheLeadOver) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t heir = leader % 3 + 1;
  rig.at(leader).replicas->HandOver(kBox, raft::NodeId(heir));
  EXPECT_TRUE(rig.RunUntil([&] { return rig.LeaderOf(kBox) == heir; }));
  const OutcomePtr refused = rig.Put(leader, kBox, "late", "x");
  ASSERT_TRUE(rig.RunUntil([&] { return refused->IsDone(); }));
  ASSERT_FALSE(refused->IsGood());
  EXPECT_EQ(refused->result->error().code(), base::Errc::kBusy);
}

// An empty copy that has all when this returns.
void LetJoin(ClusterRig& rig, PartitionId partition, std::uint32_t node) {
  const raft::MemberId learner{raft::NodeId(node), 1};
  ASSERT_TRUE(rig.Run(rig.at(node).replicas->Join(partition, learner)).has_value());
  std::optional<base::Result<>> changed;
  async::TaskGroup tasks(rig.executor(), "change");
  tasks.Spawn(rig.Change(1, partition, {{raft::MemberChange::Kind::kLearner, learner}}, &changed));
  ASSERT_TRUE(rig.RunUntil([&] { return changed.has_value(); }));
  ASSERT_TRUE(changed->has_value()) << changed->error().message();
  rig.Run(tasks.Stop());
  const Index all = rig.at(1).keeper->states[partition].reached;
  ASSERT_TRUE(rig.RunUntil([&] { return rig.at(node).keeper->states[partition].reached >= all; }));
}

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

// It has the state and not the entries behind it, so its engine knows nothing of its log.
TEST_F(Absence, AMemberThatHasOnlyTheStateVotesForNobodyWhoLacksWhatItHadAcknowledged) {
  rig_.emplace(3, 4, [] { return MakeCore(); });
  rig().Found(kBox, {1, 2, 3});
  leader_ = rig().AwaitLeader(kBox);
  away_ = leader_ % 3 + 1;
  const std::uint32_t third = away_ % 3 + 1;
  ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
  rig().CutPower(third);
  const mffs::SimImage without_the_mail = *rig().at(third).image;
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
  for (std::uint64_t operations = 0; !rig().at(away_).is_up() || LogOf(away_).in_force.reached < state; ++operations) {
    ASSERT_LT(operations, 200u);
    if (!rig().at(away_).is_up()) rig().Start(away_);
    rig().at(away_).device->CutPowerAfter(operations);
    ASSERT_TRUE(rig().RunUntil([&] { return rig().at(away_).device->PowerWasCut(); }));
    rig().CutPower(away_);
    rig().Start(away_);
  }
  rig().CutPower(leader_);
  ASSERT_FALSE(HasMembers());
  rig().CutPower(third);
  rig().at(third).image = without_the_mail;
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

// --- Two nodes ---

class TwoNodes : public ReplicasTest {
 protected:
  void SetUp() override {
    ReplicasTest::SetUp();
    if (IsSkipped()) return;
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

// By seed: nodes lose their power and their links, leads change and logs are cut while mail comes and goes.
class Trouble {
 public:
  Trouble(std::uint64_t seed, std::function<std::unique_ptr<raft::Core>()> cores)
      : random_(seed), rig_(3, seed, std::move(cores)) {
    for (const PartitionId partition : {kBox, kQueue}) rig_.Found(partition, {1, 2, 3});
  }

  void Go(int steps) {
    for (int step = 0; step < steps; ++step) {
      Work(random_.OneIn(2) ? kBox : kQueue);
      Harm();
      rig_.Step();
    }
  }
  void End() {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      if (!rig_.at(node).is_up()) rig_.Start(node);
    }
    for (std::uint32_t node = 1; node <= 3; ++node) rig_.Mend(node, node % 3 + 1);
  }
  bool IsOver(PartitionId partition) {
    // AreEqual leaves out a member that has a state from another node, and not yet the entries behind it.
    const auto is_member = [&](std::uint32_t node) {
      return !rig_.at(node).replicas->MembersOf(partition).voters.empty();
    };
    return is_member(1) && is_member(2) && is_member(3) && rig_.AreEqual(partition);
  }
  ClusterRig& rig() { return rig_; }

  std::string Describe() {
    std::string text;
    for (const PartitionId partition : {kBox, kQueue}) {
      for (std::uint32_t node = 1; node <= 3; ++node) {
        const replog::Partition& log = *rig_.at(node).log->replicas().Of(partition);
        text += fmt::format("node {}: snapshot {}, applied {}, next {}, leader {}, voters {}\n", node,
                            log.in_force.reached.value(), log.applied.value(), log.next.value(),
                            rig_.at(node).replicas->LeadOf(partition).leader.node.value(),
                            rig_.at(node).replicas->MembersOf(partition).voters.size());
      }
    }
    return text;
  }

  // What was answered is there, on all nodes. Returns how much that is.
  std::size_t Check() {
    std::size_t answered = 0;
    for (const auto& [partition, put, mail] : puts_) {
      if (!put->IsGood()) continue;
      answered += 1;
      EXPECT_GE(put->copies, 2u);
      const Index index = (**put->result).index;
      for (std::uint32_t node = 1; node <= 3 && !removed_.contains({partition, index}); ++node) {
        const auto read = rig_.Read(node, partition, index);
        EXPECT_TRUE(read.has_value()) << "node " << node << ": " << read.error().message();
        EXPECT_TRUE(!read.has_value() || *read == mail) << "node " << node << " has other bytes";
      }
    }
    return answered;
  }

 private:
  void Work(PartitionId partition) {
    const std::uint32_t leader = rig_.LeaderOf(partition);
    if (leader == 0) return;
    std::string mail = MailText(random_.Next(), random_.OneIn(12) ? kLarge : random_.Below(9'000));
    if (random_.OneIn(2)) Churn(leader, partition);
    puts_.emplace_back(partition, rig_.Put(leader, partition, std::to_string(puts_.size()), mail), mail);
    const auto& [from, put, text] = puts_[random_.Below(puts_.size())];
    if (random_.OneIn(5) && put->IsGood() && from == partition) {
      removed_.insert({partition, (**put->result).index});
      rig_.Remove(leader, partition, (**put->result).index);
    }
    if (random_.OneIn(20)) rig_.at(leader).replicas->HandOver(partition, raft::NodeId(leader % 3 + 1));
    if (random_.OneIn(10)) rig_.TakeSnapshot(leader, partition);
  }
  // Mail that goes at once, and wants its room back: logs are cut under members that are away.
  void Churn(std::uint32_t leader, PartitionId partition) {
    std::erase_if(brief_[partition], [&](const OutcomePtr& put) {
      if (put->IsGood()) rig_.Remove(leader, partition, (**put->result).index);
      return put->IsDone();
    });
    brief_[partition].push_back(rig_.Put(leader, partition, "brief", std::string(kLargestSmall, 'b')));
  }
  void Harm() {
    const auto node = static_cast<std::uint32_t>(1 + random_.Below(3));
    const std::uint32_t other = node % 3 + 1;
    if (random_.OneIn(30)) rig_.Cut(node, other);
    if (random_.OneIn(5) && rig_.at(node).is_up() && rig_.at(other).is_up()) rig_.Mend(node, other);
    if (random_.OneIn(30) && rig_.at(node).is_up()) rig_.CutPower(node);
    if (random_.OneIn(node == 3 ? 10 : 5) && !rig_.at(node).is_up()) rig_.Start(node);
  }

  base::Random random_;
  ClusterRig rig_;
  std::vector<std::tuple<PartitionId, OutcomePtr, std::string>> puts_;
  std::set<std::pair<PartitionId, Index>> removed_;
  std::map<PartitionId, std::vector<OutcomePtr>> brief_;
};

// POSTHORN_SEED=N takes another seed than those of each build, and POSTHORN_SEEDS=COUNT so many from there on.
TEST_F(ReplicasTest, KeepsAllThatWasAnsweredWhateverFails) {
  const char* const only = std::getenv("POSTHORN_SEED");
  const std::uint64_t first = only == nullptr ? 1 : std::stoull(only);
  const char* const count = std::getenv("POSTHORN_SEEDS");
  const std::uint64_t last = first - 1 + (count != nullptr ? std::stoull(count) : only == nullptr ? 4 : 1);
  std::size_t answered = 0;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
    Trouble trouble(seed, [] { return MakeCore(); });
    trouble.Go(100);
    trouble.End();
    ClusterRig& rig = trouble.rig();
    PutNow(rig, kBox, "last", "x");
    PutNow(rig, kQueue, "last", "x");
    ASSERT_TRUE(rig.RunUntil([&] { return trouble.IsOver(kBox) && trouble.IsOver(kQueue); })) << trouble.Describe();
    answered += trouble.Check();
  }
  EXPECT_GT(answered, 25 * (last - first + 1));
}

}  // namespace
}  // namespace cluster::replica
