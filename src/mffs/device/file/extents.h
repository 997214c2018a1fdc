// The extents of a file, as FS_IOC_FIEMAP lists them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/result.h"

namespace mffs {

struct Extent {
  std::uint64_t offset = 0;  // In the file.
  std::uint64_t size = 0;
  std::uint32_t flags = 0;  // FIEMAP_EXTENT_* of <linux/fiemap.h>.
};

inline constexpr std::size_t kExtentsAtOnce = 32;

// The first kExtentsAtOnce that overlap [offset, offset + size), in order. Blocks.
// Errors: kUnsupported (the file system does not tell, or this is a block device), kIo.
base::Result<std::vector<Extent>> ReadExtents(int fd, std::uint64_t offset, std::uint64_t size);

}  // namespace mffs
