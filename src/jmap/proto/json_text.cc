#include "jmap/proto/json_text.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"

namespace jmap {
namespace {

constexpr std::size_t kCharacterBytesMax = 4;
// Boost.JSON 1.81 overflows its buffer for strings by a few bytes, if it resumes within a character or an escape and
// then gets enough input to fill that buffer.
constexpr std::size_t kParserInputBytesMax = BOOST_JSON_STACK_BUFFER_SIZE - kCharacterBytesMax;

std::size_t AsciiPrefixSize(std::string_view text) {
  std::size_t size = 0;
  for (std::uint64_t word = 0; size + sizeof(word) <= text.size(); size += sizeof(word)) {
    std::memcpy(&word, text.data() + size, sizeof(word));
    if ((word & 0x8080808080808080) != 0) break;
  }
  while (size < text.size() && (text[size] & 0x80) == 0) size += 1;
  return size;
}

// The size of the longest start of the text that I-JSON allows in a string (RFC 7493 §2.1).
std::size_t AllowedPrefixSize(std::string_view text) {
  std::size_t size = AsciiPrefixSize(text);
  while (size < text.size()) {
    const base::Utf8Character character = base::DecodeUtf8(text.substr(size));
    const bool is_noncharacter =
        (character.code & 0xfffe) == 0xfffe || (character.code >= 0xfdd0 && character.code <= 0xfdef);
    if (!character.is_valid || is_noncharacter) break;
    size += character.size_bytes;
    size += AsciiPrefixSize(text.substr(size));
  }
  return size;
}

bool IsAllowedText(std::string_view text) {
  return AllowedPrefixSize(text) == text.size();
}

// Also counts the members of all objects.
bool HasOnlyAllowedValues(const json::value& value, std::size_t* members) {
  const auto is_allowed = [members](const json::value& inner) { return HasOnlyAllowedValues(inner, members); };
  if (value.is_string()) return IsAllowedText(value.get_string());
  if (value.is_double()) return std::isfinite(value.get_double());
  if (value.is_array()) return std::ranges::all_of(value.get_array(), is_allowed);
  if (!value.is_object()) return true;
  *members += value.get_object().size();
  return std::ranges::all_of(value.get_object(), [&is_allowed](const json::key_value_pair& member) {
    return IsAllowedText(member.key()) && is_allowed(member.value());
  });
}

Problem TooComplex(std::string_view limit, std::string detail) {
  Problem problem = LimitProblem(limit);
  problem.detail = std::move(detail);
  return problem;
}

std::unexpected<Problem> ProblemOfParser(const json::error_code& error) {
  if (error == json::error::too_deep)
    return std::unexpected(
        TooComplex("maxDepthRequest", fmt::format("The JSON is nested more than {} deep.", kJsonDepthMax)));
  return std::unexpected(RequestProblem("notJSON", fmt::format("The request is not JSON: {}.", error.message())));
}

json::parse_options DepthLimit() {
  json::parse_options options;
  options.max_depth = kJsonDepthMax;
  return options;
}

}  // namespace

JsonParser::JsonParser() : parser_(json::storage_ptr(), DepthLimit()) {}

std::expected<void, Problem> JsonParser::Feed(std::string_view piece) {
  CountPunctuation(piece);
  if (values_ > kJsonValuesMax)
    return std::unexpected(
        TooComplex("maxValuesInRequest", fmt::format("The JSON has more than {} values.", kJsonValuesMax)));
  for (std::size_t at = 0; at < piece.size(); at += kParserInputBytesMax) {
    json::error_code error;
    parser_.write(piece.data() + at, std::min(piece.size() - at, kParserInputBytesMax), error);
    if (error) return ProblemOfParser(error);
  }
  return {};
}

// Boost.JSON neither limits the number of values nor tells when it drops a member whose name comes twice. Both show in
// the punctuation: each member has one colon.
void JsonParser::CountPunctuation(std::string_view piece) {
  for (const char c : piece) {
    if (is_escaped_) {
      is_escaped_ = false;
    } else if (c == '"') {
      is_in_string_ = !is_in_string_;
    } else if (is_in_string_) {
      is_escaped_ = c == '\\';
    } else if (c == ':') {
      members_ += 1;
    } else if (c == ',' || c == '[' || c == '{') {
      values_ += 1;
    }
  }
}

std::expected<json::value, Problem> JsonParser::Finish() {
  json::error_code error;
  parser_.finish(error);
  if (error) return ProblemOfParser(error);
  json::value value = parser_.release();
  std::size_t members = 0;
  if (!HasOnlyAllowedValues(value, &members))
    return std::unexpected(RequestProblem("notJSON", "The request has a noncharacter, or a number that is too large."));
  if (members != members_) return std::unexpected(RequestProblem("notJSON", "An object has two members of one name."));
  return value;
}

std::string JsonWriter::Next() {
  std::string raw = std::exchange(held_back_, {});
  std::array<char, 16u << 10> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): only written.
  while (!done() && raw.size() < kPieceBytes) raw += serializer_.read(buffer.data(), buffer.size());
  if (IsAllowedText(raw)) return raw;
  std::string piece;
  std::string_view rest = raw;
  while (true) {
    const std::size_t allowed = AllowedPrefixSize(rest);
    piece += rest.substr(0, allowed);
    rest.remove_prefix(allowed);
    if (rest.size() < (done() ? 1 : kCharacterBytesMax)) break;
    base::AppendUtf8(0xfffd, &piece);
    rest.remove_prefix(base::DecodeUtf8(rest).size_bytes);
  }
  held_back_ = rest;
  return piece;
}

}  // namespace jmap
