#include "net/pem.h"

#include <algorithm>
#include <array>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "base/check.h"
#include "base/read_file.h"
#include "net/tls_context.h"

namespace net {
namespace {

constexpr std::size_t kPemFileBytesMax = 8u << 20;  // A chain has some KiB.

// OpenSSL would ask for it on the terminal.
int NoPassphrase(char*, int, int, void*) {
  return 0;
}

Owned<BIO> PemReader(std::string_view pem) {
  ERR_clear_error();
  return Owned<BIO>(BIO_new_mem_buf(pem.empty() ? "" : pem.data(), static_cast<int>(pem.size())));
}

std::string WrittenTo(BIO* memory) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(memory, &data);
  return {data, static_cast<std::size_t>(size)};
}

// Removes the text up to the end of the first private key, or all of it if there is none, and returns it.
std::string_view TakeUpToEndOfKey(std::string_view* pem) {
  constexpr std::string_view kLabelEnd = "PRIVATE KEY-----";
  const std::size_t end_line = pem->find("-----END", pem->find(kLabelEnd));
  const std::string_view piece = pem->substr(0, std::min(pem->find('\n', end_line), pem->size() - 1) + 1);
  pem->remove_prefix(piece.size());
  return piece;
}

}  // namespace

base::Result<std::string> ReadPemFile(const std::string& path) {
  return base::ReadFile(path, {.bytes_max = kPemFileBytesMax, .pipes = base::Pipes::kIfOpen});
}

base::Result<std::vector<Owned<X509>>> ParseCertificates(std::string_view pem) {
  std::vector<Owned<X509>> certificates;
  const Owned<BIO> reader = PemReader(pem);
  while (X509* const one = PEM_read_bio_X509_AUX(reader.get(), nullptr, NoPassphrase, nullptr)) {
    certificates.emplace_back(one);
  }
  const bool is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  std::string reason = TlsErrorText();
  if (certificates.empty() || !is_at_end) return base::Error(base::Errc::kInvalid, std::move(reason));
  return certificates;
}

// One key at a time, because OpenSSL's decoder does not say where it stops reading.
base::Result<std::vector<Owned<EVP_PKEY>>> ParsePrivateKeys(std::string_view pem) {
  std::vector<Owned<EVP_PKEY>> keys;
  std::string reason = "it is empty";
  while (!pem.empty()) {
    const Owned<BIO> reader = PemReader(TakeUpToEndOfKey(&pem));
    Owned<EVP_PKEY> key(PEM_read_bio_PrivateKey(reader.get(), nullptr, NoPassphrase, nullptr));
    reason = TlsErrorText();
    if (key != nullptr) keys.push_back(std::move(key));
  }
  if (keys.empty()) return base::Error(base::Errc::kInvalid, std::move(reason));
  return keys;
}

std::string ToPem(X509* certificate) {
  const Owned<BIO> memory(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_X509(memory.get(), certificate) == 1);
  return WrittenTo(memory.get());
}

std::string ToPem(EVP_PKEY* private_key) {
  const Owned<BIO> memory(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_PrivateKey(memory.get(), private_key, nullptr, nullptr, 0, nullptr, nullptr) == 1);
  return WrittenTo(memory.get());
}

std::string ToPem(X509_REQ* request) {
  const Owned<BIO> memory(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_X509_REQ(memory.get(), request) == 1);
  return WrittenTo(memory.get());
}

void AddExtension(X509* certificate, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, certificate, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str());
  CHECK(extension != nullptr);
  CHECK(X509_add_ext(certificate, extension, -1) == 1);
  X509_EXTENSION_free(extension);
}

}  // namespace net
