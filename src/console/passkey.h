// Passkeys and security keys as a second factor (Web Authentication Level 2). Pure functions of hostile bytes.
//
// No attestation is asked for, so a browser registers a key by sending its id and its public key, and nothing here has
// to read CBOR. docs/decisions/0123-second-factor.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"

namespace console {

struct Passkey {
  std::string name{};
  std::string id{};
  std::string public_key{};  // SubjectPublicKeyInfo in DER.
  std::string host{};        // The RP ID: the key works on pages of this host name only.
  std::uint32_t signature_count = 0;
  base::WallTime created{};
  base::WallTime last_used{};  // The epoch: never.

  friend bool operator==(const Passkey&, const Passkey&) = default;
  friend auto Fields(base::Of<Passkey> auto& v) {
    return std::tie(v.name, v.id, v.public_key, v.host, v.signature_count, v.created, v.last_used);
  }
};

// What navigator.credentials.get() gives.
struct Assertion {
  std::string id{};
  std::string client_data{};
  std::string authenticator_data{};
  std::string signature{};
};

struct SignedChallenge {
  std::string challenge;  // The caller checks that it has issued this one.
  std::uint32_t signature_count = 0;
};

// Whether it is a key for ES256, RS256 or EdDSA.
bool IsUsablePublicKey(std::string_view public_key);
// §7.2. Errors: kDenied.
base::Result<SignedChallenge> VerifyAssertion(const Passkey& passkey, const Assertion& assertion);

}  // namespace console
