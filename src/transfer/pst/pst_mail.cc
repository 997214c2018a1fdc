#include "transfer/pst/pst_mail.h"

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/wrappers/rtf.h"
#include "mail/wrappers/tnef.h"
#include "transfer/from_line.h"
#include "transfer/readpst_output.h"
#include "vobject/component.h"
#include "vobject/time/date_time.h"

namespace transfer {
namespace {

using mail::BodyPart;
using mail::PartEncoding;
using PstObjects = std::span<const PstObject>;

// [MS-OXCMSG] §2.2.1.6.
constexpr std::uint32_t kPstIsRead = 0x01;
constexpr std::uint32_t kPstIsUnsent = 0x08;
constexpr std::uint32_t kPstHasAttachments = 0x10;

// A class includes those that continue it after a dot.
bool HasPstClass(const PstObject& message, std::string_view name) {
  return mail::StartsWithIgnoreCase(message.Text(Pid::kMessageClass, "") + ".", std::string(name) + ".");
}

std::vector<std::string> FlagsOfPstMessage(const PstObject& message) {
  // [MS-OXOMSG] §2.2.1.14 and [MS-OXOFLAG] §2.2.1.1.
  constexpr std::uint32_t kReplied = 102;
  constexpr std::uint32_t kRepliedToAll = 103;
  constexpr std::uint32_t kForwarded = 104;
  constexpr std::uint32_t kFollowUp = 2;
  const std::uint32_t bits = message.Number(Pid::kMessageFlags).value_or(0);
  const std::optional<std::uint32_t> verb = message.Number(Pid::kLastVerb);
  std::vector<std::string> flags;
  if ((bits & kPstIsRead) != 0) flags.emplace_back("\\Seen");
  if ((bits & kPstIsUnsent) != 0) flags.emplace_back("\\Draft");
  if (verb == kReplied || verb == kRepliedToAll) flags.emplace_back("\\Answered");
  if (verb == kForwarded) flags.emplace_back("$Forwarded");
  if (message.Number(Pid::kFlagStatus) == kFollowUp) flags.emplace_back("\\Flagged");
  for (std::string& category : message.Texts(Pid::kCategories, message.Charset())) {
    std::ranges::replace_if(category, [](char c) { return std::string_view(" (){%*\"\\]").contains(c); }, '_');
    if (!category.empty()) flags.push_back(std::move(category));
  }
  return flags;
}

BodyPart PstTextPart(std::string_view subtype, std::string text) {
  return {fmt::format("text/{}; charset=utf-8", subtype), std::move(text), PartEncoding::kQuotedPrintable};
}

// One part needs no multipart around it.
BodyPart JoinPstParts(std::string type, std::vector<BodyPart> parts) {
  if (parts.size() == 1) return std::move(parts.front());
  return {.type = std::move(type), .parts = std::move(parts)};
}

std::set<std::string_view> ContentIdsIn(std::string_view html) {
  constexpr std::string_view kScheme = "cid:";
  std::set<std::string_view> ids;
  for (std::size_t at = html.find(kScheme); at != std::string_view::npos; at = html.find(kScheme)) {
    html.remove_prefix(at + kScheme.size());
    const std::string_view id = html.substr(0, html.find_first_of("\"'<>) \t\r\n"));
    ids.insert(id);
    html.remove_prefix(id.size());
  }
  return ids;
}

// Returns whether the RTF has a picture, an object, a table or deleted words. Outlook gives all rich text a font and a
// colour, so those would put an attachment on every mail.
bool SaysMoreThanItsText(std::string_view rtf) {
  constexpr std::string_view kControlWords[] = {"\\pict", "\\object", "\\trowd", "\\strike"};
  return std::ranges::any_of(kControlWords, [rtf](std::string_view word) { return rtf.contains(word); });
}

// Outlook gives the same type to its binary .msg files, which must not be treated as lines.
bool IsInternetMail(const mail::TnefFile& file) {
  return mail::EqualsIgnoreCase(file.type, "message/rfc822") && !file.content.empty() && !file.content.contains('\0');
}

// One message, at any depth. It takes its objects from the front of `rest`.
class PstComposition {
 public:
  PstComposition(PstObjects* rest, const PstDirectory* directory, PstLosses* losses)
      : rest_(rest), directory_(directory), losses_(losses), message_(Take()), charset_(message_.Charset()) {}

