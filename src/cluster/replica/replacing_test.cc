// Entries that were never committed give way to those of a new leader, also for a start that finds both on the disk.
#include <memory>
#include <string>
#include <utility>
#include <vector>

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

TEST_F(Replacing, AProposalThatWasReplacedBeforeItsWriteIsAnsweredThoughTheLeadComesBack) {
  rig_.emplace(3, 1, [] { return MakeCore(); });
  rig_->Found(kBox, {1, 2, 3});
  const std::uint32_t first = rig_->AwaitLeader(kBox);
  ASSERT_TRUE(rig_->RunUntil([&] { return rig_->AreEqual(kBox); }));
  rig_->at(first).device->Plant({.kind = mffs::PlantedFault::Kind::kHang});
  std::vector<OutcomePtr> puts;
  // The first one hangs in its write. The last one lies behind the end of the next leader's log.
  for (int n = 0; n < 6; ++n) {
    puts.push_back(rig_->Put(first, kBox, "stalled", "x"));
    Settle();
  }
  const auto has_heir = [&] { return rig_->LeaderOf(kBox) != first && rig_->LeaderOf(kBox) != 0; };
  ASSERT_TRUE(rig_->RunUntil(has_heir));
  const std::uint32_t heir = rig_->LeaderOf(kBox);
  rig_->at(first).device->Unhang();
  ASSERT_TRUE(rig_->RunUntil([&] { return rig_->AreEqual(kBox); }));
  rig_->Step();  // Only a tick tells it that its disk is back.
  rig_->at(heir).replicas->HandOver(kBox, raft::NodeId(first));
  ASSERT_TRUE(rig_->RunUntil([&] { return rig_->LeaderOf(kBox) == first; }));
  for (std::size_t n = 1; n < puts.size(); ++n) {
    ASSERT_TRUE(puts[n]->IsDone()) << n;
    EXPECT_EQ(puts[n]->result->error().code(), base::Errc::kBusy);
  }
}

// Each entry goes to the stream that stands beside its name.
void Write(ClusterRig& rig, replog::Epoch epoch, const std::vector<std::pair<std::string, mffs::Stream>>& entries) {
  replog::ReplicaLog::Batch batch{.epoch = epoch, .committed = {}, .first = Index(1), .entries = {}};
  for (const auto& [name, stream] : entries) {
    replog::Pending& pending = batch.entries.emplace_back(std::make_shared<replog::ReplicaEntry>())->pending;
    pending.term = epoch;
    pending.draft.type = Keeper::kPut;
    pending.draft.meta = name;
    pending.draft.stream = stream;
  }
  const auto is_done = std::make_shared<bool>(false);
  rig.at(1).log->replicas().Write(kBox, std::move(batch), [is_done](const base::Result<>&) { *is_done = true; });
  ASSERT_TRUE(rig.RunUntil([&] { return *is_done || rig.at(1).device->PowerWasCut(); }));
}

// Streams reach the disk in any order.
TEST_F(Replacing, APowerCutLeavesNoNewEntryBehindAnOldOne) {
  for (std::uint64_t operations = 0;; ++operations) {
    ASSERT_LT(operations, 20u);
    ClusterRig rig = Make(1, operations + 1);
    Write(rig, replog::Epoch(2), {{"a", mffs::Stream::kMailbox}, {"b", mffs::Stream::kMeta}});
    rig.at(1).device->CutPowerAfter(operations);
    Write(rig, replog::Epoch(3), {{"X", mffs::Stream::kMailbox}, {"Y", mffs::Stream::kMeta}});
    const bool is_written = !rig.at(1).device->PowerWasCut();
    rig.CutPower(1);
    rig.Start(1);
    std::string log;
    for (const auto& [index, kept] : rig.at(1).keeper->states[kBox].kept) log += kept.name;
    EXPECT_TRUE(log == "XY" || (!is_written && (log == "ab" || log == "X"))) << log << ", cut after " << operations;
    if (is_written) break;
  }
}

}  // namespace
}  // namespace cluster::replica
