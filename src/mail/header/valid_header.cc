#include "mail/header/valid_header.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/lexer.h"
#include "mail/header/parameters.h"
#include "mail/header/valid_field.h"

namespace mail {
namespace {

enum class SingleValue : std::uint8_t { kDate, kMessageId, kAddresses, kNotEmpty, kAny };

// A field that a header may have only once (RFC 5322 §3.6).
struct SingleField {
  std::string_view name;
  SingleValue value;
};
constexpr std::array<SingleField, 9> kSingleFields = {{{"Date", SingleValue::kDate},
                                                       {"Message-ID", SingleValue::kMessageId},
                                                       {"To", SingleValue::kAddresses},
                                                       {"Cc", SingleValue::kAddresses},
                                                       {"Reply-To", SingleValue::kAddresses},
                                                       {"Sender", SingleValue::kNotEmpty},
                                                       {"In-Reply-To", SingleValue::kNotEmpty},
                                                       {"References", SingleValue::kNotEmpty},
                                                       {"Subject", SingleValue::kAny}}};
using SingleFieldsSeen = std::array<bool, kSingleFields.size()>;

// Returns the index in kSingleFields, or its size for any other field.
std::size_t IndexOfSingleField(std::string_view name);
bool IsUsableValue(SingleValue value, std::string_view body);
bool HasValidFields(std::string_view fields, bool allows_utf8);
// Returns the fields with at most one of each of kSingleFields, and that one usable.
std::string WithSingleFields(std::string_view fields, const HeaderRepair& repair);
// Returns the field with its id in angle brackets if it is a Message-ID that lacks only these, and else as it is.
std::string WithBracketedId(const HeaderField& field);
// Returns one field with the addresses of all fields of that name, or nullopt if they would not read the same in it.
std::optional<std::string> JoinAddressFields(std::string_view fields, std::string_view name);

}  // namespace

std::optional<std::string> RepairHeader(std::string_view fields, const HeaderRepair& repair) {
  if (HasValidFields(fields, repair.allows_utf8)) return std::nullopt;
  if (FindHeader(fields, "ARC-Message-Signature") || FindHeader(fields, "DomainKey-Signature")) return std::nullopt;
  const ParameterizedValue type =
      ParseParameterized(FindHeader(fields, "Content-Type").value_or(""), MimeLimits().parameters_max);
  const std::string_view charset = ValueOfParameter(type.parameters, "charset");
  const std::string single = WithSingleFields(fields, repair);
  std::string repaired;
  HeaderReader reader(single);
  while (const auto field = reader.Next()) {
    const bool is_valid = HasValidBytes(field->raw, repair.allows_utf8);
    repaired += is_valid ? std::string(field->raw) : RewriteField(*field, charset).value_or(std::string(field->raw));
  }
  return repaired == fields ? std::nullopt : std::optional(std::move(repaired));
}

namespace {

std::size_t IndexOfSingleField(std::string_view name) {
  const auto is_named = [name](const SingleField& single) { return EqualsIgnoreCase(name, single.name); };
  return static_cast<std::size_t>(std::ranges::find_if(kSingleFields, is_named) - kSingleFields.begin());
}

bool IsUsableValue(SingleValue value, std::string_view body) {
  if (value == SingleValue::kDate) return ParseDate(body).has_value();
  if (value != SingleValue::kMessageId) return value == SingleValue::kAny || !Trim(body).empty();
  // Any id in angle brackets is kept, even without a domain: the author's program finds replies and bounces by it.
  Lexer lexer(body);
  lexer.SkipSpace();
  if (!lexer.Accept('<')) return false;
  lexer.SkipSpace();
  return lexer.Peek() != '>' && body.substr(lexer.position()).contains('>');
}

bool HasValidFields(std::string_view fields, bool allows_utf8) {
  SingleFieldsSeen seen{};
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    const std::size_t index = IndexOfSingleField(field->name);
    if (index == kSingleFields.size()) continue;
    if (std::exchange(seen[index], true) || !IsUsableValue(kSingleFields[index].value, field->body)) return false;
  }
  return HasValidBytes(fields, allows_utf8);
}

std::string WithSingleFields(std::string_view fields, const HeaderRepair& repair) {
  SingleFieldsSeen seen{};
  SingleFieldsSeen is_joined{};
  std::string single;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    const std::size_t index = IndexOfSingleField(field->name);
    if (index == kSingleFields.size()) {
      single += field->raw;
      continue;
    }
    const SingleValue value = kSingleFields[index].value;
    const std::string raw = value == SingleValue::kMessageId ? WithBracketedId(*field) : std::string(field->raw);
    const bool is_usable = IsUsableValue(value, HeaderReader(raw).Next()->body);
    if (is_joined[index] || (!is_usable && Trim(field->body).empty())) continue;
    const bool is_first = is_usable && !std::exchange(seen[index], true);
    if (value == SingleValue::kAddresses) {
      const auto joined = is_first ? JoinAddressFields(fields, field->name) : std::nullopt;
      is_joined[index] = joined.has_value();
      single += joined.value_or(raw);
    } else {
      single += is_first ? raw : fmt::format("X-Original-{}", field->raw);
    }
  }
  if (!seen[IndexOfSingleField("Message-ID")]) single.insert(0, fmt::format("Message-ID: {}\r\n", repair.message_id));
  if (!seen[IndexOfSingleField("Date")]) single.insert(0, fmt::format("Date: {}\r\n", repair.date));
  return single;
}

std::string WithBracketedId(const HeaderField& field) {
  const std::string_view id = Trim(field.body);
  const bool is_bare = std::ranges::count(id, '@') == 1 && !id.starts_with('@') && !id.ends_with('@') &&
                       std::ranges::all_of(id, [](char c) { return IsAtext(c) || c == '.' || c == '@'; });
  return is_bare ? fmt::format("{}: <{}>\r\n", field.name, id) : std::string(field.raw);
}

std::optional<std::string> JoinAddressFields(std::string_view fields, std::string_view name) {
  std::vector<std::string_view> bodies = FindHeaders(fields, name);
  std::erase_if(bodies, [](std::string_view body) { return Trim(body).empty(); });
  if (bodies.size() < 2) return std::nullopt;
  std::string joined;
  std::vector<std::string> addresses;
  for (const std::string_view body : bodies) {
    joined.append(joined.empty() ? " " : ",\r\n ").append(Trim(body));
    std::ranges::move(ComparableAddresses(body), std::back_inserter(addresses));
  }
  if (ComparableAddresses(joined) != addresses) return std::nullopt;
  return fmt::format("{}:{}\r\n", name, joined);
}

}  // namespace
}  // namespace mail
