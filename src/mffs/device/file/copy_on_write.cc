#include "mffs/device/file/copy_on_write.h"

#include <algorithm>

#include <linux/fiemap.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include "mffs/device/file/extents.h"

namespace mffs {
namespace {

// Debian 12's <linux/magic.h> has neither.
constexpr std::uint32_t kZfsMagic = 0x2fc12fc1;
constexpr std::uint32_t kBcachefsMagic = 0xca451a4e;
constexpr std::uint64_t kExtentSamples = 16;

std::uint32_t FileSystemOf(int fd) {
  struct statfs file_system{};
  return ::fstatfs(fd, &file_system) == 0 ? static_cast<std::uint32_t>(file_system.f_type) : 0;
}

bool HasNoCowAttribute(int fd) {
  int flags = 0;
  return ::ioctl(fd, FS_IOC_GETFLAGS, &flags) == 0 && (flags & FS_NOCOW_FL) != 0;
}

// A snapshot shares the whole file at first, so a few places tell.
bool HasSharedExtents(int fd, std::uint64_t size_bytes) {
  const auto is_shared = [](const Extent& extent) { return (extent.flags & FIEMAP_EXTENT_SHARED) != 0; };
  for (std::uint64_t sample = 0; sample < kExtentSamples; ++sample) {
    const std::uint64_t middle = size_bytes / (2 * kExtentSamples) * (2 * sample + 1);
    const auto extents = ReadExtents(fd, middle, 1);
    if (extents && std::ranges::any_of(*extents, is_shared)) return true;
  }
  return false;
}

}  // namespace

CopyOnWrite FindCopyOnWrite(int fd) {
  struct stat status{};
  if (::fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) return CopyOnWrite::kNone;
  const std::uint32_t type = FileSystemOf(fd);
  if (type == kZfsMagic || type == kBcachefsMagic) return CopyOnWrite::kAlways;
  if (type == BTRFS_SUPER_MAGIC && !HasNoCowAttribute(fd)) return CopyOnWrite::kMissingNoCow;
  const bool can_share = type == BTRFS_SUPER_MAGIC || type == XFS_SUPER_MAGIC;
  if (can_share && HasSharedExtents(fd, static_cast<std::uint64_t>(status.st_size))) return CopyOnWrite::kSharedExtents;
  return CopyOnWrite::kNone;
}

void DisableCopyOnWrite(int fd) {
  int flags = 0;
  if (FileSystemOf(fd) != BTRFS_SUPER_MAGIC || ::ioctl(fd, FS_IOC_GETFLAGS, &flags) != 0) return;
  // The file may have inherited a compression attribute from its folder. btrfs refuses NOCOW until that is cleared,
  // even if the same call clears it.
  flags &= ~(FS_COMPR_FL | FS_NOCOMP_FL);
  if (::ioctl(fd, FS_IOC_SETFLAGS, &flags) != 0) return;
  flags |= FS_NOCOW_FL;
  ::ioctl(fd, FS_IOC_SETFLAGS, &flags);
}

}  // namespace mffs
