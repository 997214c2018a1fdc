// The Request object (RFC 8620 §3.3), and the errors of a whole request (§3.6.1).
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/proto/failure.h"

namespace jmap {

// RFC 7807.
struct Problem {
  unsigned status = 400;
  std::string type = "about:blank";
  std::string detail{};
  std::string limit{};  // The name of the limit, if that is the type.

  json::object ToJson() const;
};
// `name` is "notJSON", "notRequest" or "unknownCapability".
Problem RequestProblem(std::string_view name, std::string detail);
Problem LimitProblem(std::string_view limit, unsigned status = 400);

inline constexpr std::size_t kJsonDepthMax = 64;
// A value takes tens of times more memory than its shortest text.
inline constexpr std::size_t kJsonValuesMax = 200'000;

// I-JSON (RFC 7493): UTF-8 without surrogates or noncharacters, no name twice in an object, and finite numbers.
// Errors: notJSON, limit.
std::expected<json::value, Problem> ParseJson(std::string_view text);
// I-JSON too: whatever a string has that I-JSON forbids becomes U+FFFD.
std::string Serialize(const json::value& value);
// For limits: its strings and names, and for each value what one takes in memory. Escapes aside, its text is shorter.
std::size_t SerializedSize(const json::value& value);
std::size_t SerializedSize(const json::object& object);

struct Invocation {
  std::string name;
  json::object arguments;
  std::string call_id;
};

using CreatedIds = std::map<std::string, std::string, std::less<>>;

struct Request {
  std::vector<std::string> capabilities;  // "using"
  std::vector<Invocation> calls;
  std::optional<CreatedIds> created_ids;
};
// Ignores members that it does not know. Errors: notRequest, limit.
std::expected<Request, Problem> ParseRequest(json::value value, std::size_t calls_max);

}  // namespace jmap
