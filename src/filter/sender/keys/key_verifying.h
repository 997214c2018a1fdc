// VerifyingKey: a public key from the DNS, ready to verify with.
#pragma once

#include <memory>
#include <string_view>

#include "base/result.h"
#include "filter/sender/dkim/signature_digest.h"
#include "filter/sender/keys/key_type.h"

namespace filter::sender {

// Thread: one at a time; it keeps OpenSSL's context, which costs as much to make as half a verification.
class VerifyingKey {
 public:
  // `bytes` are those of p= (RFC 6376 §3.6.1, RFC 8463 §4). Errors: kInvalid (no such key), kUnsupported (a size that
  // would cost too much to check).
  static base::Result<VerifyingKey> Make(KeyType type, std::string_view bytes);
  ~VerifyingKey();
  VerifyingKey(VerifyingKey&&) noexcept;
  VerifyingKey& operator=(VerifyingKey&&) noexcept;

  KeyType type() const;
  // Of the modulus; 256 with Ed25519.
  int bits() const;
  bool Verify(const Sha256Value& digest, std::string_view signature);

 private:
  struct Key;
  explicit VerifyingKey(std::unique_ptr<Key> key);
  std::unique_ptr<Key> key_;
};

}  // namespace filter::sender
