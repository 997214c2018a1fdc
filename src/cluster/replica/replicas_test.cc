// Replicated partitions on whole members: what is answered is on most disks, and stays whoever dies.
#include "cluster/replica/replicas.h"

#include <cstdlib>
#include <set>
#include <tuple>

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
  ClusterRig& rig() { return rig_; }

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
    puts_.emplace_back(partition, rig_.Put(leader, partition, std::to_string(puts_.size()), mail), mail);
    const auto& [from, put, text] = puts_[random_.Below(puts_.size())];
    if (random_.OneIn(5) && put->IsGood() && from == partition) {
      removed_.insert({partition, (**put->result).index});
      rig_.Remove(leader, partition, (**put->result).index);
    }
    if (random_.OneIn(20)) rig_.at(leader).replicas->HandOver(partition, raft::NodeId(leader % 3 + 1));
    if (random_.OneIn(10)) rig_.TakeSnapshot(leader, partition);
  }
  void Harm() {
    const auto node = static_cast<std::uint32_t>(1 + random_.Below(3));
    const std::uint32_t other = node % 3 + 1;
    if (random_.OneIn(30)) rig_.Cut(node, other);
    if (random_.OneIn(5) && rig_.at(node).is_up() && rig_.at(other).is_up()) rig_.Mend(node, other);
    if (random_.OneIn(30) && rig_.at(node).is_up()) rig_.CutPower(node);
    if (random_.OneIn(5) && !rig_.at(node).is_up()) rig_.Start(node);
  }

  base::Random random_;
  ClusterRig rig_;
  std::vector<std::tuple<PartitionId, OutcomePtr, std::string>> puts_;
  std::set<std::pair<PartitionId, Index>> removed_;
};

// POSTHORN_SEED=N takes another seed than those of each build.
TEST_F(ReplicasTest, KeepsAllThatWasAnsweredWhateverFails) {
  const char* const only = std::getenv("POSTHORN_SEED");
  const std::uint64_t first = only == nullptr ? 1 : std::stoull(only);
  const std::uint64_t last = only == nullptr ? 4 : first;
  std::size_t answered = 0;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
    Trouble trouble(seed, [] { return MakeCore(); });
    trouble.Go(100);
    trouble.End();
    ClusterRig& rig = trouble.rig();
    PutNow(rig, kBox, "last", "x");
    PutNow(rig, kQueue, "last", "x");
    ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox) && rig.AreEqual(kQueue); }));
    answered += trouble.Check();
  }
  EXPECT_GT(answered, 25 * (last - first + 1));
}

}  // namespace
}  // namespace cluster::replica
