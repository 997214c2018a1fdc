#include "transfer/mbox_target.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "mail/digest.h"
#include "transfer/maildir_names.h"
#include "transfer/text_pieces.h"

namespace transfer {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kUnfinishedMbox = ".unfinished";
constexpr std::string_view kMboxEnding = ".mbox";
constexpr std::uint64_t kMboxHeadBytes = 64u << 10;  // Of a file: has the mark of an export, and the first UIDs.

// All that the file of the mailbox depends on.
std::string StateOf(const TargetMailbox& mailbox) {
  mail::Digest digest;
  digest.Update(fmt::format("{} {}\n", mailbox.uid_validity, mailbox.uid_next));
  for (const TargetMail& mail : mailbox.mails) {
    digest.Update(fmt::format("{} {} {} {} {}\n", mail.uid, mail.date_us, mail.size_bytes, mail.uidl,
                              fmt::join(mail.flags, " ")));
  }
  return HexOf(digest.Finish());
}

// What stands before the first mail of a file that an export wrote. Empty: it is none.
MboxMail ReadHead(const std::string& path) {
  const base::Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  const auto text = file.is_open() ? ReadPart(file.get(), 0, kMboxHeadBytes) : Result<std::string>(std::string());
  if (!text.has_value() || !ReadFromLine(text->substr(0, text->find('\n'))).is_ours) return {};
  return ParseMboxMail(std::string_view(*text).substr(std::min(text->find('\n') + 1, text->size())),
                       MboxQuoting::kNone);
}

}  // namespace

Result<MboxTarget> MboxTarget::OpenFolder(const std::string& path, const ExportScope& scope) {
  ASSIGN_OR_RETURN(std::string folder, ClaimFolder(path, {scope.account, scope.id, scope.era}));
  return MboxTarget(std::move(folder), "", scope);
}

Result<MboxTarget> MboxTarget::OpenFile(const std::string& path, const ExportScope& scope) {
  std::error_code failed;
  if (fs::exists(path, failed)) return Error(Errc::kExists, fmt::format("{} exists; name another file", path));
  return MboxTarget("", path, scope);
}

std::string MboxTarget::PathOf(const std::string& mailbox) const {
  if (folder_.empty()) return only_file_;
  // The encoding leaves no dots, so no level leads out of the folder.
  std::string path = folder_;
  for (const std::string& level : LevelsOfName(mailbox)) {
    const std::string name = EncodeLevel(level);
    if (name.size() + kMboxEnding.size() + kUnfinishedMbox.size() > kFileNameBytesMax) {
      return folder_ + "/" + StandInFor(mailbox) + std::string(kMboxEnding);
    }
    path += "/" + name;
  }
  return path + std::string(kMboxEnding);
}

bool MboxTarget::NeedsFile(const TargetMailbox& mailbox) {
  std::error_code failed;
  if (fs::file_size(path_, failed) == 0) return !mailbox.mails.empty();
  const MboxMail before = ReadHead(path_);
  if (before.uid_validity == mailbox.uid_validity && before.uid_last >= mailbox.uid_next) {
    AddFault(OlderThanExport(mailbox, before.uid_last));
    return false;
  }
  return before.mark.id != scope_.id || before.mark.state != state_;
}

Result<> MboxTarget::Begin(const TargetMailbox& mailbox) {
  path_ = PathOf(mailbox.name);
  file_ = base::Descriptor();
  state_ = StateOf(mailbox);
  struct stat status{};
  const bool is_there = ::lstat(path_.c_str(), &status) == 0;
  if (is_there && inodes_.contains({status.st_dev, status.st_ino})) {
    return Error(Errc::kInvalid,
                 "another mailbox has the same file on this disk, which ignores case in file names; its mail is not "
                 "exported. Rename it, or export to another disk");
  }
  if (is_there && !NeedsFile(mailbox)) {
    inodes_.insert({status.st_dev, status.st_ino});
    return {};
  }
  earlier_.reset();
  if (is_there && status.st_size > 0) {
    ASSIGN_OR_RETURN(earlier_, EarlierMbox::Open(path_, mailbox.uid_validity));
  }
  if (!folder_.empty()) {
    std::error_code failed;
    fs::create_directories(fs::path(path_).parent_path(), failed);
    if (failed) return base::ErrnoError("make the folder of " + path_, failed.value());
  }
  const std::string unfinished = path_ + std::string(kUnfinishedMbox);
  file_ = base::Descriptor(::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file_.is_open()) return base::ErrnoError("make " + unfinished, errno);
  base_ = fmt::format("{} {:010}", mailbox.uid_validity, mailbox.uid_next - 1);
  for (const std::string& keyword : KeywordsOf(mailbox.mails)) base_ += " " + keyword;
  mark_ = {.id = scope_.id, .state = std::string(state_.size(), '0'), .mailbox = mailbox.name};
  missing_ = mailbox.mails.size();
  return {};
}

Result<bool> MboxTarget::NeedsMail(const TargetMail&) {
  return file_.is_open();
}

Result<> MboxTarget::Add(const TargetMail& mail, std::string_view bytes) {
  RETURN_IF_ERROR(KeepEarlierMail(mail.uid));
  missing_ -= 1;
  return Write(mail, WithLineFeeds(bytes));
}

Result<> MboxTarget::KeepEarlierMail(std::optional<std::uint32_t> uid) {
  while (earlier_) {
    ASSIGN_OR_RETURN(const std::optional<EarlierMbox::Mail> kept, earlier_->TakeBefore(uid));
    if (!kept) break;
    RETURN_IF_ERROR(Write(kept->mail, kept->bytes_with_lf));
  }
  return {};
}

Result<> MboxTarget::Write(const TargetMail& mail, std::string_view bytes_with_lf) {
  const MboxFields fields{.flags = mail.flags,
                          .uid = mail.uid,
                          .uidl = mail.uidl,
                          .base = std::exchange(base_, {}),
                          .mark = std::exchange(mark_, {})};
  const std::string text = FormatMboxMail(bytes_with_lf, mail.date_us, fields);
  // Of the first mail, which alone has a mark.
  if (!fields.mark.id.empty()) {
    state_offset_ = text.find(fields.mark.id + " " + fields.mark.state) + fields.mark.id.size() + 1;
  }
  return WriteAll(file_.get(), text, path_);
}

Result<> MboxTarget::End() {
  if (!file_.is_open()) return {};
  RETURN_IF_ERROR(KeepEarlierMail(std::nullopt));
  // A mail that could not be read is tried again by the next run.
  if (missing_ == 0 && mark_.id.empty() && !scope_.id.empty()) {
    const ssize_t written = ::pwrite(file_.get(), state_.data(), state_.size(), static_cast<off_t>(state_offset_));
    if (written != static_cast<ssize_t>(state_.size())) return WriteError("write", path_, written < 0 ? errno : EIO);
  }
  struct stat status{};
  if (::fsync(file_.get()) != 0 || ::fstat(file_.get(), &status) != 0) return WriteError("write", path_, errno);
  inodes_.insert({status.st_dev, status.st_ino});
  file_ = base::Descriptor();
  return NameDurably(path_ + std::string(kUnfinishedMbox), path_);
}

}  // namespace transfer
