// KeyType: the kinds of keys that sign mail.
#pragma once

#include <cstdint>

namespace filter::sender {

enum class KeyType : std::uint8_t {
  kRsa,      // rsa-sha256: every verifier knows it.
  kEd25519,  // ed25519-sha256 (RFC 8463): shorter and quicker, but many verifiers don't know it. Sign with both.
};

}  // namespace filter::sender
