#include "transfer/mbox_source.h"

#include <algorithm>
#include <cerrno>
#include <map>
#include <unordered_set>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>

#include "base/descriptor.h"
#include "mail/digest.h"
#include "transfer/from_line.h"
#include "transfer/gmail_labels.h"
#include "transfer/readpst_output.h"
#include "transfer/thunderbird_fields.h"

namespace transfer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint64_t kMboxReadBytes = 1u << 20;
constexpr std::string_view kBeforeLineNumber = ": line ";

Origin OriginInMbox(std::int64_t date_us, std::string_view taken_fields, std::string_view bytes) {
  mail::Digest digest;
  digest.Update(fmt::format("mbox of {} ", date_us));
  digest.Update(taken_fields);
  digest.Update(bytes);
  return digest.Finish();
}

}  // namespace

Origin RepeatedOrigin(const Origin& origin, std::uint64_t number) {
  mail::Digest digest;
  digest.Update({reinterpret_cast<const char*>(origin.data()), origin.size()});
  digest.Update(fmt::format("again {}", number));
  return digest.Finish();
}

Result<MboxSource> MboxSource::Open(MboxSourceOptions options) {
  base::Descriptor file(::open(options.path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (!file.is_open()) return base::ErrnoError("open " + options.path, errno);
  auto mails = MailFile::Open(std::move(file));
  if (!mails.has_value()) return std::move(mails).error().In(options.path);
  MboxSource source(std::move(options), *std::move(mails));
  auto beginning = source.file_.Read(0, kMboxReadBytes);
  if (!beginning.has_value()) return std::move(beginning).error().In(source.options_.path);
  source.has_old_line_ends_ = beginning->contains('\r') && !beginning->contains('\n');
  return source;
}

Result<std::string> MboxSource::ReadFile(std::uint64_t offset, std::uint64_t bytes) {
  auto text = file_.Read(offset, bytes);
  if (text.has_value() && has_old_line_ends_) std::ranges::replace(*text, '\r', '\n');
  return text;
}

Result<std::vector<SourceFolder>> MboxSource::Folders() {
  ASSIGN_OR_RETURN(const std::vector<MboxPlace> places, Scan());
  folder_ = {
      .mailbox = options_.mailbox, .place = options_.path, .uid_validity = 0, .uid_next = 0, .subscribed = false};
  mails_.clear();
  gmail_fields_.clear();
  deleted_ = 0;
  mark_ = {};
  for (const MboxPlace& place : places) RETURN_IF_ERROR(AddMail(place));
  if (folder_.mailbox.empty()) {
    folder_.mailbox = mark_.mailbox.empty() ? "INBOX" : ChooseMailboxNames({LevelsOfName(mark_.mailbox)}).front();
  }
  if (deleted_ > 0) AddNote(DeletedInThunderbird(options_.path, deleted_));
  CountRepeated(&SourceMail::origin);
  CountRepeated(&SourceMail::former_origin);
  ChooseUids();
  ChooseUidls();
  // A mailbox that a server has kept, or that mostly has other mail, has only received some mail from a Takeout.
  const auto others = static_cast<std::size_t>(std::ranges::count(gmail_fields_, 0U, &GmailFields::size_bytes));
  if (folder_.uid_validity != 0 || 2 * others >= mails_.size()) gmail_fields_.clear();
  return std::vector{folder_};
}

void MboxSource::CountRepeated(Origin SourceMail::* which) {
  std::map<Origin, std::uint64_t> seen;
  for (SourceMail& mail : mails_) {
    Origin& origin = mail.*which;
    const std::uint64_t number = seen[origin]++;
    if (number > 0) origin = RepeatedOrigin(origin, number);
  }
}

// UIDs without a UIDVALIDITY, or out of order, are none that a client could have kept.
void MboxSource::ChooseUids() {
  std::uint32_t uid_before = 0;
  bool ascends = true;
  for (const SourceMail& mail : mails_) {
    if (mail.uid == 0 || mail.uid == UINT32_MAX) continue;
    ascends = ascends && mail.uid > uid_before;
    uid_before = mail.uid;
    folder_.uid_next = std::max(folder_.uid_next, mail.uid + 1);
  }
  if (!ascends) AddFault(fmt::format("{}: its X-UID fields do not ascend; its mails get new UIDs", options_.path));
  if (ascends && folder_.uid_validity != 0) return;
  folder_.uid_validity = 0;
  for (SourceMail& mail : mails_) mail.uid = 0;
}

// A sender can write an X-UIDL too. Two mails with one UIDL would cost a client the second, so the first has it.
void MboxSource::ChooseUidls() {
  std::unordered_set<std::string> taken;
  for (SourceMail& mail : mails_) {
    // POP3 shows the INBOX only.
    if (folder_.mailbox != "INBOX") mail.uidl.clear();
    if (!mail.uidl.empty() && !taken.insert(mail.uidl).second) {
      AddFault(
          fmt::format("{}: an earlier mail has its X-UIDL {}; POP3 clients fetch it again", mail.place, mail.uidl));
      mail.uidl.clear();
    }
  }
  for (SourceMail& mail : mails_) {
    if (folder_.mailbox != "INBOX" || mail.uid == 0 || !mail.uidl.empty()) continue;
    std::string uidl = options_.uidl_format.Format(folder_.uid_validity, mail.uid);
    if (taken.insert(uidl).second) mail.uidl = std::move(uidl);
  }
}

Result<std::vector<MboxPlace>> MboxSource::Scan() {
  MboxScanner scanner;
  std::vector<MboxPlace> places;
  for (std::uint64_t offset = 0;;) {
    auto piece = ReadFile(offset, kMboxReadBytes);
    if (!piece.has_value()) return std::move(piece).error().In(options_.path);
    for (const MboxPlace& place : scanner.Scan(*piece)) places.push_back(place);
    if (places.size() > options_.mails_max) {
      return Error(Errc::kNoSpace, options_.path + " has more mails than can be imported");
    }
    if (piece->empty()) break;
    offset += piece->size();
  }
  if (scanner.has_rubbish() && places.empty()) {
    return Error(Errc::kInvalid, options_.path + " is no mbox: it does not begin with a line \"From sender date\"");
  }
  if (scanner.has_rubbish()) AddFault(options_.path + ": line 1: what stands before the first From line is left out");
  return places;
}

Result<> MboxSource::AddMail(const MboxPlace& place) {
  SourceMail mail;
  mail.place = fmt::format("{}{}{}", options_.path, kBeforeLineNumber, place.line);
  mail.offset = place.offset;
  mail.size_bytes = place.size_bytes;
  if (place.size_bytes > options_.mail_bytes_max) {
    AddFault(fmt::format("{}: the mail has {} bytes, more than can be imported", mail.place, place.size_bytes));
    return {};
  }
  auto text = ReadFile(place.offset, place.size_bytes);
  if (!text.has_value()) return std::move(text).error().In(mail.place);
  std::string_view own = *text;
  const std::optional<std::string> labels = TakeGmailFields(&own);
  const std::string_view gmail_fields = std::string_view(*text).substr(0, text->size() - own.size());
  MboxMail parsed = ParseMboxMail(own, options_.quoting);
  if (parsed.uid_validity != 0 && mails_.empty()) {
    folder_.uid_validity = parsed.uid_validity;
    folder_.uid_next = parsed.uid_last == UINT32_MAX ? 0 : parsed.uid_last + 1;
  }
  // c-client's is the first of the file. Further ones are mails with such a field, or came with a file that was added.
  if (parsed.is_pseudo && mails_.empty()) return {};
  if (mails_.empty() && !parsed.mark.id.empty()) mark_ = std::move(parsed.mark);
  if (parsed.is_deleted) {
    deleted_ += 1;
    return {};
  }
  const std::int64_t date_before_us = mails_.empty() ? 0 : mails_.back().date_us;
  mail.date_us = place.date_us.has_value() ? *place.date_us : DeliveryDateOf(parsed.bytes).value_or(date_before_us);
  mail.flags = std::move(parsed.flags);
  mail.uid = parsed.uid;
  mail.uidl = std::move(parsed.uidl);
  if (labels || IsFromReadpst(parsed.bytes)) {
    mail.origin = OriginInMbox(mail.date_us, "", WithoutReadpstNumbers(parsed.bytes));
    // As it was while labels and random numbers counted, which differ from one export to the next.
    mail.former_origin = OriginInMbox(mail.date_us, gmail_fields, parsed.bytes);
  } else {
    mail.origin = OriginInMbox(mail.date_us, "", parsed.bytes);
    // As it was before dates counted: with what Thunderbird has put in front.
    mail::Digest digest;
    digest.Update("mbox ");
    digest.Update(parsed.thunderbird);
    digest.Update(parsed.bytes);
    mail.former_origin = digest.Finish();
  }
  mails_.push_back(std::move(mail));
  gmail_fields_.push_back({.labels = labels.value_or(""), .size_bytes = gmail_fields.size()});
  return {};
}

std::string_view MboxSource::PathOf(const SourceMail& mail) {
  return std::string_view(mail.place).substr(0, mail.place.rfind(kBeforeLineNumber));
}

Result<std::vector<SourceMail>> MboxSource::Mails(const SourceFolder&) {
  return mails_;
}

Result<std::string> MboxSource::Read(const SourceFolder&, const SourceMail& mail, std::uint64_t) {
  ASSIGN_OR_RETURN(const std::string text, ReadFile(mail.offset, mail.size_bytes));
  if (text.size() < mail.size_bytes) return Error(Errc::kInvalid, "the file became shorter while it was read");
  return ParseMboxMail(text, options_.quoting).bytes;
}

}  // namespace transfer
