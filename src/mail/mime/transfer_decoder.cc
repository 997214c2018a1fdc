#include "mail/mime/transfer_decoder.h"

#include <array>
#include <cstddef>

namespace mail {
namespace {

constexpr std::uint8_t kNotBase64 = 0xff;
constexpr auto kValueOfBase64 = [] {
  constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::array<std::uint8_t, 256> values{};
  values.fill(kNotBase64);
  for (std::size_t i = 0; i < kAlphabet.size(); ++i)
    values[static_cast<unsigned char>(kAlphabet[i])] = static_cast<std::uint8_t>(i);
  return values;
}();

}  // namespace

bool IsKnownTransferEncoding(std::string_view name) {
  return name == "7bit" || name == "8bit" || name == "binary" || name == "base64" || name == "quoted-printable";
}

TransferDecoder::TransferDecoder(std::string_view transfer_encoding, AtPadding at_padding)
    : is_base64_(transfer_encoding == "base64"),
      is_quoted_printable_(transfer_encoding == "quoted-printable"),
      at_padding_(at_padding) {}

std::string TransferDecoder::Add(std::string_view encoded) {
  if (is_base64_) return has_stopped_ ? std::string() : AddBase64(encoded);
  return is_quoted_printable_ ? quoted_.Add(encoded) : std::string(encoded);
}

std::string TransferDecoder::AddBase64(std::string_view encoded) {
  std::string bytes((encoded.size() * 3 / 4) + 1, '\0');
  // Locals, which the compiler need not load again after each byte that is stored.
  char* out = bytes.data();
  std::uint32_t bits = bits_;
  std::uint32_t bit_count = bit_count_;
  for (const char c : encoded) {
    if (const std::uint8_t value = kValueOfBase64[static_cast<unsigned char>(c)]; value != kNotBase64) {
      bits = (bits << 6) | value;
      bit_count += 6;
      if (bit_count < 8) continue;
      bit_count -= 8;
      *out++ = static_cast<char>(bits >> bit_count);
    } else if (c == '=') {
      bit_count = 0;
      has_stopped_ = at_padding_ == AtPadding::kStop;
      if (has_stopped_) break;
    }
  }
  bits_ = bits;
  bit_count_ = bit_count;
  bytes.resize(static_cast<std::size_t>(out - bytes.data()));
  return bytes;
}

}  // namespace mail
