// The certificate chains of a server: how a PEM file divides into them, and which one a client gets.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <openssl/x509.h>

#include "base/result.h"
#include "net/certificate_facts.h"
#include "net/tls_context.h"

namespace net {

// A value. Copies share OpenSSL's objects, which nobody changes.
struct CertificateChain {
  std::shared_ptr<X509> leaf;
  std::shared_ptr<STACK_OF(X509)> issuers;
  std::shared_ptr<EVP_PKEY> key{};  // Null: it was not read, or it is missing.
  CertificateFacts facts{};
  std::size_t file_number = 0;  // Where chains come from several files.
};

// At least one chain, without keys. Each server certificate begins a chain, and the authorities after it belong to it.
// One that has none after it gets its issuer from later in the text, so chains may share their intermediates.
// Errors: as of ParseCertificates().
base::Result<std::vector<CertificateChain>> ParseChains(std::string_view pem);
// The same of a file. Blocks, but not on a pipe. Errors: the errno's code, kInvalid.
base::Result<std::vector<CertificateChain>> ReadChains(const std::string& path);
// The same with the keys, which may stand in any order. Only the first chain is sure to have its key. Errors are
// sentences for the operator.
base::Result<std::vector<CertificateChain>> ReadChainsWithKeys(const TlsFiles& files);

// The index of the chain for a client that asks for this name (SNI). Of those that are valid for it, the earliest file
// wins, in it an exact name before a wildcard, and then the order. If none is valid for it, the first chain.
std::size_t ChooseChain(const std::vector<CertificateChain>& chains, std::string_view server_name);

}  // namespace net
