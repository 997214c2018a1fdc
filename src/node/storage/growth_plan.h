// When a volume file grows by itself, and how far. Pure. docs/design/storage.md, "Growing"
#pragma once

#include <cstdint>

#include "mffs/volume.h"
#include "node/storage/volume_space_risk.h"

namespace node {

struct GrowthPlan {
  // The volume at the largest size that both the configuration and the file system allow.
  mffs::SpaceStatus largest;
  std::uint64_t next_file_bytes = 0;  // The size to which it grows now. 0: it stays as it is.
  bool lacks_room = false;            // It should grow now and may, but its file system is too full.
  // `largest` is smaller than the configuration allows.
  bool is_limited_by_file_system = false;
};

// `size_max` is the limit for the file. 0: it does not grow.
GrowthPlan PlanGrowth(const mffs::SpaceStatus& volume, const VolumeSpace& file, std::uint64_t size_max);

// Returns whether mail will soon be deferred, or already is, despite all growth. `largest` is that of the plan.
bool IsSpaceLow(const mffs::SpaceStatus& largest);

// What growth leaves free in the file system beside a file of this size, for the indexes.
std::uint64_t BytesLeftForIndexes(std::uint64_t file_bytes);

}  // namespace node
