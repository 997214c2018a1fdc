#include "net/tls_sni.h"

#include <array>
#include <utility>

#include <openssl/sha.h>
#include <openssl/ssl.h>

#include "base/check.h"
#include "net/resolver.h"

namespace net {
namespace {

using SharedChains = std::shared_ptr<const std::vector<CertificateChain>>;

using SharedChallenge = std::shared_ptr<const CertificateChain>;

constexpr std::string_view kAcmeProtocol = "acme-tls/1";

template <class T>
// NOLINTNEXTLINE(readability-function-size): OpenSSL prescribes the parameters.
void DeleteExData(void*, void* data, CRYPTO_EX_DATA*, int, long, void*) {
  delete static_cast<T*>(data);
}

// The chains belong to the settings, which each connection keeps alive across a reload.
int ChainsIndex() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, DeleteExData<SharedChains>);
  return index;
}

int ChallengeIndex() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, DeleteExData<SharedChallenge>);
  return index;
}

// Null: there is none.
const CertificateChain* ChallengeOf(const SSL* session) {
  const auto* const challenge = static_cast<const SharedChallenge*>(SSL_get_ex_data(session, ChallengeIndex()));
  return challenge == nullptr ? nullptr : challenge->get();
}

// Removes a field that begins with its length (RFC 8446 §3.4), and returns it. One that is cut off ends the input.
std::string_view TakeTlsVector(std::string_view* in, std::size_t length_bytes) {
  std::size_t size = 0;
  for (const char byte : in->substr(0, length_bytes)) size = size << 8 | static_cast<unsigned char>(byte);
  if (in->size() < length_bytes + size) return *in = {};
  const std::string_view field = in->substr(length_bytes, size);
  in->remove_prefix(length_bytes + size);
  return field;
}

std::string_view HelloExtension(SSL* session, unsigned type) {
  const unsigned char* data = nullptr;
  std::size_t size = 0;
  if (SSL_client_hello_get0_ext(session, type, &data, &size) != 1) return {};
  return {reinterpret_cast<const char*>(data), size};
}

// OpenSSL would resume a session under any name, and the client would then see no certificate for the new one. It does
// refuse a session of another context, so each name is a context.
bool BindSessionToName(SSL* session, std::string_view name) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  static_assert(SHA256_DIGEST_LENGTH <= SSL_MAX_SID_CTX_LENGTH);
  SHA256(reinterpret_cast<const unsigned char*>(name.data()), name.size(), digest.data());
  return SSL_set_session_id_context(session, digest.data(), digest.size()) == 1;
}

bool UseChain(SSL* session, const CertificateChain& chain) {
  SSL_certs_clear(session);  // A certificate with another type of key would stay beside the new one.
  return SSL_use_cert_and_key(session, chain.leaf.get(), chain.key.get(), chain.issuers.get(), 1) == 1;
}

// Not the server name callback, which runs only after OpenSSL has decided to resume a session.
int OnClientHello(SSL* session, int* alert, void*) {
  const std::string name = ParseServerName(HelloExtension(session, TLSEXT_TYPE_server_name));
  const std::vector<CertificateChain>& chains = OfferedChains(SSL_get_SSL_CTX(session));
  const CertificateChain* const challenge = ChallengeOf(session);
  const bool is_validation =
      challenge != nullptr && challenge->facts.IsValidFor(name) &&
      ListsProtocol(HelloExtension(session, TLSEXT_TYPE_application_layer_protocol_negotiation), kAcmeProtocol);
  const CertificateChain& chain = is_validation ? *challenge : chains[ChooseChain(chains, name)];
  const bool has_chain = SSL_get_certificate(session) == chain.leaf.get() || UseChain(session, chain);
  if (has_chain && BindSessionToName(session, is_validation ? kAcmeProtocol : name)) return SSL_CLIENT_HELLO_SUCCESS;
  *alert = SSL_AD_INTERNAL_ERROR;
  return SSL_CLIENT_HELLO_ERROR;
}

// No protocol is ever negotiated but that of a challenge.
// NOLINTNEXTLINE(readability-function-size): the parameters are OpenSSL's.
int OnProtocols(SSL* session, const unsigned char** chosen, unsigned char* size, const unsigned char*, unsigned,
                void*) {
  const CertificateChain* const challenge = ChallengeOf(session);
  if (challenge == nullptr || SSL_get_certificate(session) != challenge->leaf.get()) return SSL_TLSEXT_ERR_NOACK;
  *chosen = reinterpret_cast<const unsigned char*>(kAcmeProtocol.data());
  *size = static_cast<unsigned char>(kAcmeProtocol.size());
  return SSL_TLSEXT_ERR_OK;
}

}  // namespace

void OfferChains(SSL_CTX* settings, SharedChains chains) {
  const CertificateChain& first = chains->front();
  CHECK(SSL_CTX_use_cert_and_key(settings, first.leaf.get(), first.key.get(), first.issuers.get(), 1) == 1);
  CHECK(SSL_CTX_set_ex_data(settings, ChainsIndex(), new SharedChains(std::move(chains))) == 1);
  SSL_CTX_set_client_hello_cb(settings, OnClientHello, nullptr);
  SSL_CTX_set_alpn_select_cb(settings, OnProtocols, nullptr);
}

const std::vector<CertificateChain>& OfferedChains(const SSL_CTX* settings) {
  return **static_cast<const SharedChains*>(SSL_CTX_get_ex_data(settings, ChainsIndex()));
}

void OfferAcmeChallenge(SSL* session, SharedChallenge challenge) {
  CHECK(SSL_set_ex_data(session, ChallengeIndex(), new SharedChallenge(std::move(challenge))) == 1);
}

bool ListsProtocol(std::string_view extension, std::string_view protocol) {
  for (std::string_view list = TakeTlsVector(&extension, 2); !list.empty();) {
    if (TakeTlsVector(&list, 1) == protocol) return true;
  }
  return false;
}

std::string ParseServerName(std::string_view extension) {
  std::string_view list = TakeTlsVector(&extension, 2);
  if (!list.starts_with(static_cast<char>(TLSEXT_NAMETYPE_host_name))) return {};
  list.remove_prefix(1);
  return PlainName(TakeTlsVector(&list, 2));
}

}  // namespace net
