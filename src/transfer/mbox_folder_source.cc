#include "transfer/mbox_folder_source.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <string_view>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include "base/descriptor.h"
#include "mail/charset.h"
#include "transfer/from_line.h"
#include "transfer/mail_file.h"
#include "transfer/maildir_folders.h"
#include "transfer/maildir_names.h"

namespace transfer {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kFilesMax = 100'000;
constexpr std::uint64_t kFirstLineBytes = 512;
constexpr std::string_view kCompressed[] = {".gz", ".bz2", ".xz", ".zst", ".lz4"};
constexpr std::string_view kMbox = ".mbox";

bool HasMbox(const std::string& path) {
  base::Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.is_open()) return false;
  auto mails = MailFile::Open(std::move(file));
  const auto text = mails.has_value() ? mails->Read(0, kFirstLineBytes) : Result<std::string>(std::string());
  if (!text.has_value()) return false;
  std::string_view rest = *text;
  if (rest.starts_with(mail::kByteOrderMark)) rest.remove_prefix(mail::kByteOrderMark.size());
  rest.remove_prefix(std::min(rest.find_first_not_of("\r\n"), rest.size()));
  return ReadFromLine(rest.substr(0, rest.find_first_of("\r\n"))).kind != FromLine::Kind::kText;
}

std::string_view Without(std::string_view name, std::string_view ending) {
  const bool has = name.size() > ending.size() && name.ends_with(ending);
  return has ? name.substr(0, name.size() - ending.size()) : name;
}

}  // namespace

Result<MboxFolderSource> MboxFolderSource::Open(MboxSourceOptions options) {
  std::error_code failed;
  // The folder itself may be named by a link; what lies in it may not.
  options.path = fs::canonical(options.path, failed).string();
  if (failed) return base::ErrnoError("open the folder", failed.value());
  MboxFolderSource source(std::move(options));
  source.Visit(source.options_.path, {});
  if (source.found_.empty()) {
    return Error(Errc::kInvalid, source.options_.path +
                                     " has no mbox file in it: none begins with a line \"From sender "
                                     "date\"");
  }
  return source;
}

void MboxFolderSource::Visit(const std::string& path, const FolderLevels& levels) {
  const auto names = ListNames(path, false);
  if (!names.has_value()) {
    AddFault(names.error().message());
    return;
  }
  for (const std::string& name : *names) {
    const std::string below = path + "/" + name;
    struct stat status{};
    if (found_.size() >= kFilesMax || ::lstat(below.c_str(), &status) != 0) continue;
    FolderLevels called = levels;
    if (S_ISDIR(status.st_mode)) {
      called.push_back(DecodeLevel(Without(Without(name, ".sbd"), kMbox)));
      Visit(below, called);
      continue;
    }
    const bool is_empty = status.st_size == 0;
    // An index is no mail; of an empty file only its name or its index tells that it is a mailbox.
    const bool is_mailbox = is_empty ? name.ends_with(kMbox) || fs::exists(below + ".msf") : HasMbox(below);
    if (!S_ISREG(status.st_mode) || !is_mailbox) continue;
    std::string_view stem = name;
    for (const std::string_view ending : kCompressed) stem = Without(stem, ending);
    // Apple Mail's Work.mbox/mbox.
    const bool is_parents = name == "mbox" && path.ends_with(kMbox) && !levels.empty();
    if (!is_parents) called.push_back(DecodeLevel(Without(stem, kMbox)));
    found_.push_back({.path = below, .levels = std::move(called), .mails = {}});
  }
}

Result<MboxSource> MboxFolderSource::OpenFile(const Found& found) const {
  MboxSourceOptions options = options_;
  options.path = found.path;
  // POP3's ids are for the INBOX, and it has to know which one that is.
  options.mailbox = ChooseMailboxNames({found.levels}).front();
  return MboxSource::Open(std::move(options));
}

Result<SourceFolder> MboxFolderSource::ReadFolder(Found* found) {
  ASSIGN_OR_RETURN(MboxSource source, OpenFile(*found));
  auto folders = source.Folders();
  for (std::string& fault : source.TakeFaults()) AddFault(std::move(fault));
  for (std::string& note : source.TakeNotes()) AddNote(std::move(note));
  RETURN_IF_ERROR(folders);
  // The name of a mailbox that its file cannot have.
  if (!source.mark().mailbox.empty()) found->levels = LevelsOfName(source.mark().mailbox);
  ASSIGN_OR_RETURN(found->mails, source.Mails(folders->front()));
  return std::move(folders->front());
}

Result<std::vector<SourceFolder>> MboxFolderSource::Folders() {
  std::vector<SourceFolder> folders;
  std::vector<FolderLevels> names;
  for (Found& found : found_) {
    auto folder = ReadFolder(&found);
    if (!folder.has_value()) {
      AddFault(folder.error().message() + "; its mail is left out");
      continue;
    }
    folders.push_back(*std::move(folder));
    names.push_back(found.levels);
  }
  NameFolders(names, &folders);
  return folders;
}

Result<std::vector<SourceMail>> MboxFolderSource::Mails(const SourceFolder& folder) {
  const auto found = std::ranges::find(found_, folder.place, &Found::path);
  if (found == found_.end()) return Error(Errc::kNotFound, folder.place + " is no file of this folder");
  return found->mails;
}

Result<std::string> MboxFolderSource::Read(const SourceFolder& folder, const SourceMail& mail,
                                           std::uint64_t bytes_max) {
  if (open_path_ != folder.place) {
    open_.reset();
    ASSIGN_OR_RETURN(MboxSource source, OpenFile({.path = folder.place, .levels = {"INBOX"}, .mails = {}}));
    open_ = std::move(source);
    open_path_ = folder.place;
  }
  return open_->Read(folder, mail, bytes_max);
}

}  // namespace transfer
