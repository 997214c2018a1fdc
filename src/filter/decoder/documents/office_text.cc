#include "filter/decoder/documents/office_text.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "filter/decoder/documents/binary_document.h"
#include "filter/decoder/documents/compound_file.h"
#include "filter/decoder/documents/document_format.h"
#include "filter/decoder/documents/text_collector.h"
#include "filter/decoder/documents/unzip.h"
#include "filter/decoder/documents/zipped_document.h"
#include "filter/learn/text/attached_format.h"
#include "mail/mime/mime.h"
#include "mail/text/charset.h"
#include "mail/text/search_text.h"
#include "mail/wrappers/rtf.h"

namespace filter::decoder {
namespace {

constexpr int kZipDepthMax = 4;  // An office file counts as a level.

// Reads one attachment, whose inner files share the limits.
class OfficeFileReader {
 public:
  TextOutcome Read(std::string_view file, int depth, TextCollector* text);
  std::vector<std::string> TakePdfs() { return std::move(pdfs_); }

 private:
  TextOutcome ReadZip(std::string_view zip, int depth, TextCollector* text);
  TextOutcome ReadInnerFile(const UnzippedFile& file, int depth, TextCollector* text);
  TextOutcome KeepPdf(std::string_view pdf);

  std::size_t unzipped_bytes_left_ = kUnzippedBytesMax;
  std::size_t pdf_bytes_left_ = kDocumentBytesMax;
  std::vector<std::string> pdfs_;
};

TextOutcome ReadPlainText(std::string_view file, TextCollector* text) {
  const mail::ByteOrderMark mark = mail::ByteOrderMarkOf(file);
  const std::string decoded = mail::ToUtf8(file.substr(mark.size_bytes), mark.charset);
  text->Add(decoded);
  if (text->is_full()) return TextOutcome::kCut;
  // A legal search must name these files, because their words are not those that a reader sees.
  if (decoded.contains("-----BEGIN PGP MESSAGE-----")) return TextOutcome::kEncrypted;
  const bool is_saved_mail = mail::ContainsText(decoded, "Content-Transfer-Encoding:");
  return is_saved_mail ? TextOutcome::kUnreadable : TextOutcome::kExtracted;
}

TextOutcome ReadMarkup(std::string_view file, TextCollector* text) {
  mail::MimePart part;
  part.subtype = "html";
  mail::PartSearchText page(part);
  text->Add(page.Add(file));
  text->Add(page.Finish());
  text->EndWord();
  // XML, such as an electronic invoice, has data in its attributes and needs no space between two values.
  return learn::FormatByContent(file) == learn::AttachedFormat::kHtml ? TextOutcome::kExtracted
                                                                      : ReadPlainText(file, text);
}

// The Finder of macOS adds these to an archive.
bool IsFinderMetadata(std::string_view name) {
  return name.starts_with("__MACOSX/") || name.ends_with(".DS_Store");
}

TextOutcome OfficeFileReader::Read(std::string_view file, int depth, TextCollector* text) {
  switch (FormatOfDocument(file)) {
    case DocumentFormat::kText:
      return ReadPlainText(file, text);
    case DocumentFormat::kMarkup:
      return ReadMarkup(file, text);
    case DocumentFormat::kRtf:
      text->Add(mail::ReadRtf(file).text);
      return TextOutcome::kExtracted;
    case DocumentFormat::kCompound:
      return ReadBinaryDocument(ReadRootStreams(file), text);
    case DocumentFormat::kZip:
      return depth < kZipDepthMax ? ReadZip(file, depth + 1, text) : TextOutcome::kTooLarge;
    case DocumentFormat::kPdf:
    case DocumentFormat::kOther:
      break;
  }
  return TextOutcome::kUnreadable;
}

TextOutcome OfficeFileReader::ReadZip(std::string_view zip, int depth, TextCollector* text) {
  const UnzippedArchive archive = Unzip(zip, &unzipped_bytes_left_);
  TextOutcome outcome = archive.is_intact ? TextOutcome::kExtracted : TextOutcome::kUnreadable;
  if (const auto of_document = ReadZippedDocument(archive.files, text)) return std::max(outcome, *of_document);
  for (const UnzippedFile& file : archive.files) {
    if (IsFinderMetadata(file.name)) continue;
    text->AddWords(file.name);
    if (text->is_full()) break;
    outcome = std::max({outcome, file.outcome, ReadInnerFile(file, depth, text)});
  }
  return outcome;
}

TextOutcome OfficeFileReader::ReadInnerFile(const UnzippedFile& file, int depth, TextCollector* text) {
  if (file.bytes.empty()) return TextOutcome::kExtracted;
  if (FormatOfDocument(file.bytes) == DocumentFormat::kPdf) return KeepPdf(file.bytes);
  TextCollector inner;
  const TextOutcome outcome = inner.OutcomeAfter(Read(file.bytes, depth, &inner));
  text->AddWords(inner.Take());
  return outcome;
}

TextOutcome OfficeFileReader::KeepPdf(std::string_view pdf) {
  if (pdf.size() > pdf_bytes_left_) return TextOutcome::kTooLarge;
  pdf_bytes_left_ -= pdf.size();
  pdfs_.emplace_back(pdf);
  return TextOutcome::kExtracted;
}

}  // namespace

OfficeText ReadOfficeText(std::string_view file) {
  OfficeFileReader reader;
  TextCollector text;
  const TextOutcome reading = reader.Read(file, 0, &text);
  return {.outcome = text.OutcomeAfter(reading), .text = text.Take(), .pdfs = reader.TakePdfs()};
}

}  // namespace filter::decoder
