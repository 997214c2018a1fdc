// Repair of snapshots: of queues and lists from other records, of mailboxes from the node's index.
#include <filesystem>

#include "base/sample_testing.h"
#include "mffs/check/volume_repair.h"
#include "queue/entry.h"
#include "salvage/repair_rig.h"
#include "store/snapshot/snapshot.h"

namespace salvage {
namespace {

using testing::HasSubstr;
using testing::IsSupersetOf;

// Each record of each snapshot: only the state of mailboxes is nowhere else.
TEST(Repair, MendsADamagedSnapshot) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  rig.Deliver("bob@example.test", "tail", 3'000);
  rig.Enqueue({"carol@example.test"}, "queuedtail", 2'000);
  const mffs::SimImage image = rig.Image();
  const CheckedMail before = CheckImage(image);
  int mended = 0;
  base::Sampler records(5);
  for (const LogRecord& record :
       LogRecordsOf(image, {replog::RecordType::kSnapshotPiece, replog::RecordType::kSnapshotEnd})) {
    if (records.SkipsNext()) continue;
    SCOPED_TRACE(NameOf(record));
    const mffs::SimImage rotten = WithRot(image, record);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_THAT(RescueImage(repaired.image).WholeBytes(), IsSupersetOf(RescueImage(rotten).WholeBytes()));
    EXPECT_EQ(repaired.report->will_start, !IsMailboxState(record)) << repaired.Sentences();
    if (!repaired.report->will_start) continue;
    // The snapshot of a partition without entries is none.
    const bool is_none =
        record.key.type == static_cast<std::uint8_t>(replog::RecordType::kSnapshotEnd) && record.key.index == 0;
    if (!is_none) EXPECT_THAT(repaired.Sentences(), HasSubstr("snapshot"));
    ++mended;
    EXPECT_EQ(repaired.report->check.mails_in_mailboxes, before.result->mails_in_mailboxes);
    EXPECT_EQ(repaired.report->check.mails_in_queue, before.result->mails_in_queue);
    EXPECT_EQ(repaired.report->check.mails_damaged, 0u) << repaired.Sentences();
    EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
    rig.node.RestartOn(repaired.image);
    rig.Deliver("alice@example.test", "afterwards", 3'000);
  }
  EXPECT_GE(mended, base::SampleOrWhole(2, 6));
}

async::Task<base::Result<>> AppendLive(mffs::BlockDevice* device, std::vector<mffs::OwnedRecord> records) {
  mffs::Findings findings;
  ASSIGN_OR_CO_RETURN(mffs::SurveyedVolume volume, co_await mffs::SurveyVolume(device, {}, &findings));
  mffs::OwnerRepair repair{.records = std::move(records), .to_release = {}};
  co_return co_await mffs::WriteRepair(device, std::move(volume), std::move(repair));
}
// The image with one more live record, of which no other knows.
mffs::SimImage WithRecord(const mffs::SimImage& image, mffs::OwnedRecord record) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  std::vector<mffs::OwnedRecord> records;
  records.push_back(std::move(record));
  CHECK(async::RunTask(context, AppendLive(&device, std::move(records))).has_value());
  return device.Snapshot();
}
// A piece without any mail.
std::string EmptyPieceLike(const LogRecord& piece) {
  return IsMailboxState(piece) ? std::string(1, static_cast<char>(store::kSnapshotVersion)) : queue::BeginPiece();
}

// The power was cut between a snapshot's last record and the checkpoint that puts it in force: its pieces have the
// names of those that are.
TEST(Repair, TakesNoPieceOfASnapshotThatIsNotInForce) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  const mffs::SimImage image = rig.Image();
  const CheckedMail before = CheckImage(image);
  int tried = 0;
  for (const LogRecord& record : LogRecordsOf(image, {replog::RecordType::kSnapshotPiece})) {
    if (*replog::DecodePieceHead(record.head) != replog::PieceKind::kStateMachine) continue;
    SCOPED_TRACE("partition " + std::to_string(record.key.partition));
    mffs::SimImage rotten =
        WithRecord(image, {.key = record.key, .head = record.head, .body = EmptyPieceLike(record), .is_copy = true});
    rotten.FlipBit(record.offset + 10, 2);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_EQ(repaired.report->will_start, !IsMailboxState(record)) << repaired.Sentences();
    ++tried;
    if (!repaired.report->will_start) continue;
    EXPECT_EQ(repaired.report->check.mails_in_mailboxes, before.result->mails_in_mailboxes);
    EXPECT_EQ(repaired.report->check.mails_in_queue, before.result->mails_in_queue);
  }
  EXPECT_GE(tried, 3);
}

// Of the end itself its name and its head are left, in the summary of its segment.
TEST(Repair, MendsTheEndOfASnapshotBesidePiecesOfALaterOne) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  rig.node.Restart();
  const mffs::SimImage image = rig.Image();
  const CheckedMail before = CheckImage(image);
  const std::vector<LogRecord> pieces = LogRecordsOf(image, {replog::RecordType::kSnapshotPiece});
  int tried = 0;
  for (const LogRecord& end : LogRecordsOf(image, {replog::RecordType::kSnapshotEnd})) {
    const auto is_its_own = [&end](const LogRecord& piece) {
      return piece.key.partition == end.key.partition && piece.key.epoch == end.key.epoch;
    };
    const auto first = std::ranges::find_if(pieces, is_its_own);
    if (first == pieces.end()) continue;
    SCOPED_TRACE("partition " + std::to_string(end.key.partition));
    mffs::RecordKey key = first->key;
    key.index = static_cast<std::uint64_t>(std::ranges::count_if(pieces, is_its_own));
    mffs::SimImage rotten =
        WithRecord(image, {.key = key, .head = first->head, .body = EmptyPieceLike(*first), .is_copy = true});
    rotten.FlipBit(end.offset + 10, 2);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    EXPECT_EQ(repaired.report->check.mails_in_mailboxes, before.result->mails_in_mailboxes);
    EXPECT_EQ(repaired.report->check.mails_in_queue, before.result->mails_in_queue);
    ++tried;
  }
  EXPECT_GE(tried, 3);
}

// A snapshot of a long queue keeps pieces of the one before: their numbers are not their places then.
TEST(Repair, MendsASnapshotThatKeepsPiecesOfAnOlderOne) {
  MailRig rig;
  std::vector<std::string> recipients;
  for (int i = 0; i < 80; ++i) recipients.push_back("recipient" + std::to_string(i) + "@example.test");
  for (int i = 0; i < 120; ++i) rig.Enqueue(recipients, "old" + std::to_string(i), 500);
  SnapshotAll(rig);
  const mffs::SimImage first = rig.Image();
  for (const LogRecord& piece : LogRecordsOf(first, {replog::RecordType::kSnapshotPiece})) {
    const replog::PartitionId partition(piece.key.partition);
    if (!IsQueue(partition) || piece.key.index != 0) continue;
    const std::size_t before_body = mffs::RecordHeader::kEncodedSize + piece.head.size();
    std::string body(piece.size - before_body, '\0');
    first.Read(piece.offset + before_body, std::as_writable_bytes(std::span(body)));
    const auto mails = queue::DecodePiece(body);
    ASSERT_TRUE(mails) << mails.error().message();
    for (const queue::SavedMail& mail : *mails) rig.node.Do(rig.mail_queue->Remove({partition, mail.index}));
  }
  for (int i = 0; i < 40; ++i) rig.Enqueue(recipients, "new" + std::to_string(i), 500);
  SnapshotAll(rig);
  const mffs::SimImage image = rig.Image();
  const CheckedMail before = CheckImage(image);
  std::set<mffs::RecordKey> keys;
  int shared_names = 0;
  base::Sampler records(7);
  for (const LogRecord& record :
       LogRecordsOf(image, {replog::RecordType::kSnapshotPiece, replog::RecordType::kSnapshotEnd})) {
    if (!IsQueue(replog::PartitionId(record.key.partition))) continue;
    if (!keys.insert(record.key).second) ++shared_names;
    if (records.SkipsNext()) continue;
    SCOPED_TRACE(NameOf(record));
    const mffs::SimImage rotten = WithRot(image, record);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    EXPECT_EQ(repaired.report->check.mails_in_queue, before.result->mails_in_queue);
    rig.node.RestartOn(repaired.image);
  }
  EXPECT_GT(shared_names, 0);
}

// A bad stretch of the disk takes pieces that lie side by side: the first is given the mails of all.
TEST(Repair, ANodeStartsWithAQueueWhoseSnapshotHasLostNeighbouringPieces) {
  constexpr std::uint64_t kMails = 72;
  MailRig rig;
  std::vector<std::string> recipients;
  for (int i = 0; i < 80; ++i) recipients.push_back("recipient" + std::to_string(i) + "@example.test");
  for (std::uint64_t i = 0; i < kMails; ++i) rig.Enqueue(recipients, "queued" + std::to_string(i), 500);
  SnapshotAll(rig);
  mffs::SimImage image = rig.Image();
  std::uint32_t damaged = 0;
  for (const LogRecord& piece : LogRecordsOf(image, {replog::RecordType::kSnapshotPiece})) {
    if (!IsQueue(replog::PartitionId(piece.key.partition))) continue;
    image.FlipBit(piece.offset + 10, 2);
    ++damaged;
  }
  ASSERT_GT(damaged, rig.node.log().queue_partition_count());
  const Repaired repaired = RepairImage(image);
  ASSERT_TRUE(repaired.report) << repaired.report.error().message();
  EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
  EXPECT_EQ(repaired.report->check.mails_in_queue, kMails);
  rig.node.RestartOn(repaired.image);
  SnapshotAll(rig);
  EXPECT_EQ(CheckImage(rig.Image()).result->mails_in_queue, kMails);
}

// The lists of mails in parts of several partitions: none of them can be told by what the others name.
TEST(Repair, MendsSeveralListsOfMailsInParts) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  // The summaries of a stop name what is lost.
  rig.node.Restart();
  mffs::SimImage image = rig.Image();
  const CheckedMail before = CheckImage(image);
  int damaged = 0;
  for (const LogRecord& piece : LogRecordsOf(image, {replog::RecordType::kSnapshotPiece})) {
    if (*replog::DecodePieceHead(piece.head) != replog::PieceKind::kPartBodies) continue;
    image.FlipBit(piece.offset + 10, 2);
    ++damaged;
  }
  ASSERT_GE(damaged, 2);
  const Repaired repaired = RepairImage(image);
  ASSERT_TRUE(repaired.report) << repaired.report.error().message();
  EXPECT_THAT(repaired.Sentences(), HasSubstr("nothing of it is lost"));
  EXPECT_EQ(repaired.report->check.mails_damaged, 0u) << repaired.Sentences();
  ExpectSaved(rig, image, repaired);
  EXPECT_EQ(CheckImage(rig.Image()).result->mails_in_mailboxes, before.result->mails_in_mailboxes + 1);
  EXPECT_EQ(CheckImage(rig.Image()).damage(), 0u);
}

