#include "mail/written_fields.h"

#include <algorithm>

#include "base/base64.h"
#include "mail/ascii.h"
#include "mail/charset.h"

namespace mail {

// RFC 2047 §2: a word has 75 characters at most, and whole characters of the text.
std::string EncodedWords(std::string_view text) {
  constexpr std::size_t kEncodedBytesMax = 45;
  std::string words;
  while (!text.empty()) {
    std::size_t size = std::min(text.size(), kEncodedBytesMax);
    while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) --size;
    words += (words.empty() ? "=?UTF-8?B?" : "\r\n =?UTF-8?B?") + base::EncodeBase64(text.substr(0, size)) + "?=";
    text.remove_prefix(size);
  }
  return words;
}

// Names from the user database and from older scripts may be in Latin-1.
std::string DisplayName(std::string_view given) {
  constexpr std::size_t kNameBytesMax = 300;
  const auto is_word = [](char c) { return c == ' ' || c == '-' || IsAsciiAlnum(c); };
  const std::string name = ToUtf8(Trim(given), {});
  if (name.empty() || name.size() > kNameBytesMax) return "";
  if (std::ranges::all_of(name, is_word)) return name + " ";
  if (!std::ranges::all_of(name, [](char c) { return c >= ' ' && c < 0x7f; })) return EncodedWords(name) + " ";
  std::string quoted = "\"";
  for (const char c : name) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + "\" ";
}

}  // namespace mail
