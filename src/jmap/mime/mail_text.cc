#include "jmap/mime/mail_text.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/hex.h"
#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/mime/transfer_decoder.h"
#include "mail/text/charset.h"
#include "mail/text/composed_text.h"
#include "mail/text/part_charset.h"
#include "mail/text/text.h"

namespace jmap {
namespace {

struct EncodedWord {
  std::string_view charset;
  std::string bytes;
};

// Nothing unless all of `word` is one encoded word (RFC 2047 §2) in a known charset.
std::optional<EncodedWord> ReadEncodedWord(std::string_view word) {
  if (!base::TakePrefix(&word, "=?") || !word.ends_with("?=")) return std::nullopt;
  word.remove_suffix(2);
  if (std::ranges::count(word, '?') != 2) return std::nullopt;
  std::string_view charset = base::TakeUntil(&word, '?');
  charset = charset.substr(0, charset.find('*'));  // RFC 2231 §5: a language may follow.
  const std::string_view encoding = base::TakeUntil(&word, '?');
  if (!IsReadableCharset(charset)) return std::nullopt;
  if (mail::EqualsIgnoreCase(encoding, "b")) return EncodedWord{charset, mail::TransferDecoder("base64").Add(word)};
  if (!mail::EqualsIgnoreCase(encoding, "q")) return std::nullopt;
  std::string escaped(word);
  std::ranges::replace(escaped, '_', ' ');
  return EncodedWord{charset, base::UnescapeHex(escaped, '=')};
}

void AppendWithoutControls(std::string_view text, std::string* out) {
  for (std::string_view rest = text; !rest.empty();) {
    const base::Utf8Character character = base::DecodeUtf8(rest);
    const bool is_control = character.code < 0x20 || (character.code >= 0x7f && character.code < 0xa0);
    if (!is_control) out->append(rest.substr(0, character.size_bytes));
    rest.remove_prefix(character.size_bytes);
  }
}

void AppendDecodedWord(const EncodedWord& word, std::string* out) {
  AppendWithoutControls(mail::ToUtf8(word.bytes, mail::WidestCharset(word.charset)), out);
}

// Many programs split a character between two words, so neighbours are converted together. But each word in ISO 2022
// ends with an escape sequence, and two of those in a row are malformed.
bool ContinuesWord(const EncodedWord& first, const EncodedWord& second) {
  return mail::EqualsIgnoreCase(first.charset, second.charset) && !second.bytes.starts_with('\x1b');
}

std::string DecodeWords(std::string_view line) {
  std::string text;
  std::optional<EncodedWord> pending;
  while (!line.empty()) {
    const std::string_view blanks = line.substr(0, line.find_first_not_of(" \t"));
    line.remove_prefix(blanks.size());
    const std::string_view word = line.substr(0, line.find_first_of(" \t"));
    line.remove_prefix(word.size());
    std::optional<EncodedWord> encoded = ReadEncodedWord(word);
    if (pending && encoded && ContinuesWord(*pending, *encoded)) {
      pending->bytes += encoded->bytes;
      continue;
    }
    if (pending) AppendDecodedWord(*pending, &text);
    if (!pending || !encoded) text += blanks;  // RFC 2047 §6.2.
    if (!encoded) text += word;
    pending = std::move(encoded);
  }
  if (pending) AppendDecodedWord(*pending, &text);
  return text;
}

}  // namespace

std::string HeaderRaw(std::string_view body) {
  std::string text = mail::ToUtf8(body, "utf-8");
  std::erase(text, '\0');
  return text;
}

std::string HeaderText(std::string_view body, TextRules rules) {
  std::string line = HeaderRaw(body);
  std::erase_if(line, [](char c) { return c == '\r' || c == '\n'; });
  line.erase(0, line.find_first_not_of(" \t"));
  if (line.contains("=?")) line = DecodeWords(line);
  if (rules == TextRules::kLenient && (line.contains("=?") || line.contains("\ufffd"))) {
    std::string decoded = mail::DecodeHeaderText(body);
    std::ranges::replace(decoded, '\t', ' ');
    line.clear();
    AppendWithoutControls(mail::Trim(decoded), &line);
  }
  return mail::Composed(std::move(line));
}

bool IsReadableCharset(std::string_view charset) {
  const std::string_view widest = mail::WidestCharset(charset);
  return mail::EqualsIgnoreCase(widest, "us-ascii") || mail::IsKnownCharset(widest);
}

}  // namespace jmap
