#include "base/printable.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/format.h"
#include "base/utf8.h"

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

bool IsPrintable(Utf8Character character) {
  const char32_t code = character.code;
  if (code >= ' ' && code < 0x7f) return true;
  const auto contains_code = [code](const auto& range) { return code >= range.first && code <= range.second; };
  return character.is_valid && std::ranges::none_of(kUnprintableRanges, contains_code);
}

// Copies what is printable, and calls `replace` with each other code point and the output so far.
template <class Replace>
std::string MapUnprintable(std::string_view text, Replace replace) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Utf8Character character = DecodeUtf8(text);
    if (IsPrintable(character)) {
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
  const Utf8Character character = text.empty() ? Utf8Character() : DecodeUtf8(text);
  return IsPrintable(character) ? character.size_bytes : 0;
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