// Nothing is left of a snapshot, and another one is mended: the second look at the volume misses no record any more.
TEST(Repair, TakesASnapshotThatIsGoneForNoEmptyOne) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  const mffs::SimImage image = rig.Image();
  for (const std::uint32_t gone : {0u, 1u}) {
    SCOPED_TRACE("partition " + std::to_string(gone));
    mffs::SimImage rotten = image;
    int of_queue = 0;
    for (const LogRecord& record :
         LogRecordsOf(image, {replog::RecordType::kSnapshotPiece, replog::RecordType::kSnapshotEnd})) {
      const bool is_piece = record.key.type == static_cast<std::uint8_t>(replog::RecordType::kSnapshotPiece);
      const bool is_mended = is_piece && IsQueue(replog::PartitionId(record.key.partition)) && of_queue++ == 0;
      if (record.key.partition == gone || is_mended) rotten.FlipBit(record.offset + 10, 2);
    }
    ASSERT_GT(of_queue, 0);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_THAT(repaired.Sentences(), HasSubstr("is rebuilt"));
    EXPECT_FALSE(repaired.report->will_start) << repaired.Sentences();
  }
}

// The check finds the bad sectors first, and on a disk that is damaged all over more of them than findings are kept.
TEST(Repair, KnowsThatANodeWouldNotStartHoweverMuchElseIsWrong) {
  MailRig rig;
  rig.Fill();
  SnapshotAll(rig);
  mffs::SimImage image = rig.Image();
  for (const LogRecord& record : LogRecordsOf(image, {replog::RecordType::kSnapshotPiece})) {
    if (IsMailboxState(record)) image.FlipBit(record.offset + 10, 2);
  }
  const Repaired repaired = RepairImage(image, {}, mffs::Findings(0));
  ASSERT_TRUE(repaired.report) << repaired.report.error().message();
  EXPECT_GT(repaired.left.left_out(), 0u);
  EXPECT_FALSE(repaired.report->will_start);
}

