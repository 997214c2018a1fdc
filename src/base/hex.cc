#include "base/hex.h"

#include "base/format.h"

namespace base {
namespace {

constexpr int DigitValue(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// The byte whose digits `text` begins with; -1: it does not begin with two.
int FirstByte(std::string_view text) {
  const int high = text.size() < 2 ? -1 : DigitValue(text[0]);
  const int low = text.size() < 2 ? -1 : DigitValue(text[1]);
  return high < 0 || low < 0 ? -1 : high * 16 + low;
}

}  // namespace

std::string ToHex(ByteSpan bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  text.reserve(2 * bytes.size());
  for (const std::byte byte : bytes) {
    text.push_back(kDigits[std::to_integer<int>(byte >> 4)]);
    text.push_back(kDigits[std::to_integer<int>(byte & std::byte{15})]);
  }
  return text;
}

bool FromHex(std::string_view text, MutableByteSpan out) {
  if (text.size() != 2 * out.size()) return false;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const int byte = FirstByte(text.substr(2 * i));
    if (byte < 0) return false;
    out[i] = static_cast<std::byte>(byte);
  }
  return true;
}

std::string UnescapeHex(std::string_view text, char mark) {
  std::string plain;
  plain.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const int byte = text[i] == mark ? FirstByte(text.substr(i + 1)) : -1;
    plain.push_back(byte < 0 ? text[i] : static_cast<char>(byte));
    if (byte >= 0) i += 2;
  }
  return plain;
}

std::string PercentEncode(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const bool is_alphanumeric = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (is_alphanumeric || std::string_view("-._~").contains(c)) {
      encoded.push_back(c);
    } else {
      AppendFormat(&encoded, "%{:02X}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    }
  }
  return encoded;
}

}  // namespace base
