#include "console/totp.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "base/check.h"

namespace console {

std::uint64_t TotpStepOf(base::WallTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::seconds(30));
}

// RFC 4226 §5.3.
std::string TotpCode(std::string_view secret, std::uint64_t step) {
  std::array<unsigned char, 8> counter{};
  for (std::size_t i = 0; i < counter.size(); ++i) counter.at(i) = static_cast<unsigned char>(step >> (56 - 8 * i));
  std::array<unsigned char, SHA_DIGEST_LENGTH> mac{};
  CHECK(HMAC(EVP_sha1(), secret.data(), static_cast<int>(secret.size()), counter.data(), counter.size(), mac.data(),
             nullptr) != nullptr);
  std::uint32_t number = 0;
  for (std::size_t i = 0; i < 4; ++i) number = number << 8 | mac.at((mac.back() & 0xfu) + i);
  return fmt::format("{:06}", (number & 0x7fffffffu) % 1'000'000);
}

std::optional<std::uint64_t> FindTotpStep(std::string_view secret, std::string_view code, base::WallTime now) {
  if (secret.empty()) return std::nullopt;
  const std::uint64_t current = TotpStepOf(now);
  for (const std::uint64_t step : {current, current - 1, current + 1}) {
    const std::string right = TotpCode(secret, step);
    if (code.size() == right.size() && CRYPTO_memcmp(code.data(), right.data(), right.size()) == 0) return step;
  }
  return std::nullopt;
}

std::string EncodeBase32(std::string_view bytes) {
  constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  std::string text;
  std::uint32_t bits = 0;
  unsigned count = 0;
  for (const char byte : bytes) {
    bits = bits << 8 | static_cast<unsigned char>(byte);
    for (count += 8; count >= 5; count -= 5) text += kAlphabet[bits >> (count - 5) & 31u];
  }
  if (count > 0) text += kAlphabet[bits << (5 - count) & 31u];
  return text;
}

}  // namespace console
