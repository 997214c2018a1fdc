// TlsContext: what TLS needs beside a connection: the certificate, its key and the protocol's settings.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <openssl/types.h>

#include "base/clock.h"
#include "base/guarded.h"
#include "base/result.h"
#include "net/certificate_facts.h"

namespace async {
class WorkerPool;
}

namespace net {

struct CertificateChain;
class TlsSessionCache;

// PEM files: one or more certificates, each followed by its chain, and their private keys.
struct TlsFiles {
  std::string certificate;
  std::string key;
};

enum class TlsVersion { kTls12, kNewest };

// Certificate authorities. Owners: all contexts that trust them.
using TlsAuthorities = std::shared_ptr<X509_STORE>;
// Those in `ca_file` (PEM; empty: the system's, which take tens of milliseconds to read). Errors: kIo or the errno's
// code (a file cannot be read), kInvalid (not PEM).
base::Result<TlsAuthorities> LoadAuthorities(const std::string& ca_file = {});

// TLS 1.2 and 1.3, no renegotiation. A server resumes sessions by tickets, on any thread, and stores none.
//
// Thread: any. A connection keeps the certificate it began with; Adopt() changes what the next ones get.
// Outlives every StartTls() it is given to.
// Who has no TLS 1.3 gets suites with forward secrecy; where plain text would do too, all that is better than that.
class TlsContext {
 public:
  // A server's. Errors are sentences for the operator: kIo (a file cannot be read), kInvalid (not PEM, the key does not
  // belong to the certificate, expired or not yet valid). With `out_of_date`, the last of these is no error: it gets
  // the sentence. Only the first certificate must have its key and be in date; a later one without a key is left out.
  static base::Result<std::unique_ptr<TlsContext>> Load(const TlsFiles& files, std::string* out_of_date = nullptr);
  // The same with the certificates of several files. ChooseChain() says which one a client gets.
  static base::Result<std::unique_ptr<TlsContext>> LoadAll(const std::vector<TlsFiles>& files,
                                                           std::string* out_of_date = nullptr);
  // Of a server's: the same certificate for clients that would go without TLS, as other mail servers do. Lives and
  // changes with this one.
  TlsContext* opportunistic() { return opportunistic_.get(); }
  // A client's, which encrypts without verifying the server (opportunistic TLS, RFC 7435), up to version `highest`.
  static std::unique_ptr<TlsContext> ForClient(TlsVersion highest = TlsVersion::kNewest);
  // A client's, which goes on only with a server that proves to be `server_name` (a host name, or a numeric address):
  // its certificate names it and comes from an authority in `ca_file` (PEM; empty: the system's). The handshake fails
  // otherwise, and says why. Errors: kIo or the errno's code (a file cannot be read), kInvalid (not PEM, no name).
  static base::Result<std::unique_ptr<TlsContext>> ForVerifyingClient(std::string server_name,
                                                                      const std::string& ca_file = {});
  // The same with authorities that are loaded already. Null: none is trusted. Errors: kInvalid (no name).
  static base::Result<std::unique_ptr<TlsContext>> ForClientTrusting(const TlsAuthorities& authorities,
                                                                     std::string server_name);
  // Of a verifying client: the same for another server, with the same authorities. Costs next to nothing. Errors:
  // kInvalid (no name).
  base::Result<std::unique_ptr<TlsContext>> ForServer(std::string server_name);

  // Takes over the certificate of `next`, a server's just loaded. It cannot fail: for a reload of several things, which
  // loads all of them first and changes something only when all are there.
  void Adopt(TlsContext* next);
  // Of a server's: the certificates that new connections get, whatever their files hold by now.
  std::vector<CertificateFacts> Certificates();
  // The earliest of theirs.
  base::WallTime CertificateExpiry();
  // Of a server's: the answer to a TLS-ALPN-01 challenge, for new connections. Null: none. Adopt() does not change it.
  void SetAcmeChallenge(std::shared_ptr<const CertificateChain> challenge);

  // Of a server's, before connections come: each step of a handshake may use the private key, which takes longer than
  // all else that a session does at once. `workers` are borrowed; without them the connection's own thread does it.
  void RunHandshakesOn(async::WorkerPool* workers);
  async::WorkerPool* handshake_workers() const { return handshake_workers_; }

  // Of a client's, before its first connection: resumes sessions with servers that it has connected to before.
  // Contexts that share `sessions` must differ in `scope` unless they require exactly the same of a server.
  void ResumeSessions(std::shared_ptr<TlsSessionCache> sessions, std::string scope = {});
  // Null: every handshake is a full one.
  const std::shared_ptr<TlsSessionCache>& sessions() const { return sessions_; }
  const std::string& session_scope() const { return session_scope_; }

  bool is_client() const { return is_client_; }
  // A new SSL in the right role, for one connection.
  SSL* NewSession();

 private:
  TlsContext(bool is_client, std::shared_ptr<SSL_CTX> settings, std::string server_name = {});

  const bool is_client_;
  const std::string server_name_;                     // Who the other side has to be; empty: anybody.
  base::Guarded<std::shared_ptr<SSL_CTX>> settings_;  // Shared with readers that are just making a session.
  std::unique_ptr<TlsContext> opportunistic_;         // Null but for a server's.
  async::WorkerPool* handshake_workers_ = nullptr;    // Null: none.
  std::shared_ptr<TlsSessionCache> sessions_;         // Shared with connections, which may outlive this.
  std::string session_scope_;
  base::Guarded<std::shared_ptr<const CertificateChain>> acme_challenge_;
};

// The reason OpenSSL gives for the failure of the last call on this thread; clears its error queue.
std::string TlsErrorText();

}  // namespace net
