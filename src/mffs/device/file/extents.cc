#include "mffs/device/file/extents.h"

#include <array>
#include <cerrno>

#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include "base/bytes.h"

namespace mffs {

base::Result<std::vector<Extent>> ReadExtents(int fd, std::uint64_t offset, std::uint64_t size) {
  // The request, and behind it room for the answer.
  alignas(fiemap) std::array<std::byte, sizeof(fiemap) + kExtentsAtOnce * sizeof(fiemap_extent)> query{};
  auto* head = reinterpret_cast<fiemap*>(query.data());
  head->fm_start = offset;
  head->fm_length = size;
  head->fm_extent_count = kExtentsAtOnce;
  if (::ioctl(fd, FS_IOC_FIEMAP, head) != 0) {
    if (errno != EOPNOTSUPP && errno != ENOTTY) return base::ErrnoError("list the extents", errno);
    return base::Error(base::Errc::kUnsupported, "the file system does not tell which extents are written");
  }
  std::vector<Extent> extents;
  for (std::uint32_t i = 0; i < head->fm_mapped_extents; ++i) {
    const auto extent = base::LoadLe<fiemap_extent>(query.data() + sizeof(fiemap) + i * sizeof(fiemap_extent));
    extents.push_back({.offset = extent.fe_logical, .size = extent.fe_length, .flags = extent.fe_flags});
  }
  return extents;
}

}  // namespace mffs
