#include "cluster/peer/secure_pipe.h"

#include <array>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "base/check.h"
#include "base/text.h"
#include "cluster/peer/pem.h"

namespace cluster::peer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kNodeName = "node ";

std::shared_ptr<SSL_CTX> NewSettings() {
  SSL_CTX* const settings = SSL_CTX_new(TLS_method());
  CHECK(settings != nullptr);
  CHECK(SSL_CTX_set_min_proto_version(settings, TLS1_3_VERSION) == 1);
  // The first takes the least of the processor's time.
  CHECK(SSL_CTX_set_ciphersuites(settings,
                                 "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256") == 1);
  SSL_CTX_set_session_cache_mode(settings, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(settings, 0);  // Each connection shows its certificates.
  SSL_CTX_set_verify(settings, SSL_VERIFY_PEER, nullptr);
  return {settings, SSL_CTX_free};
}

BIO* NewBio(const BIO_METHOD* method, void* data) {
  BIO* const bio = BIO_new(method);
  CHECK(bio != nullptr);
  BIO_set_data(bio, data);
  BIO_set_init(bio, 1);
  return bio;
}

// OpenSSL writes to the end of a string. A BIO of its own memory would fill that with zeros first, and be copied again.
BIO* NewAppender(std::string* out) {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "string");
    CHECK(made != nullptr);
    BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
      static_cast<std::string*>(BIO_get_data(bio))->append(bytes, static_cast<std::size_t>(size));
      return size;
    });
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return made;
  }();
  return NewBio(method, out);
}

// And reads what has come from where it lies.
BIO* NewReader(std::string_view* in) {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "view");
    CHECK(made != nullptr);
    BIO_meth_set_read(made, [](BIO* bio, char* to, int room) {
      std::string_view& left = *static_cast<std::string_view*>(BIO_get_data(bio));
      BIO_clear_retry_flags(bio);
      if (left.empty()) {
        BIO_set_retry_read(bio);
        return -1;
      }
      const std::size_t size = left.copy(to, static_cast<std::size_t>(room));
      left.remove_prefix(size);
      return static_cast<int>(size);
    });
    BIO_meth_set_ctrl(made, [](BIO*, int, long, void*) { return 0L; });
    return made;
  }();
  return NewBio(method, in);
}

std::string ReasonOfLastFailure() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "no reason given" : reason;
}

// As Authority::Certify() names it. The chain is verified.
raft::NodeId NodeOf(const X509* certificate) {
  std::array<char, 64> name{};
  const int size =
      X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name.data(), name.size());
  const std::string_view text(name.data(), size < 0 ? 0 : static_cast<std::size_t>(size));
  if (!text.starts_with(kNodeName)) return {};
  return raft::NodeId(base::ParseNumber<std::uint32_t>(text.substr(kNodeName.size())).value_or(0));
}

}  // namespace

// --- Credentials ---

Credentials::Credentials(std::shared_ptr<SSL_CTX> settings, std::string fingerprint)
    : settings_(std::move(settings)), fingerprint_(std::move(fingerprint)) {}

Result<std::unique_ptr<Credentials>> Credentials::OfNode(const Identity& identity) {
  const Certificate own = ReadCertificate(identity.certificate);
  const Certificate authority = ReadCertificate(identity.authority);
  const Key key = ReadKey(identity.key);
  std::shared_ptr<SSL_CTX> settings = NewSettings();
  // The authority goes with it, so that a stranger can compare it with its token.
  const bool is_usable = own != nullptr && authority != nullptr && key != nullptr &&
                         SSL_CTX_use_certificate(settings.get(), own.get()) == 1 &&
                         SSL_CTX_use_PrivateKey(settings.get(), key.get()) == 1 &&
                         SSL_CTX_add1_chain_cert(settings.get(), authority.get()) == 1 &&
                         X509_STORE_add_cert(SSL_CTX_get_cert_store(settings.get()), authority.get()) == 1;
  if (!is_usable) {
    return Error(Errc::kInvalid,
                 "the certificate with which this node joined cannot be used: " + ReasonOfLastFailure());
  }
  return std::unique_ptr<Credentials>(new Credentials(std::move(settings), {}));
}

std::unique_ptr<Credentials> Credentials::OfStranger(std::string authority_fingerprint) {
  std::unique_ptr<Credentials> credentials(new Credentials(NewSettings(), std::move(authority_fingerprint)));
  SSL_CTX_set_cert_verify_callback(credentials->settings_.get(), VerifyByFingerprint, credentials.get());
  return credentials;
}