  std::string Compose() && {
    const PstObject* const first = rest_->data();
    while (IsNext(PstObject::Kind::kRecipient, message_.depth)) Take();
    const PstObjects recipients(first, rest_->data());
    const std::string header = ComposePstHeader(message_, recipients, *directory_, losses_) + "MIME-Version: 1.0\r\n";
    if (const std::optional<std::string> entity = TakeSmimeEntity()) return header + *entity;
    const bool claims_attachments = (message_.Number(Pid::kMessageFlags).value_or(0) & kPstHasAttachments) != 0;
    if (claims_attachments && !IsNext(PstObject::Kind::kAttachment, message_.depth))
      losses_->insert(PstLoss::kDamagedPart);
    ReadBodies(recipients);
    while (IsNext(PstObject::Kind::kAttachment, message_.depth)) AddAttachment(Take());
    if (HasPstClass(message_, "IPM.Schedule.Meeting") || HasPstClass(message_, "IPM.Appointment")) AddMeeting();
    return header + mail::ComposeEntity(Assemble());
  }

 private:
  bool IsNext(PstObject::Kind kind, std::uint32_t depth) const {
    return !rest_->empty() && rest_->front().kind == kind && rest_->front().depth == depth;
  }

  const PstObject& Take() {
    const PstObject& object = rest_->front();
    *rest_ = rest_->subspan(1);
    if (object.is_damaged) losses_->insert(PstLoss::kDamagedPart);
    return object;
  }

  // [MS-OXOSMIME] §2.1: the only attachment is the signed entity with its header, or else the CMS object. Its bytes
  // stay as they are, so that the signature can still be verified.
  std::optional<std::string> TakeSmimeEntity() {
    constexpr std::string_view kSignedDataOid = "\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02";
    constexpr std::size_t kOidWithinBytes = 32;
    const bool is_smime = mail::LowerAscii(message_.Text(Pid::kMessageClass, "")).contains(".smime");
    if (!is_smime || !IsNext(PstObject::Kind::kAttachment, message_.depth)) return std::nullopt;
    const std::string_view bytes = rest_->front().Bytes(Pid::kAttachData);
    const bool has_more = rest_->size() > 1 && (*rest_)[1].depth >= message_.depth;
    if (has_more || bytes.empty()) return std::nullopt;
    const std::string_view type = mail::Trim(mail::FindHeader(bytes, "Content-Type").value_or(""));
    const bool is_cms = bytes.front() == '\x30';
    if (!is_cms && !mail::StartsWithIgnoreCase(type, "multipart/signed")) return std::nullopt;
    Take();
    if (!is_cms) return mail::WithCrlf(bytes);
    const bool is_signed = bytes.substr(0, kOidWithinBytes).contains(kSignedDataOid);
    return mail::ComposeEntity(
        {fmt::format("application/pkcs7-mime; smime-type={}-data; name=smime.p7m", is_signed ? "signed" : "enveloped"),
         std::string(bytes), PartEncoding::kBase64, "smime.p7m"});
  }

  void ReadBodies(PstObjects recipients) {
    const std::optional<std::uint32_t> html_code_page = message_.Number(Pid::kInternetCodePage);
    text_ = message_.Text(Pid::kBody, charset_);
    html_ = message_.Text(Pid::kHtml, html_code_page ? mail::CharsetOfCodePage(*html_code_page) : charset_);
    if (html_.empty()) ReadRtfBody();
    content_ids_ = ContentIdsIn(html_);
    if (!text_.empty() || !html_.empty()) return;
    // Outlook writes the text of a bounce or a receipt when it shows one.
    text_ = message_.Text(Pid::kReportText, charset_);
    for (const PstObject& row : recipients) {
      const std::string report = row.Text(Pid::kReportText, charset_);
      const std::string details = row.Text(Pid::kSupplementaryInfo, charset_);
      if (report.empty() && details.empty()) continue;
      text_ += fmt::format("\r\n{}\r\n{}\r\n{}\r\n", row.Text(Pid::kDisplayName, charset_), report, details);
    }
  }

