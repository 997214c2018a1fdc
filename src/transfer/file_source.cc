#include "transfer/file_source.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <string_view>
#include <tuple>

#include <fmt/format.h>
#include <sys/stat.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "transfer/from_line.h"
#include "transfer/readpst_output.h"
#include "transfer/saved_files.h"
#include "transfer/special_folders.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

Result<SavedMessage> ReadSavedMessage(const std::string& path, std::uint64_t bytes_max) {
  ASSIGN_OR_RETURN(std::string file, ReadMailFile(path, bytes_max + 1));
  if (file.size() > bytes_max) return Error(Errc::kInvalid, "the mail has more bytes than can be imported");
  return ParseSavedMessage(std::move(file));
}

FolderLevels WithUsualInbox(FolderLevels levels) {
  if (mail::EqualsIgnoreCase(levels.front(), "INBOX")) levels.front() = "INBOX";
  return levels;
}

std::int64_t ModificationTimeOf(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 ? status.st_mtim.tv_sec * 1'000'000 : 0;
}

}  // namespace

Result<FileSource> FileSource::Open(FileSourceOptions options) {
  std::error_code failed;
  // The file or folder itself may be named by a link; what lies in it may not.
  const std::string given = options.mbox.path;
  options.mbox.path = std::filesystem::canonical(given, failed).string();
  if (failed) return base::ErrnoError("open " + given, failed.value());
  FileSource source(std::move(options));
  source.is_file_ = !std::filesystem::is_directory(source.options_.mbox.path, failed);
  Result<> found = source.is_file_ ? source.FindFile() : source.FindFiles();
  if (!found) return std::move(found).error().In(source.options_.pst.empty() ? given : source.options_.pst);
  return source;
}

Result<> FileSource::FindFile() {
  const std::string& path = options_.mbox.path;
  ASSIGN_OR_RETURN(const std::string beginning, ReadMailFile(path, kFileBeginningBytes));
  const FileKind kind = KindOfFile(std::filesystem::path(path).filename().string(), beginning);
  if (!kind.advice.empty()) return Error(Errc::kInvalid, std::string(beginning.empty() ? "it is empty" : kind.advice));
  const bool is_mbox = kind.kind != FileKind::kMessage;
  files_.push_back({.path = path, .levels = {}, .is_mbox = is_mbox, .has_own_folder = is_mbox});
  is_one_mailbox_ = true;
  return {};
}

Result<> FileSource::FindFiles() {
  ASSIGN_OR_RETURN(FileTree tree, FindMailFiles({.path = options_.mbox.path,
                                                 .is_unpacked_pst = !options_.pst.empty(),
                                                 .files_max = options_.mbox.mails_max}));
  if (tree.files.empty()) {
    const std::vector<std::string>& others = tree.faults.empty() ? tree.notes : tree.faults;
    const std::string_view what = options_.pst.empty() ? "mbox file in it, and no .eml file" : "mail in it";
    return Error(Errc::kInvalid, fmt::format("it has no {}{}", what, others.empty() ? "" : "; " + others.front()));
  }
  for (std::string& fault : tree.faults) AddFault(std::move(fault));
  for (std::string& note : tree.notes) AddNote(std::move(note));
  files_ = std::move(tree.files);
  is_one_mailbox_ = std::ranges::all_of(files_, &FolderLevels::empty, &FoundFile::levels);
  export_id_ = ReadExportMarker(options_.mbox.path).id;
  return {};
}

std::vector<std::string> FileSource::MessageFiles() const {
  std::vector<std::string> paths;
  for (const FoundFile& file : files_) {
    if (!file.is_mbox) paths.push_back(file.path);
  }
  return paths;
}

void FileSource::Follow(std::map<std::string, ListedMessage> listing) {
  listing_ = std::move(listing);
  is_one_mailbox_ = is_one_mailbox_ && (is_file_ || listing_.empty());
}

