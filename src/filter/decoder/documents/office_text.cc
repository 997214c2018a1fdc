#include "filter/decoder/documents/office_text.h"

#include <optional>

#include "filter/decoder/archive.h"
#include "filter/decoder/documents/binary_document.h"
#include "filter/decoder/documents/compound_file.h"
#include "filter/decoder/documents/text_collector.h"
#include "filter/decoder/documents/zipped_document.h"
#include "mail/mime/mime.h"
#include "mail/text/search_text.h"
#include "mail/wrappers/rtf.h"

namespace filter::decoder {
namespace {

// White space and the byte order mark of UTF-8 or UTF-16 may come first.
bool BeginsWithTag(std::string_view file) {
  using namespace std::string_view_literals;
  const std::size_t first = file.find_first_not_of(" \t\r\n\0\xef\xbb\xbf\xfe\xff"sv);
  return first != std::string_view::npos && file[first] == '<';
}

void AddHtml(std::string_view file, TextCollector* text) {
  mail::MimePart part;
  part.subtype = "html";
  mail::PartSearchText page(part);
  text->Add(page.Add(file));
  text->Add(page.Finish());
}

TextOutcome ReadAnyFormat(std::string_view file, TextCollector* text) {
  if (IsCompoundFile(file)) return ReadBinaryDocument(ReadRootStreams(file), text);
  // Many programs write RTF into files that they name ".doc".
  if (file.starts_with("{\\rtf")) {
    text->Add(mail::ReadRtf(file).text);
    return TextOutcome::kExtracted;
  }
  // Many web applications export HTML as ".xls" or ".doc", because Office opens it.
  if (BeginsWithTag(file)) {
    AddHtml(file, text);
    return TextOutcome::kExtracted;
  }
  if (const std::optional<Archive> whole = ReadZipDirectory(file)) return ReadZippedDocument(*whole, text);
  // A truncated archive has lost its directory, but its first files can still be read.
  if (const std::optional<Archive> beginning = ReadArchive(file)) ReadZippedDocument(*beginning, text);
  return TextOutcome::kUnreadable;
}

}  // namespace

OfficeText ReadOfficeText(std::string_view file) {
  TextCollector text;
  const TextOutcome reading = ReadAnyFormat(file, &text);
  return {.outcome = text.OutcomeAfter(reading), .text = text.Take()};
}

}  // namespace filter::decoder
