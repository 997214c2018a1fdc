#include "filter/decoder/documents/binary_document.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

// One record of a workbook, which goes on in the Continue records behind it ([MS-XLS] 2.1.4).
class WorkbookRecord {
 public:
  // Takes the record from the stream, with all that continue it.
  explicit WorkbookRecord(base::Decoder* stream);

  std::uint16_t type() const { return type_; }
  bool AtEnd() const { return at_ == bytes_.size(); }
  // Beyond the end it is zero.
  template <class Number>
  Number Take() {
    const Number number = at_ + sizeof(Number) <= bytes_.size() ? base::LoadLe<Number>(bytes_.data() + at_) : 0;
    Skip(sizeof(Number));
    return number;
  }
  void Skip(std::size_t size) { at_ = std::min(at_ + size, bytes_.size()); }
  std::string TakeString();
  std::string TakeCharacters(std::size_t count, bool is_wide);

 private:
  std::uint16_t type_ = 0;
  std::string bytes_;
  std::vector<std::size_t> ends_;  // Of each record in bytes_.
  std::size_t at_ = 0;
};

TextOutcome ReadWordDocument(std::string_view document, const Streams& streams, TextCollector* text);
TextOutcome ReadWorkbook(std::string_view workbook, TextCollector* text);
TextOutcome ReadPresentation(std::string_view presentation, std::string_view current_user, TextCollector* text);

// Empty: there is none.
std::string_view StreamOf(const Streams& streams, const std::string& name) {
  const auto found = streams.find(name);
  return found == streams.end() ? std::string_view() : found->second;
}

}  // namespace

TextOutcome ReadBinaryDocument(const Streams& streams, TextCollector* text) {
  if (streams.contains("encryptedpackage")) return TextOutcome::kEncrypted;  // [MS-OFFCRYPTO] 2.3.4.4.
  if (const auto stream = StreamOf(streams, "worddocument"); !stream.empty()) {
    return ReadWordDocument(stream, streams, text);
  }
  if (const auto stream = StreamOf(streams, "workbook"); !stream.empty()) return ReadWorkbook(stream, text);
  if (const auto stream = StreamOf(streams, "powerpoint document"); !stream.empty()) {
    return ReadPresentation(stream, StreamOf(streams, "current user"), text);
  }
  return TextOutcome::kUnreadable;
}

