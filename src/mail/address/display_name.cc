#include "mail/address/display_name.h"

#include <algorithm>
#include <span>
#include <utility>

#include "mail/ascii.h"
#include "mail/header/lexer.h"

namespace mail {
namespace {

constexpr std::string_view kListSpecials = ",;:<>@";

// Writes the commas inside encoded words as "=2C", which RFC 2047 §5 requires in a display name.
std::string EscapeCommasInEncodedWords(std::string_view body);
// The size of the word in Q encoding at the start of `text`; 0: there is none.
std::size_t SizeOfQEncodedWord(std::string_view text);
// The size of the unquoted display name at the start of `text`, if an address in angle brackets follows; else 0.
std::size_t SizeOfDisplayName(std::string_view text);
bool LooksLikeLogin(const NameBeforeComma& part);
// Appends `body` from the first part to the end of the display name as one phrase, and returns where that ends.
std::size_t AppendAsOnePhrase(std::string_view body, std::span<const NameBeforeComma> parts, std::string* out);

// The first position from `at` on that is neither white space nor in a comment.
std::size_t SkipSpaceFrom(std::string_view body, std::size_t at) {
  Lexer lexer(body.substr(at));
  lexer.SkipSpace();
  return at + lexer.position();
}

}  // namespace

std::string QuoteDisplayNames(std::string_view body, AddressRole role) {
  if (!body.contains(',')) return std::string(body);
  const std::string escaped = EscapeCommasInEncodedWords(body);
  const std::vector<NameBeforeComma> names = FindNamesBeforeCommas(escaped);
  std::string quoted;
  std::size_t copied = 0;
  std::size_t first = 0;  // Of the parts of the display name that is being collected.
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!names[i].comma || (role == AddressRole::kRecipient && LooksLikeLogin(names[i]))) {
      first = i + 1;
    } else if (SizeOfDisplayName(std::string_view(escaped).substr(*names[i].comma + 1)) > 0) {
      quoted.append(escaped, copied, names[first].name.begin - copied);
      copied = AppendAsOnePhrase(escaped, std::span(names).subspan(first, i + 1 - first), &quoted);
      first = i + 1;
    }
  }
  return quoted.append(escaped, copied);
}

std::vector<NameBeforeComma> FindNamesBeforeCommas(std::string_view body) {
  std::vector<NameBeforeComma> names;
  for (BareName& name : FindBareNames(body)) names.push_back({.name = std::move(name), .comma = {}});
  for (std::size_t i = names.size(); i-- > 0;) {
    const BareName& name = names[i].name;
    const std::size_t comma = SkipSpaceFrom(body, name.end);
    const bool is_address = body[name.end - 1] == '@' || name.is_in_angle_brackets;
    if (is_address || !body.substr(comma).starts_with(',')) continue;
    const bool goes_on =
        i + 1 < names.size() && names[i + 1].comma && names[i + 1].name.begin == SkipSpaceFrom(body, comma + 1);
    if (goes_on || SizeOfDisplayName(body.substr(comma + 1)) > 0) names[i].comma = comma;
  }
  return names;
}

namespace {

std::string EscapeCommasInEncodedWords(std::string_view body) {
  std::string escaped;
  while (!body.empty()) {
    const std::size_t word_size = SizeOfQEncodedWord(body);
    Lexer lexer(body);
    if (body.front() == '"') lexer.TakeQuoted();
    if (body.front() == '(') lexer.SkipSpace();
    const std::size_t size = std::max({word_size, lexer.position(), std::size_t{1}});
    for (const char c : body.substr(0, size)) {
      escaped += c == ',' && word_size > 0 ? std::string_view("=2C") : std::string_view(&c, 1);
    }
    body.remove_prefix(size);
  }
  return escaped;
}

std::size_t SizeOfQEncodedWord(std::string_view text) {
  if (!text.starts_with("=?")) return 0;
  const std::size_t charset_end = text.find('?', 2);
  if (charset_end == std::string_view::npos || !StartsWithIgnoreCase(text.substr(charset_end), "?q?")) return 0;
  const std::size_t end = text.find('?', charset_end + 3);
  if (end == std::string_view::npos || !text.substr(end).starts_with("?=")) return 0;
  // With an address inside, the comma may be one between two addresses.
  return text.substr(0, end).find_first_of("@<>\"\r\n") == std::string_view::npos ? end + 2 : 0;
}

std::size_t SizeOfDisplayName(std::string_view text) {
  Lexer lexer(text);
  lexer.SkipSpace();
  // A writer who quotes this name would have quoted the whole.
  if (lexer.Peek() == '"') return 0;
  std::size_t size = 0;
  while (!lexer.AtEnd() && !kListSpecials.contains(lexer.Peek())) {
    if (lexer.Peek() == '"') {
      lexer.TakeQuoted();
    } else {
      lexer.Skip();
    }
    size = lexer.position();
    lexer.SkipSpace();
  }
  return lexer.Peek() == '<' ? size : 0;
}

bool LooksLikeLogin(const NameBeforeComma& part) {
  return std::ranges::all_of(part.name.local, [](char c) {
    return (c >= 'a' && c <= 'z') || IsAsciiDigit(c) || std::string_view("._+-").contains(c);
  });
}

std::size_t AppendAsOnePhrase(std::string_view body, std::span<const NameBeforeComma> parts, std::string* out) {
  std::size_t copied = parts.front().name.begin;
  const std::size_t rest = *parts.back().comma + 1;
  const std::size_t end = rest + SizeOfDisplayName(body.substr(rest));
  const std::string_view phrase = body.substr(copied, end - copied);
  if (!phrase.contains("=?") && phrase.find_first_of("\"\\") == std::string_view::npos) {
    out->append("\"").append(phrase).append("\"");
    return end;
  }
  // Encoded words must not be quoted (RFC 2047 §5), so each comma becomes a word of its own. Readers drop the space
  // between two encoded words (§6.2).
  for (const NameBeforeComma& part : parts) {
    const std::string_view before = body.substr(copied, *part.comma - copied);
    copied = *part.comma + 1;
    out->append(before);
    if (before.ends_with("?=")) {
      out->append(body.substr(SkipSpaceFrom(body, copied)).starts_with("=?") ? " =?us-ascii?q?=2C_?="
                                                                             : " =?us-ascii?q?=2C?=");
    } else {
      out->append("\",\"");
    }
    if (!IsSpace(body[copied])) out->push_back(' ');
  }
  return copied;
}

}  // namespace
}  // namespace mail
