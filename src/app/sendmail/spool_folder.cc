#include "app/sendmail/spool_folder.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <memory>
#include <string_view>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "base/random.h"
#include "base/write_all.h"

namespace app {
namespace {

using base::Errc;
using base::ErrnoError;
using base::Error;
using base::Result;

constexpr std::string_view kNew = "new.";  // It is being written.
constexpr std::string_view kMail = "mail.";
constexpr std::string_view kAside = "aside.";
constexpr mode_t kFolderMode = 03733;
constexpr mode_t kFileMode = 0640;                 // The group is the node's.
constexpr std::uint64_t kFreeBytesMin = 64 << 20;  // The disk is others' too.
constexpr std::time_t kLeftoverSeconds = 24 * 3600;

Result<> WriteFile(int fd, const std::string& bytes, const std::string& path) {
  struct statvfs disk{};
  if (::fstatvfs(fd, &disk) == 0 && disk.f_bavail * disk.f_frsize < bytes.size() + kFreeBytesMin) {
    return Error(Errc::kNoSpace, "write " + path + ": the disk is nearly full");
  }
  if (const int code = base::WriteAll(fd, bytes); code != 0) return ErrnoError("write " + path, code);
  if (::fchmod(fd, kFileMode) != 0 || ::fsync(fd) != 0) return ErrnoError("write " + path, errno);
  return {};
}

// What a link, a pipe or somebody else's file would make of another user's bytes.
Result<> CheckFile(int fd, const std::string& folder, std::uint64_t bytes_max) {
  struct stat file{};
  struct stat around{};
  if (::fstat(fd, &file) != 0 || ::stat(folder.c_str(), &around) != 0) return ErrnoError("look at it", errno);
  if (!S_ISREG(file.st_mode)) return Error(Errc::kInvalid, "it is no regular file");
  // A further name may have been given to a file of its owner's by anybody. A file that was made here has our group.
  if (file.st_nlink != 1) return Error(Errc::kInvalid, "it has other hard links");
  if (file.st_gid != around.st_gid) return Error(Errc::kInvalid, "it was not made in this folder");
  if (static_cast<std::uint64_t>(file.st_size) > bytes_max) return Error(Errc::kInvalid, "it is too large");
  return {};
}

Result<std::string> ReadAll(int fd, std::uint64_t bytes_max) {
  std::string bytes;
  char buffer[64u << 10];
  for (;;) {
    const ssize_t size = ::read(fd, buffer, sizeof buffer);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return ErrnoError("read it", errno);
    if (size == 0) return bytes;
    bytes.append(buffer, static_cast<std::size_t>(size));
    if (bytes.size() > bytes_max) return Error(Errc::kInvalid, "it is too large");
  }
}

}  // namespace

Result<> SpoolFolder::Leave(const mail::LocalMail& mail) const {
  return LeaveAs(std::string(kMail) + base::RandomHex(16), mail);
}

Result<> SpoolFolder::LeaveAs(const std::string& name, const mail::LocalMail& mail) const {
  const std::string written = path_ + "/" + std::string(kNew) + base::RandomHex(16);
  const std::string left = path_ + "/" + name;
  const base::Descriptor fd(::open(written.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (fd.get() < 0) return ErrnoError("leave the mail in " + path_, errno);
  Result<> done = WriteFile(fd.get(), mail::EncodeSpoolFile(mail), written);
  if (done && ::rename(written.c_str(), left.c_str()) != 0) done = ErrnoError("leave the mail in " + path_, errno);
  if (!done) {
    ::unlink(written.c_str());
    return done;
  }
  // Whoever may not list the folder cannot flush it either. ext4, XFS and btrfs bring a file's new name to disk with
  // the file; its date has changed by the renaming, so there is something to flush.
  if (::fsync(fd.get()) != 0) {
    done = ErrnoError("write " + left, errno);
    ::unlink(left.c_str());
  }
  return done;
}

Result<> SpoolFolder::Make() const {
  if (::mkdir(path_.c_str(), 0700) != 0) {
    return errno == EEXIST ? Result<>() : ErrnoError("make the folder " + path_, errno);
  }
  if (::chmod(path_.c_str(), kFolderMode) == 0) return {};
  // systemd's RestrictSUIDSGID forbids it. A folder with other rights would look right to the next start.
  Error error = ErrnoError("make the folder " + path_, errno);
  ::rmdir(path_.c_str());
  return error;
}

Result<> SpoolFolder::ForEach(const std::function<bool(const std::string& name)>& take) const {
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(::opendir(path_.c_str()), ::closedir);
  if (entries == nullptr) return ErrnoError("read the folder " + path_, errno);
  while (const dirent* const entry = ::readdir(entries.get())) {
    const std::string name = entry->d_name;
    if (name.starts_with(kMail) && !take(name)) return {};
    if (!name.starts_with(kNew)) continue;
    struct stat file{};
    const bool is_known = ::fstatat(::dirfd(entries.get()), name.c_str(), &file, AT_SYMLINK_NOFOLLOW) == 0;
    if (is_known && file.st_mtime + kLeftoverSeconds < ::time(nullptr)) {
      (void)::unlinkat(::dirfd(entries.get()), name.c_str(), 0);
    }
  }
  return {};
}

Result<mail::LocalMail> SpoolFolder::Read(const std::string& name, std::uint64_t bytes_max) const {
  // O_NONBLOCK: neither a pipe nor a lease of its owner's may hold us up.
  const base::Descriptor fd(
      ::open((path_ + "/" + name).c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
  if (fd.get() < 0) return ErrnoError("open it", errno);
  RETURN_IF_ERROR(CheckFile(fd.get(), path_, bytes_max));
  ASSIGN_OR_RETURN(std::string bytes, ReadAll(fd.get(), bytes_max));
  ASSIGN_OR_RETURN(mail::LocalMail mail, mail::DecodeSpoolFile(std::move(bytes)));
  struct stat file{};
  if (::fstat(fd.get(), &file) != 0) return ErrnoError("look at it", errno);
  // The node leaves the notices and the rest of a mail there itself, in another's name.
  if (file.st_uid != ::geteuid() || !mail.user_id) mail.user_id = file.st_uid;
  return mail;
}

Result<> SpoolFolder::Remove(const std::string& name) const {
  if (::unlink((path_ + "/" + name).c_str()) != 0) return ErrnoError("remove it", errno);
  return base::SyncFolderOf(path_ + "/" + name);
}

Result<> SpoolFolder::Replace(const std::string& name, const mail::LocalMail& mail) const {
  RETURN_IF_ERROR(LeaveAs(name, mail));
  return base::SyncFolderOf(path_ + "/" + name);
}

Result<std::string> SpoolFolder::SetAside(const std::string& name) const {
  std::string aside = std::string(kAside) + name.substr(std::min(kMail.size(), name.size()));
  if (::rename((path_ + "/" + name).c_str(), (path_ + "/" + aside).c_str()) != 0) {
    return ErrnoError("keep it aside", errno);
  }
  return aside;
}

Result<SpoolFolder::Counts> SpoolFolder::Count() const {
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(::opendir(path_.c_str()), ::closedir);
  if (entries == nullptr) return ErrnoError("read the folder " + path_, errno);
  Counts counts;
  while (const dirent* const entry = ::readdir(entries.get())) {
    const std::string_view name = entry->d_name;
    if (name.starts_with(kMail)) counts.waiting += 1;
    if (name.starts_with(kAside)) counts.aside += 1;
  }
  return counts;
}

}  // namespace app
