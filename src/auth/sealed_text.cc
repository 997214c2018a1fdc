#include "auth/sealed_text.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <openssl/evp.h>

#include "auth/scram_keys.h"
#include "base/check.h"
#include "base/random.h"

namespace auth {
namespace {

constexpr std::size_t kNonceBytes = 12;
constexpr std::size_t kTagBytes = 16;

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

unsigned char* Unsigned(char* bytes) {
  return reinterpret_cast<unsigned char*>(bytes);
}

// Encrypts or decrypts `text` in place. False: the tag does not fit.
bool RunGcm(bool encrypts, ScramHash key, std::string nonce, std::string* text, std::string* tag) {
  const Cipher cipher(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int size = 0;
  CHECK(EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, Unsigned(key.data()), Unsigned(nonce.data()),
                          encrypts) == 1);
  CHECK(EVP_CipherUpdate(cipher.get(), Unsigned(text->data()), &size, Unsigned(text->data()),
                         static_cast<int>(text->size())) == 1);
  if (!encrypts) CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, kTagBytes, tag->data()) == 1);
  if (EVP_CipherFinal_ex(cipher.get(), Unsigned(text->data()), &size) != 1) return false;
  if (encrypts) CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, kTagBytes, tag->data()) == 1);
  return true;
}

ScramHash KeyFor(std::string_view key, std::string_view purpose) {
  return ScramHmac(key, "seal " + std::string(purpose));
}

}  // namespace

std::string Seal(std::string_view key, std::string_view purpose, std::string_view text) {
  std::string nonce(kNonceBytes, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(nonce)));
  std::string encrypted(text);
  std::string tag(kTagBytes, '\0');
  CHECK(RunGcm(true, KeyFor(key, purpose), nonce, &encrypted, &tag));
  return nonce + tag + encrypted;
}

std::optional<std::string> Unseal(std::string_view key, std::string_view purpose, std::string_view sealed) {
  if (sealed.size() < kNonceBytes + kTagBytes) return std::nullopt;
  std::string tag(sealed.substr(kNonceBytes, kTagBytes));
  std::string text(sealed.substr(kNonceBytes + kTagBytes));
  if (!RunGcm(false, KeyFor(key, purpose), std::string(sealed.substr(0, kNonceBytes)), &text, &tag))
    return std::nullopt;
  return text;
}

}  // namespace auth
