#include "filter/decoder/documents/document_format.h"

#include <algorithm>

#include "filter/decoder/documents/compound_file.h"
#include "filter/learn/text/attached_format.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

// White space and a byte order mark may come first.
bool BeginsWithTag(std::string_view file) {
  using namespace std::string_view_literals;
  const std::size_t first = file.find_first_not_of(" \t\r\n\0\xef\xbb\xbf\xfe\xff"sv);
  return first != std::string_view::npos && file[first] == '<';
}

// A "binary data byte" of the WHATWG's MIME Sniffing Standard: a control character that texts do not use.
bool IsBinaryByte(unsigned char byte) {
  return byte < ' ' && !std::string_view("\t\n\f\r\x1b").contains(static_cast<char>(byte));
}

}  // namespace

DocumentFormat FormatOfDocument(std::string_view beginning) {
  using enum DocumentFormat;
  beginning = beginning.substr(0, kDocumentBeginningBytes);
  // The containers come first, because the header of a PDF in them can lie within these bytes.
  if (beginning.starts_with("PK\x03\x04")) return kZip;
  if (IsCompoundFile(beginning)) return kCompound;
  if (beginning.starts_with("{\\rtf")) return kRtf;
  if (learn::FormatByContent(beginning) == learn::AttachedFormat::kPdf) return kPdf;
  if (beginning.ends_with('\x1a')) beginning.remove_suffix(1);  // Programs for DOS end a text with it.
  if (mail::ByteOrderMarkOf(beginning).size_bytes == 0 && std::ranges::any_of(beginning, IsBinaryByte)) return kOther;
  return BeginsWithTag(beginning) ? kMarkup : kText;
}

}  // namespace filter::decoder
