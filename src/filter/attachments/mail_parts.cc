#include "filter/attachments/mail_parts.h"

#include <algorithm>

#include "filter/decoder/archive_listing.h"
#include "mail/mime/file_name.h"
#include "mail/wrappers/wrapper.h"

namespace filter {
namespace {

constexpr std::size_t kParameterBytesMax = 512u << 10;  // Of all parts.
constexpr std::size_t kBeginningBytesMax = 48u << 10;
constexpr std::size_t kEndingBytes = 256u << 10;  // The directory of about 2,500 files.

std::size_t BytesOf(const mail::Parameters& parameters) {
  std::size_t bytes = 0;
  for (const auto& parameter : parameters)
    bytes += sizeof(parameter) + parameter.first.size() + parameter.second.size();
  return bytes;
}

}  // namespace

bool MailPart::IsAttachment() const {
  if (has_parts) return false;
  const bool is_text = fields.type == "text" && (fields.subtype == "plain" || fields.subtype == "html");
  return !is_text || fields.disposition == "attachment" || !mail::EncodedFileName(fields).empty();
}

learn::AttachedFormat MailPart::Format() const {
  return learn::FormatOf(bytes, mail::DecodeFileName(fields), fields.type + '/' + fields.subtype);
}

void MailParts::KeepDocuments(DocumentMemory* memory, const decoder::Settings* decoding) {
  loan_ = {memory, Loan{.bytes = 0}};
  keeps_archives_ = decoding != nullptr;
  keeps_pdfs_ = decoding != nullptr && decoding->decodes_pdfs;
  keeps_images_ = decoding != nullptr && decoding->decodes_images;
}

void MailParts::ShortenDocuments() {
  for (MailPart& part : all_) {
    if (part.bytes.size() <= kBeginningBytesMax) continue;
    part.bytes.resize(kBeginningBytesMax);
    part.bytes.shrink_to_fit();
    part.is_cut = true;
  }
  loan_.reset();
}

void MailParts::OnPart(const mail::EntityWalk::Entity& entity, const mail::MimePart& fields) {
  EndPart();
  parameter_bytes_ += BytesOf(fields.parameters) + BytesOf(fields.disposition_parameters) + fields.type.size() +
                      fields.subtype.size() + fields.transfer_encoding.size() + fields.disposition.size();
  if (all_.size() == kPartsMax || parameter_bytes_ > kParameterBytesMax) return NoteLostParts();
  // The content of a wrapper comes next, and may need its memory.
  if (!all_.empty() && mail::MayBeWrapper(all_.back().fields)) ShortenLast();
  if (!all_.empty()) earlier_bytes_ += std::min(all_.back().bytes.size(), BeginningBytes());
  all_.push_back({.fields = fields, .has_parts = entity.has_parts, .is_enclosed = entity.is_enclosed});
  if (fields.subtype.contains("zip") || decoder::HasContainerName(mail::DecodeFileName(fields)))
    archive_ending_.emplace();
}

bool MailParts::WantsBody() const {
  if (!is_whole_) return false;
  // The reader holds a wrapper in memory for as long as its body is wanted.
  return !all_.back().is_cut || (archive_ending_ && !mail::MayBeWrapper(all_.back().fields));
}

void MailParts::OnBody(std::string_view bytes) {
  MailPart& part = all_.back();
  if (archive_ending_) KeepEnding(bytes);
  if (part.is_cut) return;
  if (part.bytes.size() <= BeginningBytes()) {
    const std::string_view kept = bytes.substr(0, BeginningBytes() - part.bytes.size());
    part.bytes += kept;
    bytes.remove_prefix(kept.size());
    if (bytes.empty()) return;
    is_last_an_archive_ = keeps_archives_ && (archive_ending_ || decoder::NeedsListing(part.bytes));
    part.is_cut = !IsDocument(part);
    if (part.is_cut) return;
  }
  const std::size_t wanted = std::min(bytes.size(), RoomOfLast());
  const std::size_t size = std::min(wanted, loan_->bytes_left);
  part.bytes += bytes.substr(0, size);
  part.is_cut = size < bytes.size();
  part.lacked_memory = size < wanted;
  RoomOfLast() -= size;
  loan_.get_deleter().bytes += size;
  loan_->bytes_left -= size;
}

void MailParts::EndPart() {
  if (all_.empty()) return;
  MailPart& part = all_.back();
  part.needs_listing = part.needs_listing || decoder::NeedsListing(part.bytes);
  if (!archive_ending_) return;
  part.packed_program = FindProgramIn(decoder::ReadZipEnding(*archive_ending_));
  // Harmless names do not settle it, because only a decoder sees the first bytes of every file.
  if (!part.packed_program && !part.bytes.empty()) part.needs_listing = true;
  archive_ending_.reset();
  ShortenLast();
}

// Gives back the memory of an archive or a wrapper that has been read. A page or a PDF may have the type of either, and
// its links count all the same.
void MailParts::ShortenLast() {
  MailPart& part = all_.back();
  if (part.bytes.size() <= BeginningBytes() || part.needs_listing || part.Format() != learn::AttachedFormat::kOther)
    return;
  const std::size_t lent_bytes = part.bytes.size() - BeginningBytes();
  RoomOfLast() += lent_bytes;
  loan_.get_deleter().bytes -= lent_bytes;
  loan_->bytes_left += lent_bytes;
  part.bytes.resize(BeginningBytes());
  part.bytes.shrink_to_fit();
  part.is_cut = true;
}

void MailParts::KeepEnding(std::string_view bytes) {
  std::string& ending = *archive_ending_;
  if (ending.size() > 2 * kEndingBytes) ending.erase(0, ending.size() - kEndingBytes);
  ending += bytes;
}

// 48 KiB show a disk image and the first files of an archive, and 512 bytes show a program.
std::size_t MailParts::BeginningBytes() const {
  if (earlier_bytes_ < (256u << 10)) return kBeginningBytesMax;
  return earlier_bytes_ < (512u << 10) ? 4u << 10 : 512;
}

bool MailParts::IsDocument(const MailPart& part) const {
  if (loan_ == nullptr || !part.IsAttachment()) return false;
  if (mail::MayBeWrapper(part.fields) || is_last_an_archive_) return true;
  const learn::AttachedFormat format = part.Format();
  if (format == learn::AttachedFormat::kPdf) return keeps_pdfs_;
  return learn::IsRasterImage(format) ? keeps_images_ : format != learn::AttachedFormat::kOther;
}

}  // namespace filter
