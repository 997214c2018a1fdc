// What rots of the log's own records, a node alone mends too. docs/design/cluster.md, "Repair from a replica"
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "mffs/check/volume_check.h"
#include "mffs/format/superblock.h"
#include "replog/format.h"
#include "replog/log_rig.h"

namespace replog {
namespace {

constexpr PartitionId kBox{1};

// On the device: the last byte of each live record of that type which holds no mail.
std::vector<std::uint64_t> EndsOfRecords(LogRig& rig, RecordType type) {
  mffs::SimDevice device(rig.context.get_executor(), rig.device.Snapshot());
  const mffs::Geometry geometry = rig.Run(mffs::LoadSuperblock(&device, std::chrono::seconds(10)))->geometry;
  std::vector<std::uint64_t> ends;
  mffs::VolumeCheckOptions options;
  options.visit = [&](const mffs::CheckedRecord& record) {
    if (!record.is_live || record.key.type != static_cast<std::uint8_t>(type)) return;
    if (type == RecordType::kEntry && EntryHead::Decode(record.head)->has_mail()) return;
    ends.push_back(geometry.SegmentOffset(record.location.segment) + record.location.offset + record.location.size - 1);
  };
  mffs::Findings findings;
  CHECK(rig.Run(mffs::CheckVolume(&device, options, &findings)).has_value());
  return ends;
}

mffs::ScrubStatus ScrubOf(LogRig& rig) {
  CHECK(rig.volume->BeginScrub(UINT64_MAX).has_value());
  rig.context.restart();
  while (rig.volume->Scrub().passes_ended == 0) rig.context.run_one();
  return rig.volume->Scrub();
}

TEST(Mender, EndsADamagedSnapshotOrEntryByANewSnapshot) {
  for (const RecordType type : {RecordType::kSnapshotPiece, RecordType::kSnapshotEnd, RecordType::kEntry}) {
    SCOPED_TRACE(testing::Message() << "records of type " << static_cast<int>(type));
    MapCoordinator coordinator;
    LogRig first({}, &coordinator);
    ASSERT_TRUE(first.Open().has_value());
    const Index kept = first.Put(kBox, "kept", PatternText(1, 20'000))->index;
    const Index removed = first.Put(kBox, "removed", "x")->index;
    ASSERT_TRUE(first.Run(first.log->SnapshotNow(kBox)).has_value());
    ASSERT_TRUE(first.Remove(kBox, removed).has_value());
    ASSERT_TRUE(first.Close().has_value());

    LogRig second({}, &coordinator, first.device.Snapshot());
    const std::vector<std::uint64_t> ends = EndsOfRecords(second, type);
    ASSERT_FALSE(ends.empty());
    ASSERT_TRUE(second.Open().has_value());
    for (const std::uint64_t end : ends) second.device.FlipBit(end, 1);
    const mffs::ScrubStatus status = ScrubOf(second);
    EXPECT_GT(status.bad_sectors, 0u);
    EXPECT_EQ(status.lost_records, 0u);
    second.Crash();

    LogRig third({}, &coordinator, second.device.ImageAfter(1));
    const base::Result<> opened = third.Open();
    ASSERT_TRUE(opened.has_value()) << opened.error().message();
    EXPECT_EQ(third.Mail(kBox, kept).value(), PatternText(1, 20'000));
    EXPECT_FALSE(third.machine->partitions[kBox].kept.contains(removed));
    ASSERT_TRUE(third.Close().has_value());
  }
}

}  // namespace
}  // namespace replog
