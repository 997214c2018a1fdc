#include "filter/attachments/attached_links.h"

#include <algorithm>
#include <bit>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/utf8.h"
#include "filter/attachments/program_in_archive.h"
#include "filter/decoder/archive_listing.h"
#include "filter/decoder/calendar_links.h"
#include "filter/decoder/found_links.h"
#include "filter/decoder/page_links.h"
#include "filter/learn/text/attached_format.h"
#include "mail/header/parameters.h"
#include "mail/mime/file_name.h"
#include "mail/text/charset.h"
#include "mail/wrappers/wrapper.h"

namespace filter {
namespace {

using learn::AttachedFormat;

constexpr std::size_t kDecodedFilesMax = 32;  // PDFs and images.
constexpr std::size_t kAttachedLinksMax = 1000;
// Of all pages and calendars together. More would keep the other sessions of the thread waiting.
constexpr std::size_t kMarkupBytesInSessionMax = 256u << 10;
constexpr std::size_t kAttachmentNameBytesMax = 80;
constexpr std::string_view kInlineImage = "inline image";

// Why not all of a file was read. Payslips have passwords and scans are large, so the file's own fault gives one point
// only. Our own trouble says nothing about a message.
struct UnreadCause {
  double points;
  std::string_view words;
};
constexpr UnreadCause kUnreadableFile{1, "is damaged, has a password or has too many pixels"};
constexpr UnreadCause kFileBeyondLimits{1, "is beyond the limits of the filter"};
constexpr UnreadCause kDecodersInTrouble{0, "was not read, because the decoders were busy or missing"};

// What the links and files that are found in an attachment take over from it.
struct Origin {
  std::string name;
  bool is_enclosed = false;
  const MailPart* part = nullptr;  // The attachment, if it is an archive.
};

// Sorts the attachments, reads pages and calendars, and then has PDFs and images decoded. Borrows the mail.
class AttachmentWalk {
 public:
  AttachmentWalk(Mail* mail, const Decoding& decoding)
      : content_(&mail->parsed), parts_(&mail->parts), decoding_(decoding) {}

  void TakeArchive(const MailPart& part);
  void TakePart(const MailPart& part);
  void TakeDataImages(std::string_view markup, const Origin& origin);
  async::Task<void> ReadAllMarkup();
  async::Task<void> Decode();
  const UnreadFiles& unread() const { return unread_; }

 private:
  struct Markup {
    const MailPart* part;
    AttachedFormat format;
    Origin origin;
  };

  void ReadMarkup(std::size_t bytes_max);
  void ReadPage(std::string_view text, const Markup& markup);
  // `part` is null for an image in a `data:` URL.
  void TakeFile(std::string_view bytes, const Origin& origin, const MailPart* part);
  void ReadListing(const decoder::Decoders::File& file, const Origin& origin);
  std::size_t IndexOf(const MailPart& part) const { return static_cast<std::size_t>(&part - parts_->all().data()); }
  void Append(std::vector<learn::Url> links, const Origin& origin);
  void NoteIfCut(const MailPart& part, const Origin& origin);
  void NoteUnread(const UnreadCause& cause, const Origin& origin);

