// Reading, writing and cutting UTF-8 (RFC 3629). Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace base {

struct Utf8Character {
  char32_t code = 0xfffd;
  std::size_t size_bytes = 1;
  bool is_valid = false;
};

// The first character of `text`, which is not empty. A byte that begins no valid sequence (overlong, a surrogate, cut
// short) is read as an invalid U+FFFD of one byte.
inline Utf8Character DecodeUtf8(std::string_view text) {
  static constexpr char32_t kSmallestOfSize[] = {0, 0, 0x80, 0x800, 0x10000};
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return {.code = lead, .is_valid = true};
  if (lead < 0xc0 || lead > 0xf4) return {};
  const std::size_t size = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (text.size() < size) return {};
  char32_t code = lead & (0x7fu >> size);
  for (const char c : text.substr(1, size - 1)) {
    if ((c & 0xc0) != 0x80) return {};
    code = code << 6 | static_cast<char32_t>(c & 0x3f);
  }
  if (code < kSmallestOfSize[size] || (code >= 0xd800 && code <= 0xdfff) || code > 0x10ffff) return {};
  return {.code = code, .size_bytes = size, .is_valid = true};
}

// `code` is at most U+10FFFF, and no surrogate.
inline void AppendUtf8(char32_t code, std::string* out) {
  constexpr char32_t kLeads[] = {0x00, 0xc0, 0xe0, 0xf0};
  const int following = (code >= 0x80 ? 1 : 0) + (code >= 0x800 ? 1 : 0) + (code >= 0x10000 ? 1 : 0);
  out->push_back(static_cast<char>(kLeads[following] | code >> (6 * following)));
  for (int i = following - 1; i >= 0; --i) out->push_back(static_cast<char>(0x80 | (code >> (6 * i) & 0x3f)));
}

// The longest start of `text` that has at most that many bytes and does not end within a UTF-8 character.
inline std::string_view CutText(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  while (bytes_max > 0 && (text[bytes_max] & 0xc0) == 0x80) bytes_max -= 1;
  return text.substr(0, bytes_max);
}

}  // namespace base
