// Listeners: all addresses a node listens on, and the sessions behind them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "net/connection_limit.h"
#include "net/deadline_sweep.h"
#include "net/listener.h"
#include "node/config/config.h"
#include "routing/networks.h"
#include "routing/problem.h"
#include "service/service.h"

namespace node {

// "192.0.2.1:25", "[::]:25". Errors: kInvalid.
base::Result<net::ListenAddress> ParseListenAddress(std::string_view text);
// What is wrong with the configuration's: texts that are no address, and those that are there twice.
std::vector<routing::Problem> CheckListenAddresses(const NodeConfig& config);

// All addresses that the configuration has to listen on: the lists of its keys `*.listen` and `*.listen_tls`.
std::vector<std::string> ListenAddressesOf(const NodeConfig& config);

// Where the node of `config` takes mail from this machine: its SMTP address on loopback, else one that loopback
// reaches, else its first. Errors: kInvalid (it has none).
base::Result<net::ListenAddress> LocalSmtpAddress(const NodeConfig& config);

net::ConnectionLimitOptions ConnectionLimitsOf(const NodeConfig& config);

// What is served at some addresses.
struct ProtocolService {
  std::string protocol;  // For logs, metrics and the start-up message: "smtp".
  std::vector<std::string> addresses;
  net::TlsContext* implicit_tls = nullptr;
  std::function<async::Task<void>(std::unique_ptr<net::Connection>)> session;
  std::function<std::string(net::Refusal)> refusal_line;
  std::function<bool(const net::PeerAddress&)> goes_first = nullptr;  // As in net::ListenerOptions.
  // Its clients may use the connections that are reserved for known clients, and are never proxied to another node.
  bool is_for_operators = false;
  // It serves the other nodes of the cluster, on the node's shard, and has a connection limit of its own.
  bool is_for_nodes = false;
  // Anybody may use it and no mail depends on it, so its connections are limited apart from those for mail.
  bool is_public = false;
  // As in net::ListenerOptions, for TCP. If it is set, all clients of the service may use the reserved connections.
  std::function<bool(const net::PeerAddress&)> is_allowed = nullptr;
  std::string denial_line{};
};

// Each shard of sessions has its own socket for each address, and its own time-outs: the kernel spreads the
// connections, and a session stays where it was accepted.
//
// Thread: the node's shard. Borrows the clock and TLS contexts.
class Listeners final : public service::Service {
 public:
  // `session_shards`: of the sessions' own; empty: they run on the node's. None of them runs before Start().
  Listeners(async::Executor executor, const base::Clock* clock, const NodeConfig& config,
            const std::vector<async::Executor>& session_shards = {});

  // Takes all addresses of the configuration, without listening yet: before root's rights are given up, and before
  // anything that takes long. Errors: one sentence that names the address.
  base::Result<> Bind(const NodeConfig& config);
  // The same for a Unix socket, whose path a service can then have among its addresses.
  base::Result<> BindUnix(const net::UnixSocketFile& file);
  // Of the services that are opened afterwards only these clients get the last places; those for operators get them
  // anyway. Asked on the shards of sessions.
  void KeepPlacesFor(std::function<bool(const net::PeerAddress&)> is_known) { is_known_ = std::move(is_known); }
  // Opens the sockets of a service: all are open before any session starts. Errors: one sentence that names the
  // address.
  base::Result<> Open(const ProtocolService& service);
  // The session shards run from then on.
  void Start() override;
  // Before Open(): who may take over connections of users and other servers.
  using PassOn = std::function<bool(const std::string& protocol, int descriptor, const net::PeerAddress& client,
                                    net::ConnectionLimit::Slot* slot)>;
  void SetPassOn(PassOn pass_on) { pass_on_ = std::move(pass_on); }
  // Serves a connection that came another way. False: this node has no such service; the descriptor is the caller's.
  bool Take(const std::string& protocol, int descriptor, net::PeerAddress client);
  // Ends the sessions of users and other servers by those protocols; new ones may come. Only with SetPassOn().
  using IsOf = bool (*)(std::string_view protocol);
  async::Task<void> CloseSessions(IsOf is_of);
  // For connections from now on.
  void SetLimits(const net::ConnectionLimitOptions& limits) { limit_.SetOptions(limits); }
  // Likewise: those from these networks begin with a PROXY header, at all services but the one for other nodes.
  void SetProxies(const std::vector<std::string>& networks);
  // Likewise: HTTP requests from these name their client in X-Forwarded-For.
  void SetReverseProxies(const std::vector<std::string>& networks);
  // For any thread.
  bool IsReverseProxy(std::string_view ip);
  async::Task<void> Stop() override;

  // That of `limits.connections`, for any thread.
  net::ConnectionLimit* session_limit() { return &limit_; }
  // Open ones that count for `limits.connections`.
  std::uint32_t connections() { return limit_.connections(); }
  // "smtp 127.0.0.1:2525", in the order of opening; with the port that the kernel chose where 0 was asked for.
  std::vector<std::pair<std::string, net::ListenAddress>> addresses() const { return addresses_; }
  std::size_t sessions(std::string_view protocol) const;
  // The longest of all lobbies (net::Lobby::wait).
  std::chrono::steady_clock::duration LobbyWait() const;

 private:
  using Sockets = std::vector<net::ListenSocket>;
  struct OpenListener {
    std::string protocol;
    std::unique_ptr<net::Listener> listener;
  };
  // What lives on one shard.
  struct Place {
    Place(async::Executor on, const base::Clock* clock) : executor(on), sweep(on, clock) {}
    async::Executor executor;
    net::DeadlineSweep sweep;
    std::vector<OpenListener> open;
  };
  using Step = std::function<async::Task<void>(Place*)>;

  std::size_t SocketsFor(bool is_on_node_shard) const { return is_on_node_shard ? 1 : session_places_.size(); }
  base::Result<Sockets> TakeBound(const std::string& text, std::size_t count);
  void Listen(const ProtocolService& service, net::ListenSocket socket, Place* place);
  async::Task<void> RunAt(Place* place, Step step) const;
  static async::Task<void> CloseSessionsAt(IsOf is_of, Place* place);
  static async::Task<void> StopAccepting(Place* place);
  static async::Task<void> StopSessions(Place* place);

  net::ConnectionLimit limit_;
  net::ConnectionLimit nodes_limit_{{.connections_max = 1000, .connections_per_client_max = 1000}};
  net::ConnectionLimit public_limit_{{.connections_max = 500, .connections_per_client_max = 50}};
  base::Guarded<routing::Networks> proxies_;
  base::Guarded<routing::Networks> reverse_proxies_;
  PassOn pass_on_;
  std::function<bool(const net::PeerAddress&)> is_known_;
  std::vector<std::unique_ptr<Place>> places_;  // The node's own first.
  std::vector<Place*> session_places_;
  std::vector<std::pair<std::string, net::ListenAddress>> addresses_;
  // By the text of the configuration and their number, until a service takes them.
  std::multimap<std::pair<std::string, std::size_t>, Sockets> bound_;
  bool has_started_ = false;
  bool is_stopping_ = false;
};

}  // namespace node