  learn::MailText* content_;
  MailParts* parts_;
  Decoding decoding_;
  std::size_t links_left_ = kAttachedLinksMax;
  std::size_t files_left_ = kDecodedFilesMax;
  std::vector<Markup> markup_;
  std::deque<std::string> data_images_;  // `files_` has views into them.
  std::vector<decoder::Decoders::File> files_;
  std::vector<Origin> file_origins_;
  UnreadFiles unread_;
};

std::string NameInReasons(const MailPart& part, AttachedFormat format);
std::string Utf8Of(std::string_view bytes, const mail::MimePart& fields);
bool IsTooSmallForQrCode(std::string_view image, AttachedFormat format);

}  // namespace

bool HasAttachments(const Mail& mail) {
  return !mail.parsed.data_images.empty() || std::ranges::any_of(mail.parts.all(), &MailPart::IsAttachment);
}

async::Task<UnreadFiles> AddAttachedLinks(Mail* mail, Decoding decoding) {
  AttachmentWalk walk(mail, decoding);
  // Archives come first, so that slow images cannot use up their time.
  for (const MailPart& part : mail->parts.all()) walk.TakeArchive(part);
  for (const std::string& url : mail->parsed.data_images) walk.TakeDataImages(url, {.name = std::string(kInlineImage)});
  for (const MailPart& part : mail->parts.all()) {
    if (part.IsAttachment()) walk.TakePart(part);
  }
  co_await walk.ReadAllMarkup();
  co_await walk.Decode();
  mail->parts.ShortenDocuments();
  co_return walk.unread();
}

namespace {

void AttachmentWalk::TakeArchive(const MailPart& part) {
  if (decoding_.decoders == nullptr || !part.IsAttachment()) return;
  if (part.lacked_memory && (part.needs_listing || mail::MayBeWrapper(part.fields))) unread_.needs_retry = true;
  if (!part.needs_listing) return;
  const Origin origin{.name = NameInReasons(part, AttachedFormat::kOther), .part = &part};
  NoteIfCut(part, origin);
  if (part.is_cut) parts_->NoteHiddenFiles(IndexOf(part));
  if (part.lacked_memory) return decoding_.decoders->CountSkipped(decoder::FileFormat::kArchive);
  // Each copy of an archive is judged, because its name can decide.
  files_.push_back({.format = decoder::FileFormat::kArchive, .bytes = part.bytes});
  file_origins_.push_back(origin);
}

// One file can be two things: an image in the mail client, and by its name a page in the browser.
void AttachmentWalk::TakePart(const MailPart& part) {
  const AttachedFormat format = part.Format();
  if (format == AttachedFormat::kOther) return;
  const Origin origin{.name = NameInReasons(part, format), .is_enclosed = part.is_enclosed};
  TakeFile(part.bytes, origin, &part);
  if (format == AttachedFormat::kPdf || learn::IsRasterImage(format)) return;
  NoteIfCut(part, origin);
  markup_.push_back({&part, format, origin});
}

async::Task<void> AttachmentWalk::ReadAllMarkup() {
  std::size_t bytes = 0;
  for (const Markup& markup : markup_) bytes += markup.part->bytes.size();
  if (bytes > kMarkupBytesInSessionMax && decoding_.decoders != nullptr) {
    const auto read = [this, bytes] { ReadMarkup(bytes); };
    if (co_await decoding_.decoders->RunInLane(read, decoding_.settings, decoding_.lane)) co_return;
  }
  ReadMarkup(kMarkupBytesInSessionMax);
}

void AttachmentWalk::ReadMarkup(std::size_t bytes_max) {
  for (const Markup& markup : markup_) {
    const std::string_view bytes = std::string_view(markup.part->bytes).substr(0, bytes_max);
    bytes_max -= bytes.size();
    if (bytes.size() < markup.part->bytes.size()) NoteUnread(kDecodersInTrouble, markup.origin);
    const std::string text = Utf8Of(bytes, markup.part->fields);
    if (markup.format == AttachedFormat::kCalendar) {
      Append(decoder::FindCalendarLinks(text), markup.origin);
    } else {
      ReadPage(text, markup);
    }
  }
}

void AttachmentWalk::ReadPage(std::string_view text, const Markup& markup) {
  decoder::AttachedPage page = decoder::ReadAttachedPage(text);
  const bool is_html = markup.format == AttachedFormat::kHtml;
  std::string& scripted = is_html ? content_->scripted_page : content_->scripted_image;
  if (page.has_script && scripted.empty()) scripted = markup.origin.name;
  content_->has_password_field = content_->has_password_field || page.has_password_field;
  // Programs export reports as HTML under the names of spreadsheets and letters. Those do nothing when they are opened.
  if (is_html && (page.has_script || page.has_password_field)) content_->marks += "attached:html\n";
  Append(std::move(page.links), markup.origin);
  TakeDataImages(text, markup.origin);
}

void AttachmentWalk::TakeDataImages(std::string_view markup, const Origin& origin) {
  if (decoding_.decoders == nullptr || !decoding_.settings->decodes_images) return;
  // One more than there is room for, so that the excess is noticed.
  for (std::string& image : decoder::FindDataImages(markup, files_left_ + 1)) {
    TakeFile(data_images_.emplace_back(std::move(image)), origin, nullptr);
  }
}

void AttachmentWalk::TakeFile(std::string_view bytes, const Origin& origin, const MailPart* part) {
  const AttachedFormat format = learn::FormatByContent(bytes);
  const bool is_pdf = format == AttachedFormat::kPdf;
  if (!is_pdf && (!learn::IsRasterImage(format) || IsTooSmallForQrCode(bytes, format))) return;
  const decoder::Decoders::File file{.format = is_pdf ? decoder::FileFormat::kPdf : decoder::FileFormat::kImage,
                                     .bytes = bytes};
  if (decoding_.decoders == nullptr || !decoding_.settings->Decodes(file.format)) return;
  if (part != nullptr) NoteIfCut(*part, origin);
  if (part != nullptr && part->lacked_memory) return decoding_.decoders->CountSkipped(file.format);
  const auto is_same = [&file](const auto& other) { return other.format == file.format && other.bytes == file.bytes; };
  if (std::ranges::any_of(files_, is_same)) return;
  if (files_left_ == 0) return NoteUnread(kFileBeyondLimits, origin);
  files_left_ -= 1;
  files_.push_back(file);
  file_origins_.push_back(origin);
}

async::Task<void> AttachmentWalk::Decode() {
  if (files_.empty()) co_return;
  co_await decoding_.decoders->Decode(&files_, decoding_.settings, decoding_.lane);
  for (std::size_t i = 0; i < files_.size(); ++i) {
    using enum decoder::Outcome;
    const decoder::Outcome outcome = files_[i].outcome;
    if (outcome == kUnreadable) NoteUnread(kUnreadableFile, file_origins_[i]);
    if (outcome == kAborted) NoteUnread(kFileBeyondLimits, file_origins_[i]);
    if (outcome > kAborted) NoteUnread(kDecodersInTrouble, file_origins_[i]);
    if (file_origins_[i].part != nullptr) {
      ReadListing(files_[i], file_origins_[i]);
    } else {
      Append(decoder::ParseLinkLines(files_[i].lines), file_origins_[i]);
    }
  }
}

void AttachmentWalk::ReadListing(const decoder::Decoders::File& file, const Origin& origin) {
  const MailPart& part = *origin.part;
  const std::string lines = mail::ToUtf8(file.lines, {});
  decoder::Listing archive = decoder::ParseListing(lines);
  if (archive.hides_names) NoteUnread(kUnreadableFile, origin);
  if (archive.hides_names || file.outcome != decoder::Outcome::kDecoded) parts_->NoteHiddenFiles(IndexOf(part));
  if (file.outcome > decoder::Outcome::kAborted) unread_.needs_retry = true;
  // A stream unpacks to "viewer.exe" if it is called "viewer.exe.xz". gunzip ignores the name that a stream has inside.
  const std::string name = mail::DecodeFileName(part.fields);
  const std::string_view stem = std::string_view(name).substr(0, name.rfind('.'));
  const bool is_named_by_stem =
      (archive.files.empty() && !decoder::HasSavedMailName(name)) || mail::FileNameEnding(name) == "gz";
  if (is_named_by_stem && decoder::MayBeUnlistable(stem)) parts_->NoteHiddenFiles(IndexOf(part));
  const FileKind of_stem = KindOfFile(stem, {});
  if (is_named_by_stem && (of_stem.is_program || of_stem.hides_files)) archive.files.push_back({.name = stem});
  std::optional<FileKind> program = FindProgramIn(archive);
  if (!program && archive.program) program = ProgramInArchive(archive.program->empty() ? stem : *archive.program);
  if (program) parts_->NotePackedProgram(IndexOf(part), *std::move(program));
}

void AttachmentWalk::Append(std::vector<learn::Url> links, const Origin& origin) {
  if (links.size() > links_left_) NoteUnread(kFileBeyondLimits, origin);
  links.resize(std::min(links.size(), links_left_));
  links_left_ -= links.size();
  for (learn::Url& link : links) {
    link.attachment = origin.name;
    // The sender of a bounce or of a forwarded mail only quotes it, as it does the links in that mail's body.
    link.is_in_text = link.is_in_text || origin.is_enclosed;
    content_->urls.push_back(std::move(link));
  }
}

void AttachmentWalk::NoteIfCut(const MailPart& part, const Origin& origin) {
  if (part.is_cut) NoteUnread(part.lacked_memory ? kDecodersInTrouble : kFileBeyondLimits, origin);
}

// One file is named: the first of those with the most points.
void AttachmentWalk::NoteUnread(const UnreadCause& cause, const Origin& origin) {
  if (decoding_.decoders == nullptr || (unread_.reason && unread_.reason->weight >= cause.points)) return;
  unread_.reason = mail::Reason{.name = "attachment_unread",
                                .weight = cause.points,
                                .detail = fmt::format("\"{}\" {}", origin.name, cause.words)};
}

std::string NameInReasons(const MailPart& part, AttachedFormat format) {
  const std::string name = mail::DecodeFileName(part.fields);
  if (!name.empty()) return std::string(base::CutText(name, kAttachmentNameBytesMax));
  if (format == AttachedFormat::kCalendar) return "invitation";
  return std::string(learn::IsRasterImage(format) ? kInlineImage : "attachment");
}

// A saved file has lost the charset of its part, and a browser goes by the byte order mark.
std::string Utf8Of(std::string_view bytes, const mail::MimePart& fields) {
  if (const mail::ByteOrderMark mark = mail::ByteOrderMarkOf(bytes); mark.size_bytes > 0)
    return mail::ToUtf8(bytes.substr(mark.size_bytes), mark.charset);
  const bool may_be_wide = bytes.substr(0, learn::kSniffedBytes).contains('\0');
  return mail::ToUtf8(bytes, may_be_wide ? mail::ValueOfParameter(fields.parameters, "charset") : std::string_view());
}

// Spacers, rules and tracking pixels. The smallest code has 21 modules a side.
bool IsTooSmallForQrCode(std::string_view image, AttachedFormat format) {
  constexpr std::uint32_t kSidePixelsMin = 21;
  constexpr std::size_t kBytesMin = 80;
  if (image.size() < kBytesMin) return true;
  if (format == AttachedFormat::kGif) {
    return std::min(base::LoadLe<std::uint16_t>(&image[6]), base::LoadLe<std::uint16_t>(&image[8])) < kSidePixelsMin;
  }
  const auto side_of_png = [image](std::size_t at) { return std::byteswap(base::LoadLe<std::uint32_t>(&image[at])); };
  return format == AttachedFormat::kPng && std::min(side_of_png(16), side_of_png(20)) < kSidePixelsMin;
}

}  // namespace
}  // namespace filter
