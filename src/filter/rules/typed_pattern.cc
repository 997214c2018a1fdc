#include "filter/rules/typed_pattern.h"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "filter/rules/pattern.h"
#include "mail/ascii.h"

namespace filter::rules {
namespace {

// The blocks of Unicode that hold the alphabets, kana, Han and Hangul. \pL is exact, but compiles to a hundred times
// the size.
constexpr std::string_view kWordRanges = R"(\x{C0}-\x{D6}\x{D8}-\x{F6}\x{F8}-\x{1FFF}\x{3040}-\x{D7FF}\w)";
constexpr std::string_view kNonWordRanges =
    R"(\x00-\x2F\x3A-\x40\x5B-\x5E\x60\x7B-\xBF\xD7\xF7\x{2000}-\x{303F}\x{D800}-\x{10FFFF})";

// One character, escape sequence or quotation (\Q...\E) of a pattern.
struct Token {
  std::string_view text;
  bool is_in_class = false;
};

std::size_t SizeOfToken(std::string_view rest, bool is_in_class) {
  const auto through = [rest](std::string_view end) {
    const std::size_t at = rest.find(end, 2);
    return at == std::string_view::npos ? rest.size() : at + end.size();
  };
  if (rest.starts_with("\\Q")) return through("\\E");
  if (is_in_class && rest.starts_with("[:") && rest.contains(":]")) return through(":]");
  if (!is_in_class && rest.starts_with('[')) {
    // A ']' that comes first stands for itself.
    const std::size_t size = rest.starts_with("[^") ? 2 : 1;
    return rest.substr(size).starts_with(']') ? size + 1 : size;
  }
  if (rest.starts_with("\\p{") || rest.starts_with("\\P{") || rest.starts_with("\\x{")) return through("}");
  std::size_t size = std::min<std::size_t>(rest.starts_with('\\') ? 2 : 1, rest.size());
  while (size < rest.size() && (static_cast<unsigned char>(rest[size]) & 0xc0) == 0x80) ++size;
  return size;
}

std::vector<Token> TokensOf(std::string_view pattern) {
  std::vector<Token> tokens;
  bool is_in_class = false;
  while (!pattern.empty()) {
    const std::string_view text = pattern.substr(0, SizeOfToken(pattern, is_in_class));
    pattern.remove_prefix(text.size());
    tokens.push_back({.text = text, .is_in_class = is_in_class});
    is_in_class = is_in_class ? text != "]" : text.starts_with('[');
  }
  return tokens;
}

bool IsLetterBeyondAscii(const Token& token) {
  static const re2::RE2 kLetter(fmt::format("[{}]", kWordRanges));
  return !token.is_in_class && token.text.size() > 1 && re2::RE2::FullMatch(ForRe2(token.text), kLetter);
}

bool IsPlainLetterOrDigit(const Token& token) {
  return token.text.size() == 1 ? !token.is_in_class && mail::IsAsciiAlnum(token.text.front())
                                : IsLetterBeyondAscii(token);
}

std::string_view WhatIsWrongWithTokens(const std::vector<Token>& tokens) {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].is_in_class) continue;
    const std::string_view text = tokens[i].text;
    const Token next = i + 1 < tokens.size() ? tokens[i + 1] : Token();
    const Token second = i + 2 < tokens.size() ? tokens[i + 2] : Token();
    const bool is_optional = text == " " ? second.text == "*" || second.text == "?" || second.text == "{"
                                         : next.text == "*" || next.text == "?" || next.text == "{";
    if (text == "$" && !is_optional && (IsPlainLetterOrDigit(next) || next.text == " " || next.text == "\\d")) {
      return R"($ is the end of the text, and nothing can follow it: write \$ for a dollar sign)";
    }
    if (is_optional) continue;
    if (text == "\\n" || text == "\\r" || text == "\\t" || (text == " " && next.text == " ")) {
      return "rules see a text on one line, with single spaces: write one space for any white space";
    }
  }
  return {};
}

}  // namespace

std::string WithUnicodeWords(std::string_view pattern) {
  const std::vector<Token> tokens = TokensOf(pattern);
  std::string widened;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (token.text == "\\w" || token.text == "\\W") {
      const std::string_view ranges = token.text == "\\w" ? kWordRanges : kNonWordRanges;
      widened += token.is_in_class ? std::string(ranges) : fmt::format("[{}]", ranges);
      continue;
    }
    // To RE2 such a letter is outside any word, like the space beside it: where a reader sees a boundary, it sees none.
    const bool is_beside_letter = token.text == "\\b" && !token.is_in_class &&
                                  ((i > 0 && IsLetterBeyondAscii(tokens[i - 1])) ||
                                   (i + 1 < tokens.size() && IsLetterBeyondAscii(tokens[i + 1])));
    widened += is_beside_letter ? "\\B" : token.text;
  }
  return widened;
}

std::optional<std::string> PatternOfNetwork(std::string_view text) {
  static const re2::RE2 kNetwork(R"((\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})/(\d{1,2}))");
  std::array<int, 4> octets{};
  int bits = 0;
  if (!re2::RE2::FullMatch(ForRe2(text), kNetwork, &octets[0], &octets[1], &octets[2], &octets[3], &bits))
    return std::nullopt;
  if (bits > 32 || std::ranges::max(octets) > 255) return std::nullopt;
  std::vector<std::string> parts;
  for (const int octet : octets) {
    const int count = 256 >> std::clamp(bits, 0, 8);
    bits -= 8;
    std::vector<int> values;
    for (int value = octet - octet % count; std::ssize(values) < count; ++value) values.push_back(value);
    parts.push_back(count == 256 ? R"(\d+)" : fmt::format("(?:{})", fmt::join(values, "|")));
  }
  return fmt::format("^{}$", fmt::join(parts, R"(\.)"));
}

bool BeginsWithFieldName(std::string_view pattern) {
  static const re2::RE2 kName(R"(^\^(?:\(\?:|[A-Za-z0-9()|?.*-])*[A-Za-z0-9)*]:)");
  return re2::RE2::PartialMatch(ForRe2(pattern), kName);
}

std::string WhyItCannotMatch(const Rule& rule) {
  static const re2::RE2 kWithAction(R"(/.+/[a-z]*\s+(?:REJECT|DISCARD|HOLD|WARN|IGNORE|DUNNO|OK|INFO)\b.*)");
  static const re2::RE2 kWithFlags(R"(/.+/[imsx]{1,4})");
  static const re2::RE2 kNetwork(R"([0-9a-fA-F:.\[\]]+/\d{1,3})");
  const std::string& pattern = rule.pattern;
  if (re2::RE2::FullMatch(pattern, kWithAction)) {
    return "Postfix's action is read as part of the pattern: remove it, and write points or refuse in the second column";
  }
  if (rule.place != Place::kUrl && re2::RE2::FullMatch(pattern, kWithFlags)) {
    return "the slashes and flags are read as part of the pattern: remove them";
  }
  if (rule.place == Place::kClient && re2::RE2::FullMatch(pattern, kNetwork)) {
    return "only IPv4 networks can be written with a slash: write the beginning of the address, as in ^2001:db8:";
  }
  if (rule.place == Place::kSender && pattern.starts_with('<') && pattern.ends_with('>')) {
    return "rules see the sender without < and >: remove them, and write ^$ for the empty sender";
  }
  if (rule.place == Place::kField && mail::StartsWithIgnoreCase(pattern, fmt::format("^{}:", rule.field))) {
    return "rules see this field without its name: remove the name from the pattern";
  }
  return std::string(WhatIsWrongWithTokens(TokensOf(pattern)));
}

}  // namespace filter::rules
