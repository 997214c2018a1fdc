// What goes to a node whose disk is slow. docs/design/cluster.md, "Slow disks"
#include <algorithm>
#include <vector>

#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

class SlowNode : public ReplicasTest {
 protected:
  void Begin(ClusterRig& rig) {
    rig.Found(kBox, {1, 2, 3});
    PutNow(rig, kBox, "first", "x");
    ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
    leader_ = rig.LeaderOf(kBox);
    slow_ = leader_ % 3 + 1;
    rig.at(leader_).replicas->SetSlow({raft::NodeId(slow_)});
  }
  // Its disk writes nothing meanwhile. Returns how many of the entries it has been sent.
  std::uint64_t SendMany(ClusterRig& rig, std::vector<OutcomePtr>* puts) const {
    const replog::Partition* const log = rig.at(slow_).log->replicas().Of(kBox);
    const Index before = log->next;
    rig.at(slow_).device->Plant({.kind = mffs::PlantedFault::Kind::kHang});
    for (int n = 0; n < 40; ++n) puts->push_back(rig.Put(leader_, kBox, "many", "x"));
    for (int step = 0; step < 3; ++step) rig.Step();
    return log->next.value() - before.value();
  }

  std::uint32_t leader_ = 0;
  std::uint32_t slow_ = 0;
};

TEST_F(SlowNode, GetsAFewEntriesAtATimeWhileOthersMakeTheMajority) {
  ClusterRig rig = Make(3);
  Begin(rig);
  std::vector<OutcomePtr> puts;
  EXPECT_LE(SendMany(rig, &puts), 8u);
  EXPECT_TRUE(std::ranges::all_of(puts, [](const OutcomePtr& put) { return put->IsGood(); }));
  rig.at(slow_).device->Unhang();
  EXPECT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
}

TEST_F(SlowNode, GetsAllThatNeedsIt) {
  ClusterRig rig = Make(3);
  Begin(rig);
  rig.CutPower(slow_ % 3 + 1);
  std::vector<OutcomePtr> puts;
  EXPECT_GT(SendMany(rig, &puts), 8u);
  rig.at(slow_).device->Unhang();
  EXPECT_TRUE(rig.RunUntil([&] { return puts.back()->IsGood(); }));
}

TEST_F(SlowNode, FetchesAFewEntriesAtATime) {
  ClusterRig rig = Make(4);
  rig.Found(kBox, {1, 2, 3});
  for (int n = 0; n < 100; ++n) PutNow(rig, kBox, "many", "x");
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  const std::uint32_t leader = rig.LeaderOf(kBox);
  rig.at(leader).replicas->SetSlow({raft::NodeId(4)});
  const raft::MemberId learner{raft::NodeId(4), 1};
  ASSERT_TRUE(rig.Run(rig.at(4).replicas->Join(kBox, learner)).has_value());
  const replog::Partition* const log = rig.at(4).log->replicas().Of(kBox);
  std::optional<base::Result<>> changed;
  async::TaskGroup tasks(rig.executor(), "change");
  tasks.Spawn(rig.Change(leader, kBox, {{raft::MemberChange::Kind::kLearner, learner}}, &changed));
  // Its first write is the note of the term.
  rig.at(4).device->Plant({.kind = mffs::PlantedFault::Kind::kHang, .skip = 1});
  const std::uint64_t reads = rig.at(leader).device->counters().reads;
  ASSERT_TRUE(rig.RunUntil([&] { return log->next > Index(1); }));
  EXPECT_LE(rig.at(leader).device->counters().reads - reads, 8u);
  rig.at(4).device->Unhang();
  EXPECT_TRUE(rig.RunUntil([&] { return log->applied > Index(100) && rig.AreEqual(kBox); }));
  rig.Run(tasks.Stop());
}

TEST_F(ReplicasTest, ALeaderWhoseReadsAreSlowReadsOnceWhatAMemberLacks) {
  constexpr std::uint64_t kMails = 10;
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  rig.CutPower(leader % 3 + 1);
  for (std::uint64_t n = 0; n < kMails; ++n) PutNow(rig, kBox, "missed", "x");
  mffs::SimDevice& disk = *rig.at(leader).device;
  const std::uint64_t reads = disk.counters().reads;
  disk.Plant({.kind = mffs::PlantedFault::Kind::kHang, .on = mffs::SimOperation::kRead});
  rig.Start(leader % 3 + 1);
  for (int step = 0; step < 20; ++step) rig.Step();
  disk.Unhang();
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  EXPECT_LE(disk.counters().reads - reads, kMails + 1);
}

}  // namespace
}  // namespace cluster::replica
