// Time-based one-time passwords (RFC 6238) with the parameters that all authenticator apps support: HMAC-SHA-1, six
// digits and steps of 30 seconds. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"

namespace console {

inline constexpr std::size_t kTotpSecretBytes = 20;

std::uint64_t TotpStepOf(base::WallTime time);
std::string TotpCode(std::string_view secret, std::uint64_t step);
// The step whose code this is: the current one, or the one before or after it (§5.2).
std::optional<std::uint64_t> FindTotpStep(std::string_view secret, std::string_view code, base::WallTime now);
// As authenticator apps take a secret: base32 (RFC 4648 §6) without padding.
std::string EncodeBase32(std::string_view bytes);

}  // namespace console
