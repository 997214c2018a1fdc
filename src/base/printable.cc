#include "base/printable.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/format.h"

namespace base {
namespace {

// First and last code point. All are below U+10000, so one \u escape holds each.
constexpr std::array<std::pair<char32_t, char32_t>, 7> kUnprintableRanges = {{
    {0x0000, 0x001f},  // C0.
    {0x007f, 0x009f},  // DEL and C1, which terminals obey as they do ESC.
    {0x061c, 0x061c},  // Arabic letter mark.
    {0x200e, 0x200f},  // Left-to-right and right-to-left mark.
    {0x2028, 0x202e},  // Line and paragraph separator; embeddings and overrides.
    {0x2066, 0x206f},  // Isolates; deprecated controls of mirroring and shaping.
    {0xfff9, 0xfffb},  // Interlinear annotation.
}};

struct Utf8Character {
  char32_t code = 0xfffd;
  std::size_t size_bytes = 1;
  bool is_printable = false;
};

// `text` is not empty. A byte that begins no valid sequence is read as an unprintable U+FFFD.
Utf8Character FirstCharacterOf(std::string_view text) {
  constexpr std::array<char32_t, 5> kSmallestOfSize = {0, 0, 0x80, 0x800, 0x10000};
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead >= ' ' && lead < 0x7f) return {.code = lead, .is_printable = true};
  if ((lead & 0xc0) == 0x80 || lead > 0xf4) return {};
  const std::size_t size = lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (text.size() < size) return {};
  char32_t code = size == 1 ? lead : lead & (0x7fu >> size);
  for (const char c : text.substr(1, size - 1)) {
    if ((c & 0xc0) != 0x80) return {};
    code = code << 6 | static_cast<char32_t>(c & 0x3f);
  }
  if (code < kSmallestOfSize[size] || (code >= 0xd800 && code <= 0xdfff) || code > 0x10ffff) return {};
  const auto contains_code = [code](const auto& range) { return code >= range.first && code <= range.second; };
  return {.code = code, .size_bytes = size, .is_printable = std::ranges::none_of(kUnprintableRanges, contains_code)};
}

// Copies what is printable, and calls `replace` with each other code point and the output so far.
template <class Replace>
std::string MapUnprintable(std::string_view text, Replace replace) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Utf8Character character = FirstCharacterOf(text);
    if (character.is_printable) {
      out.append(text.substr(0, character.size_bytes));
    } else {
      replace(character.code, &out);
    }
    text.remove_prefix(character.size_bytes);
  }
  return out;
}

}  // namespace

std::size_t PrintableBytes(std::string_view text) {
  const Utf8Character character = text.empty() ? Utf8Character() : FirstCharacterOf(text);
  return character.is_printable ? character.size_bytes : 0;
}

std::string ReplaceUnprintable(std::string_view text, std::string_view replacement, std::string_view allowed) {
  return MapUnprintable(text, [replacement, allowed](char32_t code, std::string* out) {
    if (code < 0x80 && allowed.contains(static_cast<char>(code))) return out->push_back(static_cast<char>(code));
    out->append(replacement);
  });
}

std::string EscapeUnprintableInJson(std::string_view json) {
  return MapUnprintable(
      json, [](char32_t code, std::string* out) { AppendFormat(out, "\\u{:04x}", static_cast<unsigned>(code)); });
}

}  // namespace base
