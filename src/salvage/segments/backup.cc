#include "salvage/segments/backup.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mffs/device/device_io.h"
#include "mffs/format/superblock.h"

namespace salvage {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::chrono::minutes kDeadline{10};
constexpr std::uint32_t kPieceSectors = 256;

// Sectors [first, second) of a segment.
using Range = std::pair<std::uint32_t, std::uint32_t>;

// The sectors of a segment that the backup has.
std::vector<Range> StoredRanges(const CopiedSegment& segment, std::uint32_t segment_end) {
  std::vector<Range> ranges{{0, segment.end_sector}};
  if (segment.summary_sector != 0) ranges.emplace_back(segment.summary_sector, segment_end);
  return ranges;
}

}  // namespace

Task<Result<>> WriteBackup(BackupDevice* backup, mffs::BlockDevice* device,
                           std::function<void(std::uint64_t done, std::uint64_t total)> progress) {
  const mffs::Geometry geometry = backup->geometry();
  if (device->size_bytes() < geometry.end) {
    co_return Error(Errc::kNoSpace, fmt::format("{} has {} bytes, and the volume in the backup {}; use one as large",
                                                device->name(), device->size_bytes(), geometry.end));
  }
  const std::uint64_t total = backup->run().volume.segments.size() * std::uint64_t{geometry.segment_bytes};
  std::uint64_t done = 0;
  for (const CopiedSegment& segment : backup->run().volume.segments) {
    for (const Range& range : StoredRanges(segment, geometry.sectors_per_segment())) {
      for (std::uint32_t at = range.first; at < range.second; at += kPieceSectors) {
        const std::uint64_t offset = geometry.SectorOffset(segment.segment, at);
        const std::uint64_t bytes = std::min(kPieceSectors, range.second - at) * mffs::kSectorBytes;
        ASSIGN_OR_CO_RETURN(mffs::IoMemory piece, co_await mffs::ReadSectors(backup, offset, bytes, kDeadline));
        CO_RETURN_IF_ERROR(co_await mffs::WriteDurably(device, offset, std::move(piece), kDeadline));
      }
    }
    done += geometry.segment_bytes;
    if (progress) progress(done, total);
  }
  co_return co_await mffs::RepairSuperblock(device, backup->run().volume.superblock, kDeadline);
}

}  // namespace salvage
