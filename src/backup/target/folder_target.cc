#include "backup/target/folder_target.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backup/target/mounts.h"
#include "base/check.h"
#include "base/descriptor.h"
#include "base/empty_folder.h"
#include "base/guarded.h"
#include "base/random.h"
#include "base/text.h"
#include "base/write_all.h"

namespace backup {
namespace {

namespace fs = std::filesystem;
using base::Descriptor;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kUnfinishedFilePrefix = ".writing-";

// ENOENT is no news about stored data here: only Get() reports kNotFound.
Error FolderError(const std::string& doing, int errno_value) {
  if (errno_value == ENOSPC || errno_value == EDQUOT) {
    return Error(Errc::kNoSpace, doing + ": the disk of the backup is full; free up space there, then run it again");
  }
  const Error error = base::ErrnoError(doing, errno_value);
  if (errno_value == EROFS) {
    return Error(Errc::kDenied, error.message() +
                                    "; for a scheduled backup under systemd, add the folder to "
                                    "ReadWritePaths= with `systemctl edit posthorn`");
  }
  return Error(error.code() == Errc::kDenied ? Errc::kDenied : Errc::kIo, error.message());
}

Result<std::vector<fs::directory_entry>> EntriesOfFolder(const std::string& path) {
  std::vector<fs::directory_entry> entries;
  std::error_code failed;
  for (fs::directory_iterator entry(path, failed); !failed && entry != fs::directory_iterator();
       entry.increment(failed)) {
    entries.push_back(*entry);
  }
  if (failed && failed.value() != ENOENT) return FolderError("list " + path, failed.value());
  std::ranges::sort(entries);
  return entries;
}

// Also the names of the segment format (docs/format/backup.md).
bool IsPartOfBackup(std::string_view name) {
  return name.starts_with(kRepositoryPrefix) || name.ends_with(".backup.json") || name.ends_with(".cluster.json") ||
         name == "volumes" || name == "segments.sqlite";
}

// All calls go through a descriptor of the folder, so its disk cannot be unmounted unnoticed.
class FolderTarget : public Target {
 public:
  FolderTarget(std::string path, Descriptor folder) : path_(std::move(path)), folder_(std::move(folder)) {}

  const std::string& name() const override { return path_; }

  // Locks the folder, refuses one with other contents, and removes what an interrupted backup has left.
  Result<> PrepareToWrite() {
    if (::flock(folder_.get(), LOCK_EX | LOCK_NB) != 0) {
      if (errno != EWOULDBLOCK) return FolderError("lock " + path_, errno);
      return Error(Errc::kBusy, "another backup into " + path_ + " is running; wait for its end");
    }
    ASSIGN_OR_RETURN(const auto entries, EntriesOfFolder(path_));
    bool is_backup = false;
    bool has_other = false;
    for (const fs::directory_entry& entry : entries) {
      const std::string name = entry.path().filename().string();
      if (name.starts_with(kUnfinishedFilePrefix)) {
        ::unlinkat(folder_.get(), name.c_str(), 0);
      } else if (IsPartOfBackup(name)) {
        is_backup = true;
      } else if (!base::IsFileSystemEntry(name) && !name.starts_with(kTestFilePrefix)) {
        has_other = true;
      }
    }
    if (is_backup || !has_other) return {};
    return Error(Errc::kInvalid, path_ + " holds something that is not a backup: name an empty folder, or a new one");
  }

  Result<> Put(const std::string& path, std::string_view bytes) override {
    CHECK(IsTargetPath(path));
    const std::string unfinished = fmt::format("{}{}", kUnfinishedFilePrefix, base::RandomHex(8));
    const int failure = WriteAndRename(unfinished, path, bytes);
    if (failure == 0) return {};
    ::unlinkat(folder_.get(), unfinished.c_str(), 0);
    return FolderError("write " + FullPath(path), failure);
  }

