// Reading, writing and cutting UTF-8 (RFC 3629). Pure functions. They use only macros of ICU, and link nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <unicode/utf8.h>

namespace base {

struct Utf8Character {
  char32_t code = 0xfffd;
  std::size_t size_bytes = 1;
  bool is_valid = false;
};

// The first character of `text`, which is not empty. A byte that begins no valid sequence (overlong, a surrogate, cut
// short) is read as an invalid U+FFFD of one byte.
inline Utf8Character DecodeUtf8(std::string_view text) {
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  std::size_t size = 0;
  UChar32 code = 0;
  U8_NEXT(bytes, size, text.size(), code);
  if (code < 0) return {};
  return {.code = static_cast<char32_t>(code), .size_bytes = size, .is_valid = true};
}

// `code` is at most U+10FFFF, and no surrogate.
inline void AppendUtf8(char32_t code, std::string* out) {
  std::uint8_t bytes[U8_MAX_LENGTH];
  std::size_t size = 0;
  U8_APPEND_UNSAFE(bytes, size, code);
  out->append(reinterpret_cast<const char*>(bytes), size);
}

// The longest start of `text` that has at most that many bytes and does not end within a UTF-8 character.
inline std::string_view CutText(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  while (bytes_max > 0 && (text[bytes_max] & 0xc0) == 0x80) bytes_max -= 1;
  return text.substr(0, bytes_max);
}

}  // namespace base
