// Passing on: a client's connection at one node is served by another, as if it had come there.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "cluster/member/peer_links.h"
#include "net/tcp_connection.h"

namespace cluster::member {

// What the other node must know before the client's first byte.
struct PassedClient {
  std::string protocol;  // As the node's services are called: "imaps".
  net::PeerAddress address;
};

// As a protocol: one command of the control socket.
inline constexpr const char* kCommandProtocol = "command";
// And all that a node needs to run sessions itself (docs/format/fronts.md).
inline constexpr const char* kFrontProtocol = "front5";
// The coordinator answers those two. Every node answers these: a command for that node, and what it keeps for the
// sessions of all nodes.
inline constexpr const char* kNodeCommandProtocol = "node-command";
inline constexpr const char* kOwnerProtocol = "owner1";
// Who talks one of these with another node, by protocol.
using Talkers = std::map<std::string, std::function<async::Task<void>(std::shared_ptr<PeerSession> session)>>;

// The node that serves has taken a client or a command.
struct Reached {
  std::shared_ptr<PeerSession> session;  // Null: it is this node.
  std::string said;                      // By it, so far.
};

// Returns when the other node has taken the client, with what it has said since. Nothing of the client's is sent
// before: so it can still go to another node. Errors: kClosed.
async::Task<base::Result<std::string>> Introduce(PeerSession* session, PassedClient client);
// Errors: kClosed, kIo, kCorrupt.
async::Task<base::Result<PassedClient>> HearOfClient(PeerSession* session);
// Who does not take the client closes the session instead. Errors: kClosed.
async::Task<base::Result<>> SayThatItIsTaken(PeerSession* session);

// Carries bytes between the two, as they are, TLS included, until one of them has ended and the other one has got all.
// If one of them breaks the other one is broken off at once. `first`: goes to the connection before all else.
// Closes the session, however it ends.
async::Task<void> Carry(std::unique_ptr<net::TcpConnection> connection, std::shared_ptr<PeerSession> session,
                        std::string first = {});

}  // namespace cluster::member
