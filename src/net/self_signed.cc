#include "net/self_signed.h"

#include <memory>
#include <string_view>

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <unistd.h>

#include "base/check.h"
#include "base/random.h"
#include "base/replace_file.h"
#include "net/pem.h"

namespace net {
namespace {

using base::Result;

// The name goes into OpenSSL's extension language, where a comma would begin another entry.
bool IsHostname(std::string_view name) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
  return !name.empty() && name.size() <= 255 && name.find_first_not_of(kLetters) == std::string_view::npos;
}

Owned<X509> Sign(EVP_PKEY* key, const std::string& hostname, std::chrono::days lifetime) {
  Owned<X509> certificate(X509_new());
  CHECK(X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  // Positive and unique, as RFC 5280 §4.1.2.2 asks.
  CHECK(ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate.get()), base::SecureRandom64() >> 1 | 1) == 1);
  // A day back, for clients whose clock is slow.
  constexpr long kDay = 24 * 60 * 60;
  const bool expired = lifetime < std::chrono::days(0);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), kDay * (expired ? lifetime.count() - 1 : -1));
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), kDay * lifetime.count());
  CHECK(X509_set_pubkey(certificate.get(), key) == 1);
  X509_NAME* name = X509_get_subject_name(certificate.get());
  // The common name holds 64 bytes at most; clients look at the subject alternative name.
  const std::string common = hostname.substr(0, 64);
  CHECK(X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(common.c_str()),
                                   -1, -1, 0) == 1);
  CHECK(X509_set_issuer_name(certificate.get(), name) == 1);
  AddExtension(certificate.get(), NID_subject_alt_name, "DNS:" + hostname);
  AddExtension(certificate.get(), NID_basic_constraints, "critical,CA:FALSE");
  CHECK(X509_sign(certificate.get(), key, EVP_sha256()) != 0);
  return certificate;
}

}  // namespace

Result<TlsFiles> MakeSelfSigned(const std::string& dir, const std::string& hostname, std::chrono::days lifetime) {
  if (!IsHostname(hostname)) {
    return base::Error(base::Errc::kInvalid,
                       "cannot make a certificate for \"" + hostname + "\": it is not a host name");
  }
  const Owned<EVP_PKEY> key(EVP_EC_gen("P-256"));
  CHECK(key != nullptr);
  const Owned<X509> certificate = Sign(key.get(), hostname, lifetime);

  const TlsFiles files = SelfSignedFilesIn(dir);
  // The certificate last: a start cut off between the two makes both anew.
  RETURN_IF_ERROR(base::ReplaceFile(files.key, ToPem(key.get())));
  RETURN_IF_ERROR(base::ReplaceFile(files.certificate, ToPem(certificate.get()), {.mode = 0644}));
  return files;
}

TlsFiles SelfSignedFilesIn(const std::string& dir) {
  return {.certificate = dir + "/tls-cert.pem", .key = dir + "/tls-key.pem"};
}

Result<TlsFiles> EnsureSelfSigned(const std::string& dir, const std::string& hostname) {
  const TlsFiles files = SelfSignedFilesIn(dir);
  if (::access(files.certificate.c_str(), F_OK) == 0) return files;
  return MakeSelfSigned(dir, hostname);
}

}  // namespace net
