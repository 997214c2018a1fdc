#include "transfer/maildir_folders.h"

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/empty_folder.h"
#include "imap/proto/flags.h"
#include "transfer/files.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kMaildirFoldersMax = 100'000;

struct CloseDirectory {
  void operator()(DIR* directory) const { ::closedir(directory); }
};

bool IsDirectory(const std::string& path) {
  struct stat status{};
  return ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode);
}

bool IsMaildir(const std::string& path) {
  return IsDirectory(path + "/cur");
}

// The folder whose subfolders lie in a directory of this name; empty: it is a folder itself.
std::string_view ParentOf(std::string_view name) {
  constexpr std::string_view kThunderbird = ".sbd";
  constexpr std::string_view kKMail = ".directory";
  if (!name.starts_with('.') && name.size() > kThunderbird.size() && name.ends_with(kThunderbird)) {
    return name.substr(0, name.size() - kThunderbird.size());
  }
  if (name.starts_with('.') && name.size() > 1 + kKMail.size() && name.ends_with(kKMail)) {
    return name.substr(1, name.size() - 1 - kKMail.size());
  }
  return {};
}

class Walk {
 public:
  Walk(std::string path, std::optional<MaildirLayout> layout) : path_(std::move(path)), layout_(layout) {}

  Result<MaildirFolders> Run() {
    const bool is_maildir = IsMaildir(path_);
    if (is_maildir) found_.folders.push_back({.path = "", .levels = {"INBOX"}});
    if (!is_maildir && !HoldsFolders()) {
      return Error(Errc::kInvalid,
                   fmt::format("{} is no Maildir: it has no folder cur. Name the Maildir itself, or give "
                               "--layout fs if all its folders, the INBOX too, lie below it",
                               path_));
    }
    to_visit_.push_back({});
    for (std::size_t at = 0; at < to_visit_.size() && found_.folders.size() < kMaildirFoldersMax; ++at) {
      Visit(MaildirFolder(to_visit_[at]));
    }
    if (found_.folders.empty()) return Error(Errc::kInvalid, path_ + " has no Maildir in it");
    return std::move(found_);
  }

 private:
  // Of a directory that is no Maildir itself. Somebody's home is not meant.
  bool HoldsFolders() const {
    if (!ReadExportMarker(path_).account.empty()) return true;  // An export of some folders may have no INBOX.
    if (layout_ == MaildirLayout::kMaildirPlusPlus) return false;
    if (layout_ == MaildirLayout::kDirectories) return true;
    const auto names = ListNames(path_, false);
    return names.has_value() && std::ranges::any_of(*names, [&](const std::string& name) {
             return (imap::EqualsIgnoreCase(name, "INBOX") && IsMaildir(path_ + "/" + name)) || !ParentOf(name).empty();
           });
  }

  void Visit(const MaildirFolder& parent) {
    const auto names = ListNames(path_ + "/" + parent.path, true);
    if (!names.has_value()) {
      found_.faults.push_back(names.error().message());
      return;
    }
    for (const std::string& name : *names) {
      const bool is_own = name == "cur" || name == "new" || name == "tmp";
      if (!is_own && IsDirectory(path_ + "/" + parent.path + "/" + name)) Add(parent, name);
    }
  }

  void Add(const MaildirFolder& parent, const std::string& name) {
    const bool takes_flat = layout_ != MaildirLayout::kDirectories;
    const bool takes_directories = layout_ != MaildirLayout::kMaildirPlusPlus;
    MaildirFolder folder{.path = parent.path.empty() ? name : parent.path + "/" + name, .levels = parent.levels};
    const std::string_view holder = ParentOf(name);
    if (!holder.empty() && !IsMaildir(path_ + "/" + folder.path)) {
      folder.levels.push_back(DecodeLevel(holder));
      if (takes_directories) to_visit_.push_back(std::move(folder));
      return;
    }
    if (name.starts_with('.')) {
      if (!takes_flat || !parent.path.empty() || !IsMaildir(path_ + "/" + name)) return;
      folder.levels = LevelsOfFolder(name, MaildirLayout::kMaildirPlusPlus);
      found_.folders.push_back(std::move(folder));
      return;
    }
    if (!takes_directories) return;
    folder.levels.push_back(DecodeLevel(name));
    // A directory that holds only others is no mailbox.
    if (IsMaildir(path_ + "/" + folder.path)) found_.folders.push_back(folder);
    to_visit_.push_back(std::move(folder));
  }

  std::string path_;
  std::optional<MaildirLayout> layout_;
  std::vector<MaildirFolder> to_visit_;
  MaildirFolders found_;
};

// Leaves errno as it is, which tells the end of a listing from a failure.
bool IsReadableIn(int folder, const char* name) {
  const int before = errno;
  const bool is_readable = ::faccessat(folder, name, R_OK, AT_EACCESS) == 0;
  errno = before;
  return is_readable;
}

}  // namespace

Result<MaildirFolders> FindMaildirFolders(const std::string& path, std::optional<MaildirLayout> layout) {
  return Walk(path, layout).Run();
}

Result<std::vector<std::string>> ListNames(const std::string& path, bool hidden) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (descriptor < 0) return base::ErrnoError("open " + path, errno);
  // Takes the descriptor over.
  const std::unique_ptr<DIR, CloseDirectory> directory(::fdopendir(descriptor));
  if (directory == nullptr) {
    const int code = errno;
    ::close(descriptor);
    return base::ErrnoError("open " + path, code);
  }
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* const entry = ::readdir(directory.get())) {
    const std::string_view name = entry->d_name;
    if (name == "." || name == ".." || (name.starts_with('.') && !hidden)) continue;
    // At the root of a file system, where it is not the user's to read.
    if (base::IsFileSystemEntry(name) && !IsReadableIn(descriptor, entry->d_name)) continue;
    names.emplace_back(name);
  }
  if (errno != 0) return base::ErrnoError("read " + path, errno);
  std::ranges::sort(names);
  return names;
}

}  // namespace transfer
