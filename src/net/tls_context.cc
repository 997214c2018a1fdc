#include "net/tls_context.h"

#include <ctime>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "base/check.h"
#include "net/tls_file.h"
#include "net/tls_proof.h"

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
  SSL_CTX_set_options(settings, SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_session_cache_mode(settings, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(settings, 1);
  // An idle session gives its 34 KiB of record buffers back.
  SSL_CTX_set_mode(settings, SSL_MODE_RELEASE_BUFFERS);
  return {settings, SSL_CTX_free};
}

std::string DayOf(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return "an unreadable date";
  char text[16];
  std::strftime(text, sizeof text, "%Y-%m-%d", &parts);
  return text;
}

Result<> CheckValidity(const X509* certificate, const std::string& path) {
  const ASN1_TIME* last = X509_get0_notAfter(certificate);
  if (X509_cmp_current_time(last) < 0) {
    return Error(Errc::kInvalid, "the certificate " + path + " expired on " + DayOf(last) + ": renew it");
  }
  const ASN1_TIME* first = X509_get0_notBefore(certificate);
  if (X509_cmp_current_time(first) > 0) {
    return Error(Errc::kInvalid,
                 "the certificate " + path + " is not valid before " + DayOf(first) + ": check the machine's clock");
  }
  return {};
}

// Answers OpenSSL's question for a pass phrase with none, where its default would ask on the terminal.
int NoPassphrase(char*, int, int, void*) {
  return 0;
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

Result<std::shared_ptr<SSL_CTX>> LoadSettings(const TlsFiles& files, std::string* out_of_date) {
  RETURN_IF_ERROR(CheckTlsFile(TlsFileKind::kCertificate, files.certificate));
  RETURN_IF_ERROR(CheckTlsFile(TlsFileKind::kKey, files.key));
  std::shared_ptr<SSL_CTX> settings = NewSettings(TLS_server_method(), Suites::kForwardSecret);
  SSL_CTX_set_default_passwd_cb(settings.get(), NoPassphrase);
  ERR_clear_error();
  if (SSL_CTX_use_certificate_chain_file(settings.get(), files.certificate.c_str()) != 1) {
    return TlsFileError(TlsFileKind::kCertificate, files.certificate, TlsErrorText());
  }
  if (SSL_CTX_use_PrivateKey_file(settings.get(), files.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    const bool is_of_another = ERR_GET_REASON(ERR_peek_last_error()) == X509_R_KEY_VALUES_MISMATCH;
    const std::string reason = TlsErrorText();
    if (is_of_another) return TlsPairError(files.certificate, files.key);
    return TlsFileError(TlsFileKind::kKey, files.key, reason);
  }
  if (SSL_CTX_check_private_key(settings.get()) != 1) {
    ERR_clear_error();
    return TlsPairError(files.certificate, files.key);
  }
  const auto valid = CheckValidity(SSL_CTX_get0_certificate(settings.get()), files.certificate);
  if (!valid.has_value() && out_of_date == nullptr) return Error(valid.error());
  if (!valid.has_value()) *out_of_date = valid.error().message();
  return settings;
}

// For whoever would go without TLS, with the certificate and key of `strict`.
std::shared_ptr<SSL_CTX> Loosen(SSL_CTX* strict) {
  std::shared_ptr<SSL_CTX> loose = NewSettings(TLS_server_method(), Suites::kBetterThanNone);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(strict, &chain);
  CHECK(SSL_CTX_use_cert_and_key(loose.get(), SSL_CTX_get0_certificate(strict), SSL_CTX_get0_privatekey(strict), chain,
                                 1) == 1);
  return loose;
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
  ASSIGN_OR_RETURN(std::shared_ptr<SSL_CTX> settings, LoadSettings(files, out_of_date));
  std::shared_ptr<SSL_CTX> loose = Loosen(settings.get());
  std::unique_ptr<TlsContext> context(new TlsContext(false, std::move(settings)));
  context->opportunistic_.reset(new TlsContext(false, std::move(loose)));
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

base::WallTime TlsContext::CertificateExpiry() {
  CHECK(!is_client_);
  const std::shared_ptr<SSL_CTX> settings = settings_.With([](auto& current) { return current; });
  std::tm not_after{};
  if (ASN1_TIME_to_tm(X509_get0_notAfter(SSL_CTX_get0_certificate(settings.get())), &not_after) != 1) return {};
  return base::WallTime(std::chrono::seconds(::timegm(&not_after)));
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
  }
  return ssl;
}

}  // namespace net
