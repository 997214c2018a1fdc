#include "net/certificate_chain.h"

#include <algorithm>
#include <optional>
#include <span>
#include <tuple>
#include <utility>

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/check.h"
#include "net/pem.h"
#include "net/resolver.h"
#include "net/tls_file.h"

namespace net {
namespace {

using CertificateSpan = std::span<const Owned<X509>>;

bool HasIssued(const Owned<X509>& issuer, X509* subject) {
  return X509_cmp(issuer.get(), subject) != 0 && X509_check_issued(issuer.get(), subject) == X509_V_OK;
}

// `openssl req -x509` marks a server's certificate as an authority too, so its alternative names decide.
bool IsOfServer(const Owned<X509>& certificate) {
  return X509_check_ca(certificate.get()) == 0 || X509_get_ext_by_NID(certificate.get(), NID_subject_alt_name, -1) >= 0;
}

// The certificates up to the next one that begins a chain.
CertificateSpan FirstChainOf(CertificateSpan all) {
  std::size_t size = 1;
  while (size < all.size() && (!IsOfServer(all[size]) || HasIssued(all[size], all[size - 1].get()))) ++size;
  return all.first(size);
}

CertificateSpan IssuersOfFirst(CertificateSpan all) {
  const CertificateSpan own = FirstChainOf(all).subspan(1);
  if (!own.empty()) return own;
  const auto issuer =
      std::ranges::find_if(all, [all](const Owned<X509>& one) { return HasIssued(one, all.front().get()); });
  return issuer == all.end() ? own : FirstChainOf(CertificateSpan(issuer, all.end()));
}

CertificateChain MakeChain(X509* leaf, CertificateSpan issuers) {
  CHECK(X509_up_ref(leaf) == 1);
  CertificateChain chain{
      .leaf = {leaf, X509_free},
      .issuers = {sk_X509_new_null(), [](STACK_OF(X509) * stack) { sk_X509_pop_free(stack, X509_free); }},
      .facts = FactsOfCertificate(leaf)};
  for (const Owned<X509>& issuer : issuers) {
    CHECK(X509_add_cert(chain.issuers.get(), issuer.get(), X509_ADD_FLAG_UP_REF) == 1);
  }
  return chain;
}

// A bundle may be out of order, or have an unrelated server's certificate between the issuers.
void AddMissingIssuers(CertificateSpan all, CertificateChain* chain) {
  STACK_OF(X509)* const issuers = chain->issuers.get();
  for (int i = -1; i < sk_X509_num(issuers); ++i) {
    X509* const subject = i < 0 ? chain->leaf.get() : sk_X509_value(issuers, i);
    for (const Owned<X509>& one : all) {
      if (!HasIssued(one, subject)) continue;
      CHECK(X509_add_cert(issuers, one.get(), X509_ADD_FLAG_UP_REF | X509_ADD_FLAG_NO_DUP) == 1);
    }
  }
}

}  // namespace

base::Result<std::vector<CertificateChain>> ParseChains(std::string_view pem) {
  ASSIGN_OR_RETURN(const std::vector<Owned<X509>> certificates, ParseCertificates(pem));
  std::vector<CertificateChain> chains;
  for (CertificateSpan rest = certificates; !rest.empty(); rest = rest.subspan(FirstChainOf(rest).size())) {
    chains.push_back(MakeChain(rest.front().get(), IssuersOfFirst(rest)));
  }
  AddMissingIssuers(certificates, &chains.front());
  ERR_clear_error();
  return chains;
}

base::Result<std::vector<CertificateChain>> ReadChains(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string pem, ReadPemFile(path));
  auto chains = ParseChains(pem);
  if (!chains) return base::Error(base::Errc::kInvalid, path + " has no PEM certificate");
  return chains;
}

base::Result<std::vector<CertificateChain>> ReadChainsWithKeys(const TlsFiles& files) {
  RETURN_IF_ERROR(CheckTlsFile(TlsFileKind::kCertificate, files.certificate));
  RETURN_IF_ERROR(CheckTlsFile(TlsFileKind::kKey, files.key));
  ASSIGN_OR_RETURN(const std::string certificate_pem, ReadPemFile(files.certificate));
  auto chains = ParseChains(certificate_pem);
  if (!chains) return TlsFileError(TlsFileKind::kCertificate, files.certificate, chains.error().message());
  ASSIGN_OR_RETURN(const std::string key_pem, ReadPemFile(files.key));
  auto keys = ParsePrivateKeys(key_pem);
  if (!keys) return TlsFileError(TlsFileKind::kKey, files.key, keys.error().message());
  for (Owned<EVP_PKEY>& owned : *keys) {
    const std::shared_ptr<EVP_PKEY> key = std::move(owned);
    for (CertificateChain& chain : *chains) {
      if (X509_check_private_key(chain.leaf.get(), key.get()) == 1) chain.key = key;
    }
  }
  ERR_clear_error();
  if (chains->front().key == nullptr) return TlsPairError(files.certificate, files.key);
  return chains;
}

std::size_t ChooseChain(const std::vector<CertificateChain>& chains, std::string_view server_name) {
  const std::string name = PlainName(server_name);
  std::optional<std::tuple<std::size_t, bool, std::size_t>> best;
  for (std::size_t i = 0; i < chains.size(); ++i) {
    const std::vector<std::string>& names = chains[i].facts.names;
    if (!CoversName(names, name)) continue;
    const std::tuple rank(chains[i].file_number, std::ranges::count(names, name) == 0, i);
    if (!best || rank < *best) best = rank;
  }
  return best ? std::get<2>(*best) : 0;
}

}  // namespace net
