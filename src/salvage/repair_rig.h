// What tests of repairs have in common: a repair as the tool does it, and the log's records to harm.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "base/check.h"
#include "mffs/check/undo_file.h"
#include "mffs/check/volume_check.h"
#include "mffs/device/image/overlay_device.h"
#include "mffs/format/superblock.h"
#include "replog/format.h"
#include "salvage/log_records.h"
#include "salvage/repair.h"
#include "salvage/salvage_rig.h"

namespace salvage {

struct Repaired {
  base::Result<RepairReport> report = RepairReport{};
  mffs::Findings changed;
  mffs::Findings left;
  mffs::Undo undo;
  mffs::SimImage image;
  std::uint64_t operations = 0;

  std::string Sentences() const {
    std::string text;
    for (const auto* findings : {&changed, &left}) {
      for (const mffs::Finding& finding : findings->kept()) text += finding.kind + ": " + finding.sentence + "\n";
    }
    return text;
  }
};

// As the tool does it: `undo` gets what its undo file keeps.
inline async::Task<base::Result<RepairReport>> PlanAndApply(mffs::BlockDevice* device, RepairOptions options,
                                                            mffs::Findings* changed, mffs::Findings* left,
                                                            mffs::Undo* undo) {
  mffs::OverlayDevice overlay(co_await asio::this_coro::executor, device);
  ASSIGN_OR_CO_RETURN(RepairReport report, co_await Repair(&overlay, std::move(options), changed, left));
  ASSIGN_OR_CO_RETURN(*undo, co_await mffs::TakeUndo(&overlay, device, std::chrono::seconds(10)));
  CO_RETURN_IF_ERROR(co_await mffs::ApplyWrites(&overlay, device, std::chrono::seconds(10)));
  co_return report;
}

inline Repaired RepairImage(const mffs::SimImage& image, const std::string& index_folder = {},
                            mffs::Findings left = mffs::Findings()) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  const store::TestFolder folder;
  Repaired repaired{.changed = mffs::Findings(), .left = std::move(left), .undo = {}, .image = image};
  repaired.report = async::RunTask(
      context, PlanAndApply(&device, {.scratch_folder = (folder / "index").string(), .index_folder = index_folder},
                            &repaired.changed, &repaired.left, &repaired.undo));
  repaired.image = device.Snapshot();
  repaired.operations = device.counters().writes;
  return repaired;
}

inline mffs::Geometry GeometryOf(const mffs::SimImage& image) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  return async::RunTask(context, mffs::LoadSuperblock(&device, std::chrono::seconds(10)))->geometry;
}

// Every mail that can be rescued whole before can be after, and a node starts.
inline void ExpectSaved(MailRig& rig, const mffs::SimImage& damaged, const Repaired& repaired) {
  ASSERT_TRUE(repaired.report) << repaired.report.error().message();
  EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
  EXPECT_THAT(RescueImage(repaired.image).WholeBytes(), testing::IsSupersetOf(RescueImage(damaged).WholeBytes()));
  rig.node.RestartOn(repaired.image);
  rig.Deliver("alice@example.test", "afterwards", 3'000);
}

// The index as a stop leaves it.
inline void CopyIndexOf(store::TestNode& node, const std::filesystem::path& to) {
  node.Restart();
  store::CopyOpenIndex(node.index_folder(), to);
}

// Live records of these types of the log, where they begin.
struct LogRecord {
  std::uint64_t offset = 0;
  std::uint32_t size = 0;
  mffs::RecordKey key;
  std::string head;
};
inline std::vector<LogRecord> LogRecordsOf(const mffs::SimImage& image, std::set<replog::RecordType> types) {
  asio::io_context context{1};
  mffs::SimDevice device(context.get_executor(), image);
  const mffs::Geometry geometry = GeometryOf(image);
  std::vector<LogRecord> found;
  mffs::Findings findings;
  mffs::VolumeCheckOptions options;
  options.visit = [&](const mffs::CheckedRecord& record) {
    if (!record.is_live || !types.contains(static_cast<replog::RecordType>(record.key.type))) return;
    found.push_back({geometry.SegmentOffset(record.location.segment) + record.location.offset, record.location.size,
                     record.key, std::string(record.head)});
  };
  CHECK(async::RunTask(context, mffs::CheckVolume(&device, options, &findings)).has_value());
  return found;
}

inline void SnapshotAll(MailRig& rig) {
  replog::Log& log = rig.node.log();
  for (const std::uint32_t partition : {0u, 1u}) rig.node.Do(log.SnapshotNow(replog::PartitionId(partition)));
  for (std::uint32_t n = 0; n < log.queue_partition_count(); ++n) rig.node.Do(log.SnapshotNow(log.QueuePartition(n)));
}

inline bool IsMailboxState(const LogRecord& record) {
  return record.key.type == static_cast<std::uint8_t>(replog::RecordType::kSnapshotPiece) &&
         !IsQueue(replog::PartitionId(record.key.partition)) &&
         *replog::DecodePieceHead(record.head) == replog::PieceKind::kStateMachine;
}

inline std::string NameOf(const LogRecord& record) {
  return "type " + std::to_string(record.key.type) + " of partition " + std::to_string(record.key.partition) +
         ", number " + std::to_string(record.key.index);
}

// In its header: nothing of it can be read.
inline mffs::SimImage WithRot(const mffs::SimImage& image, const LogRecord& record) {
  mffs::SimImage rotten = image;
  rotten.FlipBit(record.offset + 10, 2);
  return rotten;
}

}  // namespace salvage
