#include "filter/sender/spf/spf_macro.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/check.h"
#include "base/clock.h"
#include "base/hex.h"
#include "filter/sender/dns_name.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kLetters = "slodipvh";
constexpr std::string_view kExplanationLetters = "crt";  // RFC 7208 §7.2: not in names.
constexpr std::string_view kDelimiters = ".-+,/_=";

struct Parsed {
  SpfMacro macro;
  std::string_view tail;  // The literal text behind the last macro, as it stands.
  bool ends_in_macro = false;
};

// `letters` are those that may stand in braces.
Result<Parsed> Parse(std::string_view text, std::string_view letters, bool takes_spaces);
// Reads "%{ir}" or "%%" from the front of `text`.
Result<SpfMacro::Part> TakeMacro(std::string_view* text, std::string_view letters);
Result<SpfMacro::Part> ParseBraces(std::string_view inside, std::string_view letters);
bool IsTopLabel(std::string_view label);
std::string ValueOf(char letter, const SpfFacts& facts, std::string_view current);
std::string Transform(const SpfMacro::Part& part, std::string_view value);

}  // namespace

bool SpfMacro::NeedsClientName() const {
  return std::ranges::any_of(parts, [](const Part& part) { return part.letter == 'p'; });
}

Result<SpfMacro> ParseDomainSpec(std::string_view text) {
  ASSIGN_OR_RETURN(Parsed parsed, Parse(text, kLetters, false));
  if (parsed.ends_in_macro) return std::move(parsed.macro);
  std::string_view tail = parsed.tail;
  if (tail.ends_with('.')) tail.remove_suffix(1);
  const std::size_t dot = tail.rfind('.');
  if (dot == std::string_view::npos || !IsTopLabel(tail.substr(dot + 1))) {
    return Error(Errc::kInvalid, fmt::format("\"{}\" is no domain", text));
  }
  return std::move(parsed.macro);
}

Result<SpfMacro> ParseMacroString(std::string_view text) {
  ASSIGN_OR_RETURN(Parsed parsed, Parse(text, kLetters, false));
  return std::move(parsed.macro);
}

Result<SpfMacro> ParseExplainString(std::string_view text) {
  static const std::string letters = std::string(kLetters).append(kExplanationLetters);
  ASSIGN_OR_RETURN(Parsed parsed, Parse(text, letters, true));
  return std::move(parsed.macro);
}

std::string Expand(const SpfMacro& macro, const SpfFacts& facts, std::string_view current) {
  std::string text;
  for (const SpfMacro::Part& part : macro.parts) {
    if (part.letter == '\0') {
      text.append(part.literal);
      continue;
    }
    const std::string value = Transform(part, ValueOf(part.letter, facts, current));
    if (part.is_escaped) {
      text.append(base::PercentEncode(value));
    } else {
      text.append(value);
    }
  }
  return text;
}

std::string ExpandName(const SpfMacro& macro, const SpfFacts& facts, std::string_view current) {
  const std::string text = Expand(macro, facts, current);
  std::string_view name = text;
  if (name.ends_with('.')) name.remove_suffix(1);
  if (name.size() > kNameBytesMax) {
    // The first label that is whole within the length.
    const std::size_t dot = name.find('.', name.size() - kNameBytesMax - 1);
    name = dot == std::string_view::npos ? std::string_view() : name.substr(dot + 1);
  }
  return std::string(name);
}

