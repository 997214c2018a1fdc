#include "mffs/device/preallocate.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fiemap.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "mffs/device/file/copy_on_write.h"
#include "mffs/device/file/extents.h"

namespace mffs {
namespace {

constexpr int kWriteZeroes = 0x80;  // FALLOC_FL_WRITE_ZEROES; Debian 12's headers are older than it.

base::Result<bool> Reserve(int fd, const std::string& path, ByteRange added, PreallocateOptions options);
base::Error PreallocateError(const std::string& path, std::uint64_t bytes, int errno_value);
int RenameWithoutReplacing(const char* from, const char* to);

}  // namespace

base::Result<bool> PreallocateFile(const std::string& path, std::uint64_t bytes, PreallocateOptions options) {
  struct stat status{};
  const bool existed = ::stat(path.c_str(), &status) == 0;
  const base::Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.get() < 0) return PreallocateError(path, bytes, errno);
  const std::uint64_t old_bytes = existed ? static_cast<std::uint64_t>(status.st_size) : 0;
  if (old_bytes >= bytes) return false;
  if (old_bytes == 0) DisableCopyOnWrite(file.get());
  auto written = Reserve(file.get(), path, {old_bytes, bytes - old_bytes}, options);
  if (!written) {
    if (!existed) ::unlink(path.c_str());
    return std::move(written).error();
  }
  RETURN_IF_ERROR(base::SyncFolderOf(path));
  return written;
}

base::Result<> LengthenFile(const std::string& path, std::uint64_t bytes) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return base::ErrnoError("look at " + path, errno);
  if (!S_ISREG(status.st_mode)) {
    return base::Error(base::Errc::kInvalid,
                       path + " is a disk or a partition: make that larger, then let the volume grow without a size");
  }
  const auto bytes_now = static_cast<std::uint64_t>(status.st_size);
  if (bytes < bytes_now) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("{} has {} MiB, more than {} MiB, and a volume cannot become smaller", path,
                                   bytes_now >> 20, bytes >> 20));
  }
  // Writing zeroes would hold up whoever writes to the file meanwhile.
  auto reserved = PreallocateFile(path, bytes, {.use_write_zeroes = false});
  if (!reserved) return std::move(reserved).error();
  return {};
}

base::Result<> NameFile(const std::string& from, const std::string& to) {
  const int error = RenameWithoutReplacing(from.c_str(), to.c_str());
  if (error == EEXIST) return base::Error(base::Errc::kExists, to + " exists already");
  if (error != 0) return base::ErrnoError("name the file " + to, error);
  return base::SyncFolderOf(to);
}

base::Result<std::vector<ByteRange>> UnwrittenRanges(int fd, std::uint64_t offset, std::uint64_t size) {
  std::vector<ByteRange> ranges;
  const std::uint64_t end = offset + size;
  const auto add = [&](std::uint64_t from, std::uint64_t to) {
    if (from >= to) return;
    if (!ranges.empty() && ranges.back().offset + ranges.back().size == from) {
      ranges.back().size += to - from;
    } else {
      ranges.push_back({from, to - from});
    }
  };
  std::uint64_t at = offset;  // Everything before it is accounted for.
  while (at < end) {
    ASSIGN_OR_RETURN(const std::vector<Extent> extents, ReadExtents(fd, at, end - at));
    for (const Extent& extent : extents) {
      const std::uint64_t from = std::clamp(extent.offset, at, end);
      const std::uint64_t to = std::clamp(extent.offset + extent.size, from, end);
      add(at, from);  // A hole.
      if ((extent.flags & FIEMAP_EXTENT_UNWRITTEN) != 0) add(from, to);
      at = to;
    }
    if (extents.size() < kExtentsAtOnce) break;
  }
  add(at, end);
  return ranges;
}

namespace {

base::Result<bool> Reserve(int fd, const std::string& path, ByteRange added, PreallocateOptions options) {
  const auto offset = static_cast<off_t>(added.offset);
  const auto size = static_cast<off_t>(added.size);
  // Asked first, since a fallocate that fails has by then taken every free block, for seconds, from everybody else.
  struct statvfs space{};
  const bool known = ::fstatvfs(fd, &space) == 0;
  if (known && space.f_bavail * space.f_frsize < added.size) {
    return PreallocateError(path, added.offset + added.size, ENOSPC);
  }
  const bool written = options.use_write_zeroes && ::fallocate(fd, kWriteZeroes, offset, size) == 0;
  const bool reserved = written || ::fallocate(fd, 0, offset, size) == 0;
  if (!reserved || ::fsync(fd) != 0) return PreallocateError(path, added.offset + added.size, errno);
  return written;
}

// Returns 0 or an errno value.
int RenameWithoutReplacing(const char* from, const char* to) {
  const auto is_unsupported = [](int error) { return error == EINVAL || error == ENOSYS || error == EOPNOTSUPP; };
  if (::renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) == 0) return 0;
  if (!is_unsupported(errno)) return errno;
  // NFS and ZFS before 2.2 lack the flag. link() refuses an existing name just as atomically.
  if (::link(from, to) == 0) {
    ::unlink(from);  // If this fails the file has two names, as after a crash here.
    return 0;
  }
  if (!is_unsupported(errno) && errno != EPERM) return errno;
  // No hard links either, as on some FUSE file systems. Only a file that appears between these two calls is replaced.
  struct stat status{};
  if (::lstat(to, &status) == 0) return EEXIST;
  if (errno != ENOENT) return errno;
  return std::rename(from, to) == 0 ? 0 : errno;
}

base::Error PreallocateError(const std::string& path, std::uint64_t bytes, int errno_value) {
  const std::string doing = fmt::format("reserve {} MiB for {}", bytes >> 20, path);
  switch (errno_value) {
    case ENOSPC:
    case EDQUOT:
    case EFBIG: {
      struct statvfs space{};
      const std::string folder = std::filesystem::path(path).parent_path().string();
      const bool known = ::statvfs(folder.empty() ? "." : folder.c_str(), &space) == 0;
      const std::uint64_t free_mib = known ? (space.f_bavail * space.f_frsize) >> 20 : 0;
      return base::Error(
          base::Errc::kNoSpace,
          fmt::format("{}: its file system has {} MiB free; choose a smaller volume or another disk", doing, free_mib));
    }
    case EACCES:
    case EPERM:
    case EROFS:
      return base::Error(base::Errc::kDenied, doing + ": this user may not write there");
    case ENOENT:
    case ENOTDIR:
      return base::Error(base::Errc::kNotFound, doing + ": the folder does not exist");
    case EOPNOTSUPP:
      return base::Error(
          base::Errc::kUnsupported,
          doing + ": the file system cannot reserve space; put the volume on ext4, XFS or a block device");
    default:
      return base::ErrnoError(doing, errno_value);
  }
}

}  // namespace
}  // namespace mffs
