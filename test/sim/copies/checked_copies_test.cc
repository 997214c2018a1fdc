// What `mffs check` and `mffs repair` say of the sound volume of a cluster's node: nothing.
#include "mail_copies.h"
#include "salvage/repair_rig.h"

namespace cluster::replica {
namespace {

using Kind = raft::MemberChange::Kind;

void ExpectSound(const mffs::SimImage& image) {
  const salvage::CheckedMail checked = salvage::CheckImage(image);
  ASSERT_TRUE(checked.result.has_value()) << checked.result.error().message();
  EXPECT_EQ(checked.damage(), 0u) << checked.Sentences();
  const salvage::Repaired repaired = salvage::RepairImage(image);
  ASSERT_TRUE(repaired.report.has_value()) << repaired.report.error().message();
  EXPECT_EQ(repaired.changed.count("entry") + repaired.left.count(mffs::Severity::kDamage), 0u) << repaired.Sentences();
}

class CheckedCopies : public MailCopies {
 protected:
  void LetSecondLearn(std::uint32_t life) {
    const raft::MemberId learner{NodeId(2), life};
    for (const PartitionId partition : AllPartitions()) {
      Do(second().Join(partition, learner));
      Do(rig().at(1).replicas->Change(partition, {{Kind::kLearner, learner}}));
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

}  // namespace
}  // namespace cluster::replica
