#include "net/tls_context.h"

#include <algorithm>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "base/check.h"
#include "net/certificate_chain.h"
#include "net/tls_file.h"
#include "net/tls_key_shares.h"
#include "net/tls_proof.h"
#include "net/tls_sni.h"

namespace net {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// What the other side may get that has no TLS 1.3; the best first.
enum class Suites {
  // Passwords go over these connections, and whoever recorded them must not read them with a key that is stolen later:
  // forward secrecy, as Dovecot wants it too. CBC is for Windows before 10, which has nothing better to offer to an RSA
  // certificate.
  kForwardSecret,
  // Without TLS the mail would go in plain text, which is worse than any suite (RFC 7435 §3): as Postfix, also RSA key
  // exchange, and keys and signatures that are too weak to prove anything.
  kBetterThanNone,
};

std::shared_ptr<SSL_CTX> NewSettings(const SSL_METHOD* method, Suites suites) {
  SSL_CTX* settings = SSL_CTX_new(method);
  CHECK(settings != nullptr);
  CHECK(SSL_CTX_set_min_proto_version(settings, TLS1_2_VERSION) == 1);  // RFC 8996.
  if (suites == Suites::kForwardSecret) {
    CHECK(SSL_CTX_set_cipher_list(settings, "ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES:!AESCCM") == 1);
  } else {
    SSL_CTX_set_security_level(settings, 0);
    SSL_CTX_set_dh_auto(settings, 1);
    const char* const list = "ECDHE+AESGCM:ECDHE+CHACHA20:DHE+AESGCM:ECDHE+AES:DHE+AES:kRSA+AES:!AESCCM";
    CHECK(SSL_CTX_set_cipher_list(settings, list) == 1);
  }
  if (method == TLS_client_method()) KeepClientHelloSmall(settings);
  SSL_CTX_set_options(settings, SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_session_cache_mode(settings, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(settings, 1);
  // An idle session gives its 34 KiB of record buffers back.
  SSL_CTX_set_mode(settings, SSL_MODE_RELEASE_BUFFERS);
  // Else each record takes two system calls, one of them for its five bytes of header.
  SSL_CTX_set_read_ahead(settings, 1);
  return {settings, SSL_CTX_free};
}

Result<> CheckValidity(const CertificateFacts& facts, const std::string& path) {
  const base::WallTime now = base::SystemClock().WallNow();
  if (facts.not_after <= now) {
    return Error(Errc::kInvalid, "the certificate " + path + " expired on " + facts.last_day + ": renew it");
  }
  if (facts.not_before > now) {
    return Error(Errc::kInvalid, "the certificate " + path + " is not valid before " + CalendarDayOf(facts.not_before) +
                                     ": check the machine's clock");
  }
  return {};
}

// What OpenSSL would refuse when it is too late for an error.
Result<> CheckServerName(const std::string& name) {
  const bool is_usable = !name.empty() && name.size() <= 253 && name.find('\0') == std::string::npos;
  if (!is_usable) return Error(Errc::kInvalid, "TLS cannot verify a server without a host name of 1 to 253 bytes");
  return {};
}

// RFC 6125, RFC 6066 §3: the certificate must name the server, and the server is told which name is meant.
void ExpectServer(SSL* ssl, const std::string& name) {
  X509_VERIFY_PARAM* expected = SSL_get0_param(ssl);
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, name.c_str()) == 1) return;  // An address; it has no SNI.
  ERR_clear_error();
  CHECK(X509_VERIFY_PARAM_set1_host(expected, name.data(), name.size()) == 1);
  X509_VERIFY_PARAM_set_hostflags(expected, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  CHECK(SSL_set_tlsext_host_name(ssl, name.c_str()) == 1);
}

// Those that have their keys. OpenSSL is asked now whether it finds them strong enough, and not at a handshake.
Result<std::vector<CertificateChain>> ReadUsableChains(const TlsFiles& files) {
  ASSIGN_OR_RETURN(std::vector<CertificateChain> chains, ReadChainsWithKeys(files));
  std::erase_if(chains, [](const CertificateChain& chain) { return chain.key == nullptr; });
  const std::shared_ptr<SSL_CTX> trial = NewSettings(TLS_server_method(), Suites::kForwardSecret);
  for (const CertificateChain& chain : chains) {
    if (SSL_CTX_use_cert_and_key(trial.get(), chain.leaf.get(), chain.key.get(), chain.issuers.get(), 1) != 1) {
      return TlsFileError(TlsFileKind::kCertificate, files.certificate, TlsErrorText());
    }
  }
  return chains;
}

std::shared_ptr<SSL_CTX> ServerSettings(Suites suites, std::shared_ptr<const std::vector<CertificateChain>> chains) {
  std::shared_ptr<SSL_CTX> settings = NewSettings(TLS_server_method(), suites);
  OfferChains(settings.get(), std::move(chains));
  return settings;
}

}  // namespace

std::string TlsErrorText() {
  const unsigned long code = ERR_peek_error();  // The first is the cause, the later ones say who met it.
  ERR_clear_error();
  const char* reason = ERR_reason_error_string(code);
  return reason != nullptr ? reason : "no reason given";
}

Result<TlsAuthorities> LoadAuthorities(const std::string& ca_file) {
  TlsAuthorities authorities(X509_STORE_new(), X509_STORE_free);
  CHECK(authorities != nullptr);
  ERR_clear_error();
  if (ca_file.empty()) {
    if (X509_STORE_set_default_paths(authorities.get()) == 1) return authorities;
    return Error(Errc::kIo, "cannot read the system's certificate authorities: " + TlsErrorText());
  }
  RETURN_IF_ERROR(CheckTlsFile(TlsFileKind::kCertificate, ca_file));
  if (X509_STORE_load_file(authorities.get(), ca_file.c_str()) == 1) return authorities;
  return TlsFileError(TlsFileKind::kCertificate, ca_file, TlsErrorText());
}

TlsContext::TlsContext(bool is_client, std::shared_ptr<SSL_CTX> settings, std::string server_name)
    : is_client_(is_client), server_name_(std::move(server_name)), settings_(std::move(settings)) {}

Result<std::unique_ptr<TlsContext>> TlsContext::Load(const TlsFiles& files, std::string* out_of_date) {
  return LoadAll({files}, out_of_date);
}

Result<std::unique_ptr<TlsContext>> TlsContext::LoadAll(const std::vector<TlsFiles>& files, std::string* out_of_date) {
  const auto chains = std::make_shared<std::vector<CertificateChain>>();
  for (std::size_t number = 0; number < files.size(); ++number) {
    ASSIGN_OR_RETURN(std::vector<CertificateChain> of_file, ReadUsableChains(files[number]));
    for (CertificateChain& chain : of_file) chains->emplace_back(std::move(chain)).file_number = number;
  }
  CHECK(!chains->empty());
  if (const Result<> valid = CheckValidity(chains->front().facts, files.front().certificate); !valid) {
    if (out_of_date == nullptr) return Error(valid.error());
    *out_of_date = valid.error().message();
  }
  std::unique_ptr<TlsContext> context(new TlsContext(false, ServerSettings(Suites::kForwardSecret, chains)));
  context->opportunistic_.reset(new TlsContext(false, ServerSettings(Suites::kBetterThanNone, chains)));
  return context;
}

std::unique_ptr<TlsContext> TlsContext::ForClient(TlsVersion highest) {
  std::shared_ptr<SSL_CTX> settings = NewSettings(TLS_client_method(), Suites::kBetterThanNone);
  if (highest == TlsVersion::kTls12) CHECK(SSL_CTX_set_max_proto_version(settings.get(), TLS1_2_VERSION) == 1);
  SSL_CTX_set_verify(settings.get(), SSL_VERIFY_NONE, nullptr);
  return std::unique_ptr<TlsContext>(new TlsContext(true, std::move(settings)));
}

Result<std::unique_ptr<TlsContext>> TlsContext::ForVerifyingClient(std::string server_name,
                                                                   const std::string& ca_file) {
  ASSIGN_OR_RETURN(const TlsAuthorities authorities, LoadAuthorities(ca_file));
  return ForClientTrusting(authorities, std::move(server_name));
}

Result<std::unique_ptr<TlsContext>> TlsContext::ForClientTrusting(const TlsAuthorities& authorities,
                                                                  std::string server_name) {
  RETURN_IF_ERROR(CheckServerName(server_name));
  std::shared_ptr<SSL_CTX> settings = NewSettings(TLS_client_method(), Suites::kForwardSecret);
  if (authorities != nullptr) SSL_CTX_set1_cert_store(settings.get(), authorities.get());
  SSL_CTX_set_verify(settings.get(), SSL_VERIFY_PEER, nullptr);
  return std::unique_ptr<TlsContext>(new TlsContext(true, std::move(settings), std::move(server_name)));
}

Result<std::unique_ptr<TlsContext>> TlsContext::ForServer(std::string server_name) {
  CHECK(!server_name_.empty());
  RETURN_IF_ERROR(CheckServerName(server_name));
  std::shared_ptr<SSL_CTX> settings = settings_.With([](auto& current) { return current; });
  return std::unique_ptr<TlsContext>(new TlsContext(true, std::move(settings), std::move(server_name)));
}

void TlsContext::Adopt(TlsContext* next) {
  CHECK(!is_client_ && !next->is_client_);
  std::shared_ptr<SSL_CTX> settings = next->settings_.With([](auto& current) { return current; });
  settings_.With([&](auto& current) { current.swap(settings); });
  if (opportunistic_ != nullptr) opportunistic_->Adopt(next->opportunistic_.get());
}

std::vector<CertificateFacts> TlsContext::Certificates() {
  CHECK(!is_client_);
  const std::shared_ptr<SSL_CTX> settings = settings_.With([](auto& current) { return current; });
  std::vector<CertificateFacts> all;
  for (const CertificateChain& chain : OfferedChains(settings.get())) all.push_back(chain.facts);
  return all;
}

base::WallTime TlsContext::CertificateExpiry() {
  return std::ranges::min(Certificates(), {}, &CertificateFacts::not_after).not_after;
}

void TlsContext::SetAcmeChallenge(std::shared_ptr<const CertificateChain> challenge) {
  CHECK(!is_client_);
  acme_challenge_.With([&challenge](auto& current) { current.swap(challenge); });
}

void TlsContext::RunHandshakesOn(async::WorkerPool* workers) {
  handshake_workers_ = workers;
  if (opportunistic_ != nullptr) opportunistic_->RunHandshakesOn(workers);
}

void TlsContext::ResumeSessions(std::shared_ptr<TlsSessionCache> sessions, std::string scope) {
  CHECK(is_client_);
  sessions_ = std::move(sessions);
  session_scope_ = std::move(scope);
}

SSL* TlsContext::NewSession() {
  const std::shared_ptr<SSL_CTX> settings = settings_.With([](auto& current) { return current; });
  SSL* ssl = SSL_new(settings.get());
  CHECK(ssl != nullptr);
  if (is_client_) {
    SSL_set_connect_state(ssl);
    if (!server_name_.empty()) ExpectServer(ssl, server_name_);
    ExpectDaneServer(ssl);
  } else {
    SSL_set_accept_state(ssl);
    auto challenge = acme_challenge_.With([](auto& current) { return current; });
    if (challenge != nullptr) OfferAcmeChallenge(ssl, std::move(challenge));
  }
  return ssl;
}

}  // namespace net