  void ReadRtfBody() {
    constexpr std::size_t kRtfBytesMax = 256u << 20;
    constexpr std::size_t kRtfHeaderBytes = 100;
    const std::string_view compressed = message_.Bytes(Pid::kRtfCompressed);
    if (compressed.empty()) return;
    const std::optional<std::string> rtf = mail::DecompressRtf(compressed, kRtfBytesMax);
    if (!rtf) {
      losses_->insert(text_.empty() ? PstLoss::kDamagedPart : PstLoss::kFormatting);
      return;
    }
    mail::RtfText read = mail::ReadRtf(*rtf);
    if (read.is_html) {
      html_ = std::move(read.text);
      return;
    }
    // [MS-OXRTFEX] §2.1.3.1.1: such RTF was made from plain text.
    const bool is_plain = std::string_view(*rtf).substr(0, kRtfHeaderBytes).contains("\\fromtext");
    if (!is_plain && !mail::Trim(read.text).empty()) losses_->insert(PstLoss::kFormatting);
    if (text_.empty()) text_ = std::move(read.text);
    if (SaysMoreThanItsText(*rtf))
      attached_.push_back({"application/rtf", *rtf, PartEncoding::kBase64, std::string(kRtfBodyName)});
  }

  void AddAttachment(const PstObject& attachment) {
    const std::uint32_t method = attachment.Number(Pid::kAttachMethod).value_or(kAttachedFile);
    if (method == kAttachedMessage) return AddAttachedMessage();
    if (method == kAttachedOleObject) losses_->insert(PstLoss::kOleObject);
    const mail::TnefFile file{.name = NameOf(attachment),
                              .type = attachment.Text(Pid::kAttachType, charset_),
                              .content_id = ContentIdOf(attachment),
                              .content = attachment.Bytes(Pid::kAttachData)};
    if (file.content.empty() && method != kAttachedFile && method != kAttachedOleObject) {
      losses_->insert(PstLoss::kLinkedFile);
      std::string path = attachment.Text(Pid::kAttachPath, charset_);
      if (!path.empty())
        attached_.push_back({"text/plain; charset=utf-8", std::move(path), PartEncoding::kBase64, file.name + ".txt"});
    } else if (file.content.empty() && LacksContent(attachment)) {
      losses_->insert(PstLoss::kDamagedPart);
    } else if (IsInternetMail(file)) {
      attached_.push_back({"message/rfc822", std::string(file.content), PartEncoding::kNone, file.name});
    } else {
      const bool is_shown = mail::HasUsableContentId(file) && content_ids_.contains(file.content_id);
      (is_shown ? shown_ : attached_)
          .push_back({.type = mail::TypeOfWrappedFile(file),
                      .content = std::string(file.content),
                      .encoding = PartEncoding::kBase64,
                      .file_name = file.name,
                      .content_id = is_shown ? file.content_id : ""});
    }
  }

  std::string NameOf(const PstObject& attachment) const {
    constexpr std::size_t kNameBytesMax = 500;
    for (const Pid id : {Pid::kAttachName, Pid::kAttachShortName, Pid::kDisplayName}) {
      const std::string name = attachment.Text(id, charset_);
      if (!name.empty()) return std::string(base::CutText(name, kNameBytesMax));
    }
    return "attachment";
  }

  std::string ContentIdOf(const PstObject& attachment) const {
    const std::string id = attachment.Text(Pid::kAttachContentId, charset_);
    return id.starts_with('<') && id.ends_with('>') ? id.substr(1, id.size() - 2) : id;
  }

  // libpff gives content that it cannot find as empty. The attachment's size, which counts all its properties, tells
  // that from an empty file.
  static bool LacksContent(const PstObject& attachment) {
    std::size_t size_bytes = 1024;  // For what the reader leaves out.
    for (const PstProperty& property : attachment.properties) size_bytes += property.bytes.size();
    return attachment.Number(Pid::kAttachSize).value_or(0) > size_bytes;
  }

  void AddAttachedMessage() {
    constexpr std::size_t kSubjectBytesMax = 200;
    if (message_.depth >= PstItem::kMessageDepthMax || !IsNext(PstObject::Kind::kMessage, message_.depth + 1)) {
      losses_->insert(PstLoss::kDamagedPart);
      return;
    }
    const PstObject& message = rest_->front();
    if (ClassOfPstMessage(message) != PstClass::kMail) losses_->insert(PstLoss::kAttachedItem);
    const std::string subject = SubjectOfPstMessage(message);
    attached_.push_back(
        {"message/rfc822", PstComposition(rest_, directory_, losses_).Compose(), PartEncoding::kNone,
         fmt::format("{}.eml", subject.empty() ? "message" : base::CutText(subject, kSubjectBytesMax))});
  }

