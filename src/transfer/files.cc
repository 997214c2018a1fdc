#include "transfer/files.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "base/empty_folder.h"
#include "base/read_file.h"
#include "base/text.h"
#include "base/write_all.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kUnfinished = ".unfinished";

}  // namespace

Result<std::string> ReadWhole(int folder, const std::string& name, std::uint64_t bytes_max) {
  return base::ReadFile(name, {.bytes_max = bytes_max, .folder = folder, .follows_link = false});
}

Result<std::string> ReadPart(int fd, std::uint64_t offset, std::uint64_t bytes) {
  std::string text(bytes, '\0');
  std::size_t have = 0;
  while (have < text.size()) {
    const ssize_t got = ::pread(fd, text.data() + have, text.size() - have, static_cast<off_t>(offset + have));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return base::ErrnoError("read", errno);
    if (got == 0) break;
    have += static_cast<std::size_t>(got);
  }
  text.resize(have);
  return text;
}

base::Error WriteError(std::string_view doing, const std::string& path, int errno_value) {
  if (errno_value == ENOSPC || errno_value == EDQUOT) {
    return Error(
        Errc::kNoSpace,
        fmt::format("there is no space left for {}: free up space there, then run the same command again", path));
  }
  return base::ErrnoError(fmt::format("{} {}", doing, path), errno_value);
}

ExportMarker ReadExportMarker(const std::string& folder) {
  const auto text = ReadWhole(AT_FDCWD, folder + "/" + std::string(kExportMarkerFile), 4096);
  if (!text.has_value()) return {};
  std::string_view rest = *text;
  return {.account = std::string(base::TakeUntil(&rest, '\n')),
          .id = std::string(base::TakeUntil(&rest, '\n')),
          .era = base::ParseNumber<std::uint64_t>(base::TakeUntil(&rest, '\n')).value_or(0)};
}

Result<std::string> ClaimFolder(const std::string& path, const ExportMarker& marker) {
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return WriteError("make", path, errno);
  std::error_code failed;
  std::string folder = std::filesystem::canonical(path, failed).string();
  if (failed) return base::ErrnoError("open " + path, failed.value());
  const std::string file = folder + "/" + std::string(kExportMarkerFile);
  const ExportMarker before = ReadExportMarker(folder);
  // All that a run leaves which found the disk full.
  ::unlink((file + std::string(kUnfinished)).c_str());
  if (before.account.empty() && !base::IsEmptyFolder(folder)) {
    return Error(Errc::kExists,
                 fmt::format("{} is not empty: name an empty folder, or one that was exported to", path));
  }
  if (!before.account.empty() && before.account != marker.account) {
    return Error(Errc::kExists, fmt::format("{} holds the mail of another account: name an empty folder", path));
  }
  // An account that was made anew, after a loss perhaps, has nothing of what the export has: all would count as
  // deleted.
  if (!before.id.empty() && before.id != marker.id) {
    return Error(Errc::kExists,
                 fmt::format("{} holds the mail of this address from before the account was recreated, or of another "
                             "node: import it if it is missing here, and export to an empty folder",
                             path));
  }
  // The same holds for the mail that a restore has lost. The UIDs do not show that, because a restore raises them.
  if (!before.account.empty() && marker.era != 0 && before.era != marker.era) {
    return Error(Errc::kExists,
                 fmt::format("{} may be from before a restore or rollback of this node, and hold mail that was lost by "
                             "it: import it, and export to an empty folder",
                             path));
  }
  RETURN_IF_ERROR(ReplaceFile(file, fmt::format("{}\n{}\n{}\n", marker.account, marker.id, marker.era)));
  return folder;
}

Result<> WriteAll(int fd, std::string_view bytes, const std::string& path) {
  const int failed = base::WriteAll(fd, bytes);
  if (failed != 0) return WriteError("write", path, failed);
  return {};
}

Result<> ReplaceFile(const std::string& path, std::string_view bytes) {
  const std::string unfinished = path + std::string(kUnfinished);
  {
    const base::Descriptor file(
        ::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
    if (!file.is_open()) return base::ErrnoError("make " + unfinished, errno);
    RETURN_IF_ERROR(WriteAll(file.get(), bytes, unfinished));
    if (::fsync(file.get()) != 0) return base::ErrnoError("write " + unfinished, errno);
  }
  return NameDurably(unfinished, path);
}

Result<> NameDurably(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return base::ErrnoError("name " + to, errno);
  const std::string parent = std::filesystem::path(to).parent_path().string();
  const base::Descriptor folder(::open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open() || ::fsync(folder.get()) != 0) return base::ErrnoError("write " + parent, errno);
  return {};
}

}  // namespace transfer