Result<std::vector<SourceFolder>> FileSource::Folders() {
  folders_.clear();
  first_folder_at_.clear();
  // Those with a folder of their own come first: the others join it, behind the mail that has UIDs.
  std::vector<const FoundFile*> ordered;
  for (const bool has_own_folder : {true, false}) {
    for (const FoundFile& file : files_) {
      if (file.has_own_folder == has_own_folder) ordered.push_back(&file);
    }
  }
  for (const FoundFile* const file : ordered) {
    Result<> added = file->is_mbox ? AddMbox(*file) : AddMessage(*file);
    if (!added && is_file_) return std::move(added).error();
    if (!added) AddFault(added.error().message() + "; its mail is left out");
  }
  return FinishFolders();
}

Result<> FileSource::AddMbox(const FoundFile& file) {
  MboxSourceOptions options = options_.mbox;
  options.path = file.path;
  // POP3's ids are for the INBOX, and it has to know which one that is.
  if (!is_one_mailbox_) options.mailbox = ChooseMailboxNames({file.levels}).front();
  ASSIGN_OR_RETURN(MboxSource mbox, MboxSource::Open(std::move(options)));
  const auto read = mbox.Folders();
  for (std::string& fault : mbox.TakeFaults()) AddFault(std::move(fault));
  for (std::string& note : mbox.TakeNotes()) AddNote(std::move(note));
  RETURN_IF_ERROR(read);
  ASSIGN_OR_RETURN(std::vector<SourceMail> mails, mbox.Mails(read->front()));
  ASSIGN_OR_RETURN(const auto places, PlaceLabelled(file, mbox));
  if (is_file_) export_id_ = mbox.ExportId();
  // An export tells the name of a mailbox that its file cannot have.
  FolderLevels levels = mbox.mark().mailbox.empty() ? file.levels : LevelsOfName(mbox.mark().mailbox);
  if (levels.empty() || has_target()) levels = {"INBOX"};
  if (file.has_own_folder && places.empty()) {
    first_folder_at_.emplace(WithUsualInbox(levels), folders_.size());
    folders_.push_back({.folder = read->front(), .levels = levels, .mails = std::move(mails), .keeps_order = true});
    return {};
  }
  const GmailPlace unlabelled{.folders = {levels}, .flags = {}};
  for (std::size_t i = 0; i < mails.size(); ++i) {
    const bool is_labelled = !places.empty() && mbox.gmail_fields()[i].size_bytes > 0;
    const GmailPlace& place = is_labelled ? places.at(mbox.gmail_fields()[i].labels) : unlabelled;
    if (is_labelled) mails[i].flags = place.flags;
    // The fields stay in the mail unless its folders tell the same.
    const std::size_t skipped_bytes = is_labelled && !has_target() ? mbox.gmail_fields()[i].size_bytes : 0;
    mails[i].offset += skipped_bytes;
    mails[i].size_bytes -= skipped_bytes;
    for (const FolderLevels& at : place.folders) {
      Folder* const folder = FolderAt(at);
      // Each step back would decompress the file again from its beginning.
      folder->keeps_order = folder->keeps_order || !mbox.is_plain();
      AddMail(mails[i], is_labelled || file.is_from_readpst, folder);
    }
  }
  return {};
}

// Empty: labels do not count in this file.
Result<std::map<std::string, GmailPlace>> FileSource::PlaceLabelled(const FoundFile& file,
                                                                    const MboxSource& mbox) const {
  std::map<std::string, std::uint64_t> bodies;
  for (const MboxSource::GmailFields& fields : mbox.gmail_fields()) {
    if (fields.size_bytes > 0) bodies[fields.labels] += 1;
  }
  if (bodies.empty() || bodies.rbegin()->first.empty()) return {};
  if (auto places = PlaceByGmailLabels(bodies)) return *std::move(places);
  if (has_target()) return {};
  return Error(
      Errc::kInvalid,
      fmt::format(
          "{} is from Google Takeout, but the language of its labels, such as \"{}\", is not known; set Gmail to English "
          "and export again, or give --mailbox to put it all into one folder, unread and with spam and trash",
          file.path, fmt::join(SplitGmailLabels(bodies.rbegin()->first), ",")));
}