  Result<std::string> Get(const std::string& path, std::uint64_t offset, std::uint64_t size_bytes) override {
    CHECK(IsTargetPath(path));
    const Descriptor file(::openat(folder_.get(), path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    struct stat status{};
    if (!file.is_open() || ::fstat(file.get(), &status) != 0) return ReadError(path, errno);
    const auto file_bytes = static_cast<std::uint64_t>(status.st_size);
    std::string bytes(std::min({size_bytes, file_bytes - std::min(offset, file_bytes), kTargetFileBytesMax}), '\0');
    for (std::size_t done = 0; done < bytes.size();) {
      const ssize_t count =
          ::pread(file.get(), bytes.data() + done, bytes.size() - done, static_cast<off_t>(offset + done));
      if (count < 0 && errno != EINTR) return ReadError(path, errno);
      if (count == 0) bytes.resize(done);
      if (count > 0) done += static_cast<std::size_t>(count);
    }
    return bytes;
  }

  Result<std::vector<TargetFile>> List(const std::string& folder) override {
    CHECK(IsTargetPath(folder));
    ASSIGN_OR_RETURN(const auto entries, EntriesOfFolder(FullPath(folder)));
    std::vector<TargetFile> files;
    for (const fs::directory_entry& entry : entries) {
      struct stat status{};
      const bool is_there = ::stat(entry.path().c_str(), &status) == 0;
      // A file whose inode is damaged is a lost file, which must not hide the others.
      if (const int failure = errno; !is_there && failure != ENOENT && !IsDiskDamage(failure)) {
        return FolderError("list " + entry.path().string(), failure);
      }
      std::string name = entry.path().filename().string();
      if (!is_there || !S_ISREG(status.st_mode) || !IsTargetPath(name)) continue;
      files.push_back({.name = std::move(name), .size_bytes = static_cast<std::uint64_t>(status.st_size)});
    }
    RETURN_IF_ERROR(CheckStillThere());
    return files;
  }

  Result<std::vector<std::string>> ListRepositories() override {
    ASSIGN_OR_RETURN(const auto entries, EntriesOfFolder(path_));
    std::vector<std::string> names;
    for (const fs::directory_entry& entry : entries) {
      std::error_code unknown;
      std::string name = entry.path().filename().string();
      if (name.starts_with(kRepositoryPrefix) && IsTargetPath(name) && entry.is_directory(unknown)) {
        names.push_back(std::move(name));
      }
    }
    RETURN_IF_ERROR(CheckStillThere());
    return names;
  }

  Result<> Remove(const std::string& path) override {
    CHECK(IsTargetPath(path));
    std::string_view name = path;
    const Descriptor parent = OpenParent(&name, false);
    const bool is_removed = parent.is_open() && ::unlinkat(parent.get(), std::string(name).c_str(), 0) == 0;
    if (!is_removed && errno == ENOENT) return {};
    // Pruning relies on the order of its removals, also after a power cut.
    if (!is_removed || ::fsync(parent.get()) != 0) return FolderError("remove " + FullPath(path), errno);
    return {};
  }

 private:
  std::string FullPath(const std::string& path) const { return (fs::path(path_) / path).string(); }

  // An empty listing of a folder that was moved or lazily unmounted must not pass for lost files.
  Result<> CheckStillThere() const {
    struct stat opened{};
    struct stat named{};
    const bool is_same = ::fstat(folder_.get(), &opened) == 0 && ::stat(path_.c_str(), &named) == 0 &&
                         opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
    if (is_same) return {};
    return Error(Errc::kIo, path_ + " was moved or unmounted while it was in use");
  }

  Error ReadError(const std::string& path, int errno_value) const {
    Error error = FolderError("read " + FullPath(path), errno_value);
    if (errno_value == ENOENT || errno_value == ENOTDIR) return Error(Errc::kNotFound, error.message());
    return IsDiskDamage(errno_value) ? Error(Errc::kCorrupt, error.message()) : error;
  }

  // On a network file system EIO may only mean that the server is away.
  bool IsDiskDamage(int errno_value) const {
    return (errno_value == EIO || errno_value == EBADMSG || errno_value == EUCLEAN) && !MayBeOnNetwork(folder_.get());
  }

  // Returns 0 or an errno.
  int WriteAndRename(const std::string& unfinished, const std::string& path, std::string_view bytes) {
    const Descriptor file(::openat(folder_.get(), unfinished.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!file.is_open()) return errno;
    GiveToFolderOwner(file.get());
    if (const int failure = base::WriteAll(file.get(), bytes); failure != 0) return failure;
    if (::fdatasync(file.get()) != 0) return errno;
    std::string_view name = path;
    const Descriptor parent = OpenParent(&name, true);
    if (!parent.is_open()) return errno;
    if (::renameat(folder_.get(), unfinished.c_str(), parent.get(), std::string(name).c_str()) != 0) return errno;
    return ::fsync(parent.get()) == 0 ? 0 : errno;
  }

  // Leaves the file's own name in `path`. On failure the result is not open, and errno says why. Symbolic links are not
  // followed, because root may be writing into a folder that the node's user can change.
  Descriptor OpenParent(std::string_view* path, bool creates) {
    const std::string all_folders(path->substr(0, path->rfind('/') + 1));
    const bool prepares = creates && !durable_folders_.With([&](auto& known) { return known.contains(all_folders); });
    Descriptor parent(::fcntl(folder_.get(), F_DUPFD_CLOEXEC, 0));
    while (parent.is_open() && path->contains('/')) {
      const std::string name(base::TakeUntil(path, '/'));
      const bool is_new = prepares && ::mkdirat(parent.get(), name.c_str(), 0700) == 0;
      if (prepares && ((!is_new && errno != EEXIST) || ::fsync(parent.get()) != 0)) return {};
      parent = Descriptor(::openat(parent.get(), name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
      if (is_new && parent.is_open()) GiveToFolderOwner(parent.get());
    }
    if (prepares && parent.is_open()) durable_folders_.With([&](auto& known) { known.insert(all_folders); });
    return parent;
  }

  // So that the node's scheduled backups can continue what root has begun by hand.
  void GiveToFolderOwner(int descriptor) const {
    struct stat folder{};
    if (::geteuid() != 0 || ::fstat(folder_.get(), &folder) != 0 || folder.st_uid == 0) return;
    // It fails on file systems without owners, where it is not needed.
    [[maybe_unused]] const int ignored = ::fchown(descriptor, folder.st_uid, folder.st_gid);
  }

  const std::string path_;
  const Descriptor folder_;
  base::Guarded<std::set<std::string>> durable_folders_;
};

Result<> CreateTargetFolder(const std::string& path) {
  std::error_code failed;
  if (fs::exists(path, failed)) return {};
  std::vector<fs::path> created;
  for (fs::path folder = fs::absolute(path, failed); folder.has_relative_path() && !fs::exists(folder, failed);
       folder = folder.parent_path()) {
    created.push_back(folder);
  }
  fs::create_directories(path, failed);
  if (failed) return FolderError("make " + path, failed.value());
  fs::permissions(path, fs::perms::owner_all, failed);
  for (const fs::path& folder : created) RETURN_IF_ERROR(base::SyncFolderOf(folder.string()));
  return {};
}

// With symbolic links resolved, and a slash at the end.
std::string ResolvedFolder(const std::string& path) {
  std::error_code unknown;
  return (fs::weakly_canonical(fs::absolute(path, unknown), unknown) / "").string();
}

// Whether the folder has a backup of any format, or a part of one.
bool HoldsBackup(const std::string& path) {
  const auto entries = EntriesOfFolder(path);
  return entries && std::ranges::any_of(*entries, [](const fs::directory_entry& entry) {
           return IsPartOfBackup(entry.path().filename().string());
         });
}

}  // namespace

Result<std::unique_ptr<Target>> OpenFolderTarget(const std::string& path, TargetUse use) {
  // A backup that was once written below an unused mount point must stay readable.
  if (use == TargetUse::kWrite || !HoldsBackup(path)) RETURN_IF_ERROR(CheckMounted(path));
  if (use == TargetUse::kWrite) RETURN_IF_ERROR(CreateTargetFolder(path));
  Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open()) return base::ErrnoError("open " + path, errno);
  auto target = std::make_unique<FolderTarget>(path, std::move(folder));
  if (use == TargetUse::kWrite) RETURN_IF_ERROR(target->PrepareToWrite());
  return target;
}

Result<> CheckMounted(const std::string& path, const char* wanted, const char* mounted) {
  const std::string folder = ResolvedFolder(path);
  const std::vector<Mount> present = ReadMounts(mounted);
  if (present.empty()) return {};  // There is no /proc.
  for (const Mount& mount : ReadMounts(wanted)) {
    std::string point = mount.point;
    if (point == "/" || !folder.starts_with(point) || std::ranges::count(present, point, &Mount::point) > 0) continue;
    point.pop_back();
    return Error(Errc::kIo,
                 fmt::format("{} is in {}, but is not mounted; mount it, then run this again", point, wanted));
  }
  return {};
}

}  // namespace backup
