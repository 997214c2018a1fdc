// Repair on volumes with mail: a node starts on what it made, nothing that could be read is lost, cut anywhere it goes
// on.
#include "salvage/repair.h"

#include <gmock/gmock.h>

#include "base/check.h"
#include "base/sample_testing.h"
#include "mffs/check/undo_file.h"
#include "mffs/check/volume_check.h"
#include "replog/format.h"
#include "salvage/repair_rig.h"

namespace salvage {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsSupersetOf;

void ExpectUndone(const mffs::SimImage& image, const mffs::Undo& undo, const mffs::SimImage& before) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  const auto undone = async::RunTask(context, mffs::ApplyUndo(&undo, &device, 10s));
  ASSERT_TRUE(undone) << undone.error().message();
  EXPECT_TRUE(device.Snapshot() == before);
}

async::Task<void> Wait(async::SteadyTimer* timer) {
  co_await timer->async_wait(async::use_task);
}

// The live records of the log on an image, with what their heads say.
struct Placed {
  mffs::Location place;
  mffs::RecordKey key;
  bool in_parts = false;
  bool meta_in_body = false;
};
std::vector<Placed> Entries(const mffs::SimImage& image) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  std::vector<Placed> found;
  mffs::Findings findings;
  mffs::VolumeCheckOptions options;
  options.visit = [&](const mffs::CheckedRecord& record) {
    if (!record.is_live || record.key.type != static_cast<std::uint8_t>(replog::RecordType::kEntry)) return;
    const auto head = replog::EntryHead::Decode(record.head);
    CHECK(head.has_value());
    found.push_back({record.location, record.key, head->mail_in_parts(), head->meta_in_body()});
  };
  CHECK(async::RunTask(context, mffs::CheckVolume(&device, options, &findings)).has_value());
  return found;
}

TEST(Repair, LeavesASoundVolumeAlone) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  const Repaired repaired = RepairImage(image);
  ASSERT_TRUE(repaired.report);
  EXPECT_FALSE(repaired.report->has_changed) << repaired.Sentences();
  EXPECT_TRUE(repaired.report->will_start);
  EXPECT_TRUE(repaired.image == image);
}

TEST(Repair, BringsAVolumeWithoutSuperblocksBackWhole) {
  MailRig rig;
  rig.Fill();
  rig.node.Restart();
  rig.Deliver("alice@example.test", "tail", 3'000);
  mffs::SimImage image = rig.Image();
  EraseSuperblocks(image);
  const Repaired repaired = RepairImage(image);
  ExpectSaved(rig, image, repaired);
  EXPECT_EQ(repaired.report->superblocks, 4u);
  EXPECT_EQ(repaired.report->check.mails_damaged, 0u) << repaired.Sentences();
  EXPECT_EQ(repaired.report->check.mails_in_mailboxes, rig.in_mailboxes.size() - 1 + 1);
  EXPECT_EQ(CheckImage(repaired.image).damage(), 0u);
}

// It takes mail while its first checkpoint is written: killed then, it has changed no sector that the repair has.
TEST(Repair, IsNotUndoneAfterANodeTookMailAndLeftTheSuperblocksAlone) {
  MailRig rig;
  rig.Fill();
  mffs::SimImage image = rig.Image();
  EraseSuperblocks(image);
  const Repaired repaired = RepairImage(image);
  ExpectSaved(rig, image, repaired);
  mffs::SimImage used = rig.Image();
  for (std::size_t copy = 0; copy < mffs::kSuperblockCopies; ++copy) {
    const std::uint64_t offset = mffs::SuperblockOffset(copy, GeometryOf(repaired.image).end);
    base::Bytes sector(mffs::kSectorBytes);
    repaired.image.Read(offset, sector);
    used.Write(offset, sector);
  }
  const auto undo = mffs::DecodeUndo(mffs::EncodeUndo(repaired.undo));
  ASSERT_TRUE(undo) << undo.error().message();
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), used);
  const auto undone = async::RunTask(context, mffs::ApplyUndo(&*undo, &device, 10s));
  ASSERT_FALSE(undone);
  EXPECT_THAT(undone.error().message(), HasSubstr("was used since"));
  EXPECT_TRUE(device.Snapshot() == used);
  ExpectUndone(repaired.image, *undo, image);
}

