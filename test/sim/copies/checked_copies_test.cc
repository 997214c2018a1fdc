// What `mffs check`, `repair` and `rescue` make of the volume of a cluster's node, and a start of a rotten snapshot.
#include "mail_copies.h"
#include "salvage/repair_rig.h"

namespace cluster::replica {
namespace {

using Kind = raft::MemberChange::Kind;
using testing::HasSubstr;

std::string DamageIn(const salvage::Rescued& rescued) {
  if (!rescued.report.has_value()) return rescued.report.error().message();
  std::string sentences;
  for (const mffs::Finding& finding : rescued.findings.kept()) {
    if (finding.severity == mffs::Severity::kDamage) sentences += finding.sentence + "\n";
  }
  return sentences;
}

void ExpectSound(const mffs::SimImage& image) {
  const salvage::CheckedMail checked = salvage::CheckImage(image);
  ASSERT_TRUE(checked.result.has_value()) << checked.result.error().message();
  EXPECT_EQ(checked.damage(), 0u) << checked.Sentences();
  const salvage::Repaired repaired = salvage::RepairImage(image);
  ASSERT_TRUE(repaired.report.has_value()) << repaired.report.error().message();
  EXPECT_EQ(repaired.changed.count("entry") + repaired.left.count(mffs::Severity::kDamage), 0u) << repaired.Sentences();
  EXPECT_EQ(DamageIn(salvage::RescueImage(image)), "");
}

async::Task<void> DeliverFirst(store::MailStore* store) {
  EXPECT_TRUE((co_await DeliverText(store, kAlice, "first", 1)).has_value());
}

class CheckedCopies : public MailCopies {
 protected:
  void LetSecondLearn(std::uint32_t life, std::uint32_t leader = 1) {
    const raft::MemberId learner{NodeId(2), life};
    for (const PartitionId partition : AllPartitions()) {
      Do(second().Join(partition, learner));
      Do(rig().at(leader).replicas->Change(partition, {{Kind::kLearner, learner}}));
    }
  }
  void AwaitSecond() {
    ASSERT_TRUE(Await([this] {
      return std::ranges::all_of(AllPartitions(), [this](PartitionId partition) {
        return rig().at(2).log->replicas().Of(partition)->applied == rig().at(1).log->replicas().Of(partition)->applied;
      });
    }));
  }
  void ExpectSecondSound(const char* when) {
    SCOPED_TRACE(when);
    Do(rig().at(2).volume->Checkpoint());
    ExpectSound(rig().at(2).device->Snapshot());
  }
  // Node 1 votes alone. Both have snapshots of several pieces, and a mail behind them.
  void FillBoth() {
    for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1});
    Serve();
    LetSecondLearn(5);
    const store::Account account = Do(StoreOf(1).CreateAccount(kAlice, {.password_hash = "*"}));
    Do(DeliverText(&StoreOf(1), kAlice, kLarge, 1));
    Do(DeliverText(&StoreOf(1), kAlice, MailText(2, 100'000), 2));
    for (int n = 0; n < 900; ++n) Do(StoreOf(1).CreateMailbox(account.id, std::to_string(n) + std::string(200, 'x')));
    mail::Envelope envelope;
    envelope.sender = "sender@example.test";
    // The large mail has one recipient, because the queue keeps room for each of its copies.
    envelope.recipients.push_back({.address = "first@example.org"});
    harmed_ = {StoreOf(1).PartitionOf(kAlice), Do(queue::EnqueueText(&QueueOf(1), envelope, kLarge)).partition};
    for (int n = 0; n < 100; ++n)
      envelope.recipients.push_back({.address = std::string(50, 'b') + std::to_string(n) + "@example.org"});
    for (std::size_t n = 1; n < kQueued; ++n) Do(queue::EnqueueText(&QueueOf(1), envelope, "small"));
    AwaitSecond();
    for (const std::uint32_t node : {1, 2}) {
      for (const PartitionId partition : harmed_) Do(rig().at(node).log->SnapshotNow(partition));
    }
    Do(DeliverText(&StoreOf(1), kAlice, "behind", 3));
    AwaitSecond();
  }
  const replog::Snapshot& SnapshotOf(std::uint32_t node, PartitionId partition) {
    return rig().at(node).log->replicas().Of(partition)->in_force;
  }
  void Rot(std::uint32_t node, const mffs::Location& place) { rig().Rot(node, place, place.size - 1); }
  void RenewSecondAndExpectAll(std::uint64_t live_bytes) {
    for (const PartitionId partition : harmed_) {
      ASSERT_EQ(second().SelfOf(partition), raft::MemberId()) << "the damage was not noticed";
      Do(rig().at(1).replicas->Change(partition, {{Kind::kRemove, {NodeId(2), 5}}}));
      Do(second().Join(partition, {NodeId(2), 6}));
      Do(rig().at(1).replicas->Change(partition, {{Kind::kLearner, {NodeId(2), 6}}}));
    }
    AwaitSecond();
    Do(DeliverText(&StoreOf(1), kAlice, "afterwards", 4));
    AwaitSecond();
    EXPECT_EQ(Messages(2).size(), 4u);
    EXPECT_TRUE(Do(StoreOf(2).ReadMessage(Inbox(2).id, 1, 0, 1u << 20)) == kLarge);
    EXPECT_EQ(QueueOf(2).Status().mails, kQueued);
    EXPECT_LT(rig().at(2).volume->Status().space.live_bytes, live_bytes + 50'000) << "an old copy keeps some room";
  }

  static constexpr std::size_t kQueued = 40;
  static inline const std::string kLarge = MailText(1, 700'000);
  std::array<PartitionId, 2> harmed_;  // Of mailboxes, and of the queue.

  Replicas& second() { return *rig().at(2).replicas; }
};

// Its records are released, but can be read until their segments are used again.
TEST_F(CheckedCopies, ACopyThatWasGivenUpIsNoLoss) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1});
  Serve();
  LetSecondLearn(5);
  Do(StoreOf(1).CreateAccount(kAlice, {.password_hash = "*"}));
  for (std::uint8_t n = 1; n <= 3; ++n) Do(DeliverText(&StoreOf(1), kAlice, MailText(n, 1'000), n));
  AwaitSecond();
  for (const PartitionId partition : AllPartitions()) {
    Do(rig().at(1).replicas->Change(partition, {{Kind::kRemove, second().SelfOf(partition)}}));
    rig().Step();
    Do(second().Leave(partition, base::WallTimeOf(1'000'000)));
  }
  ExpectSecondSound("in the trash");
  for (const PartitionId partition : AllPartitions()) Do(second().Erase(partition));
  ExpectSecondSound("erased");
  LetSecondLearn(6);
  AwaitSecond();
  ExpectSecondSound("made anew");
}

TEST_F(CheckedCopies, AnErasedCopyOfWhichSomeIsOverwrittenIsNoLoss) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1});
  Serve();
  LetSecondLearn(5);
  const PartitionId partition = StoreOf(1).PartitionOf(kAlice);
  Do(StoreOf(1).CreateAccount(kAlice, {.password_hash = "*"}));
  for (std::uint8_t n = 1; n <= 15; ++n) Do(DeliverText(&StoreOf(1), kAlice, MailText(n, 200'000), n));
  AwaitSecond();
  const std::uint32_t segment = Do(StoreOf(2).FindMessage(Inbox(2).id, 7)).body.extents.front().segment;
  Do(rig().at(1).replicas->Change(partition, {{Kind::kRemove, second().SelfOf(partition)}}));
  rig().Step();
  Do(second().Leave(partition, base::WallTimeOf(1'000'000)));
  Do(second().Erase(partition));
  Do(rig().at(2).volume->Checkpoint());
  mffs::SimImage image = rig().at(2).device->Snapshot();
  const mffs::Geometry geometry = salvage::GeometryOf(image);
  image.Write(geometry.SegmentOffset(segment), base::Bytes(geometry.segment_bytes));
  ExpectSound(image);
  EXPECT_FALSE(salvage::RescueImage(image).WholeBytes().empty()) << "what is left of its mail is still written";
}

// The checkpoint counts its record, so that recovery does not miss it; and only later entries call it committed.
TEST_F(CheckedCopies, AnEntryThatIsGoneWithoutATraceIsALoss) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 3});
  const std::uint32_t home = Serve();
  LetSecondLearn(5, home);
  Do(StoreOf(home).CreateAccount(kAlice, {.password_hash = "*"}));
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  const replog::Partition& log = *rig().at(2).log->replicas().Of(StoreOf(home).PartitionOf(kAlice));
  const replog::Index lost = log.next;
  rig().Cut(1, 3);
  async::TaskGroup delivery(rig().executor(), "test");
  delivery.Spawn(DeliverFirst(&StoreOf(home)));
  EXPECT_TRUE(Await([&] { return log.next > lost; }));
  Do(rig().at(2).volume->Checkpoint());
  EXPECT_LT(log.committed, lost);
  rig().Mend(1, 3);
  Do(DeliverText(&StoreOf(home), kAlice, "second", 2));
  rig().Run(delivery.Stop());
  Do(DeliverText(&StoreOf(home), kAlice, "third", 3));
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  rig().Rot(2, Do(StoreOf(2).FindMessage(Inbox(2).id, 1)).body.extents.front(), 10);
  EXPECT_THAT(DamageIn(salvage::RescueImage(rig().at(2).device->Snapshot())), HasSubstr("acknowledged but nowhere"));
}

// The repair has corrected the segment table, so that the volume shows no damage.
TEST_F(CheckedCopies, AnEntryThatARepairCouldNotReplaceIsALoss) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1});
  Serve();
  Do(StoreOf(1).CreateAccount(kAlice, {.password_hash = "*"}));
  for (std::uint8_t n = 1; n <= 2; ++n) Do(DeliverText(&StoreOf(1), kAlice, MailText(n, 1'000), n));
  Do(rig().at(1).volume->Checkpoint());
  rig().Rot(1, Do(StoreOf(1).FindMessage(Inbox(1).id, 1)).body.extents.front(), 10);
  const salvage::Repaired repaired = salvage::RepairImage(rig().at(1).device->Snapshot());
  EXPECT_THAT(DamageIn(salvage::RescueImage(repaired.image)), HasSubstr("acknowledged but nowhere"));
}

// A member that is behind writes an entry together with the next one, which calls it committed.
TEST_F(CheckedCopies, APowerCutWhileAMemberCatchesUpIsNoLoss) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 2, 3});
  const std::uint32_t home = Serve();
  const std::uint32_t behind = home % 3 + 1;
  Do(StoreOf(home).CreateAccount(kAlice, {.password_hash = "*"}));
  for (std::uint8_t n = 1; n <= 6; ++n) {
    SCOPED_TRACE(static_cast<int>(n));
    ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
    rig().Cut(home, behind);
    Do(DeliverText(&StoreOf(home), kAlice, MailText(n, 1'000), n));
    Do(StoreOf(home).StoreFlags(Inbox(home).id, {n}, store::FlagsChange::kAdd,
                                {.system = store::Flags::kSeen, .keywords = {}}));
    mffs::SimDevice& device = *rig().at(behind).device;
    device.CutPowerAfter(n % 2);
    rig().Mend(home, behind);
    ASSERT_TRUE(Await([&] { return device.PowerWasCut() || HaveAllApplied(); }));
    rig().CutPower(behind);
    ExpectSound(*rig().at(behind).image);
    rig().Start(behind);
  }
}

TEST_F(CheckedCopies, IndexAndQueueKeepNothingOfASnapshotWhoseLastPieceHasRotted) {
  FillBoth();
  const std::uint64_t live_bytes = rig().at(2).volume->Status().space.live_bytes;
  for (const PartitionId partition : harmed_) {
    const std::vector<mffs::Location> pieces = rig().at(2).log->replicas().StateOf(partition);
    ASSERT_GT(pieces.size(), 1u);
    Rot(2, pieces.back());
  }
  rig().CutPower(2);
  std::filesystem::remove_all(IndexOf(2));
  rig().Start(2);
  EXPECT_EQ(QueueOf(2).Status().mails, 0u);
  CommonDigest harmed;
  CommonDigest unused;
  Do(StoreOf(2).WriteSnapshot(harmed_[0], &harmed));
  Do(StoreOf(3).WriteSnapshot(harmed_[0], &unused));
  EXPECT_EQ(harmed.value(), unused.value());
  RenewSecondAndExpectAll(live_bytes);
}

TEST_F(CheckedCopies, CopiesWhoseSnapshotsLackTheirEndsAreMadeAnew) {
  FillBoth();
  const std::uint64_t live_bytes = rig().at(2).volume->Status().space.live_bytes;
  for (const PartitionId partition : harmed_) Rot(2, SnapshotOf(2, partition).end);
  rig().CutPower(2);
  rig().Start(2);
  RenewSecondAndExpectAll(live_bytes);
}

TEST_F(CheckedCopies, TheOnlyVoterIsRepairedAfterItsStartHasFailed) {
  FillBoth();
  Rot(1, SnapshotOf(1, harmed_[0]).end);
  rig().CutPower(1);
  ASSERT_FALSE(rig().TryStart(1).has_value());
  const salvage::Repaired repaired = salvage::RepairImage(*rig().at(1).image);
  ASSERT_TRUE(repaired.report.has_value() && repaired.report->will_start) << repaired.Sentences();
  rig().at(1).image = repaired.image;
  rig().Start(1);
  Serve();
  EXPECT_EQ(Messages(1).size(), 3u);
  EXPECT_TRUE(Do(StoreOf(1).ReadMessage(Inbox(1).id, 1, 0, 1u << 20)) == kLarge);
  EXPECT_EQ(QueueOf(1).Status().mails, kQueued);
}

}  // namespace
}  // namespace cluster::replica
