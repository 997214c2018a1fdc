// The segments that new mail leaves for mail that is accepted already (docs/format/mffs.md, "Space").
#pragma once

#include <algorithm>
#include <cstdint>

namespace mffs {

// Returns how many of a volume's `segment_count` segments only accepted mail may take. The share of free bytes alone
// is no reserve, because those bytes may lie in segments that are not worth cleaning. A notice passes through two
// streams, and each may need a new segment. The smallest volumes cannot spare any.
constexpr std::uint64_t SegmentsForAccepted(std::uint64_t segment_count) {
  return std::min<std::uint64_t>(segment_count / 64, 4);
}

}  // namespace mffs
