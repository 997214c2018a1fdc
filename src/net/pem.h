// Certificates and private keys in PEM (RFC 7468), and the ownership of OpenSSL's objects.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>

#include "base/result.h"

namespace net {

struct OpenSslFree {
  void operator()(BIO* bio) const { BIO_free(bio); }
  void operator()(X509* certificate) const { X509_free(certificate); }
  void operator()(X509_REQ* request) const { X509_REQ_free(request); }
  void operator()(X509_EXTENSION* extension) const { X509_EXTENSION_free(extension); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(PKCS12* pair) const { PKCS12_free(pair); }
  void operator()(PKCS7* list) const { PKCS7_free(list); }
  void operator()(X509_SIG* key) const { X509_SIG_free(key); }
};
template <class T>
using Owned = std::unique_ptr<T, OpenSslFree>;

// Blocks. Errors: those of base::ReadFile.
base::Result<std::string> ReadPemFile(const std::string& path);

// All of that kind, in their order; other text is skipped. Errors: kInvalid, with OpenSSL's reason (there is none, or
// a certificate is damaged).
base::Result<std::vector<Owned<X509>>> ParseCertificates(std::string_view pem);
// A key that is damaged or encrypted is left out.
base::Result<std::vector<Owned<EVP_PKEY>>> ParsePrivateKeys(std::string_view pem);

std::string ToPem(X509* certificate);
std::string ToPem(EVP_PKEY* private_key);
std::string ToPem(X509_REQ* request);

// `value` is in the syntax of x509v3_config(5), and must be valid.
void AddExtension(X509* certificate, int nid, const std::string& value);

}  // namespace net
