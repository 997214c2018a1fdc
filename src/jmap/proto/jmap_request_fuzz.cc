// Fuzzes what a JMAP client can send: JSON in pieces, the request, result references, filters, sorts and patches.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "jmap/proto/json_text.h"
#include "jmap/proto/patch.h"
#include "jmap/proto/pointer.h"
#include "jmap/proto/query.h"
#include "jmap/proto/values.h"

namespace {

using namespace jmap;

bool ParsesInPieces(std::string_view text, std::size_t piece_size) {
  JsonParser parser;
  for (; !text.empty(); text.remove_prefix(std::min(piece_size, text.size()))) {
    if (!parser.Feed(text.substr(0, piece_size))) return false;
  }
  return parser.Finish().has_value();
}

void ReadArguments(const json::object& arguments) {
  if (const auto filter = ParseFilter(arguments.if_contains("filter")))
    CHECK(
        Evaluate(*filter, [](const json::object& condition) { return Outcome<bool>(condition.empty()); }).has_value());
  [[maybe_unused]] const auto sort = ParseSort(arguments.if_contains("sort"));
  for (const json::key_value_pair& member : arguments) {
    const json::value& value = member.value();
    if (value.is_object() && ApplyPatches(arguments, value.get_object()))
      CHECK(ParsePatches(value.get_object()).has_value());
    if (const auto date = value.is_string() ? ParseDate(value.get_string()) : std::nullopt)
      CHECK(ParseDate(FormatDate(*date)).has_value());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  // Whatever bytes a mail has, a response is I-JSON.
  CHECK(ParseJson(Serialize(json::value(text))).has_value());
  auto value = ParseJson(text);
  if (!value) return 0;
  CHECK(ParsesInPieces(text, size % 7 + 1));
  auto request = ParseRequest(*std::move(value), 64);
  if (!request) return 0;
  // As if each call were Core/echo.
  constexpr std::size_t kBudget = 100'000;
  std::size_t bytes_left = kBudget;
  std::vector<Invocation> responses;
  for (Invocation& call : request->calls) {
    const std::size_t sent = SerializedSize(call.arguments);
    auto arguments = ResolveReferences(std::move(call.arguments), responses, &bytes_left);
    if (!arguments) continue;
    CHECK(SerializedSize(*arguments) <= sent + kBudget);
    ReadArguments(*arguments);
    responses.push_back({call.name, *std::move(arguments), call.call_id});
  }
  return 0;
}
