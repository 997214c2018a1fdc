#include "filter/sender/keys/key_verifying.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/rsa.h>

#include "base/check.h"
#include "filter/sender/keys/key_rsa_numbers.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// RFC 8301 §3.2 asks verifiers for keys up to this size; the work grows with its square.
constexpr int kRsaBitsMax = 4096;
// Of the public exponent, nearly always 65,537: the work grows with it, and a stranger chose it.
constexpr int kExponentBitsMax = 33;

const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// As OpenSSL takes numbers: the lowest byte first.
OSSL_PARAM NumberParam(const char* name, std::string* number) {
  std::ranges::reverse(*number);
  return OSSL_PARAM_construct_BN(name, reinterpret_cast<unsigned char*>(number->data()), number->size());
}

EVP_PKEY* MakeRsa(const RsaNumbers& numbers) {
  std::string modulus(numbers.modulus);
  std::string exponent(numbers.exponent);
  std::array<OSSL_PARAM, 3> params = {NumberParam(OSSL_PKEY_PARAM_RSA_N, &modulus),
                                      NumberParam(OSSL_PKEY_PARAM_RSA_E, &exponent), OSSL_PARAM_construct_end()};
  EVP_PKEY_CTX* const context = EVP_PKEY_CTX_new_from_name(nullptr, "RSA", nullptr);
  CHECK(context != nullptr && EVP_PKEY_fromdata_init(context) == 1);
  EVP_PKEY* key = nullptr;
  if (EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, params.data()) != 1) key = nullptr;
  EVP_PKEY_CTX_free(context);
  return key;
}

}  // namespace

struct VerifyingKey::Key {
  KeyType type = KeyType::kRsa;
  EVP_PKEY* evp = nullptr;
  EVP_PKEY_CTX* rsa = nullptr;  // Ready to verify; stays so after each use.
  EVP_MD_CTX* ed25519 = nullptr;

  Key() = default;
  ~Key() {
    EVP_MD_CTX_free(ed25519);
    EVP_PKEY_CTX_free(rsa);
    EVP_PKEY_free(evp);
  }
  Key(const Key&) = delete;
  Key& operator=(const Key&) = delete;

  Result<> ReadRsa(std::string_view bytes) {
    const auto numbers = RsaNumbers::Parse(bytes);
    if (!numbers.has_value()) return Error(Errc::kInvalid, "the key in the record is no RSA key");
    if (BitsOf(numbers->modulus) > kRsaBitsMax || BitsOf(numbers->exponent) > kExponentBitsMax) {
      return Error(Errc::kUnsupported, "the key is too large");
    }
    evp = MakeRsa(*numbers);
    rsa = evp == nullptr ? nullptr : EVP_PKEY_CTX_new(evp, nullptr);
    if (rsa != nullptr && EVP_PKEY_verify_init(rsa) == 1 && EVP_PKEY_CTX_set_rsa_padding(rsa, RSA_PKCS1_PADDING) == 1 &&
        EVP_PKEY_CTX_set_signature_md(rsa, Sha256Algorithm()) == 1) {
      return {};
    }
    return Error(Errc::kInvalid, "OpenSSL does not take the RSA key in the record");
  }
  Result<> ReadEd25519(std::string_view bytes) {
    evp = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, Unsigned(bytes), bytes.size());
    ed25519 = EVP_MD_CTX_new();
    CHECK(ed25519 != nullptr);
    if (evp != nullptr) return {};
    return Error(Errc::kInvalid, "the key in the record is no Ed25519 key");
  }
};

VerifyingKey::VerifyingKey(std::unique_ptr<Key> key) : key_(std::move(key)) {}
VerifyingKey::~VerifyingKey() = default;
VerifyingKey::VerifyingKey(VerifyingKey&&) noexcept = default;
VerifyingKey& VerifyingKey::operator=(VerifyingKey&&) noexcept = default;

Result<VerifyingKey> VerifyingKey::Make(KeyType type, std::string_view bytes) {
  auto key = std::make_unique<Key>();
  key->type = type;
  const Result<> read = type == KeyType::kRsa ? key->ReadRsa(bytes) : key->ReadEd25519(bytes);
  ERR_clear_error();
  RETURN_IF_ERROR(read);
  return VerifyingKey(std::move(key));
}

KeyType VerifyingKey::type() const {
  return key_->type;
}

int VerifyingKey::bits() const {
  return EVP_PKEY_get_bits(key_->evp);
}

bool VerifyingKey::Verify(const Sha256Value& digest, std::string_view signature) {
  const unsigned char* const bytes = Unsigned({digest.data(), digest.size()});
  int outcome = 0;
  if (key_->type == KeyType::kRsa) {
    outcome = EVP_PKEY_verify(key_->rsa, Unsigned(signature), signature.size(), bytes, digest.size());
  } else if (EVP_DigestVerifyInit(key_->ed25519, nullptr, nullptr, nullptr, key_->evp) == 1) {
    outcome = EVP_DigestVerify(key_->ed25519, Unsigned(signature), signature.size(), bytes, digest.size());
  }
  // What stays in OpenSSL's queue would look like an error of the next TLS session.
  if (outcome != 1) ERR_clear_error();
  return outcome == 1;
}

}  // namespace filter::sender