Result<> FileSource::AddMessage(const FoundFile& file) {
  const auto found = listing_.find(file.path);
  const ListedMessage listed = found != listing_.end() ? found->second : ListedMessage{.levels = file.levels};
  if (!listed.is_wanted) return {};
  SourceMail mail;
  mail.place = options_.pst.empty() ? file.path : options_.pst + file.path.substr(options_.mbox.path.size());
  Result<SavedMessage> message = ReadSavedMessage(file.path, options_.mbox.mail_bytes_max);
  if (!message) return std::move(message).error().In(mail.place);
  mail.flags = found != listing_.end() ? listed.flags : message->flags;
  const std::optional<std::int64_t> date_us = listed.date_us ? listed.date_us : DeliveryDateOf(message->bytes);
  mail.date_us = date_us ? *date_us : ModificationTimeOf(file.path);
  mail.size_bytes = message->bytes.size();
  // Neither name nor date counts: a copy of the file, or another run of readpst, changes both.
  mail.origin = mail::DigestOf("message " + WithoutReadpstNumbers(message->bytes));
  AddMail(std::move(mail), false, FolderAt(listed.levels));
  return {};
}

FileSource::Folder* FileSource::FolderAt(FolderLevels levels) {
  if (levels.empty() || has_target()) levels = {"INBOX"};
  const auto [found, is_new] = first_folder_at_.emplace(WithUsualInbox(levels), folders_.size());
  if (is_new) folders_.push_back({.levels = std::move(levels)});
  return &folders_[found->second];
}

// Takeout writes a mail into the file of each of its labels, and a second run of readpst writes all files again. Equal
// mails of one file have different origins by now.
void FileSource::AddMail(SourceMail mail, bool may_be_copy, Folder* folder) {
  if (may_be_copy && folder->origins.contains(mail.origin)) return;
  while (const std::uint64_t number = folder->origins[mail.origin]++) mail.origin = RepeatedOrigin(mail.origin, number);
  mail.uid = 0;
  mail.uidl.clear();
  folder->mails.push_back(std::move(mail));
}

std::vector<SourceFolder> FileSource::FinishFolders() {
  const auto by_date = [](const SourceMail& mail) {
    return std::tuple(mail.date_us, MboxSource::PathOf(mail), mail.offset);
  };
  std::vector<SourceFolder> folders;
  std::vector<FolderLevels> names;
  for (Folder& folder : folders_) {
    folder.origins.clear();
    // Clients take the highest UIDs for the newest mail.
    if (!folder.keeps_order) std::ranges::sort(folder.mails, {}, by_date);
    folder.folder.place = std::to_string(folders.size());
    folders.push_back(folder.folder);
    names.push_back(folder.levels);
  }
  NameFolders(names, &folders);
  if (has_target() && !folders.empty()) folders.front().mailbox = options_.mbox.mailbox;
  if (std::ranges::any_of(files_, &FoundFile::is_from_readpst)) {
    const std::vector<std::string> uses = GuessUses(names);
    for (std::size_t i = 0; i < folders.size(); ++i) folders[i].use = uses[i];
  }
  return folders;
}

Result<std::vector<SourceMail>> FileSource::Mails(const SourceFolder& folder) {
  const std::size_t index = base::ParseNumber<std::size_t>(folder.place).value_or(SIZE_MAX);
  if (index >= folders_.size()) return Error(Errc::kNotFound, folder.mailbox + " is no folder of these files");
  return folders_[index].mails;
}

Result<std::string> FileSource::Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) {
  // In an mbox a From line stands before it.
  if (mail.offset == 0) {
    const std::string path =
        options_.pst.empty() ? mail.place : options_.mbox.path + mail.place.substr(options_.pst.size());
    ASSIGN_OR_RETURN(SavedMessage message, ReadSavedMessage(path, options_.mbox.mail_bytes_max));
    return std::move(message.bytes);
  }
  if (const std::string_view path = MboxSource::PathOf(mail); open_path_ != path) {
    open_.reset();
    open_path_.clear();
    MboxSourceOptions options = options_.mbox;
    options.path = path;
    ASSIGN_OR_RETURN(open_, MboxSource::Open(std::move(options)));
    open_path_ = path;
  }
  return open_->Read(folder, mail, bytes_max);
}

}  // namespace transfer
