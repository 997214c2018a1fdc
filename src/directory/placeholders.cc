#include "directory/placeholders.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"

namespace directory {
namespace {

// The address, its local part or its domain, by the letter that stands for it in a filter.
std::optional<std::string_view> PartOf(std::string_view address, char letter) {
  const std::size_t at = std::min(address.rfind('@'), address.size());
  if (letter == 's') return address;
  if (letter == 'u') return address.substr(0, at);
  if (letter == 'd') return address.substr(std::min(at + 1, address.size()));
  return std::nullopt;
}

std::string EscapeFilterValue(std::string_view value) {
  std::string escaped;
  for (const char c : value) {
    const bool is_special = c == '*' || c == '(' || c == ')' || c == '\\' || c == '\0';
    escaped += is_special ? fmt::format("\\{:02x}", static_cast<unsigned>(c)) : std::string(1, c);
  }
  return escaped;
}

}  // namespace

std::string FillFilter(std::string_view filter, std::string_view address) {
  std::string filled;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    const auto part = filter[at] == '%' && at + 1 < filter.size() ? PartOf(address, filter[at + 1]) : std::nullopt;
    filled += part ? EscapeFilterValue(*part) : std::string(1, filter[at]);
    if (part) ++at;
  }
  return filled;
}

BoundQuery BindQuery(std::string_view query, std::string_view address, Markers markers) {
  constexpr std::array<std::pair<std::string_view, char>, 3> kNames{
      {{":address", 's'}, {":user", 'u'}, {":domain", 'd'}}};
  BoundQuery bound;
  char quote = '\0';
  while (!query.empty()) {
    const auto* const name = std::ranges::find_if(kNames, [query](const auto& one) {
      const std::string_view next = query.substr(std::min(one.first.size(), query.size()), 1);
      return query.starts_with(one.first) && (next.empty() || (!mail::IsAsciiAlnum(next[0]) && next[0] != '_'));
    });
    if (name != kNames.end() && quote == '\0' && !bound.text.ends_with(':')) {
      bound.values.emplace_back(PartOf(address, name->second).value_or(""));
      bound.text += markers == Markers::kNumbered ? fmt::format("${}", bound.values.size()) : "?";
      query.remove_prefix(name->first.size());
      continue;
    }
    const char c = query.front();
    if (quote == '\0' && (c == '\'' || c == '"' || c == '`')) {
      quote = c;
    } else if (c == quote) {
      quote = '\0';
    }
    bound.text += c;
    query.remove_prefix(1);
  }
  return bound;
}

}  // namespace directory
