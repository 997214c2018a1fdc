// Entries that were never committed give way to those of a new leader, also for a start that finds both on the disk.
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

class Replacing : public ReplicasTest {
 protected:
  // The writer has two entries that nobody else has. It begins to write the second one when it knows of the next term
  // already, and the leader of that term is elected without them.
  void LetNewLeaderFollowLateWrite() {
    rig_.emplace(5, 1, [] { return MakeCore(); });
    rig_->Found(kBox, {1, 2, 3, 4, 5});
    PutNow(*rig_, kBox, "first", "x");
    ASSERT_TRUE(rig_->RunUntil([&] { return rig_->AreEqual(kBox); }));
    const std::uint32_t old_leader = rig_->LeaderOf(kBox);
    const raft::Term old_term = rig_->at(old_leader).replicas->LeadOf(kBox).term;
    const auto behind = [old_leader](std::uint32_t places) { return (old_leader - 1 + places) % 5 + 1; };
    writer_ = behind(1);
    const std::uint32_t heir = behind(2);
    const std::uint32_t voter = behind(3);
    for (const std::uint32_t node : {heir, voter, behind(4)}) rig_->Cut(old_leader, node);
    for (const std::uint32_t node : {writer_, voter}) {
      rig_->at(node).device->Plant({.kind = mffs::PlantedFault::Kind::kHang});
    }
    for (int n = 0; n < 2; ++n) {
      rig_->Put(old_leader, kBox, "never committed", "x");
      Settle();
    }
    rig_->CutPower(old_leader);
    rig_->at(heir).replicas->Stand(kBox);
    Settle();
    const Index second = LogOfWriter().next;
    rig_->at(writer_).device->Unhang();
    Settle();
    ASSERT_EQ(LogOfWriter().next, second.Next());
    ASSERT_GT(rig_->at(writer_).replicas->LeadOf(kBox).term, old_term);
    rig_->at(voter).device->Unhang();
    ASSERT_EQ(rig_->AwaitLeader(kBox), heir);
  }
  void RestartWriterAndExpectItsLog() {
    ASSERT_TRUE(rig_->RunUntil([&] { return rig_->AreEqual(kBox); }));
    const Index next = LogOfWriter().next;
    rig_->CutPower(writer_);
    rig_->Start(writer_);
    EXPECT_NE(rig_->at(writer_).replicas->SelfOf(kBox), raft::MemberId()) << "the copy is taken for lost";
    EXPECT_EQ(LogOfWriter().next.value(), next.value());
  }
  // No time passes.
  void Settle() {
    rig_->RunUntil([] { return true; });
  }
  const replog::Partition& LogOfWriter() { return *rig_->at(writer_).log->replicas().Of(kBox); }

  std::optional<ClusterRig> rig_;
  std::uint32_t writer_ = 0;
};

TEST_F(Replacing, AStartTakesTheEntryOfTheNewLeader) {
  ASSERT_NO_FATAL_FAILURE(LetNewLeaderFollowLateWrite());
  PutNow(*rig_, kBox, "in the place of the second", "y");
  RestartWriterAndExpectItsLog();
}

TEST_F(Replacing, AStartTakesNoOldEntryBehindThoseOfTheNewLeader) {
  ASSERT_NO_FATAL_FAILURE(LetNewLeaderFollowLateWrite());
  RestartWriterAndExpectItsLog();
}

}  // namespace
}  // namespace cluster::replica
