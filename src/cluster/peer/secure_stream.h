// SecureStream: a connection with its TLS and its frames, for one reader and one writer.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "cluster/peer/hello.h"
#include "cluster/peer/multiplexer.h"
#include "cluster/peer/secure_pipe.h"
#include "net/connection.h"

namespace cluster::peer {

// Thread: the connection's shard. Borrows the credentials. Errors of all: kDenied (no node of the cluster), kCorrupt
// (it breaks the rules), kClosed, kTimeout, kIo: the stream is useless then.
class SecureStream {
 public:
  SecureStream(std::unique_ptr<net::Connection> connection, const Credentials& credentials, Side side)
      : connection_(std::move(connection)), pipe_(credentials, side), multiplexer_(side) {}

  // First of all: until both sides have proved who they are.
  async::Task<base::Result<>> Shake();
  // The words before all others, one at a time.
  async::Task<base::Result<>> Say(Introduction introduction);
  async::Task<base::Result<Introduction>> Hear();

  // Waits for bytes, and puts what they mean into came().
  async::Task<base::Result<>> Read();
  std::vector<Event>& came() { return came_; }
  // Sends a few frames, so that what is posted meanwhile comes next.
  async::Task<base::Result<>> Write();

  Multiplexer& multiplexer() { return multiplexer_; }
  net::Connection& connection() { return *connection_; }
  raft::NodeId peer() const { return pipe_.peer(); }

 private:
  // Of a system call. The mails that a busy node writes together fit into it: each further one wakes the other node.
  static constexpr std::size_t kBytesAtOnce = 16 * kFrameBytesMax;

  async::Task<base::Result<>> WriteUnsent();

  const std::unique_ptr<net::Connection> connection_;
  SecurePipe pipe_;
  Multiplexer multiplexer_;
  std::vector<Event> came_;
  std::string text_;     // A frame or so of it at a time, so that it stays in the caches.
  std::string written_;  // It keeps its memory.
  std::array<char, kBytesAtOnce> buffer_;
};

}  // namespace cluster::peer
