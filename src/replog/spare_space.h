// How much more mail a volume can take before it runs out of segments.
#pragma once

#include <algorithm>
#include <cstdint>

#include "mffs/accepted_reserve.h"
#include "mffs/volume.h"
#include "replog/body.h"

namespace replog {

// Returns how much a segment holds at least when it is full: cleaning leaves such a segment alone.
inline std::uint64_t PackedBytesPerSegment(const mffs::SpaceStatus& space) {
  return space.capacity_bytes / space.segments * 95 / 100 - BodyWriter::kPartBytes;
}

// Returns the bytes of the segments that mail with this need can take now, or when cleaning has packed all that is live
// (docs/format/mffs.md, "Space").
inline std::uint64_t BytesInSpareSegments(const mffs::SpaceStatus& space, mffs::Need need) {
  // The volume asks for one segment more than it leaves if a record does not fit into the open one.
  constexpr std::uint64_t kLeftByAll = mffs::kSegmentsForNew + 1;
  const std::uint64_t left_alone =
      kLeftByAll + (need == mffs::Need::kNew ? mffs::SegmentsForAccepted(space.segments) : 0);
  constexpr std::uint64_t kOpen = mffs::kStreamCount;
  const std::uint64_t segment_bytes = space.capacity_bytes / space.segments;
  const std::uint64_t taken = std::min(space.segments, space.live_bytes / PackedBytesPerSegment(space) + kOpen);
  const std::uint64_t free = std::max(space.free_segments, space.segments - taken);
  return (free - std::min(free, left_alone)) * segment_bytes;
}

// How much more can be stored before the volume defers any mail. Negative: it is that far past this point.
inline std::int64_t BytesUntilDeferral(const mffs::SpaceStatus& space) {
  constexpr std::uint64_t kFreePercentForParked = 12;
  const auto excess = [](std::uint64_t available, std::uint64_t reserved) {
    return static_cast<std::int64_t>(available) - static_cast<std::int64_t>(reserved);
  };
  // Parked mail is the first to be deferred, for either reason (docs/format/mffs.md, "Space").
  return std::min(excess(space.FreeBytes(), space.capacity_bytes / 100 * kFreePercentForParked),
                  excess(BytesInSpareSegments(space, mffs::Need::kNew), 2 * space.capacity_bytes / space.segments));
}

}  // namespace replog
