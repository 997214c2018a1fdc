#include "mail/footer/text_part.h"

#include <algorithm>
#include <utility>

#include "base/markup.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/header/quoted_string.h"
#include "mail/long_line_watch.h"
#include "mail/mime/composer.h"
#include "mail/mime/transfer_decoder.h"
#include "mail/mime/transfer_encoder.h"
#include "mail/text/charset.h"
#include "mail/text/part_charset.h"

namespace mail {
namespace {

constexpr std::string_view kQuotedPrintableName = "quoted-printable";
constexpr std::string_view kBase64Name = "base64";

std::string Inserted(std::string_view text, std::size_t offset, std::string_view addition) {
  return std::string(text).insert(offset, addition);
}

// With `ends_line` the result has a line end, if only a soft one.
std::string AsQuotedPrintable(std::string_view bytes, bool ends_line) {
  QuotedPrintableEncoder encoder;
  std::string encoded;
  for (std::size_t end = 0; (end = bytes.find("\r\n")) != std::string_view::npos; bytes.remove_prefix(end + 2))
    encoder.Append(bytes.substr(0, end), "\r\n", encoded);
  encoder.Append(bytes, {}, encoded);
  encoder.Finish(encoded);
  return ends_line && !bytes.empty() ? encoded + "=\r\n" : encoded;
}

std::string AsBase64(std::string_view bytes) {
  Base64Encoder encoder;
  std::string encoded;
  encoder.Append(bytes, encoded);
  encoder.Finish(encoded);
  return encoded;
}

// Encodes only the line anew in which the offset of the decoded bytes lies.
std::string InsertIntoQuotedPrintable(std::string_view encoded, std::size_t offset, std::string_view addition) {
  for (std::size_t begin = 0;;) {
    const std::size_t end = std::min(encoded.find('\n', begin), encoded.size() - 1) + 1;
    const std::string_view source = encoded.substr(begin, end - begin);
    const std::string line = TransferDecoder(kQuotedPrintableName).Add(source);
    if (offset < line.size() || end >= encoded.size()) {
      const std::string changed = Inserted(line, std::min(offset, line.size()), addition);
      return std::string(encoded).replace(begin, source.size(), AsQuotedPrintable(changed, source.ends_with('\n')));
    }
    offset -= line.size();
    begin = end;
  }
}

bool FitsUnencoded(std::string_view bytes, std::string_view encoding) {
  if (encoding == "7bit" && !IsAscii(bytes)) return false;
  while (!bytes.empty()) {
    if (base::TakeUntil(&bytes, '\n').size() > kLineBytesMax) return false;
  }
  return true;
}

bool MayHaveDelimiter(const std::string& body, const std::vector<std::string>& boundaries) {
  return std::ranges::any_of(boundaries, [&body](const std::string& boundary) {
    return body.starts_with("--" + boundary) || body.contains("\n--" + boundary);
  });
}

std::string Utf8ContentType(const MimePart& fields) {
  std::string type = "text/" + fields.subtype + "; charset=utf-8";
  for (const auto& [name, value] : fields.parameters) {
    if (name != "charset") type += "; " + name + '=' + (IsMimeToken(value) ? value : QuotedString(value));
  }
  return FormatField("Content-Type", type);
}

}  // namespace

TextPart::TextPart(const RawPart* raw)
    : raw_(raw), encoded_(raw->body), label_(ValueOfParameter(raw->fields.parameters, "charset")) {
  if (raw->is_delimited && encoded_.ends_with("\r\n")) encoded_.remove_suffix(2);  // RFC 2046 §5.1.1.
  const std::string_view widest = WidestCharset(label_);
  if (IsKnownCharset(widest) && !EqualsIgnoreCase(label_, "utf-8")) charset_ = widest;
  bytes_ = TransferDecoder(raw->fields.transfer_encoding).Add(encoded_);
  text_ = charset_.empty() ? bytes_ : ToUtf8(bytes_, charset_);
}

std::optional<std::string> TextPart::WithInsertion(std::size_t offset, std::string_view addition) const {
  const std::string& encoding = raw_->fields.transfer_encoding;
  // Encoding base64 anew would lose whatever follows its padding.
  const bool is_read_whole = TransferDecoder(encoding, TransferDecoder::AtPadding::kContinue).Add(encoded_) == bytes_;
  if (!IsKnownTransferEncoding(encoding) || !is_read_whole || text_.contains('\0')) return std::nullopt;
  if (const std::optional<Insertion> own = InOwnCharset(offset, addition))
    return Assemble(Inserted(bytes_, own->offset, own->bytes), own, /*becomes_utf8=*/false);
  // ICU puts one of these two in place of bytes that the charset does not have.
  const bool is_damaged = !charset_.empty() && (text_.contains(base::kReplacementCharacter) || text_.contains('\x1a'));
  if (is_damaged || !IsValidUtf8(text_)) return std::nullopt;
  const auto insertion = text_ == bytes_ ? std::optional(Insertion{offset, std::string(addition)}) : std::nullopt;
  return Assemble(Inserted(text_, offset, addition), insertion, /*becomes_utf8=*/true);
}

std::optional<TextPart::Insertion> TextPart::InOwnCharset(std::size_t offset, std::string_view addition) const {
  if (charset_.empty()) {
    const bool fits = IsAscii(addition) || EqualsIgnoreCase(label_, "utf-8");
    return fits ? std::optional(Insertion{offset, std::string(addition)}) : std::nullopt;
  }
  const std::optional<std::string> added = FromUtf8(addition, label_);
  const std::optional<std::string> before =
      offset == text_.size() ? bytes_ : FromUtf8(std::string_view(text_).substr(0, offset), charset_);
  if (!added || !before || !bytes_.starts_with(*before)) return std::nullopt;
  // In a charset with shift states or a byte order mark, the same bytes can mean something else in the middle.
  if (ToUtf8(Inserted(bytes_, before->size(), *added), charset_) != Inserted(text_, offset, addition))
    return std::nullopt;
  return Insertion{before->size(), *added};
}

// `bytes` is the new decoded body. `insertion` is there if that is its only difference from the old one.
std::string TextPart::Assemble(std::string_view bytes, const std::optional<Insertion>& insertion,
                               bool becomes_utf8) const {
  std::string_view encoding = raw_->fields.transfer_encoding;
  const bool is_encoded = encoding == kQuotedPrintableName || encoding == kBase64Name;
  std::string body;
  if (!is_encoded && FitsUnencoded(insertion ? insertion->bytes : bytes, encoding)) {
    body = bytes;
  } else if (encoding != kBase64Name) {
    if (is_encoded && insertion) body = InsertIntoQuotedPrintable(encoded_, insertion->offset, insertion->bytes);
    encoding = kQuotedPrintableName;
    if (TransferDecoder(encoding).Add(body) != bytes) body = AsQuotedPrintable(bytes, !raw_->is_delimited);
  }
  if (encoding == kBase64Name || MayHaveDelimiter(body, raw_->boundaries)) {
    encoding = kBase64Name;
    body = AsBase64(bytes);
  }
  return HeaderWith(encoding, becomes_utf8) + body + (raw_->is_delimited ? "\r\n" : "");
}

std::string TextPart::HeaderWith(std::string_view encoding, bool becomes_utf8) const {
  const bool is_recoded = encoding != raw_->fields.transfer_encoding;
  if (!is_recoded && !becomes_utf8) return raw_->header;
  std::string header;
  HeaderReader reader(raw_->header);
  while (const auto field = reader.Next()) {
    const bool is_replaced = (becomes_utf8 && EqualsIgnoreCase(field->name, "Content-Type")) ||
                             (is_recoded && EqualsIgnoreCase(field->name, "Content-Transfer-Encoding"));
    if (!is_replaced) header += field->raw;
  }
  // RFC 2045 §4: the other two fields mean nothing without this one.
  if (raw_->boundaries.empty() && !FindHeader(header, "MIME-Version")) header += "MIME-Version: 1.0\r\n";
  if (becomes_utf8) header += Utf8ContentType(raw_->fields);
  if (is_recoded) header += FormatField("Content-Transfer-Encoding", encoding);
  return header + "\r\n";
}

}  // namespace mail
