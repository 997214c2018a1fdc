// Charsets to UTF-8, over ICU and GMime (docs/decisions/0181-charsets.md). Pure functions of hostile bytes; linear in
// their input.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace mail {

// U+FEFF in UTF-8. Programs of Windows begin a text with it; where texts were joined it stands within.
inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

struct ByteOrderMark {
  std::string_view charset{};  // UTF-8, or UTF-16 or UTF-32 with their byte order.
  std::size_t size_bytes = 0;  // 0: there is no mark.
};

// Returns the mark with which `bytes` begin.
ByteOrderMark ByteOrderMarkOf(std::string_view bytes);

// RFC 3629: no overlong forms, no surrogates, nothing past U+10FFFF.
bool IsValidUtf8(std::string_view text);

// Whether ToUtf8 knows how to read this charset (a MIME name, any case), other than by guessing.
bool IsKnownCharset(std::string_view charset);

// Converts `bytes` from `charset` (a MIME name, any case; empty = unknown). What cannot be converted becomes U+FFFD.
// With an unknown charset or us-ascii, GMime reads the bytes as UTF-8 or as windows-1252, whichever fits better.
// The result is always valid UTF-8.
std::string ToUtf8(std::string_view bytes, std::string_view charset);
// Loads what ToUtf8 would load on demand, for a process that will not be allowed to open files.
void PreloadCharsets();
// The reverse of ToUtf8. Nothing: the charset is unknown, or lacks one of the characters.
std::optional<std::string> FromUtf8(std::string_view text, std::string_view charset);

// ToUtf8 for text that comes in pieces. The result does not depend on how the text is cut.
class Utf8Converter {
 public:
  explicit Utf8Converter(std::string_view charset);
  ~Utf8Converter();
  Utf8Converter(const Utf8Converter&) = delete;
  Utf8Converter& operator=(const Utf8Converter&) = delete;

  // Returns whole characters. Holds back an incomplete one, and up to 4 KiB of a text whose charset is unknown.
  std::string Add(std::string_view bytes);
  // What was held back at the end of the text. Once.
  std::string Finish();
  // Some bytes so far were not valid in the charset: they were replaced, or read as windows-1252.
  bool has_found_malformed() const { return has_found_malformed_; }

 private:
  struct Icu;

  std::string ConvertWholeCharacters();
  std::string ConvertBlock(std::size_t size_bytes);

  bool has_found_malformed_ = false;
  std::unique_ptr<Icu> icu_;  // Null if the charset is unknown.
  std::string block_;         // Bytes of an unknown charset that wait for their conversion.
};

// Lower case by Unicode's rules and in NFC: how user names are compared (RFC 8265 §3.3). For short texts: reordering
// many combining marks is not linear.
std::string LowerUtf8(std::string_view text);

// Full case folding (Unicode §3.13), locale-independent and linear; for search, not for display.
std::string FoldUtf8(std::string_view text);

}  // namespace mail
