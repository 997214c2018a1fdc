#include "transfer/file_tree.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include "base/descriptor.h"
#include "mail/ascii.h"
#include "transfer/files.h"
#include "transfer/mail_file.h"
#include "transfer/maildir_folders.h"
#include "transfer/maildir_names.h"
#include "transfer/readpst_output.h"
#include "transfer/saved_files.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

std::string_view WithoutEnding(std::string_view name, std::string_view ending) {
  const bool has = name.size() > ending.size() && name.ends_with(ending);
  return has ? name.substr(0, name.size() - ending.size()) : name;
}

bool IsAllDigits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, mail::IsAsciiDigit);
}

bool IsKMailDirectory(std::string_view name) {
  return name.starts_with('.') && WithoutEnding(name.substr(1), ".directory") != name.substr(1);
}

bool IsOnDisk(const std::string& path) {
  std::error_code failed;
  return std::filesystem::exists(path, failed);
}

class FileWalk {
 public:
  explicit FileWalk(const FileTreeOptions* options)
      : options_(*options), is_export_(!ReadExportMarker(options->path).account.empty()) {}

  Result<FileTree> Run();

 private:
  struct Entry {
    std::string directory;
    std::string name;
    FolderLevels levels;  // Of the directory.

    std::string path() const { return directory + "/" + name; }
  };
  struct LeftOut {
    std::uint64_t count = 0;
    std::string first_names;
  };

  Result<> Visit(const std::string& directory, const FolderLevels& levels);
  Result<> AddDirectory(const Entry& entry);
  Result<> AddFile(const Entry& entry);
  void AddMbox(const Entry& entry, bool is_from_readpst);
  std::string ShownName(const Entry& entry) const { return entry.path().substr(options_.path.size() + 1); }
  void Fault(const Entry& entry, std::string_view why);
  void Note(const Entry& entry, std::string_view why);

  const FileTreeOptions& options_;
  const bool is_export_;
  FileTree tree_;
  std::set<std::string> numbered_by_readpst_;
  // By reason and ending, so that a thousand indexes take one line and hide no other file.
  std::map<std::pair<std::string_view, std::string>, LeftOut> left_out_;
};

Result<FileTree> FileWalk::Run() {
  RETURN_IF_ERROR(Visit(options_.path, {}));
  for (const auto& [kind, files] : left_out_) {
    tree_.notes.push_back(fmt::format("left out, as {} ({}): {}", kind.first, files.count, files.first_names));
  }
  std::vector<FolderLevels*> of_outlook;
  for (FoundFile& file : tree_.files) {
    if (file.is_from_readpst) of_outlook.push_back(&file.levels);
  }
  NameOutlookFolders(of_outlook, options_.is_unpacked_pst);
  return std::move(tree_);
}

Result<> FileWalk::Visit(const std::string& directory, const FolderLevels& levels) {
  const auto names = ListNames(directory, true);
  if (!names.has_value()) {
    tree_.faults.push_back(names.error().message());
    return {};
  }
  for (const std::string& name : *names) {
    const Entry entry{.directory = directory, .name = name, .levels = levels};
    struct stat status{};
    if (::lstat(entry.path().c_str(), &status) != 0) {
      Fault(entry, base::ErrnoError("look at it", errno).message());
    } else if (name.starts_with('.') && !IsKMailDirectory(name) && !options_.is_unpacked_pst) {
      Note(entry, "hidden");
    } else if (S_ISDIR(status.st_mode)) {
      RETURN_IF_ERROR(AddDirectory(entry));
    } else if (!S_ISREG(status.st_mode)) {
      Note(entry, "links or special files");
    } else if (!is_export_ || !levels.empty() || name != kExportMarkerFile) {
      RETURN_IF_ERROR(AddFile(entry));
    }
  }
  return {};
}

Result<> FileWalk::AddDirectory(const Entry& entry) {
  FolderLevels levels = entry.levels;
  if (options_.is_unpacked_pst) {
    levels.push_back(entry.name);
    return Visit(entry.path(), levels);
  }
  // Read as loose messages, its mail would lose flags and UIDs.
  const bool is_of_maildir = (entry.name == "cur" || entry.name == "new") && IsOnDisk(entry.directory + "/cur") &&
                             IsOnDisk(entry.directory + "/new") && IsOnDisk(entry.directory + "/tmp");
  // An export of mbox files may have folders with these names.
  if (is_of_maildir && (!is_export_ || IsOnDisk(entry.directory + "/dovecot-uidlist"))) {
    Fault(entry, "it is part of a Maildir; use `posthorn import maildir`");
    return {};
  }
  const std::string_view name = entry.name;
  levels.push_back(DecodeLevel(IsKMailDirectory(name) ? WithoutEnding(name.substr(1), ".directory")
                                                      : WithoutEnding(WithoutEnding(name, ".sbd"), ".mbox")));
  return Visit(entry.path(), levels);
}

