#include "jmap/push/web_push_crypto.h"

#include <memory>
#include <span>

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/hmac.h>

#include "base/check.h"
#include "base/random.h"
#include "net/pem.h"

namespace jmap {
namespace {

using namespace std::string_literals;

constexpr std::size_t kPointBytes = 65;
constexpr std::size_t kSha256Bytes = 32;  // Also of a shared secret.
constexpr std::size_t kAuthSecretBytes = 16;
constexpr std::size_t kPushSaltBytes = 16;
constexpr int kGcmTagBytes = 16;
constexpr std::string_view kRecordSize4096("\0\0\x10\0", 4);

const unsigned char* BytesIn(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* BytesOut(std::string* text) {
  return reinterpret_cast<unsigned char*>(text->data());
}

// Null: it is no point of the curve.
net::Owned<EVP_PKEY> ParsePoint(std::string_view point) {
  if (point.size() != kPointBytes || point.front() != POINT_CONVERSION_UNCOMPRESSED) return nullptr;
  net::Owned<EVP_PKEY> key(EVP_PKEY_new());
  const std::unique_ptr<EVP_PKEY_CTX, void (*)(EVP_PKEY_CTX*)> context(
      EVP_PKEY_CTX_new_from_name(nullptr, "EC", nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY* curve = key.get();
  CHECK(EVP_PKEY_paramgen_init(context.get()) == 1 && EVP_PKEY_CTX_set_group_name(context.get(), "P-256") == 1 &&
        EVP_PKEY_paramgen(context.get(), &curve) == 1);
  if (EVP_PKEY_set1_encoded_public_key(key.get(), BytesIn(point), point.size()) == 1) return key;
  ERR_clear_error();
  return nullptr;
}

PushSeed NewPushSeed(const PushKeys& keys) {
  PushSeed seed{std::string(kPointBytes, '\0'), std::string(kSha256Bytes, '\0'), std::string(kPushSaltBytes, '\0')};
  base::SecureRandom(std::as_writable_bytes(std::span(seed.salt)));
  const net::Owned<EVP_PKEY> own(EVP_EC_gen("P-256"));
  std::size_t size = 0;
  CHECK(EVP_PKEY_get_octet_string_param(own.get(), OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, BytesOut(&seed.public_key),
                                        kPointBytes, &size) == 1);
  const std::unique_ptr<EVP_PKEY_CTX, void (*)(EVP_PKEY_CTX*)> context(EVP_PKEY_CTX_new(own.get(), nullptr),
                                                                       EVP_PKEY_CTX_free);
  size = seed.shared_secret.size();
  CHECK(EVP_PKEY_derive_init(context.get()) == 1 &&
        EVP_PKEY_derive_set_peer(context.get(), ParsePoint(keys.public_key).get()) == 1 &&
        EVP_PKEY_derive(context.get(), BytesOut(&seed.shared_secret), &size) == 1);
  return seed;
}

std::string HmacSha256(std::string_view key, std::string_view text) {
  std::string mac(kSha256Bytes, '\0');
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), BytesIn(text), text.size(), BytesOut(&mac),
             nullptr) != nullptr);
  return mac;
}

// The first 32 bytes of HKDF (RFC 5869).
std::string DeriveKey(std::string_view salt, std::string_view secret, const std::string& info) {
  return HmacSha256(HmacSha256(salt, secret), info + '\x01');
}

// With AES-128-GCM, which takes the first 16 bytes of the key and the first 12 of the nonce.
std::string SealRecord(std::string_view key, std::string_view nonce, std::string_view text) {
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  std::string sealed(text.size(), '\0');
  std::string tag(kGcmTagBytes, '\0');
  int size = 0;
  CHECK(EVP_EncryptInit_ex(context.get(), EVP_aes_128_gcm(), nullptr, BytesIn(key), BytesIn(nonce)) == 1 &&
        EVP_EncryptUpdate(context.get(), BytesOut(&sealed), &size, BytesIn(text), static_cast<int>(text.size())) == 1 &&
        EVP_EncryptFinal_ex(context.get(), BytesOut(&tag), &size) == 1 &&
        EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, kGcmTagBytes, tag.data()) == 1);
  return sealed + tag;
}

}  // namespace

bool AreValidPushKeys(const PushKeys& keys) {
  return keys.auth_secret.size() == kAuthSecretBytes && ParsePoint(keys.public_key) != nullptr;
}

std::string EncryptPush(const PushKeys& keys, std::string_view text) {
  return EncryptPushWith(NewPushSeed(keys), keys, text);
}

// RFC 8291 §3.4.
std::string EncryptPushWith(const PushSeed& seed, const PushKeys& keys, std::string_view text) {
  CHECK(text.size() <= kPushTextBytesMax);
  const std::string secret =
      DeriveKey(keys.auth_secret, seed.shared_secret, "WebPush: info\0"s + keys.public_key + seed.public_key);
  const std::string header =
      seed.salt + std::string(kRecordSize4096) + static_cast<char>(seed.public_key.size()) + seed.public_key;
  // The byte 2 ends the last record.
  return header + SealRecord(DeriveKey(seed.salt, secret, "Content-Encoding: aes128gcm\0"s),
                             DeriveKey(seed.salt, secret, "Content-Encoding: nonce\0"s), std::string(text) + '\x02');
}

}  // namespace jmap
