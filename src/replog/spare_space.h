// How much more mail a volume can take before it runs out of segments.
#pragma once

#include <algorithm>
#include <cstdint>

#include "mffs/accepted_reserve.h"
#include "mffs/volume.h"
#include "replog/body.h"

namespace replog {

// Returns the bytes of the segments that mail with this need can take now, or when cleaning has packed all that is live
// (docs/format/mffs.md, "Space").
inline std::uint64_t BytesInSpareSegments(const mffs::SpaceStatus& space, mffs::Need need) {
  const std::uint64_t left_alone = 7 + (need == mffs::Need::kNew ? mffs::SegmentsForAccepted(space.segments) : 0);
  constexpr std::uint64_t kOpen = mffs::kStreamCount;
  const std::uint64_t segment_bytes = space.capacity_bytes / space.segments;
  // Cleaning leaves a segment alone that is so full.
  const std::uint64_t packed_bytes = segment_bytes * 95 / 100 - BodyWriter::kPartBytes;
  const std::uint64_t taken = std::min(space.segments, space.live_bytes / packed_bytes + kOpen);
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
