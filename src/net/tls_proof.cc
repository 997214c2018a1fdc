#include "net/tls_proof.h"

#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include "base/check.h"
#include "net/certificate_chain.h"

namespace net {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using Session = std::unique_ptr<SSL, void (*)(SSL*)>;

void FreeServer(void*, void* server, CRYPTO_EX_DATA*, int, long, void*) {
  delete static_cast<DaneServer*>(server);
}

// Places for data of ours at an SSL_CTX.
int ServerIndex() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, FreeServer);
  return index;
}
int RefusalIndex() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

void SetRefusal(SSL* session, TlsRefusal refusal) {
  // A number in the place of a pointer: there is nothing to free.
  auto* const value =
      reinterpret_cast<void*>(static_cast<std::uintptr_t>(refusal));  // NOLINT(performance-no-int-to-ptr)
  CHECK(SSL_CTX_set_ex_data(SSL_get_SSL_CTX(session), RefusalIndex(), value) == 1);
}

// How many of the records OpenSSL can use.
int AddRecords(SSL* session, const std::vector<TlsaRecord>& records) {
  constexpr std::uint8_t kAuthority = 2;
  constexpr std::uint8_t kServerItself = 3;
  int usable = 0;
  for (const TlsaRecord& record : records) {
    if (record.usage != kAuthority && record.usage != kServerItself) continue;
    const auto* const data = reinterpret_cast<const unsigned char*>(record.data.data());
    const int added =
        SSL_dane_tlsa_add(session, record.usage, record.selector, record.matching, data, record.data.size());
    if (added > 0) usable += 1;
  }
  ERR_clear_error();
  return usable;
}

int Expect(SSL* session, const DaneServer& server) {
  CHECK(SSL_dane_enable(session, server.host.c_str()) == 1);
  // RFC 7672 §3.1.1: who may change the MX may name any server, so a name proves nothing more.
  SSL_dane_set_flags(session, DANE_FLAG_NO_DANE_EE_NAMECHECKS);
  if (!server.domain.empty()) CHECK(SSL_add1_host(session, server.domain.c_str()) == 1);
  return AddRecords(session, server.records);
}

}  // namespace

Result<std::unique_ptr<TlsContext>> MakeDaneContext(DaneServer server) {
  ASSIGN_OR_RETURN(std::unique_ptr<TlsContext> context, TlsContext::ForClientTrusting(nullptr, server.host));
  const Session trial(context->NewSession(), SSL_free);
  SSL_CTX* const settings = SSL_get_SSL_CTX(trial.get());
  CHECK(SSL_CTX_dane_enable(settings) == 1);
  const Session knows_dane(context->NewSession(), SSL_free);
  if (Expect(knows_dane.get(), server) == 0) {
    return Error(Errc::kUnsupported, "no TLSA record of " + server.host + " can be used");
  }
  CHECK(SSL_CTX_set_ex_data(settings, ServerIndex(), new DaneServer(std::move(server))) == 1);
  return context;
}

Result<> VerifyByDane(DaneServer server, const std::string& chain_path) {
  const std::string host = server.host;
  ASSIGN_OR_RETURN(const std::unique_ptr<TlsContext> context, MakeDaneContext(std::move(server)));
  const auto chains = ReadChains(chain_path);
  if (!chains) return Error(Errc::kIo, chains.error().message());
  const CertificateChain& chain = (*chains)[ChooseChain(*chains, host)];
  // The same verification that a handshake of this session would run.
  const Session session(context->NewSession(), SSL_free);
  const std::unique_ptr<X509_STORE_CTX, void (*)(X509_STORE_CTX*)> check(X509_STORE_CTX_new(), X509_STORE_CTX_free);
  X509_STORE* const trusted = SSL_CTX_get_cert_store(SSL_get_SSL_CTX(session.get()));
  CHECK(X509_STORE_CTX_init(check.get(), trusted, chain.leaf.get(), chain.issuers.get()) == 1);
  CHECK(X509_STORE_CTX_set_default(check.get(), "ssl_server") == 1);
  CHECK(X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(check.get()), SSL_get0_param(session.get())) == 1);
  X509_STORE_CTX_set0_dane(check.get(), SSL_get0_dane(session.get()));
  const bool is_accepted = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  if (is_accepted) return {};
  return Error(Errc::kDenied, X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())));
}

TlsRefusal RefusalOf(TlsContext* context) {
  const Session session(context->NewSession(), SSL_free);
  const void* const value = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session.get()), RefusalIndex());
  return static_cast<TlsRefusal>(reinterpret_cast<std::uintptr_t>(value));
}

void ExpectDaneServer(SSL* session) {
  const void* const server = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), ServerIndex());
  if (server != nullptr) Expect(session, *static_cast<const DaneServer*>(server));
}

void NoteHandshake(SSL* session) {
  SetRefusal(session, TlsRefusal::kBroken);  // Unless somebody says more of it.
}

void NoteRefusal(SSL* session, long verified) {
  switch (verified) {
    case X509_V_OK:
      return;
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return SetRefusal(session, TlsRefusal::kExpired);
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return SetRefusal(session, TlsRefusal::kOtherName);
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_CERT_UNTRUSTED:
      return SetRefusal(session, TlsRefusal::kUntrusted);
    default:
      return SetRefusal(session, TlsRefusal::kOther);
  }
}

}  // namespace net
