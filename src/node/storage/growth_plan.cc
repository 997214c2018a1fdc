#include "node/storage/growth_plan.h"

#include <algorithm>

#include "mffs/format/format.h"
#include "replog/spare_space.h"

namespace node {
namespace {

// Growth begins at 75 %, well before mail is deferred at 88 %.
constexpr std::uint64_t kHeadroomPercent = 13;
// A small volume needs more than its share, to take a burst of mail while it grows.
constexpr std::uint64_t kHeadroomBytesMin = 256 * mffs::kMiB;
// Writes to the file wait while its file system reserves the space.
constexpr std::uint64_t kGrowthStepBytesMax = 16384 * mffs::kMiB;

// Twice the free space below which the search index stops growing.
constexpr std::uint64_t kIndexReserveBytes = 2048 * mffs::kMiB;
constexpr std::uint64_t kVolumeBytesPerIndexByte = 10;

std::uint64_t SegmentBytesOf(const mffs::SpaceStatus& volume) {
  return volume.capacity_bytes / volume.segments;
}

mffs::SpaceStatus GrownTo(mffs::SpaceStatus volume, std::uint64_t file_bytes) {
  const mffs::Geometry grown =
      mffs::Geometry{.segment_bytes = static_cast<std::uint32_t>(SegmentBytesOf(volume))}.On(file_bytes);
  if (grown.segment_count <= volume.segments) return volume;
  volume.free_segments += grown.segment_count - volume.segments;
  volume.segments = grown.segment_count;
  volume.capacity_bytes = grown.CapacityBytes();
  return volume;
}

// The inverse of BytesLeftForIndexes. It counts from what the file has allocated, because the holes of a sparse file
// will take free space too.
std::uint64_t LargestFileThatFits(const VolumeSpace& file) {
  const std::uint64_t available = std::min(file.allocated_bytes, file.file_bytes) + file.free_bytes;
  const std::uint64_t shared = available - std::min(available, kIndexReserveBytes);
  return shared / (kVolumeBytesPerIndexByte + 1) * kVolumeBytesPerIndexByte / mffs::kMiB * mffs::kMiB;
}

bool IsShortOfHeadroom(const mffs::SpaceStatus& volume) {
  const std::uint64_t headroom = std::max(volume.capacity_bytes / 100 * kHeadroomPercent, kHeadroomBytesMin);
  return replog::BytesUntilDeferral(volume) < static_cast<std::int64_t>(headroom);
}

std::uint64_t FileBytesAfterStep(const mffs::SpaceStatus& volume) {
  const std::uint64_t segment_bytes = SegmentBytesOf(volume);
  const std::uint64_t step = std::clamp(volume.capacity_bytes / 4, kHeadroomBytesMin, kGrowthStepBytesMax);
  const std::uint64_t segments = volume.segments + (step + segment_bytes - 1) / segment_bytes;
  return segments * segment_bytes + 2 * mffs::kMiB;  // The superblocks take a MiB at each end.
}

}  // namespace

GrowthPlan PlanGrowth(const mffs::SpaceStatus& volume, const VolumeSpace& file, std::uint64_t size_max) {
  if (file.file_bytes > size_max) return {.largest = volume};
  // The file is already longer than the volume if the node was stopped in the middle of a step.
  const std::uint64_t limit = std::clamp(LargestFileThatFits(file), file.file_bytes, size_max);
  GrowthPlan plan{.largest = GrownTo(volume, limit)};
  plan.is_limited_by_file_system = GrownTo(volume, size_max).segments > plan.largest.segments;
  if (!IsShortOfHeadroom(volume)) return plan;
  if (plan.largest.segments > volume.segments) {
    plan.next_file_bytes = std::clamp(FileBytesAfterStep(volume), file.file_bytes, limit);
  } else {
    plan.lacks_room = plan.is_limited_by_file_system;
  }
  return plan;
}

bool IsSpaceLow(const mffs::SpaceStatus& largest) {
  // The margin leaves time to act, and room for the mail to the administrators.
  constexpr std::uint64_t kMarginPercent = 3;
  return replog::BytesUntilDeferral(largest) < static_cast<std::int64_t>(largest.capacity_bytes / 100 * kMarginPercent);
}

std::uint64_t BytesLeftForIndexes(std::uint64_t file_bytes) {
  return kIndexReserveBytes + file_bytes / kVolumeBytesPerIndexByte;
}

}  // namespace node
