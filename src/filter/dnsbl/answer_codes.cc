#include "filter/dnsbl/answer_codes.h"

#include <charconv>

#include <fmt/format.h>

#include "base/text.h"

namespace filter::dnsbl {
namespace {

std::optional<std::uint8_t> TakeOctet(std::string_view* text) {
  std::uint8_t number = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  if (error != std::errc()) return std::nullopt;
  text->remove_prefix(static_cast<std::size_t>(end - text->data()));
  return number;
}

// "2" or "[2..11;20]".
std::optional<std::bitset<256>> TakeOctetSet(std::string_view* text) {
  const bool has_brackets = base::TakePrefix(text, "[");
  std::bitset<256> set;
  do {
    const auto first = TakeOctet(text);
    const auto last = has_brackets && base::TakePrefix(text, "..") ? TakeOctet(text) : first;
    if (!first || !last || *first > *last) return std::nullopt;
    for (std::size_t number = *first; number <= *last; ++number) set.set(number);
  } while (has_brackets && base::TakePrefix(text, ";"));
  if (has_brackets && !base::TakePrefix(text, "]")) return std::nullopt;
  return set;
}

}  // namespace

std::string ToString(Code code) {
  return fmt::format("{}.{}.{}.{}", code[0], code[1], code[2], code[3]);
}

std::optional<CodePattern> CodePattern::Parse(std::string_view text) {
  CodePattern pattern;
  for (std::size_t i = 0; i < pattern.octets_.size(); ++i) {
    if (i > 0 && !base::TakePrefix(&text, ".")) return std::nullopt;
    const auto set = TakeOctetSet(&text);
    if (!set) return std::nullopt;
    pattern.octets_[i] = *set;
  }
  if (!text.empty() || !pattern.octets_[0].test(127)) return std::nullopt;
  return pattern;
}

bool CodePattern::Matches(Code code) const {
  for (std::size_t i = 0; i < octets_.size(); ++i) {
    if (!octets_[i].test(code[i])) return false;
  }
  return true;
}

}  // namespace filter::dnsbl