Result<> FileWalk::AddFile(const Entry& entry) {
  if (tree_.files.size() >= options_.files_max) return Error(Errc::kLimit, "it has more files than can be imported");
  const std::string path = entry.path();
  const std::size_t dash = entry.name.find('-');
  if (dash != std::string::npos && numbered_by_readpst_.contains(entry.directory + "/" + entry.name.substr(0, dash))) {
    return Error(Errc::kInvalid, ShownName(entry) +
                                     " is an attachment that `readpst -S` has taken out of its mail; import the PST "
                                     "file itself, or unpack it with `readpst -D -e`");
  }
  const Result<std::string> beginning = ReadMailFile(path, kFileBeginningBytes);
  if (!beginning.has_value()) {
    Fault(entry, beginning.error().message());
    return {};
  }
  const FileKind kind = KindOfFile(entry.name, *beginning);
  const std::string_view stem = WithoutEnding(WithoutEnding(entry.name, ".eml"), ".msg");
  // Of an empty file only its name or its index tells that it is a mailbox.
  if (kind.kind == FileKind::kMbox || (beginning->empty() && IsOnDisk(path + ".msf"))) {
    AddMbox(entry, IsFromReadpst(*beginning));
  } else if (kind.kind == FileKind::kMessage) {
    const bool is_from_readpst = options_.is_unpacked_pst || (IsAllDigits(stem) && IsFromReadpst(*beginning));
    if (is_from_readpst && stem == entry.name) numbered_by_readpst_.insert(path);
    tree_.files.push_back({.path = path, .levels = entry.levels, .is_from_readpst = is_from_readpst});
  } else if (kind.kind == FileKind::kOther) {
    const bool is_collection = EndingOfName(entry.name) == ".ics" || EndingOfName(entry.name) == ".vcf";
    Note(entry, is_collection ? "files for `posthorn calendar import`" : "files without mail");
  } else if (entry.name.ends_with(".msg") && IsOnDisk(fmt::format("{}/{}.eml", entry.directory, stem))) {
    Note(entry, "copies of .eml files");
  } else {
    Fault(entry, beginning->empty() ? "it is empty" : kind.advice);
  }
  return {};
}

void FileWalk::AddMbox(const Entry& entry, bool is_from_readpst) {
  constexpr std::size_t kSerialDigits = 8;  // readpst adds them to a name that is taken.
  std::string_view name = UncompressedName(entry.name);
  if (is_from_readpst && name.size() > kSerialDigits && IsAllDigits(name.substr(name.size() - kSerialDigits)) &&
      name.substr(0, name.size() - kSerialDigits).ends_with("mbox")) {
    name.remove_suffix(kSerialDigits);
  }
  const std::string level = DecodeLevel(WithoutEnding(name, ".mbox"));
  // Apple Mail's Work.mbox/mbox, and the Work/mbox and .Work.directory/Work.mbox of readpst.
  const bool is_directorys =
      !entry.levels.empty() &&
      (name == "mbox" ? is_from_readpst || entry.directory.ends_with(".mbox")
                      : is_from_readpst && entry.directory.ends_with(".directory") && level == entry.levels.back());
  // Some programs put a From line before a saved message.
  const bool is_saved_message = EndingOfName(name) == ".eml";
  FoundFile file{.path = entry.path(),
                 .levels = entry.levels,
                 .is_mbox = true,
                 .has_own_folder = !is_saved_message && !is_from_readpst,
                 .is_from_readpst = is_from_readpst};
  if (!is_directorys && !is_saved_message) file.levels.push_back(level);
  tree_.files.push_back(std::move(file));
}

void FileWalk::Fault(const Entry& entry, std::string_view why) {
  tree_.faults.push_back(fmt::format("{} is left out: {}", ShownName(entry), why));
}

void FileWalk::Note(const Entry& entry, std::string_view why) {
  constexpr std::uint64_t kNamedMax = 10;
  LeftOut& files = left_out_[{why, EndingOfName(entry.name)}];
  files.count += 1;
  if (files.count > 1 && files.count <= kNamedMax + 1) files.first_names += ", ";
  if (files.count <= kNamedMax + 1) files.first_names += files.count <= kNamedMax ? ShownName(entry) : "and others";
}

}  // namespace

Result<FileTree> FindMailFiles(const FileTreeOptions& options) {
  return FileWalk(&options).Run();
}

Result<std::string> ReadMailFile(const std::string& path, std::uint64_t bytes) {
  base::Descriptor descriptor(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!descriptor.is_open()) return base::ErrnoError("open it", errno);
  ASSIGN_OR_RETURN(MailFile file, MailFile::Open(std::move(descriptor)));
  return file.Read(0, bytes);
}

}  // namespace transfer
