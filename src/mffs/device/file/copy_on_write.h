// Copy-on-write: whether an overwrite in a volume's file takes new space on its file system. If it does, the space that
// fallocate() has reserved is no guarantee, and a full file system makes the volume read-only.
#pragma once

#include <cstdint>

namespace mffs {

enum class CopyOnWrite : std::uint8_t {
  kNone,           // Overwrites go in place. Also for block devices, and where the file system does not tell.
  kMissingNoCow,   // On btrfs without the NOCOW attribute, which only an empty file can get.
  kAlways,         // On ZFS or bcachefs.
  kSharedExtents,  // A snapshot or a reflink copy shares extents: the first overwrite of each takes new space.
};

// Of an open file. Shared extents are sampled, so the cost does not grow with the file. Blocks.
CopyOnWrite FindCopyOnWrite(int fd);

// Sets the NOCOW attribute of an empty file on btrfs, and does nothing elsewhere. FindCopyOnWrite tells of a failure.
void DisableCopyOnWrite(int fd);

}  // namespace mffs