namespace {

Result<Parsed> Parse(std::string_view text, std::string_view letters, bool takes_spaces) {
  Parsed parsed;
  std::string literal;
  const auto add_literal = [&] {
    if (!literal.empty()) parsed.macro.parts.push_back({.literal = std::exchange(literal, {})});
  };
  parsed.tail = text;
  while (!text.empty()) {
    const char c = text.front();
    if (c != '%') {
      if ((c <= ' ' || c >= '\x7f') && !(takes_spaces && c == ' ')) {
        return Error(Errc::kInvalid, "there is a character that is not printable ASCII");
      }
      literal.push_back(c);
      text.remove_prefix(1);
      parsed.ends_in_macro = false;
      continue;
    }
    ASSIGN_OR_RETURN(SpfMacro::Part part, TakeMacro(&text, letters));
    if (part.letter == '\0') {
      literal.append(part.literal);
    } else {
      add_literal();
      parsed.macro.parts.push_back(std::move(part));
    }
    parsed.ends_in_macro = true;
    parsed.tail = text;
  }
  add_literal();
  return parsed;
}

Result<SpfMacro::Part> TakeMacro(std::string_view* text, std::string_view letters) {
  const char kind = text->size() > 1 ? (*text)[1] : '\0';
  if (kind == '{') {
    const std::size_t end = text->find('}');
    if (end == std::string_view::npos) return Error(Errc::kInvalid, "a macro has no closing brace");
    auto part = ParseBraces(text->substr(2, end - 2), letters);
    text->remove_prefix(end + 1);
    return part;
  }
  if (kind != '%' && kind != '_' && kind != '-') {
    return Error(Errc::kInvalid, "behind a percent sign stands none of \"{\", \"%\", \"_\" and \"-\"");
  }
  text->remove_prefix(2);
  return SpfMacro::Part{.literal = kind == '%' ? "%" : kind == '_' ? " " : "%20"};
}

Result<SpfMacro::Part> ParseBraces(std::string_view inside, std::string_view letters) {
  const auto wrong = [whole = inside] {
    return Error(Errc::kInvalid, fmt::format("there is no macro %{{{}}}", whole));
  };
  if (inside.empty() || !letters.contains(mail::LowerAscii(inside.front()))) return wrong();
  SpfMacro::Part part;
  part.letter = mail::LowerAscii(inside.front());
  part.is_escaped = part.letter != inside.front();
  inside.remove_prefix(1);
  const bool has_number = !inside.empty() && mail::IsAsciiDigit(inside.front());
  for (; !inside.empty() && mail::IsAsciiDigit(inside.front()); inside.remove_prefix(1)) {
    // No value has more pieces than this, so a larger number is the same.
    part.kept = std::min<std::size_t>(part.kept * 10 + static_cast<std::size_t>(inside.front() - '0'), 10'000);
  }
  if (has_number && part.kept == 0) return wrong();
  if (!inside.empty() && mail::LowerAscii(inside.front()) == 'r') {
    part.is_reversed = true;
    inside.remove_prefix(1);
  }
  if (!std::ranges::all_of(inside, [](char c) { return kDelimiters.contains(c); })) return wrong();
  if (!inside.empty()) part.delimiters = inside;
  return part;
}

// RFC 7208 §7.1 "toplabel": not digits only, since an address is none.
bool IsTopLabel(std::string_view label) {
  const auto is_inner = [](char c) { return mail::IsAsciiAlnum(c) || c == '-'; };
  return !label.empty() && std::ranges::all_of(label, is_inner) && label.front() != '-' && label.back() != '-' &&
         !std::ranges::all_of(label, mail::IsAsciiDigit);
}

// RFC 7208 §7.3: "192.0.2.1", or the 32 hexadecimal digits of an IPv6 address with dots between them.
std::string AddressAsLabels(const net::IpAddress& address) {
  if (address.is_v4()) return address.to_string();
  const std::string digits = fmt::format("{:02X}", fmt::join(address.to_v6().to_bytes(), ""));
  return fmt::format("{}", fmt::join(digits, "."));
}

std::string ValueOf(char letter, const SpfFacts& facts, std::string_view current) {
  switch (letter) {
    case 's':
      return facts.local + "@" + facts.domain;
    case 'l':
      return facts.local;
    case 'o':
      return facts.domain;
    case 'd':
      return std::string(current);
    case 'i':
      return AddressAsLabels(facts.client);
    case 'p':
      return facts.client_name;
    case 'v':
      return facts.client.is_v6() ? "ip6" : "in-addr";
    case 'h':
      return facts.helo;
    case 'c':
      return facts.client.to_string();
    case 'r':
      return facts.receiver.empty() ? "unknown" : facts.receiver;
    case 't':
      return std::to_string(base::SecondsOf(facts.now));
    default:
      break;
  }
  CHECK(false);  // The parser takes no other.
  return {};
}

std::string Transform(const SpfMacro::Part& part, std::string_view value) {
  std::vector<std::string_view> pieces;
  for (;;) {
    const std::size_t end = value.find_first_of(part.delimiters);
    pieces.push_back(value.substr(0, end));
    if (end == std::string_view::npos) break;
    value.remove_prefix(end + 1);
  }
  if (part.is_reversed) std::ranges::reverse(pieces);
  const std::size_t kept = part.kept == 0 ? pieces.size() : std::min(part.kept, pieces.size());
  return fmt::format("{}", fmt::join(pieces.end() - static_cast<std::ptrdiff_t>(kept), pieces.end(), "."));
}

}  // namespace
}  // namespace filter::sender
