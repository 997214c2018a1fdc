// Listener: accepts the connections of one address on one shard and owns their sessions.
#pragma once

#include <atomic>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <boost/asio/ip/tcp.hpp>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/descriptor.h"
#include "net/connection.h"
#include "net/connection_limit.h"
#include "net/deadline_sweep.h"
#include "net/listen_socket.h"
#include "net/lobby.h"
#include "net/tcp_connection.h"

namespace net {

// Takes over a connection that was just accepted, with its place in the limit. False: it is to be served here.
using PassOn = std::function<bool(int descriptor, const PeerAddress& peer, ConnectionLimit::Slot* slot)>;

struct ListenerOptions {
  std::function<async::Task<void>(std::unique_ptr<Connection>)> session;
  // The line, with its CRLF, that a connection over the limit gets before it is closed. Unused with implicit TLS.
  std::function<std::string(Refusal)> refusal_line = nullptr;

  PassOn pass_on = nullptr;  // Asked before anything is said.
  // Asked where many come at once, and wait in a Lobby: for its row. Null: nobody waits there.
  std::function<bool(const PeerAddress&)> goes_first = nullptr;
  // Asked where only the places are left that the limit keeps. Null: anybody may have them.
  std::function<bool(const PeerAddress&)> has_kept_place = nullptr;
  // Asked first. A connection from a proxy must begin with a PROXY header, and all else here then sees the client that
  // the header names. Null: there are no proxies.
  std::function<bool(const PeerAddress&)> is_proxy = nullptr;
  // Asked next. Other clients get `denial_line` and are closed. Null: all clients are allowed.
  std::function<bool(const PeerAddress&)> is_allowed = nullptr;
  std::string denial_line{};

  std::string protocol;                                // For log lines: "smtp".
  TlsContext* implicit_tls = nullptr;                  // TLS from the first byte (RFC 8314); null: plain. Borrowed.
  std::chrono::seconds handshake_max{30};              // Of implicit TLS.
  std::chrono::milliseconds proxy_header_max{10'000};  // Covers several TCP retransmissions.
  std::uint32_t accepts_per_turn = 64;                 // Then sessions get their turn.
  std::chrono::milliseconds accept_error_delay{100};   // After an error that another accept at once would meet again.
};

// A session ends by returning; its connection closes when it is destroyed. Each is a task of the listener's.
//
// Thread: the shard of the executor. Borrows limit, sweep and TLS context, which outlive it. Stop() is awaited before
// destruction. Errors of accept (no descriptors, no memory) are logged once a spell, waited out and never fatal.
class Listener {
 public:
  Listener(async::Executor executor, ListenSocket socket, ConnectionLimit* limit, DeadlineSweep* sweep,
           ListenerOptions options);
  ~Listener();

  void Start();
  // A connection that came another way is served as if it had been accepted here.
  void Take(int descriptor, PeerAddress peer);
  // To all sessions it looks as if their clients had gone, so they end; new ones may come. Only with
  // ListenerOptions::pass_on.
  void CloseSessions();
  // Accepts no more; sessions go on.
  void StopAccepting();
  // Accepts no more, cancels all sessions and returns when the last has ended.
  async::Task<void> Stop();

  const ListenAddress& address() const { return address_; }
  // From any thread. With those that wait in the lobby.
  std::size_t sessions() const { return session_count_.load(std::memory_order_relaxed) + lobby_.size(); }
  const Lobby& lobby() const { return lobby_; }

 private:
  enum class Accepted { kOne, kNoneLeft, kError };
  struct Admitted {
    base::Descriptor descriptor;
    PeerAddress peer;
    ConnectionLimit::Slot slot;
  };

  async::Task<void> AcceptLoop();
  // `before`: so many were accepted in this turn.
  Accepted AcceptOne(std::uint32_t before);
  void AcceptFromProxy(int descriptor, PeerAddress proxy, std::uint32_t before);
  async::Task<void> AdmitProxiedClient(Admitted proxy, std::uint32_t before);
  void LogBadProxyHeader(const PeerAddress& proxy, const base::Error& error);
  void AdmitIfAllowed(int descriptor, PeerAddress peer, std::uint32_t before);
  // Nothing: it is refused, and closed.
  std::optional<Admitted> Admit(int descriptor, PeerAddress peer);
  std::expected<ConnectionLimit::Slot, Refusal> TakePlace(const PeerAddress& peer);
  void BeginOrWait(Admitted client, std::uint32_t before);
  void Begin(Admitted client, const PassOn& pass_on);
  // Nothing: it is closed.
  std::optional<TcpSocket> MakeSocket(int descriptor);
  void Refuse(int descriptor, const PeerAddress& peer, Refusal refusal);
  void SendAndClose(int descriptor, const PeerAddress& peer, std::string_view line, std::string_view reason) const;
  async::Task<void> RunSession(std::unique_ptr<TcpConnection> connection);

  using Acceptor = asio::basic_socket_acceptor<asio::ip::tcp, async::Executor>;

  async::Executor executor_;
  ListenAddress address_;
  asio::ip::tcp family_;
  Acceptor acceptor_;
  ConnectionLimit* limit_;
  DeadlineSweep* sweep_;
  ListenerOptions options_;
  bool in_error_spell_ = false;
  std::chrono::steady_clock::time_point next_proxy_warning_;
  std::atomic<std::size_t> session_count_{0};
  std::set<TcpConnection*> connections_;  // Of the sessions, where they may have to be closed.
  Lobby lobby_;
  async::TaskGroup accepting_;  // The accept loop, and the waits for PROXY headers.
  async::TaskGroup sessions_;
};

}  // namespace net