// Entries of the queue whose fields do not fit into their heads: they lie behind the mail.
TEST(Repair, TakesAnEntryWithDamagedFieldsOutOfTheLog) {
  MailRig rig;
  rig.Fill();
  std::vector<std::string> recipients;
  for (int i = 0; i < 80; ++i) recipients.push_back("recipient" + std::to_string(i) + "@example.test");
  for (int i = 0; i < 3; ++i) {
    rig.Enqueue(recipients, "many" + std::to_string(i), 9'000);
    rig.Enqueue({"carol@example.test"}, "one" + std::to_string(i), 2'000);
  }
  const mffs::SimImage image = rig.Image();
  const mffs::Geometry geometry = GeometryOf(image);
  int tried = 0;
  std::uint64_t replaced = 0;
  for (const Placed& entry : Entries(image)) {
    if (!entry.meta_in_body || entry.key.partition < replog::kFirstQueuePartition.value()) continue;
    const std::uint64_t offset = geometry.SegmentOffset(entry.place.segment) + entry.place.offset;
    mffs::SimImage rotten = image;
    // Of the mail alone, in a sector of its own: a start reads the fields without it.
    rotten.FlipBit(mffs::AlignUp(offset + 100, mffs::kSectorBytes), 2);
    const Repaired harmless = RepairImage(rotten);
    ASSERT_TRUE(harmless.report);
    EXPECT_EQ(harmless.report->released_records, 0u) << harmless.Sentences();
    EXPECT_EQ(harmless.report->replaced_entries, 0u) << harmless.Sentences();
    EXPECT_TRUE(harmless.report->will_start) << harmless.Sentences();
    EXPECT_EQ(harmless.report->check.mails_damaged, 1u) << harmless.Sentences();
    ExpectSaved(rig, rotten, harmless);
    EXPECT_EQ(rig.node.log().Status().damaged_entries, 0u);
    rotten = image;
    rotten.FlipBit(offset + entry.place.size - 100, 2);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report);
    const Rescued rescued = RescueImage(repaired.image);
    for (const char* word : {"many0", "many1", "many2"}) EXPECT_TRUE(rescued.HasText(word)) << word;
    EXPECT_EQ(repaired.report->released_records, 1u) << repaired.Sentences();
    EXPECT_THAT(repaired.Sentences(), HasSubstr("it is damaged, and taken out of the log"));
    ExpectSaved(rig, rotten, repaired);
    EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
    replaced += repaired.report->replaced_entries;
    ++tried;
  }
  EXPECT_EQ(tried, 3);
  EXPECT_GE(replaced, 1u);
}

// Entries of which nothing is left, each on its own. Those of mailboxes are another matter: LostSector.
TEST(Repair, ReplacesAnAcknowledgedEntryOfAQueueThatIsGone) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  const mffs::Geometry geometry = GeometryOf(image);
  std::vector<Placed> entries = Entries(image);
  std::erase_if(entries, [](const Placed& entry) { return !IsQueue(replog::PartitionId(entry.key.partition)); });
  ASSERT_GT(entries.size(), 10u);
  int replaced = 0;
  for (std::size_t i = 0; i < entries.size(); i += 3) {
    SCOPED_TRACE("entry " + std::to_string(entries[i].key.index) + " of " + std::to_string(entries[i].key.partition));
    mffs::SimImage rotten = image;
    const std::uint64_t at = geometry.SegmentOffset(entries[i].place.segment) + entries[i].place.offset;
    rotten.Write(at, base::Bytes(mffs::RecordHeader::kEncodedSize));
    const Repaired repaired = RepairImage(rotten);
    ExpectSaved(rig, rotten, repaired);
    replaced += static_cast<int>(repaired.report->replaced_entries);
    EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
  }
  EXPECT_GE(replaced, 2);
}

TEST(Repair, CanBeCutAnywhereAndBegunAgainOrUndone) {
  MailRig rig;
  rig.Fill();
  mffs::SimImage image = rig.Image();
  const mffs::Geometry geometry = GeometryOf(image);
  for (const Placed& entry : Entries(image)) {
    if (!entry.in_parts || !IsQueue(replog::PartitionId(entry.key.partition))) continue;
    image.FlipBit(geometry.SegmentOffset(entry.place.segment) + entry.place.offset + 200, 2);
  }
  for (const std::size_t copy : {0u, 1u, 3u}) {
    image.Write(mffs::SuperblockOffset(copy, geometry.end), base::Bytes(mffs::kSectorBytes));
  }
  const std::set<std::string> whole = RescueImage(image).WholeBytes();
  const std::uint64_t operations = RepairImage(image).operations;
  ASSERT_GT(operations, 6u);
  for (std::uint64_t cut_at = 0; cut_at < operations; cut_at += base::SampleOrWhole(5, 1)) {
    SCOPED_TRACE("cut at " + std::to_string(cut_at));
    asio::io_context context{1};
    mffs::SimDevice device(context.get_executor(), image, {.on_power_cut = [&context] { context.stop(); }});
    device.CutPowerAfter(cut_at);
    const store::TestFolder folder;
    mffs::Findings changed;
    mffs::Findings left;
    mffs::Undo undo;
    asio::co_spawn(context,
                   PlanAndApply(&device, {.scratch_folder = (folder / "index").string()}, &changed, &left, &undo),
                   [](const std::exception_ptr&, const base::Result<RepairReport>&) {});
    context.run();
    ASSERT_TRUE(device.PowerWasCut());
    const mffs::SimImage half = device.ImageAfter(cut_at + 1);
    ExpectUndone(half, undo, image);
    const Repaired repaired = RepairImage(half);
    // One after the other, the last one first.
    ExpectUndone(repaired.image, repaired.undo, half);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    EXPECT_THAT(RescueImage(repaired.image).WholeBytes(), IsSupersetOf(whole));
  }
}

