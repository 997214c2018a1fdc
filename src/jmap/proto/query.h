// What all /query methods share (RFC 8620 §5.5): the tree of a filter, comparators and the window of results.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "jmap/proto/failure.h"

namespace jmap {

inline constexpr std::size_t kFilterNodesMax = 256;
inline constexpr std::size_t kComparatorsMax = 16;

// Borrows from the JSON that it was parsed from. The default matches everything.
struct Filter {
  enum class Kind : std::uint8_t { kCondition, kAnd, kOr, kNot };  // kNot: none of the operands matches.

  Kind kind = Kind::kAnd;
  const json::object* condition = nullptr;  // Of kCondition. The data type checks its members.
  std::vector<Filter> operands{};
};
// `filter` may be null. Errors: invalidArguments, unsupportedFilter (more than kFilterNodesMax operators and
// conditions).
Outcome<Filter> ParseFilter(const json::value* filter);
// Asks about every condition, so that a wrong one is found whatever the others say. Errors: those of `matches`.
Outcome<bool> Evaluate(const Filter& filter, const std::function<Outcome<bool>(const json::object&)>& matches);

enum class Collation : std::uint8_t { kUnicodeCasemap, kAsciiCasemap, kOctet };
// For "collationAlgorithms".
json::array CollationNames();
// Texts compare under the collation as their keys do byte by byte.
std::string CollationKey(Collation collation, std::string_view text);

struct Comparator {
  std::string property;  // The data type checks it.
  bool is_ascending = true;
  Collation collation = Collation::kUnicodeCasemap;
  std::optional<std::string> keyword{};  // RFC 8621 §4.4.2.
};
// `sort` may be null. Errors: invalidArguments, unsupportedSort (the collation, or more than kComparatorsMax).
Outcome<std::vector<Comparator>> ParseSort(const json::value* sort);

struct Window {
  std::int64_t position = 0;
  std::optional<std::string> anchor{};
  std::int64_t anchor_offset = 0;
  std::uint64_t limit = 0;
  bool is_limit_ours = false;  // The client gave none, or a greater one.
};
// The results from `begin` up to `end`. `begin` may lie past the last result; then `end` equals it.
struct Slice {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};
// `anchor_index` is where the window's anchor is among the results. Errors: anchorNotFound.
Outcome<Slice> PlaceWindow(const Window& window, std::uint64_t total, std::optional<std::uint64_t> anchor_index);

}  // namespace jmap
