// SecurePipe: TLS between two nodes as a pure state machine: what came goes in, what is to be sent comes out.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <openssl/types.h>

#include "base/result.h"
#include "cluster/peer/authority.h"
#include "cluster/peer/multiplexer.h"

namespace cluster::peer {

// Whom a side lets in, and what it shows of itself. Outlives its pipes.
class Credentials {
 public:
  // Of a node. It talks to nodes of its cluster, and lets strangers connect, who may do nothing but join (peer() is 0).
  // Errors: kInvalid.
  static base::Result<std::unique_ptr<Credentials>> OfNode(const Identity& identity);
  // Of a node that has yet to join. It talks only to nodes of the cluster that its token names.
  static std::unique_ptr<Credentials> OfStranger(std::string authority_fingerprint);

 private:
  friend class SecurePipe;
  Credentials(std::shared_ptr<SSL_CTX> settings, std::string fingerprint);
  static int VerifyByFingerprint(X509_STORE_CTX* chain, void* credentials);

  const std::shared_ptr<SSL_CTX> settings_;
  const std::string fingerprint_;
};

// TLS 1.3 with certificates on both sides. Not net::Connection::StartTls(), which knows no certificates of clients: the
// stream between nodes needs them, and nobody else does.
//
// Thread: one.
class SecurePipe {
 public:
  SecurePipe(const Credentials& credentials, Side side);
  ~SecurePipe();
  SecurePipe(const SecurePipe&) = delete;
  SecurePipe& operator=(const SecurePipe&) = delete;

  // Takes what came from the other side, and appends what it says to `text`. Errors: kDenied (it is not who it must be,
  // or no node at all), kClosed (it has ended the stream). unsent() may have a last word for it.
  base::Result<> Receive(std::string_view bytes, std::string& text);
  // After IsOpen().
  void Send(std::string_view text);
  // For the other side. Who sends it takes it out.
  std::string& unsent() { return unsent_; }

  bool IsOpen() const { return is_open_; }
  // Which node the other side is; 0: a stranger.
  raft::NodeId peer() const { return peer_; }

 private:
  base::Result<> Shake();
  base::Error Failure() const;

  std::string unsent_;       // Before `ssl_`, which writes to it,
  std::string_view unread_;  // and reads from this while Receive() lasts.
  const std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
  bool is_open_ = false;
  raft::NodeId peer_;
};

}  // namespace cluster::peer