// Trusts the one certificate that the token names, if the other side has sent it, and what that one has signed.
int Credentials::VerifyByFingerprint(X509_STORE_CTX* chain, void* credentials) {
  const std::string& wanted = static_cast<Credentials*>(credentials)->fingerprint_;
  STACK_OF(X509)* const sent = X509_STORE_CTX_get0_untrusted(chain);
  for (int i = 0; i < sk_X509_num(sent); ++i) {
    X509* const certificate = sk_X509_value(sent, i);
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned int size = 0;
    CHECK(X509_digest(certificate, EVP_sha256(), digest.data(), &size) == 1);
    if (wanted != std::string_view(reinterpret_cast<const char*>(digest.data()), size)) continue;
    STACK_OF(X509)* const trusted = sk_X509_new_null();
    CHECK(trusted != nullptr && sk_X509_push(trusted, certificate) == 1);
    X509_STORE_CTX_set0_trusted_stack(chain, trusted);
    const int verified = X509_verify_cert(chain);
    sk_X509_free(trusted);
    return verified == 1 ? 1 : 0;
  }
  X509_STORE_CTX_set_error(chain, X509_V_ERR_CERT_UNTRUSTED);
  return 0;
}

// --- The pipe ---

SecurePipe::SecurePipe(const Credentials& credentials, Side side)
    : ssl_(SSL_new(credentials.settings_.get()), SSL_free) {
  CHECK(ssl_ != nullptr);
  SSL_set_bio(ssl_.get(), NewReader(&unread_), NewAppender(&unsent_));
  if (side == Side::kAccepted) {
    SSL_set_accept_state(ssl_.get());
    return;
  }
  SSL_set_connect_state(ssl_.get());
  base::Ignore(Shake());  // The first words are ours; nothing can have gone wrong yet.
}

SecurePipe::~SecurePipe() = default;

Result<> SecurePipe::Shake() {
  ERR_clear_error();
  const int outcome = SSL_do_handshake(ssl_.get());
  if (outcome != 1) {
    return SSL_get_error(ssl_.get(), outcome) == SSL_ERROR_WANT_READ ? Result<>() : Failure();
  }
  is_open_ = true;
  const X509* const certificate = SSL_get0_peer_certificate(ssl_.get());
  if (certificate != nullptr) peer_ = NodeOf(certificate);
  return {};
}

Error SecurePipe::Failure() const {
  const long verified = SSL_get_verify_result(ssl_.get());
  std::string reason = ReasonOfLastFailure();
  if (verified != X509_V_OK) reason += std::string(": ") + X509_verify_cert_error_string(verified);
  return {Errc::kDenied, "no node of this cluster is at the other end: " + reason};
}

Result<> SecurePipe::Receive(std::string_view bytes, std::string& text) {
  unread_ = bytes;  // OpenSSL takes all of them before it wants more, and keeps a part of a record.
  if (!is_open_) RETURN_IF_ERROR(Shake());
  while (is_open_ && (!unread_.empty() || SSL_has_pending(ssl_.get()) == 1)) {
    ERR_clear_error();
    int outcome = 0;
    const std::size_t before = text.size();
    text.resize_and_overwrite(before + SSL3_RT_MAX_PLAIN_LENGTH, [&](char* data, std::size_t) {
      std::size_t size = 0;
      outcome = SSL_read_ex(ssl_.get(), data + before, SSL3_RT_MAX_PLAIN_LENGTH, &size);
      return before + (outcome == 1 ? size : 0);
    });
    if (outcome == 1) continue;
    const int error = SSL_get_error(ssl_.get(), outcome);
    if (error == SSL_ERROR_WANT_READ) break;
    if (error == SSL_ERROR_ZERO_RETURN) return Error(Errc::kClosed, "the other node has ended the stream");
    return Failure();
  }
  return {};
}

void SecurePipe::Send(std::string_view text) {
  CHECK(is_open_);
  ERR_clear_error();
  std::size_t size = 0;
  // Memory takes all of it.
  while (!text.empty() && SSL_write_ex(ssl_.get(), text.data(), text.size(), &size) == 1) text.remove_prefix(size);
  ERR_clear_error();
}

}  // namespace cluster::peer
