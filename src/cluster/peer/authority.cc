#include "cluster/peer/authority.h"

#include <array>
#include <string_view>

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include "base/check.h"
#include "base/hex.h"
#include "base/random.h"
#include "cluster/peer/pem.h"
#include "net/pem.h"

namespace cluster::peer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr char kCurve[] = "P-256";
constexpr int kKeyBits = 256;

Key NewKey() {
  Key key(EVP_EC_gen(kCurve), EVP_PKEY_free);
  CHECK(key != nullptr);
  return key;
}

void SetName(X509_NAME* name, const std::string& common) {
  CHECK(X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(common.c_str()),
                                   -1, -1, 0) == 1);
}

Certificate NewCertificate(const std::string& common, EVP_PKEY* key) {
  Certificate certificate(X509_new(), X509_free);
  CHECK(X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  // Positive, as RFC 5280 §4.1.2.2 asks.
  CHECK(ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate.get()), base::SecureRandom64() >> 1 | 1) == 1);
  CHECK(ASN1_TIME_set(X509_getm_notBefore(certificate.get()), 0) != nullptr);
  // "No end", RFC 5280 §4.1.2.5.
  CHECK(ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate.get()), "99991231235959Z") == 1);
  SetName(X509_get_subject_name(certificate.get()), common);
  CHECK(X509_set_pubkey(certificate.get(), key) == 1);
  return certificate;
}

Error NotPem(const char* what) {
  ERR_clear_error();
  return {Errc::kInvalid, std::string("this is no ") + what + " in PEM"};
}

}  // namespace

KeyRequest MakeKeyRequest() {
  const Key key = NewKey();
  const CertificateRequest request(X509_REQ_new(), X509_REQ_free);
  CHECK(X509_REQ_set_pubkey(request.get(), key.get()) == 1);
  CHECK(X509_REQ_sign(request.get(), key.get(), EVP_sha256()) != 0);
  return {.key = net::ToPem(key.get()), .request = net::ToPem(request.get())};
}

Authority Authority::Make(std::uint64_t cluster) {
  const Key key = NewKey();
  std::array<std::byte, sizeof cluster> number{};
  base::StoreLe(number.data(), cluster);
  const Certificate certificate = NewCertificate("posthorn cluster " + base::ToHex(number), key.get());
  CHECK(X509_set_issuer_name(certificate.get(), X509_get_subject_name(certificate.get())) == 1);
  net::AddExtension(certificate.get(), NID_basic_constraints, "critical,CA:TRUE");
  net::AddExtension(certificate.get(), NID_key_usage, "critical,keyCertSign");
  CHECK(X509_sign(certificate.get(), key.get(), EVP_sha256()) != 0);
  return {net::ToPem(certificate.get()), net::ToPem(key.get())};
}

Result<Authority> Authority::Load(std::string certificate, std::string key) {
  const Certificate own = ReadCertificate(certificate);
  const Key secret = ReadKey(key);
  if (own == nullptr || secret == nullptr) return NotPem("certificate authority");
  if (X509_check_private_key(own.get(), secret.get()) != 1) {
    ERR_clear_error();
    return Error(Errc::kInvalid, "the key of the cluster's authority belongs to another certificate");
  }
  return Authority(std::move(certificate), std::move(key));
}

Result<std::string> Authority::Certify(const std::string& request_text, raft::NodeId node) const {
  const CertificateRequest request = ReadRequest(request_text);
  if (request == nullptr) return NotPem("request for a certificate");
  EVP_PKEY* const key = X509_REQ_get0_pubkey(request.get());
  const bool is_usable = key != nullptr && EVP_PKEY_get_base_id(key) == EVP_PKEY_EC &&
                         EVP_PKEY_get_bits(key) == kKeyBits && X509_REQ_verify(request.get(), key) == 1;
  ERR_clear_error();
  if (!is_usable) return Error(Errc::kInvalid, "the request for a certificate has no P-256 key that signed it");
  const Certificate own = ReadCertificate(certificate_);
  const Key secret = ReadKey(key_);
  CHECK(own != nullptr && secret != nullptr);
  const Certificate certificate = NewCertificate("node " + std::to_string(node.value()), key);
  CHECK(X509_set_issuer_name(certificate.get(), X509_get_subject_name(own.get())) == 1);
  net::AddExtension(certificate.get(), NID_basic_constraints, "critical,CA:FALSE");
  CHECK(X509_sign(certificate.get(), secret.get(), EVP_sha256()) != 0);
  return net::ToPem(certificate.get());
}

Result<std::string> Fingerprint(const std::string& text) {
  const Certificate certificate = ReadCertificate(text);
  if (certificate == nullptr) return NotPem("certificate");
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int size = 0;
  CHECK(X509_digest(certificate.get(), EVP_sha256(), digest.data(), &size) == 1);
  return std::string(reinterpret_cast<const char*>(digest.data()), size);
}

}  // namespace cluster::peer
