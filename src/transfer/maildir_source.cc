#include "transfer/maildir_source.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <tuple>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "mail/digest.h"
#include "mail/text/typed_text.h"
#include "transfer/from_line.h"
#include "transfer/mail_file.h"
#include "transfer/text_pieces.h"
#include "transfer/thunderbird_fields.h"

namespace transfer {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kKeywordFileBytesMax = 64u << 10;
constexpr int kKeywordReadsMax = 3;
constexpr std::size_t kThunderbirdHeadBytes =
    16u << 10;  // Of a mail: has the fields that Thunderbird keeps in front, and dates.

std::string Below(std::string_view folder, std::string_view name) {
  return fmt::format("{}/{}", folder, name);
}

// The same as long as the file is that mail: its name changes with its flags, its bytes and date do not.
std::array<std::uint8_t, 16> OriginOf(std::string_view base_name, const struct stat& status) {
  return mail::DigestOf(fmt::format("maildir {} {} {}", base_name, status.st_size, status.st_mtim.tv_sec));
}

// A file in cur without flags in its name may be Thunderbird's, which writes them into the file.
// False: it has deleted the mail.
bool ReadThunderbird(std::string_view base_name, const struct stat& status, SourceMail* mail) {
  const base::Descriptor file(::open(mail->place.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  const auto head =
      file.is_open() ? ReadPart(file.get(), 0, kThunderbirdHeadBytes) : Result<std::string>(std::string());
  if (!head.has_value()) return true;  // Told when it is read as a whole.
  std::string_view own = *head;
  ThunderbirdFields fields = TakeThunderbirdFields(&own);
  if (own.size() == head->size()) return true;
  mail->offset = head->size() - own.size();
  mail->flags = std::move(fields.flags);
  // A change of flags changes the file's date.
  mail->date_us = DeliveryDateOf(own).value_or(mail->date_us);
  mail->origin = mail::DigestOf(fmt::format("thunderbird {} {}", base_name, status.st_size));
  return !fields.is_deleted;
}

// Programs that write for an mbox leave its line in front of the mail, where it is no field.
std::size_t FromLineBytes(std::string_view mail) {
  std::string_view rest = mail;
  std::string_view line = TakeLine(rest);
  const std::size_t bytes = line.size();
  if (line.starts_with('>')) line.remove_prefix(1);
  std::string_view after = rest;
  return BeginsMail(ReadFromLine(line), true, TakeLine(after)) ? bytes : 0;
}

Result<std::string> ReadMail(const std::string& path, std::uint64_t bytes_max) {
  base::Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.is_open()) return base::ErrnoError("open it", errno);
  ASSIGN_OR_RETURN(MailFile mail, MailFile::Open(std::move(file)));
  ASSIGN_OR_RETURN(std::string bytes, mail.Read(0, bytes_max + 1));
  if (bytes.size() > bytes_max) {
    return Error(Errc::kInvalid,
                 fmt::format("the mail has more than the {} bytes that mail.size_max allows", bytes_max));
  }
  // Dovecot can compress what it has encrypted.
  RETURN_IF_ERROR(DecompressorFor(bytes));
  if (!bytes.empty() && bytes.find_first_not_of('\0') == std::string::npos) {
    return Error(Errc::kCorrupt, "it has nothing but NULs, as a crash leaves a file: take it from a backup");
  }
  bytes.erase(0, FromLineBytes(bytes));
  return bytes;
}

}  // namespace

Result<MaildirSource> MaildirSource::Open(MaildirSourceOptions options) {
  std::error_code failed;
  // The Maildir itself may be named by a link; what lies in it may not.
  const fs::path path = fs::canonical(options.path, failed);
  if (failed) return base::ErrnoError("open " + options.path, failed.value());
  options.path = path.string();
  ASSIGN_OR_RETURN(MaildirFolders folders, FindMaildirFolders(options.path, options.layout));
  return MaildirSource(std::move(options), std::move(folders));
}

Result<std::vector<SourceFolder>> MaildirSource::Folders() {
  for (std::string& fault : found_.faults) AddFault(std::move(fault));
  found_.faults.clear();
  const std::vector<std::string> subscribed = Subscriptions();
  std::vector<SourceFolder> folders;
  std::vector<FolderLevels> names;
  for (const MaildirFolder& found : found_.folders) {
    SourceFolder& folder = folders.emplace_back();
    folder.place = found.path.empty() ? options_.path : options_.path + "/" + found.path;
    folder.subscribed = std::ranges::find(subscribed, JoinLevels(found.levels)) != subscribed.end();
    // The name of a mailbox that its folder cannot have.
    const std::string told = ReadIfThere(Below(folder.place, kMailboxNameFile));
    names.push_back(told.empty() ? found.levels : LevelsOfName(told));
    const auto lists = ReadUids(folder.place);
    if (!lists.has_value()) return base::Error(lists.error());
    folder.uid_validity = lists->uids.uid_validity;
    folder.uid_next = lists->uids.uid_next;
  }
  NameFolders(names, &folders);
  return folders;
}

std::string MaildirSource::ExportId() const {
  return ReadExportMarker(options_.path).id;
}

std::vector<std::string> MaildirSource::Subscriptions() {
  std::vector<std::string> names;
  const std::string text = ReadIfThere(options_.path + "/subscriptions");
  for (const auto& [layout, separator] :
       {std::pair(MaildirLayout::kMaildirPlusPlus, '.'), std::pair(MaildirLayout::kDirectories, '/')}) {
    if (options_.layout.value_or(layout) != layout) continue;
    for (std::string& name : ParseSubscriptions(text, separator)) names.push_back(std::move(name));
  }
  for (std::string& name : ParseSubscriptions(ReadIfThere(options_.path + "/courierimapsubscribed"), '.')) {
    // Courier's names all lie below INBOX.
    names.push_back(name.starts_with("INBOX/") ? name.substr(6) : std::move(name));
  }
  for (std::string& name : names) name = JoinLevels(LevelsOfFolder(name, MaildirLayout::kDirectories));
  return names;
}

std::string MaildirSource::ReadIfThere(const std::string& path) {
  auto text = ReadWhole(AT_FDCWD, path, options_.list_bytes_max);
  if (text.has_value()) return mail::LabelledTextOfFile(*std::move(text));
  if (text.error().code() != Errc::kNotFound) AddFault(text.error().message());
  return {};
}

Result<UidList> MaildirSource::ReadUidList(const std::string& path) {
  ASSIGN_OR_RETURN(std::string text, ReadWhole(AT_FDCWD, path, options_.list_bytes_max));
  // With CRLF, as a transfer in text mode leaves it, no name would fit.
  auto list = ParseUidList(mail::LabelledTextOfFile(std::move(text)));
  if (!list.has_value()) return std::move(list).error().In(path);
  for (std::string& fault : list->faults) fault = fmt::format("{}: {}; its mail gets a new UID", path, fault);
  return list;
}

Result<MaildirSource::Lists> MaildirSource::ReadUids(const std::string& folder) {
  Lists lists;
  auto uids = ReadUidList(folder + "/dovecot-uidlist");
  lists.is_dovecots = uids.has_value();
  if (!uids.has_value() && uids.error().code() == Errc::kNotFound) uids = ReadUidList(folder + "/courierimapuiddb");
  // Without its UIDs every client would fetch all again: that is for the operator to decide.
  if (!uids.has_value() && uids.error().code() != Errc::kNotFound) return std::move(uids).error();
  if (uids.has_value()) lists.uids = *std::move(uids);
  return lists;
}

Result<MaildirSource::Lists> MaildirSource::ReadLists(const std::string& folder) {
  ASSIGN_OR_RETURN(Lists lists, ReadUids(folder));
  for (std::string& fault : lists.uids.faults) AddFault(std::move(fault));
  lists.keywords = ParseKeywordList(ReadIfThere(folder + "/dovecot-keywords"));
  // What Courier left behind where Dovecot came after it is out of date.
  if (lists.is_dovecots) return lists;
  lists.courier_uidls = ParseCourierUidls(ReadIfThere(folder + "/courierpop3dsizelist"));
  lists.courier_keywords = ReadCourierKeywords(folder);
  return lists;
}

// Courier may be at work: it writes a change as a file, renames the file, brings it into the list, and removes it, in
// this order. So the list is read last, and all again when a file has gone from its name.
CourierKeywords MaildirSource::ReadCourierKeywords(const std::string& folder) {
  const std::string path = Below(folder, CourierKeywords::kFolder);
  CourierKeywords keywords;
  for (int reads = 1; reads <= kKeywordReadsMax; ++reads) {
    keywords = CourierKeywords();
    const auto names = ListNames(path, true);
    if (!names.has_value()) {
      if (names.error().code() != Errc::kNotFound) AddFault(names.error().message());
      return keywords;
    }
    bool has_gone = false;
    for (const auto& [mail, file] : NewestKeywordChanges(*names)) {
      const auto text = ReadWhole(AT_FDCWD, Below(path, file), kKeywordFileBytesMax);
      if (text.has_value()) keywords.AddChange(mail, *text);
      if (text.has_value()) continue;
      has_gone = has_gone || text.error().code() == Errc::kNotFound;
      if (text.error().code() != Errc::kNotFound) AddFault(text.error().message());
    }
    keywords.AddList(ReadIfThere(Below(path, CourierKeywords::kList)));
    if (!has_gone) break;
  }
  return keywords;
}

Result<std::vector<SourceMail>> MaildirSource::Mails(const SourceFolder& folder) {
  ASSIGN_OR_RETURN(const Lists lists, ReadLists(folder.place));
  std::vector<SourceMail> mails;
  // new first: what is moved to cur meanwhile is then seen at least once, and an origin is imported once only.
  for (const char* sub : {"new", "cur"}) RETURN_IF_ERROR(AddMails(folder, sub, lists, &mails));
  std::ranges::sort(mails, {}, [](const SourceMail& mail) {
    const std::uint64_t uid = mail.uid != 0 ? mail.uid : std::uint64_t{UINT32_MAX} + 1;
    return std::tuple(uid, mail.date_us, std::string_view(mail.place));
  });
  return mails;
}

Result<> MaildirSource::AddMails(const SourceFolder& folder, const std::string& sub, const Lists& lists,
                                 std::vector<SourceMail>* mails) {
  const std::string path = folder.place + "/" + sub;
  std::uint64_t deleted = 0;
  const auto names = ListNames(path, false);
  if (!names.has_value()) {
    if (names.error().code() == Errc::kNotFound) return {};
    return base::Error(names.error());
  }
  for (const std::string& name : *names) {
    struct stat status{};
    SourceMail mail;
    mail.place = Below(path, name);
    if (::lstat(mail.place.c_str(), &status) != 0) continue;  // Gone or renamed since.
    if (!S_ISREG(status.st_mode)) {
      AddFault(mail.place + ": this is no regular file");
      continue;
    }
    if (mails->size() >= options_.mails_max)
      return Error(Errc::kNoSpace, path + " has more mails than can be imported");
    const std::string base(MaildirBaseName(name));
    mail.flags = FlagsOfFileName(name, lists.keywords);
    for (const std::string& keyword : lists.courier_keywords.Of(base)) mail.flags.push_back(keyword);
    mail.date_us = status.st_mtim.tv_sec * 1'000'000 + status.st_mtim.tv_nsec / 1000;
    mail.size_bytes = static_cast<std::uint64_t>(status.st_size);
    mail.origin = OriginOf(base, status);
    const std::string_view before_colon = std::string_view(name).substr(0, name.find(':'));
    // As it was before other characters than the colon were known.
    if (before_colon != base) mail.former_origin = OriginOf(before_colon, status);
    if (sub == "cur" && base == name && !ReadThunderbird(base, status, &mail)) {
      deleted += 1;
      continue;
    }
    if (const auto found = lists.uids.by_name.find(base); found != lists.uids.by_name.end()) {
      mail.uid = found->second.uid;
      mail.uidl = found->second.uidl;
      if (mail.uidl.empty() && lists.is_dovecots) {
        mail.uidl = options_.uidl_format.Format(lists.uids.uid_validity, mail.uid);
      }
    }
    if (const auto uidl = lists.courier_uidls.find(base); uidl != lists.courier_uidls.end()) mail.uidl = uidl->second;
    // POP3 shows the INBOX only.
    if (folder.mailbox != "INBOX") mail.uidl.clear();
    mails->push_back(std::move(mail));
  }
  if (deleted > 0) AddNote(DeletedInThunderbird(folder.place, deleted));
  return {};
}

Result<std::string> MaildirSource::Read(const SourceFolder& folder, const SourceMail& mail, std::uint64_t bytes_max) {
  auto bytes = ReadMail(mail.place, bytes_max);
  if (bytes.has_value() && mail.offset > 0) {
    std::string_view own = *bytes;
    TakeThunderbirdFields(&own);
    bytes->erase(0, bytes->size() - own.size());
  }
  if (bytes.has_value() || bytes.error().code() != Errc::kNotFound) return bytes;
  const std::string cur = folder.place + "/cur";
  const std::string name = renamed_.Find(cur, std::string(MaildirBaseName(fs::path(mail.place).filename().string())));
  return name.empty() ? std::move(bytes) : ReadMail(Below(cur, name), bytes_max);
}

}  // namespace transfer
