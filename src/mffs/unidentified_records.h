// UnidentifiedRecords: live records whose header the disk has lost, in segments without a summary.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "mffs/types.h"

namespace mffs {

// Nothing on the disk tells the key, offset or size of such a record: the segment table knows only its ordinal. An
// owner that still has its location can release or replace it as usual. To find those that nobody refers to any more,
// the owner claims every location that it holds; the rest are orphans. A value.
class UnidentifiedRecords {
 public:
  struct OfSegment {
    std::uint32_t generation = 0;
    std::set<std::uint32_t> ordinals;
    std::uint32_t live_bytes = 0;  // Of all of them, padded.
  };
  void Add(std::uint32_t segment, OfSegment records);

  // Takes the record at `place` out, if it is one of them.
  void Claim(const Location& place);
  bool empty() const { return segments_.empty(); }

  // One location for each unclaimed record, good only for releasing it. Offsets and sizes are made up, but the sizes
  // in a segment add up to its true figure.
  std::vector<Location> Unclaimed() const;

 private:
  std::map<std::uint32_t, OfSegment> segments_;
};

}  // namespace mffs
