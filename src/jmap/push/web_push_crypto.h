// Message encryption for Web Push (RFC 8291), in the content coding aes128gcm (RFC 8188).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>

#include "base/fields.h"

namespace jmap {

// With its header and its tag, this much fills the 4,096 bytes that every push service takes (RFC 8291 §4).
inline constexpr std::size_t kPushTextBytesMax = 3993;

// Those of a client, as bytes.
struct PushKeys {
  std::string public_key{};  // An uncompressed point of P-256.
  std::string auth_secret{};

  friend bool operator==(const PushKeys&, const PushKeys&) = default;
  friend auto Fields(base::Of<PushKeys> auto& v) { return std::tie(v.public_key, v.auth_secret); }
};

// Also checks that the point lies on the curve (RFC 8291 §7).
bool AreValidPushKeys(const PushKeys& keys);

// The body of a push message. The keys are valid, and `text` has at most kPushTextBytesMax.
std::string EncryptPush(const PushKeys& keys, std::string_view text);

// What the sender makes anew for each message.
struct PushSeed {
  std::string public_key{};
  std::string shared_secret{};  // Of ECDH with the client's key.
  std::string salt{};
};
// The part of EncryptPush() that is not random.
std::string EncryptPushWith(const PushSeed& seed, const PushKeys& keys, std::string_view text);

}  // namespace jmap
