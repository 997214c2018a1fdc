#include "mail/text/typed_text.h"

#include <algorithm>
#include <cstddef>
#include <cstring>

#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/eight_bytes.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

constexpr char kNothing = '\0';
constexpr char kItself = '\1';

bool IsIn(char32_t c, char32_t first, char32_t last) {
  return c >= first && c <= last;
}

// The plain character that `c` is seen as.
char PlainOf(char32_t c) {
  if (c == 0xa0 || c == 0x1680 || IsIn(c, 0x2000, 0x200a) || c == 0x202f || c == 0x205f || c == 0x3000) return ' ';
  // Not U+200C and U+200D: Persian and Indian names have them.
  const bool is_unseen = c == 0xad || c == 0x180e || c == 0x200b || c == 0x200e || c == 0x200f ||
                         IsIn(c, 0x202a, 0x202e) || c == 0x2060 || IsIn(c, 0x2066, 0x2069) || c == 0xfeff;
  if (is_unseen) return kNothing;
  if (IsIn(c, 0x2010, 0x2015) || c == 0x2212) return '-';
  if (IsIn(c, 0x2018, 0x201b)) return '\'';
  if (IsIn(c, 0x201c, 0x201f)) return '"';
  if (c == 0x3001 || c == 0xfe50 || c == 0x060c) return ',';
  if (IsIn(c, 0xff01, 0xff5e)) return static_cast<char>(c - 0xfee0);  // ASCII in the width of ideographs.
  return kItself;
}

// "ann@x.test" of "Ann <ann@x.test>"; the text itself when there are no such brackets, or more than one pair, which are
// two addresses.
std::string_view InBrackets(std::string_view text) {
  if (!text.ends_with('>') || text == "<>") return text;
  std::size_t open = std::string_view::npos;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') quoted = !quoted;
    if (text[i] != '<' || quoted) continue;
    if (open != std::string_view::npos) return text;
    open = i;
  }
  return open == std::string_view::npos ? text : Trim(text.substr(open + 1, text.size() - open - 2));
}

}  // namespace

std::string AsSeen(std::string text) {
  // In place: no plain character takes more bytes than the one it stands for.
  std::size_t out = FindHighByte(text);
  for (std::size_t at = out; at < text.size();) {
    if (const std::size_t ascii = FindHighByte(text, at) - at; ascii > 0) {
      std::memmove(text.data() + out, text.data() + at, ascii);
      at += ascii;
      out += ascii;
      continue;
    }
    const base::Utf8Character character = base::DecodeUtf8(std::string_view(text).substr(at));
    const char plain = PlainOf(character.code);
    if (plain == kItself) {
      for (std::size_t i = 0; i < character.size_bytes; ++i) text[out++] = text[at + i];
    } else if (plain != kNothing) {
      text[out++] = plain;
    }
    at += character.size_bytes;
  }
  text.resize(out);
  return text;
}

std::string TypedAddress(std::string text) {
  constexpr std::string_view kScheme = "mailto:";
  const std::string seen = AsSeen(std::move(text));
  std::string_view address = Trim(seen);
  while (address.ends_with(',') || address.ends_with(';')) address = Trim(address.substr(0, address.size() - 1));
  address = InBrackets(address);
  if (StartsWithIgnoreCase(address, kScheme)) address.remove_prefix(kScheme.size());
  return std::string(address);
}

std::string SavedText(std::string bytes) {
  const ByteOrderMark mark = ByteOrderMarkOf(bytes);
  bytes.erase(0, mark.size_bytes);
  // Bytes that are malformed behind the mark of UTF-8 stay, so that a password with them is refused.
  if (mark.size_bytes == 0 || mark.charset == "UTF-8") return bytes;
  return ToUtf8(bytes, mark.charset);
}

std::string LabelledTextOfFile(std::string bytes) {
  std::string text = SavedText(std::move(bytes));
  if (!text.contains('\r')) return text;
  if (!text.contains('\n')) {
    std::ranges::replace(text, '\r', '\n');
    return text;
  }
  // In place. A CR that stands before no line's end is none, and stays.
  std::size_t out = 0;
  for (const char c : text) {
    while (c == '\n' && out > 0 && text[out - 1] == '\r') --out;
    text[out++] = c;
  }
  text.resize(out);
  return text;
}

std::string TextOfFile(std::string bytes) {
  std::string labelled = LabelledTextOfFile(std::move(bytes));
  if (labelled.contains('\0') || IsValidUtf8(labelled)) return labelled;
  // By lines, so that one line from an old editor does not garble the UTF-8 of the others.
  std::string text;
  for (std::string_view rest = labelled; !rest.empty();) {
    const std::string_view line = rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1);
    text += ToUtf8(line, "");
    rest.remove_prefix(line.size());
  }
  return text;
}

}  // namespace mail
