// The segments that mail leaves free (docs/format/mffs.md, "Space").
#pragma once

#include <algorithm>
#include <cstdint>

namespace mffs {

// All mail leaves so many segments for changes, snapshots, cleaning and checkpoints.
inline constexpr std::int64_t kSegmentsForNew = 6;

// Returns how many more of a volume's `segment_count` segments only accepted mail may take. The share of free bytes
// alone is no reserve, because those bytes may lie in segments that are not worth cleaning. A notice passes through two
// streams, each of which may need a new segment, and a replica promises its last segment to no leader. Volumes of
// fewer segments than the smallest that `setup` makes cannot spare any.
constexpr std::uint64_t SegmentsForAccepted(std::uint64_t segment_count) {
  return segment_count < 60 ? 0 : std::clamp<std::uint64_t>(segment_count / 64, 3, 4);
}

}  // namespace mffs
