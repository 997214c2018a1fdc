#include "mail/mime/quoted_printable.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <utility>

#include "mail/byte_search.h"

namespace mail {
namespace {

constexpr std::uint8_t kNoDigit = 0xff;
constexpr auto kDigitValues = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(kNoDigit);
  for (std::uint8_t value = 0; value < 16; ++value) {
    values[static_cast<unsigned char>("0123456789ABCDEF"[value])] = value;
    values[static_cast<unsigned char>("0123456789abcdef"[value])] = value;
  }
  return values;
}();

// Copies the bytes before the first '=', and returns how many they are. `out` has room for all of `encoded`. In HTML
// they are few, and two calls of the C library would take longer than the work.
std::size_t CopyLiteral(std::string_view encoded, char* out) {
  std::size_t at = 0;
  for (; at + sizeof(__m128i) <= encoded.size(); at += sizeof(__m128i)) {
    const __m128i bytes = LoadSixteen(encoded.data() + at);
    std::memcpy(out + at, &bytes, sizeof(bytes));
    const auto places = static_cast<std::uint32_t>(_mm_movemask_epi8(IsAnyOf<'='>(bytes)));
    if (places != 0) return at + static_cast<std::size_t>(std::countr_zero(places));
  }
  for (; at < encoded.size() && encoded[at] != '='; ++at) out[at] = encoded[at];
  return at;
}

// Writes what the escape at the front of `encoded` stands for, and returns its size; 0: it is not complete.
std::size_t DecodeEscape(std::string_view encoded, char** out) {
  if (encoded.size() >= 2 && encoded[1] == '\n') return 2;
  if (encoded.size() < 3) return 0;
  const std::uint8_t high = kDigitValues[static_cast<unsigned char>(encoded[1])];
  const std::uint8_t low = kDigitValues[static_cast<unsigned char>(encoded[2])];
  if (high != kNoDigit && low != kNoDigit) {
    *(*out)++ = static_cast<char>(high << 4 | low);
  } else if (encoded[1] != '\r' || encoded[2] != '\n') {
    *out = std::copy_n(encoded.data(), 3, *out);
  }
  return 3;
}

// No line may be longer (RFC 5322 §2.1.1), and the decoder holds no more.
constexpr std::size_t kPaddingBytesMax = 998;

std::string_view WithoutTrailingPadding(std::string_view line) {
  const std::size_t blanks = line.size() - (line.find_last_not_of(" \t") + 1);
  return line.substr(0, line.size() - std::min(blanks, kPaddingBytesMax));
}

// Where the first line with padding ends; else beyond the text.
std::size_t FindEndOfPaddedLine(std::string_view encoded) {
  return 1 + FindFirst(encoded, [](__m128i bytes, __m128i next) {
           return IsAnyOf<' ', '\t'>(bytes) & IsAnyOf<'\r', '\n'>(next);
         });
}

}  // namespace

std::string QuotedPrintableDecoder::Add(std::string_view encoded) {
  std::string joined;
  if (!blanks_.empty()) {
    joined = std::exchange(blanks_, {});
    encoded = joined.append(encoded);
  }
  const std::size_t decided = WithoutTrailingPadding(encoded).size();
  blanks_ = encoded.substr(decided);
  encoded = encoded.substr(0, decided);
  std::size_t end = FindEndOfPaddedLine(encoded);
  if (end > encoded.size()) return Decode(encoded);
  std::string unpadded;
  for (; end <= encoded.size(); end = FindEndOfPaddedLine(encoded)) {
    unpadded += WithoutTrailingPadding(encoded.substr(0, end));
    encoded.remove_prefix(end);
  }
  return Decode(unpadded.append(encoded));
}

std::string QuotedPrintableDecoder::Decode(std::string_view encoded) {
  std::string joined;
  if (!open_.empty()) {
    joined = std::exchange(open_, {});
    encoded = joined.append(encoded);
  }
  std::string decoded;
  decoded.resize_and_overwrite(encoded.size(), [&encoded](char* begin, std::size_t) {
    char* out = begin;
    while (!encoded.empty()) {
      // Text in other scripts is one escape after the other.
      const std::size_t literal = encoded.front() == '=' ? 0 : CopyLiteral(encoded, out);
      out += literal;
      encoded.remove_prefix(literal);
      const std::size_t escape = DecodeEscape(encoded, &out);
      if (escape == 0) break;
      encoded.remove_prefix(escape);
    }
    return static_cast<std::size_t>(out - begin);
  });
  open_ = encoded;
  return decoded;
}

}  // namespace mail