// What the mailboxes hold: equal texts, equal states.
std::string MailboxState(MailRig& rig) {
  std::string digests;
  for (const std::uint32_t partition : {0u, 1u}) {
    store::StateDigest digest;
    rig.node.Do(rig.node.store().WriteSnapshot(replog::PartitionId(partition), &digest));
    digests += std::to_string(digest.value()) + " ";
  }
  return digests;
}

// Records of the log that are live when the node has written its snapshots anew.
std::size_t LiveRecordsAfterSnapshots(MailRig& rig) {
  SnapshotAll(rig);
  return LogRecordsOf(rig.Image(), {replog::RecordType::kEntry, replog::RecordType::kPart,
                                    replog::RecordType::kSnapshotPiece, replog::RecordType::kSnapshotEnd})
      .size();
}

// A volume whose snapshots are of a while ago, and the index of then or of now.
struct VolumeAndIndex {
  explicit VolumeAndIndex(MailRig& rig, bool is_of_now) {
    rig.Fill();
    SnapshotAll(rig);
    const store::MailboxId bobs(rig.node.Do(rig.node.store().FindAccount("bob@example.test")).id.value());
    rig.node.Do(rig.node.store().StoreFlags(bobs, {1}, store::FlagsChange::kAdd,
                                            {.system = store::Flags::kSeen, .keywords = {"$Tail"}}));
    if (!is_of_now) CopyIndexOf(rig.node, folder / "saved");
    rig.Deliver("bob@example.test", "tail", 3'000);
    rig.Deliver("alice@example.test", "largetail", 900'000);
    // Its parts are given up by an entry that the index has applied.
    rig.node.Do(rig.node.store().Expunge(bobs, {2}, false));
    image = rig.Image();
    notes = rig.node.Notes();
    state = MailboxState(rig);
    if (is_of_now) CopyIndexOf(rig.node, folder / "saved");
    rig.node.SetNotes(notes);
    rig.node.RestartOn(image);
    live_records = LiveRecordsAfterSnapshots(rig);
  }
  std::string index() const { return (folder / "saved").string(); }

  store::TestFolder folder;
  mffs::SimImage image = mffs::SimImage(1u << 20);
  std::string notes;  // Of the node at that moment.
  std::string state;
  std::size_t live_records = 0;
};

class RepairWithIndex : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(Age, RepairWithIndex, testing::Bool(),
                         [](const auto& info) { return info.param ? "OfNow" : "OfAWhileAgo"; });

// The index folder has what the volume has lost, whether it is ahead of the snapshot by little or by all.
TEST_P(RepairWithIndex, MendsTheStateOfMailboxes) {
  MailRig rig;
  const VolumeAndIndex before(rig, GetParam());
  const CheckedMail sound = CheckImage(before.image);
  const std::set<std::string> rescued = RescueImage(before.image).WholeBytes();
  std::set<std::uint32_t> tried;
  for (const LogRecord& record : LogRecordsOf(before.image, {replog::RecordType::kSnapshotPiece})) {
    if (!IsMailboxState(record) || !tried.insert(record.key.partition).second) continue;
    SCOPED_TRACE("partition " + std::to_string(record.key.partition));
    mffs::SimImage rotten = before.image;
    // Cleaning may have moved it, and its old place is not yet given up.
    for (const LogRecord& copy : LogRecordsOf(before.image, {replog::RecordType::kSnapshotPiece})) {
      if (IsMailboxState(copy) && copy.key.partition == record.key.partition) rotten.FlipBit(copy.offset + 10, 2);
    }
    EXPECT_FALSE(RepairImage(rotten).report->will_start);
    // The second time the end, too: it cannot be made from pieces of which one is lost.
    for (const LogRecord& end : LogRecordsOf(before.image, {replog::RecordType::kSnapshotEnd})) {
      if (tried.size() == 2 && end.key.partition == record.key.partition) rotten.FlipBit(end.offset + 10, 2);
    }
    const Repaired repaired = RepairImage(rotten, before.index());
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    EXPECT_EQ(repaired.left.count(mffs::Severity::kDamage), 0u) << repaired.Sentences();
    EXPECT_EQ(repaired.report->check.mails_damaged, 0u) << repaired.Sentences();
    EXPECT_EQ(repaired.report->replaced_entries, 0u) << repaired.Sentences();
    EXPECT_EQ(repaired.report->check.mails_in_mailboxes, sound.result->mails_in_mailboxes);
    EXPECT_TRUE(RescueImage(repaired.image).WholeBytes() == rescued) << "a rescue gives other mail than before";
    EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
    rig.node.SetNotes(before.notes);
    rig.node.RestartOn(repaired.image);
    EXPECT_EQ(MailboxState(rig), before.state);
    EXPECT_EQ(LiveRecordsAfterSnapshots(rig), before.live_records) << "what was given up stays on the disk";
    rig.node.Restart(store::TestIndex::kDeleted);
    EXPECT_EQ(MailboxState(rig), before.state);
    EXPECT_EQ(CheckImage(rig.Image()).damage(), 0u);
    rig.Deliver("alice@example.test", "afterwards", 3'000);
  }
  EXPECT_EQ(tried.size(), 2u);
}

// A note of the way back, from the copy to the original, would send a start round in a circle.
TEST(Repair, MendsAMovedSnapshotWhoseOriginalIsStillThere) {
  MailRig rig;
  const VolumeAndIndex before(rig, false);
  std::size_t pieces = 0;
  base::Sampler records(3);
  std::set<std::pair<std::uint32_t, std::uint64_t>> keys;
  for (const LogRecord& record :
       LogRecordsOf(before.image, {replog::RecordType::kSnapshotPiece, replog::RecordType::kSnapshotEnd})) {
    if (IsQueue(replog::PartitionId(record.key.partition))) continue;
    SCOPED_TRACE("type " + std::to_string(record.key.type) + " of partition " + std::to_string(record.key.partition) +
                 " at " + std::to_string(record.offset));
    ++pieces;
    keys.emplace(record.key.partition, std::uint64_t{record.key.type} << 32 | record.key.index);
    if (records.SkipsNext()) continue;
    const mffs::SimImage rotten = WithRot(before.image, record);
    const Repaired repaired = RepairImage(rotten);
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    rig.node.SetNotes(before.notes);
    rig.node.RestartOn(repaired.image);
    EXPECT_EQ(MailboxState(rig), before.state);
  }
  EXPECT_GT(pieces, keys.size()) << "nothing was there twice";
}

// What is newer than the index, or of another log, must not be taken for what the index says.
TEST(Repair, TakesNothingFromAnIndexThatDoesNotFit) {
  MailRig rig;
  VolumeAndIndex old(rig, false);
  rig.Deliver("bob@example.test", "later", 3'000);
  rig.Deliver("alice@example.test", "later too", 3'000);
  SnapshotAll(rig);
  const mffs::SimImage newer = rig.Image();
  MailRig other;
  other.node.AddAccount("alice@example.test");
  other.node.AddAccount("bob@example.test");
  SnapshotAll(other);
  const mffs::SimImage shorter = other.Image();
  int tried = 0;
  for (const mffs::SimImage& image : {newer, shorter}) {
    for (const LogRecord& record : LogRecordsOf(image, {replog::RecordType::kSnapshotPiece})) {
      if (!IsMailboxState(record)) continue;
      const mffs::SimImage rotten = WithRot(image, record);
      const Repaired repaired = RepairImage(rotten, old.index());
      ASSERT_TRUE(repaired.report) << repaired.report.error().message();
      EXPECT_FALSE(repaired.report->will_start) << repaired.Sentences();
      EXPECT_THAT(repaired.Sentences(), HasSubstr("it is older, or of another log"));
      ++tried;
    }
  }
  EXPECT_GE(tried, 4);
  EXPECT_FALSE(RepairImage(newer, (old.folder / "nothing").string()).report.has_value());
}

}  // namespace
}  // namespace salvage
