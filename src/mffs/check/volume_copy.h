// What of a volume must be copied so that the copy recovers to one moment, while a node goes on writing to it.
//
// The newest checkpoint names the moment: every block up to the durable LSN that the superblock has beside it. These
// blocks stay where they are until a later checkpoint frees their segments, so they can be read meanwhile; a segment
// that was taken anew during the copy shows another generation, and the copy is planned again.
#pragma once

#include <cstdint>
#include <vector>

#include "async/asio.h"
#include "mffs/device/device_io.h"
#include "mffs/format/format.h"

namespace mffs {

struct CopiedSegment {
  std::uint32_t segment = 0;
  std::uint32_t generation = 0;
  std::uint32_t end_sector = 0;      // Sectors from 0 to here belong to the copy: header and blocks.
  std::uint32_t summary_sector = 0;  // From here to the end of the segment too: summary and footer. 0: it has none.
  friend bool operator==(const CopiedSegment&, const CopiedSegment&) = default;
};

struct CopyPlan {
  Superblock superblock;  // That of the copy.
  std::vector<CopiedSegment> segments;
};

// Reads the volume's metadata; writes nothing. Errors: kBusy (the volume has moved on while it was read: plan again),
// kNotFound (it has no checkpoint yet), and those of LoadSuperblock.
async::Task<base::Result<CopyPlan>> PlanCopy(BlockDevice* device, IoDeadline deadline);

// Whether the segment still holds what was planned: asked after it was read.
async::Task<bool> IsUnchanged(BlockDevice* device, Geometry geometry, CopiedSegment segment, IoDeadline deadline);

}  // namespace mffs
