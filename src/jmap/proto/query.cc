#include "jmap/proto/query.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "jmap/proto/object_reader.h"
#include "mail/text/collation.h"

namespace jmap {
namespace {

// By Collation.
constexpr std::array<std::string_view, 3> kCollationNames{"i;unicode-casemap", "i;ascii-casemap", "i;octet"};

Outcome<Filter> ParseFilterNode(const json::value& node, std::size_t* count) {
  if (++*count > kFilterNodesMax) return Failure("unsupportedFilter", "the filter has too many conditions");
  if (!node.is_object()) return InvalidArguments("a filter must be an object");
  const json::object& object = node.get_object();
  if (!object.contains("operator")) return Filter{.kind = Filter::Kind::kCondition, .condition = &object};
  ObjectReader reader(&object);
  const std::optional<std::string> name = reader.String("operator");
  if (name != "AND" && name != "OR" && name != "NOT") reader.Reject("operator", "must be AND, OR or NOT");
  reader.Require("conditions");
  const json::array* const operands = reader.Array("conditions");
  RETURN_IF_ERROR(reader.Finish());
  Filter filter;
  if (name != "AND") filter.kind = name == "OR" ? Filter::Kind::kOr : Filter::Kind::kNot;
  for (const json::value& operand : *operands) {
    ASSIGN_OR_RETURN(filter.operands.emplace_back(), ParseFilterNode(operand, count));
  }
  return filter;
}

// Other members are ignored, because RFC 8620 §5.5 lets a comparator have more.
Outcome<Comparator> ParseComparator(const json::value& value) {
  if (!value.is_object()) return InvalidArguments("a comparator must be an object");
  ObjectReader reader(&value.get_object());
  reader.Require("property");
  Comparator comparator{.property = reader.String("property").value_or(""),
                        .is_ascending = reader.Bool("isAscending").value_or(true),
                        .keyword = reader.String("keyword")};
  const std::optional<std::string> collation = reader.String("collation");
  for (const json::key_value_pair& member : value.get_object()) reader.Value(member.key());
  RETURN_IF_ERROR(reader.Finish());
  if (!collation) return comparator;
  const auto* const known = std::ranges::find(kCollationNames, *collation);
  if (known == kCollationNames.end()) return Failure("unsupportedSort", "the collation is not supported");
  comparator.collation = static_cast<Collation>(known - kCollationNames.begin());
  return comparator;
}

}  // namespace

Outcome<Filter> ParseFilter(const json::value* filter) {
  if (filter == nullptr || filter->is_null()) return Filter();
  std::size_t count = 0;
  return ParseFilterNode(*filter, &count);
}

Outcome<bool> Evaluate(const Filter& filter, const std::function<Outcome<bool>(const json::object&)>& matches) {
  if (filter.kind == Filter::Kind::kCondition) return matches(*filter.condition);
  std::size_t matching = 0;
  for (const Filter& operand : filter.operands) {
    ASSIGN_OR_RETURN(const bool is_match, Evaluate(operand, matches));
    if (is_match) matching += 1;
  }
  if (filter.kind == Filter::Kind::kAnd) return matching == filter.operands.size();
  return (matching > 0) == (filter.kind == Filter::Kind::kOr);
}

json::array CollationNames() {
  return json::array(kCollationNames.begin(), kCollationNames.end());
}

std::string CollationKey(Collation collation, std::string_view text) {
  if (collation == Collation::kUnicodeCasemap) return mail::CollationKey(text);
  std::string key(text);
  if (collation == Collation::kOctet) return key;
  // RFC 4790 §9.2: to upper case, which sorts "_" after the letters.
  for (char& c : key) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return key;
}

Outcome<std::vector<Comparator>> ParseSort(const json::value* sort) {
  std::vector<Comparator> comparators;
  if (sort == nullptr || sort->is_null()) return comparators;
  if (!sort->is_array()) return InvalidArguments("sort must be an array");
  if (sort->get_array().size() > kComparatorsMax) return Failure("unsupportedSort", "there are too many comparators");
  for (const json::value& item : sort->get_array()) {
    ASSIGN_OR_RETURN(comparators.emplace_back(), ParseComparator(item));
  }
  return comparators;
}

Outcome<Slice> PlaceWindow(const Window& window, std::uint64_t total, std::optional<std::uint64_t> anchor_index) {
  std::int64_t first = window.position;
  if (window.anchor) {
    if (!anchor_index) return Failure("anchorNotFound");
    first = static_cast<std::int64_t>(*anchor_index) + window.anchor_offset;
  } else if (first < 0) {
    first += static_cast<std::int64_t>(total);
  }
  const auto begin = static_cast<std::uint64_t>(std::clamp<std::int64_t>(first, 0, kIntMax));
  return Slice{begin, begin + std::min(window.limit, total - std::min(begin, total))};
}

}  // namespace jmap
