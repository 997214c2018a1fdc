#include "mail/html/html_entities.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <unordered_map>

#include <unicode/utf8.h>

#include "mail/ascii.h"

namespace mail {
namespace {

constexpr std::size_t kBareNameBytesMax = 6;  // Of the names that need no semicolon.

using Replacements = std::unordered_map<std::string_view, std::string>;

Replacements ReadReplacements() {
  Replacements replacements;
  for (std::string_view rest = kHtmlEntities; !rest.empty(); rest.remove_prefix(1)) {
    const std::size_t equals = rest.find('=');
    std::string& text = replacements[rest.substr(0, equals)];
    for (rest.remove_prefix(equals + 1); rest.front() != ' '; rest.remove_prefix(2)) {
      unsigned char byte = 0;
      const std::string_view digits = rest.substr(0, 2);
      std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
      text += static_cast<char>(byte);
    }
  }
  return replacements;
}

NamedReference ReferenceNamed(std::string_view name) {
  static const Replacements replacements = ReadReplacements();
  const auto found = replacements.find(name);
  return found == replacements.end() ? NamedReference() : NamedReference{name.size(), found->second};
}

}  // namespace

NamedReference FindNamedReference(std::string_view html, bool is_in_attribute) {
  html = html.substr(0, kEntityNameBytesMax);
  const auto size = static_cast<std::size_t>(std::ranges::find_if_not(html, IsAsciiAlnum) - html.begin());
  const std::string_view behind = html.substr(size);
  NamedReference found = behind.starts_with(';') ? ReferenceNamed(html.substr(0, size + 1)) : NamedReference();
  if (found.size > 0) return found;
  // In "?a=1&copy=2" and "?a&copyright" it is the name of a parameter.
  if (is_in_attribute) return behind.starts_with('=') ? found : ReferenceNamed(html.substr(0, size));
  for (std::size_t prefix = std::min(size, kBareNameBytesMax); prefix > 1 && found.size == 0; --prefix) {
    found = ReferenceNamed(html.substr(0, prefix));
  }
  return found;
}

std::string TextOfNumericReference(std::uint32_t number) {
  // Authors who write the numbers of the C1 controls mean those of Windows-1252.
  constexpr std::array<std::uint16_t, 32> kWindows1252 = {
      0x20ac, 0x81,   0x201a, 0x192,  0x201e, 0x2026, 0x2020, 0x2021, 0x2c6,  0x2030, 0x160,
      0x2039, 0x152,  0x8d,   0x17d,  0x8f,   0x90,   0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
      0x2013, 0x2014, 0x2dc,  0x2122, 0x161,  0x203a, 0x153,  0x9d,   0x17e,  0x178};
  if (number >= 0x80 && number < 0xa0) number = kWindows1252[number - 0x80];
  if (number == 0 || number > 0x10ffff || U_IS_SURROGATE(number)) number = 0xfffd;
  std::array<std::uint8_t, U8_MAX_LENGTH> bytes{};
  std::size_t size = 0;
  U8_APPEND_UNSAFE(bytes, size, number);
  return {bytes.begin(), bytes.begin() + size};
}

}  // namespace mail