// Cleaning moves mail that stays from among mail that goes. The next snapshot makes its notes unneeded: until one
// stays.
mffs::SimImage ImageWithMoves(MailRig& rig) {
  const store::Account alice = rig.node.AddAccount("alice@example.test");
  const store::MailboxId inbox(alice.id.value());
  std::uint32_t uid = 0;
  for (std::uint32_t i = 0; i < 200; ++i) {
    rig.Deliver("alice@example.test", "kept", i % 4 == 0 ? 300'000 : 2'000);
    for (int n = 0; n < 8; ++n) rig.Deliver("alice@example.test", "gone", 240'000);
    for (std::uint32_t n = 0; n < 8; ++n) rig.node.Do(rig.node.store().Expunge(inbox, {uid + 2 + n}, false));
    uid += 9;
    if (i % 4 != 3) continue;
    rig.node.Do(rig.node.log().SnapshotNow(rig.node.log().MailboxPartitionOf("alice@example.test")));
    async::SteadyTimer timer(rig.node.executor(), 100ms);
    rig.node.Run(Wait(&timer));
    if (!LogRecordsOf(rig.Image(), {replog::RecordType::kMove}).empty()) break;
  }
  return rig.Image();
}

TEST(Repair, MendsADamagedNoteOfMovedRecords) {
  MailRig rig;
  const mffs::SimImage image = ImageWithMoves(rig);
  const CheckedMail before = CheckImage(image);
  EXPECT_EQ(before.result->mails_damaged, 0u);
  int tried = 0;
  for (const LogRecord& record : LogRecordsOf(image, {replog::RecordType::kMove})) {
    for (const std::uint64_t at : {record.offset + 10, record.offset + record.size - 1}) {
      SCOPED_TRACE("note at " + std::to_string(record.offset) + ", rot at " + std::to_string(at));
      mffs::SimImage rotten = image;
      rotten.FlipBit(at, 2);
      const Repaired repaired = RepairImage(rotten);
      ASSERT_TRUE(repaired.report) << repaired.report.error().message();
      EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
      EXPECT_EQ(repaired.report->check.mails_in_mailboxes, before.result->mails_in_mailboxes);
      EXPECT_EQ(repaired.report->check.mails_damaged, 0u) << repaired.Sentences();
      EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
      rig.node.RestartOn(repaired.image);
      const store::Account alice = rig.node.Do(rig.node.store().FindAccount("alice@example.test"));
      for (const std::uint32_t uid : rig.node.Do(rig.node.store().ListUids(store::MailboxId(alice.id.value())))) {
        rig.node.Do(rig.node.store().ReadMessage(store::MailboxId(alice.id.value()), uid, 0, 1u << 20));
      }
      rig.Deliver("alice@example.test", "afterwards", 3'000);
      ++tried;
    }
  }
  EXPECT_GE(tried, 2);
}

// Rot anywhere: it says that a node starts only when one does, and loses nothing that could be rescued. It gives up
// only where a mailbox partition has lost what nothing else tells.
TEST(Repair, KeepsWhatCanBeRescuedWhateverRots) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  rig.node.Restart();
  rig.Deliver("bob@example.test", "tail", 3'000);
  const mffs::SimImage image = rig.Image();
  int started = 0;
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(3u, 16u); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    mffs::SimImage rotten = image;
    for (std::uint64_t i = 0; i < 1 + seed % 4; ++i) {
      rotten.FlipBit(mffs::kMiB + random.Below(8 * mffs::kMiB), static_cast<int>(random.Below(8)));
    }
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_THAT(RescueImage(repaired.image).WholeBytes(), IsSupersetOf(RescueImage(rotten).WholeBytes()));
    if (!repaired.report->will_start) {
      EXPECT_THAT(repaired.Sentences(),
                  testing::AnyOf(HasSubstr("pieces of its snapshot"), HasSubstr("--index FOLDER")));
      continue;
    }
    ++started;
    rig.node.RestartOn(repaired.image);
  }
  EXPECT_GT(started, base::SampleOrWhole(1, 12));
}

}  // namespace
}  // namespace salvage
