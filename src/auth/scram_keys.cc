#include "auth/scram_keys.h"

#include <span>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "auth/prepared_password.h"
#include "base/base64.h"
#include "base/check.h"
#include "base/random.h"
#include "base/text.h"

namespace auth {
namespace {

constexpr std::string_view kMechanism = "SCRAM-SHA-256$";
constexpr std::size_t kSaltBytesMax = 64;

const unsigned char* Bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

bool ReadHash(std::string_view text, ScramHash& hash) {
  const auto decoded = base::DecodeBase64(text);
  if (!decoded.has_value() || decoded->size() != hash.size()) return false;
  decoded->copy(hash.data(), hash.size());
  return true;
}

}  // namespace

std::string ScramKeys::ToText() const {
  std::string text(kMechanism);
  text += std::to_string(iterations) + ':' + base::EncodeBase64(salt);
  text += '$' + base::EncodeBase64(View(stored_key)) + ':' + base::EncodeBase64(View(server_key));
  return text;
}

std::optional<ScramKeys> ScramKeys::Parse(std::string_view text) {
  if (!base::TakePrefix(&text, kMechanism)) return std::nullopt;
  // If a separator is missing, no text is left for the server key, and ReadHash() refuses that.
  const std::string_view iterations = base::TakeUntil(&text, ':');
  const std::string_view salt = base::TakeUntil(&text, '$');
  const std::string_view stored_key = base::TakeUntil(&text, ':');
  ScramKeys keys;
  keys.iterations = base::ParseNumber<std::uint32_t>(iterations).value_or(0);
  if (keys.iterations == 0 || keys.iterations > kScramIterationsMax) return std::nullopt;
  auto decoded = base::DecodeBase64(salt);
  if (!decoded.has_value() || decoded->empty() || decoded->size() > kSaltBytesMax) return std::nullopt;
  keys.salt = *std::move(decoded);
  if (!ReadHash(stored_key, keys.stored_key) || !ReadHash(text, keys.server_key)) return std::nullopt;
  return keys;
}

ScramKeys DeriveScramKeys(std::string_view password, std::string salt, std::uint32_t iterations) {
  CHECK(iterations > 0 && iterations <= kScramIterationsMax);
  std::string prepared = PreparedPassword(password);
  ScramHash salted{};
  CHECK(::PKCS5_PBKDF2_HMAC(prepared.data(), static_cast<int>(prepared.size()), Bytes(salt),
                            static_cast<int>(salt.size()), static_cast<int>(iterations), ::EVP_sha256(),
                            static_cast<int>(salted.size()), reinterpret_cast<unsigned char*>(salted.data())) == 1);
  ScramKeys keys{.iterations = iterations, .salt = std::move(salt)};
  const ScramHash client_key = ScramHmac(View(salted), "Client Key");
  keys.stored_key = ScramDigest(View(client_key));
  keys.server_key = ScramHmac(View(salted), "Server Key");
  ::OPENSSL_cleanse(prepared.data(), prepared.size());
  ::OPENSSL_cleanse(salted.data(), salted.size());
  return keys;
}

ScramHash ScramHmac(std::string_view key, std::string_view text) {
  ScramHash hash{};
  unsigned int size = 0;
  CHECK(::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()), Bytes(text), text.size(),
               reinterpret_cast<unsigned char*>(hash.data()), &size) != nullptr);
  CHECK(size == hash.size());
  return hash;
}

ScramHash ScramDigest(std::string_view bytes) {
  ScramHash hash{};
  unsigned int size = 0;
  CHECK(::EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(hash.data()), &size, ::EVP_sha256(),
                     nullptr) == 1);
  CHECK(size == hash.size());
  return hash;
}

std::string NewScramSalt() {
  std::string salt(kScramSaltBytes, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(salt)));
  return salt;
}

}  // namespace auth