namespace {

base::Decoder DecoderAt(std::string_view bytes, std::size_t offset) {
  base::Decoder in(bytes);
  in.Raw(offset);
  return in;
}

std::string Utf8OfCharacters(std::string_view bytes, bool is_wide) {
  return mail::ToUtf8(bytes, is_wide ? "utf-16le" : "windows-1252");
}

// [MS-DOC] 2.8.25: a field has an instruction, such as PAGE, and then the result that a reader sees. Fields nest.
void AddWordCharacters(std::string_view characters, TextCollector* text) {
  constexpr char kFieldBegin = 0x13;
  constexpr char kFieldSeparator = 0x14;
  constexpr char kFieldEnd = 0x15;
  constexpr char kNonBreakingHyphen = 0x1e;
  constexpr char kOptionalHyphen = 0x1f;
  std::string shown;
  std::size_t depth = 0;
  std::size_t hidden_from = 0;  // The depth of the outermost field whose instruction is being read, or 0.
  for (const char c : characters) {
    if (c == kFieldBegin) {
      depth += 1;
      if (hidden_from == 0) hidden_from = depth;
    } else if (c == kFieldSeparator || c == kFieldEnd) {
      if (hidden_from == depth) hidden_from = 0;
      if (c == kFieldEnd && depth > 0) depth -= 1;
    } else if (hidden_from == 0 && c != kOptionalHyphen) {
      shown += c == kNonBreakingHyphen ? '-' : c;
    }
  }
  text->Add(shown);
}

// [MS-DOC] 2.4.1, "Retrieving Text". The pieces cover the body, footnotes, headers, comments and text boxes.
TextOutcome ReadWordDocument(std::string_view document, const Streams& streams, TextCollector* text) {
  constexpr std::uint16_t kWord97 = 0xa5ec;
  constexpr std::uint16_t kIsEncrypted = 0x100;
  constexpr std::uint16_t kUsesTable1 = 0x200;
  constexpr std::uint32_t kIsCompressed = 1u << 30;
  if (base::Decoder(document).U16() != kWord97) return TextOutcome::kUnreadable;
  const std::uint16_t flags = DecoderAt(document, 0x0a).U16();
  if ((flags & kIsEncrypted) != 0) return TextOutcome::kEncrypted;
  base::Decoder table =
      DecoderAt(StreamOf(streams, (flags & kUsesTable1) != 0 ? "1table" : "0table"), DecoderAt(document, 0x1a2).U32());
  while (table.U8() == 1) table.Raw(table.U16());  // Formatting stands before the pieces.
  const std::size_t count = table.U32() / 12;
  base::Decoder positions(table.Raw(4 * (count + 1)));
  std::string characters;
  // Pieces that overlap could otherwise multiply the file.
  std::size_t bytes_left = document.size();
  bool is_whole = table.ok();
  for (std::uint32_t begin = positions.U32(); is_whole && !positions.AtEnd();) {
    const std::uint32_t end = positions.U32();
    const std::uint32_t place = DecoderAt(table.Raw(8), 2).U32();
    const bool is_wide = (place & kIsCompressed) == 0;
    const std::size_t size = (is_wide ? 2uz : 1uz) * (end - begin);
    const std::string_view rest = DecoderAt(document, is_wide ? place : (place - kIsCompressed) / 2).Rest();
    const std::string_view piece = rest.substr(0, std::min(size, bytes_left));
    if (table.ok()) characters += Utf8OfCharacters(piece, is_wide);
    is_whole = table.ok() && piece.size() == size;
    bytes_left -= piece.size();
    begin = end;
  }
  AddWordCharacters(characters, text);
  return is_whole ? TextOutcome::kExtracted : TextOutcome::kUnreadable;
}

WorkbookRecord::WorkbookRecord(base::Decoder* stream) : type_(stream->U16()) {
  constexpr std::uint16_t kContinue = 0x3c;
  for (;; stream->U16()) {
    const std::size_t size = stream->U16();
    bytes_ += stream->Raw(size);
    ends_.push_back(bytes_.size());
    if (base::Decoder(*stream).U16() != kContinue) return;
  }
}

// [MS-XLS] 2.5.293, XLUnicodeRichExtendedString. The plain strings of other records are the same without the options.
std::string WorkbookRecord::TakeString() {
  const auto count = Take<std::uint16_t>();
  const auto flags = Take<std::uint8_t>();
  const std::size_t formatting_bytes = (flags & 8) != 0 ? 4uz * Take<std::uint16_t>() : 0;
  const std::size_t phonetic_bytes = (flags & 4) != 0 ? Take<std::uint32_t>() : 0;
  std::string characters = TakeCharacters(count, (flags & 1) != 0);
  Skip(formatting_bytes + phonetic_bytes);
  return characters;
}

std::string WorkbookRecord::TakeCharacters(std::size_t count, bool is_wide) {
  std::string wide;
  while (wide.size() < 2 * count && !AtEnd()) {
    // Where the characters go on in the next record, that first says how wide they are there.
    if (std::ranges::binary_search(ends_, at_)) is_wide = (Take<std::uint8_t>() & 1) != 0;
    base::Encoder(wide).U16(is_wide ? Take<std::uint16_t>() : Take<std::uint8_t>());
  }
  return Utf8OfCharacters(wide, true);
}

// [MS-XLS] 2.5.217, RkNumber: an integer or the upper 30 bits of a double, perhaps in hundredths.
double NumberOfRk(std::uint32_t rk) {
  const double number =
      (rk & 2) != 0 ? static_cast<std::int32_t>(rk) >> 2 : std::bit_cast<double>(std::uint64_t{rk & ~3u} << 32);
  return (rk & 1) != 0 ? number / 100 : number;
}

// [MS-XLS] 2.3 lists the types. The record of a cell begins with its row, its column and its format.
void AddWorkbookRecord(WorkbookRecord* record, TextCollector* text) {
  switch (record->type()) {
    case 0xfc:  // SST, the shared strings.
      for (record->Skip(8); !record->AtEnd();) text->AddWords(record->TakeString());
      return;
    case 0x204:  // Label.
      record->Skip(6);
      return text->AddWords(record->TakeString());
    case 0x207:  // String, the result of a formula.
      return text->AddWords(record->TakeString());
    case 0x14:  // Header.
    case 0x15:  // Footer.
      return text->AddSheetHeader(record->TakeString());
    case 0x1b6: {  // TxO, a note or a text box.
      record->Skip(10);
      const auto count = record->Take<std::uint16_t>();
      record->Skip(6);
      return text->AddWords(record->TakeCharacters(count, false));
    }
    case 0x06:     // Formula. A result that is no number is written as a NaN.
    case 0x203: {  // Number.
      record->Skip(6);
      if (const auto number = record->Take<double>(); !std::isnan(number)) text->AddNumber(number);
      return;
    }
    case 0x27e:  // RK.
    case 0xbd:   // MulRk, which has a format and a number for each cell, and then the last column.
      for (record->Skip(6); !record->AtEnd(); record->Skip(2))
        text->AddNumber(NumberOfRk(record->Take<std::uint32_t>()));
      return;
    default:
      return;
  }
}

TextOutcome ReadWorkbook(std::string_view workbook, TextCollector* text) {
  constexpr std::uint16_t kFilePass = 0x2f;
  constexpr std::uint16_t kEndOfSheet = 0x0a;
  bool is_whole = false;
  for (base::Decoder in(workbook); in.remaining() >= 4 && !text->is_full();) {
    WorkbookRecord record(&in);
    if (record.type() == kFilePass) return TextOutcome::kEncrypted;
    // Writers fill a short stream up with zeros.
    if (record.type() != 0) is_whole = record.type() == kEndOfSheet;
    AddWorkbookRecord(&record, text);
  }
  return is_whole ? TextOutcome::kExtracted : TextOutcome::kUnreadable;
}

// [MS-PPT] 2.3.1 and 2.13.24. The records of a container follow its header, so one loop visits them all.
TextOutcome ReadPresentation(std::string_view presentation, std::string_view current_user, TextCollector* text) {
  constexpr std::uint32_t kEncryptedToken = 0xf3d1c4df;
  constexpr std::uint16_t kMainMaster = 0x3f8;
  constexpr std::uint16_t kHeadersFooters = 0xfd9;
  constexpr std::uint16_t kTextChars = 0xfa0;
  constexpr std::uint16_t kTextBytes = 0xfa8;
  constexpr std::uint16_t kCString = 0xfba;
  if (DecoderAt(current_user, 12).U32() == kEncryptedToken) return TextOutcome::kEncrypted;
  std::size_t end_of_footers = 0;
  for (base::Decoder in(presentation); in.remaining() >= 8 && !text->is_full();) {
    const bool is_container = (in.U16() & 0xf) == 0xf;
    const std::uint16_t type = in.U16();
    const std::size_t size = in.U32();
    const std::size_t at = presentation.size() - in.remaining();
    if (type == kHeadersFooters) end_of_footers = at + size;
    if (is_container && type != kMainMaster) continue;  // A master has only prompts for the author.
    const std::string_view content = in.Raw(size);
    if (!in.ok()) return TextOutcome::kUnreadable;
    // Elsewhere a CString is the name of a template or of a tag.
    if (type == kTextChars || type == kTextBytes || (type == kCString && at < end_of_footers)) {
      text->AddWords(Utf8OfCharacters(content, type != kTextBytes));
    }
  }
  return TextOutcome::kExtracted;
}

}  // namespace
}  // namespace filter::decoder