  // The event has no METHOD and a UID of its own: it lacks recurrence and attendees, and so must not replace the
  // meeting in a calendar.
  void AddMeeting() {
    const auto is_invitation = [](const BodyPart& part) {
      return part.type == "text/calendar" || part.type == "application/ics";
    };
    if (std::ranges::any_of(attached_, is_invitation)) return;
    losses_->insert(PstLoss::kMeeting);
    const std::optional<base::WallTime> start = message_.Time(Pid::kStartTime);
    if (!start) return;
    const auto utc = [](base::WallTime time) {
      return vobject::FormatUtc(std::chrono::floor<std::chrono::seconds>(time));
    };
    const std::string subject = SubjectOfPstMessage(message_);
    const std::string location = message_.Text(Pid::kLocation, charset_);
    vobject::Component event{.name = "VEVENT"};
    event.Add("UID", mail::HexDigestOf(utc(*start) + subject));
    event.Add("DTSTAMP", utc(message_.Time(Pid::kSubmitTime).value_or(*start)));
    event.Add("DTSTART", utc(*start));
    if (const auto end = message_.Time(Pid::kEndTime)) event.Add("DTEND", utc(*end));
    event.Add("SUMMARY", vobject::EscapeText(subject));
    if (!location.empty()) event.Add("LOCATION", vobject::EscapeText(location));
    vobject::Component calendar = vobject::NewCalendar();
    calendar.components.push_back(std::move(event));
    attached_.push_back(
        {"text/calendar; charset=utf-8", vobject::Write(calendar), PartEncoding::kBase64, "meeting.ics"});
  }

  BodyPart Assemble() {
    std::vector<BodyPart> alternatives;
    if (!text_.empty() || html_.empty()) alternatives.push_back(PstTextPart("plain", std::move(text_)));
    if (!html_.empty()) {
      shown_.insert(shown_.begin(), PstTextPart("html", std::move(html_)));
      alternatives.push_back(JoinPstParts("multipart/related; type=\"text/html\"", std::move(shown_)));
    }
    attached_.insert(attached_.begin(), JoinPstParts("multipart/alternative", std::move(alternatives)));
    return JoinPstParts("multipart/mixed", std::move(attached_));
  }

  PstObjects* rest_;
  const PstDirectory* directory_;
  PstLosses* losses_;
  const PstObject& message_;
  std::string charset_;
  std::string text_;
  std::string html_;
  std::set<std::string_view> content_ids_;  // Those that html_ refers to.
  std::vector<BodyPart> shown_;             // Within the HTML.
  std::vector<BodyPart> attached_;
};

}  // namespace

PstClass ClassOfPstMessage(const PstObject& message) {
  for (const std::string_view name : {"IPM.Appointment", "IPM.Contact"}) {
    if (HasPstClass(message, name)) return PstClass::kEventOrContact;
  }
  for (const std::string_view name : {"IPM.Task", "IPM.StickyNote", "IPM.Activity", "IPM.DistList", "IPM.AbchPerson",
                                      "IPM.Configuration", "IPM.Microsoft"}) {
    if (HasPstClass(message, name)) return PstClass::kOther;
  }
  return PstClass::kMail;
}

SourceMail DescribePstMail(const PstItem& item) {
  const PstObject& message = item.objects.front();
  SourceMail mail;
  mail.flags = FlagsOfPstMessage(message);
  for (const Pid id : {Pid::kCreationTime, Pid::kSubmitTime, Pid::kDeliveryTime}) {
    if (const auto time = message.Time(id)) mail.date_us = base::MicrosOf(*time);
  }
  mail.is_date_guessed = mail.date_us == 0;
  if (mail.is_date_guessed) mail.date_us = DeliveryDateOf(message.Text(Pid::kTransportHeader, "")).value_or(0);
  mail::Digest digest;
  digest.Update(fmt::format("pst of {}", mail.date_us));
  for (const PstObject& object : item.objects) {
    for (const Pid id : {Pid::kMessageId, Pid::kSubject, Pid::kSenderAddress, Pid::kAddress, Pid::kBody, Pid::kHtml,
                         Pid::kRtfCompressed, Pid::kAttachName}) {
      digest.Update(fmt::format(" {} ", object.Bytes(id).size()));
      digest.Update(object.Bytes(id));
    }
  }
  mail.origin = digest.Finish();
  return mail;
}

std::string ComposePstMail(const PstItem& item, const PstDirectory& directory, PstLosses* losses) {
  PstObjects objects = item.objects;
  return PstComposition(&objects, &directory, losses).Compose();
}

}  // namespace transfer
