#include "filter/sender/keys/key_signing.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "base/base64.h"
#include "base/check.h"
#include "mail/header/quoted_string.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr int kNewRsaBits = 2048;  // RFC 8301 §3.2.
constexpr int kSignableRsaBitsMin = 1024;
constexpr std::size_t kTxtStringMax = 255;

// OpenSSL would ask at the terminal.
int NoPassphrase(char*, int, int, void*) {
  return -1;
}

// The public half, as p= has it.
std::string PublicBytes(const EVP_PKEY* key, KeyType type) {
  if (type == KeyType::kEd25519) {
    std::array<unsigned char, 32> raw{};
    std::size_t size = raw.size();
    CHECK(EVP_PKEY_get_raw_public_key(key, raw.data(), &size) == 1 && size == raw.size());
    return {raw.begin(), raw.end()};
  }
  unsigned char* der = nullptr;
  const int size = i2d_PUBKEY(key, &der);
  CHECK(size > 0);
  std::string bytes(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return bytes;
}

const unsigned char* DigestBytes(const Sha256Value& digest) {
  return reinterpret_cast<const unsigned char*>(digest.data());
}

std::string SignWithRsa(EVP_PKEY* key, const Sha256Value& digest) {
  EVP_PKEY_CTX* const context = EVP_PKEY_CTX_new(key, nullptr);
  CHECK(context != nullptr && EVP_PKEY_sign_init(context) == 1);
  CHECK(EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PADDING) == 1);
  CHECK(EVP_PKEY_CTX_set_signature_md(context, Sha256Algorithm()) == 1);
  std::string signature(static_cast<std::size_t>(EVP_PKEY_get_size(key)), '\0');
  std::size_t size = signature.size();
  CHECK(EVP_PKEY_sign(context, reinterpret_cast<unsigned char*>(signature.data()), &size, DigestBytes(digest),
                      digest.size()) == 1);
  EVP_PKEY_CTX_free(context);
  signature.resize(size);
  return signature;
}

std::string SignWithEd25519(EVP_PKEY* key, const Sha256Value& digest) {
  EVP_MD_CTX* const context = EVP_MD_CTX_new();
  CHECK(context != nullptr && EVP_DigestSignInit(context, nullptr, nullptr, nullptr, key) == 1);
  std::string signature(64, '\0');
  std::size_t size = signature.size();
  CHECK(EVP_DigestSign(context, reinterpret_cast<unsigned char*>(signature.data()), &size, DigestBytes(digest),
                       digest.size()) == 1);
  EVP_MD_CTX_free(context);
  return signature;
}

}  // namespace

struct SigningKey::Key {
  EVP_PKEY* evp;
  explicit Key(EVP_PKEY* key) : evp(key) { CHECK(evp != nullptr); }
  ~Key() { EVP_PKEY_free(evp); }
  Key(const Key&) = delete;
  Key& operator=(const Key&) = delete;
};

SigningKey::SigningKey(KeyType type, std::shared_ptr<const Key> key) : type_(type), key_(std::move(key)) {}

SigningKey SigningKey::Make(KeyType type) {
  EVP_PKEY* const key =
      type == KeyType::kRsa ? EVP_RSA_gen(kNewRsaBits) : EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  return {type, std::make_shared<const Key>(key)};
}

Result<SigningKey> SigningKey::FromPem(std::string_view pem) {
  BIO* const text = BIO_new_mem_buf(pem.data(), static_cast<int>(std::min<std::size_t>(pem.size(), 1 << 20)));
  CHECK(text != nullptr);
  EVP_PKEY* const evp = PEM_read_bio_PrivateKey(text, nullptr, NoPassphrase, nullptr);
  BIO_free(text);
  ERR_clear_error();
  if (evp == nullptr) {
    return Error(Errc::kInvalid, "the file holds no private key in PEM form, or one with a passphrase");
  }
  return IfUsable(std::make_shared<const Key>(evp));
}

Result<SigningKey> SigningKey::FromDer(std::string_view der) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  EVP_PKEY* const evp = d2i_AutoPrivateKey(nullptr, &bytes, static_cast<long>(der.size()));
  ERR_clear_error();
  if (evp == nullptr) {
    return Error(Errc::kInvalid, "the file holds no private key, or one that is damaged or has a passphrase");
  }
  return IfUsable(std::make_shared<const Key>(evp));
}

Result<SigningKey> SigningKey::IfUsable(std::shared_ptr<const Key> key) {
  const EVP_PKEY* const evp = key->evp;
  const int id = EVP_PKEY_get_base_id(evp);
  if (id == EVP_PKEY_ED25519) return SigningKey(KeyType::kEd25519, std::move(key));
  if (id != EVP_PKEY_RSA)
    return Error(Errc::kInvalid, "mail is signed with an RSA or Ed25519 key, and this is another");
  if (const int bits = EVP_PKEY_get_bits(evp); bits < kSignableRsaBitsMin) {
    return Error(Errc::kInvalid, fmt::format("the RSA key has {} bits, and nobody takes less than {}; make one of {}",
                                             bits, kSignableRsaBitsMin, kNewRsaBits));
  }
  return SigningKey(KeyType::kRsa, std::move(key));
}

std::string SigningKey::ToPem() const {
  BIO* const memory = BIO_new(BIO_s_secmem());
  CHECK(memory != nullptr);
  CHECK(PEM_write_bio_PrivateKey(memory, key_->evp, nullptr, nullptr, 0, nullptr, nullptr) == 1);
  char* data = nullptr;
  const long size = BIO_get_mem_data(memory, &data);
  std::string pem(data, static_cast<std::size_t>(size));
  BIO_free(memory);
  return pem;
}

std::string SigningKey::RecordText() const {
  return fmt::format("v=DKIM1; k={}; p={}", type_ == KeyType::kRsa ? "rsa" : "ed25519",
                     base::EncodeBase64(PublicBytes(key_->evp, type_)));
}

std::string SigningKey::Sign(const Sha256Value& digest) const {
  return type_ == KeyType::kRsa ? SignWithRsa(key_->evp, digest) : SignWithEd25519(key_->evp, digest);
}

std::vector<std::string_view> TxtStrings(std::string_view text) {
  std::vector<std::string_view> strings;
  do {
    strings.push_back(text.substr(0, kTxtStringMax));
    text.remove_prefix(strings.back().size());
  } while (!text.empty());
  return strings;
}

std::string ZoneText(std::string_view text) {
  std::string zone;
  for (const std::string_view string : TxtStrings(text)) {
    if (!zone.empty()) zone.push_back(' ');
    mail::AppendQuotedString(zone, string);
  }
  return zone;
}

}  // namespace filter::sender
