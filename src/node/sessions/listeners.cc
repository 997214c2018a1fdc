#include "node/sessions/listeners.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "async/hop.h"
#include "async/side_by_side.h"
#include "base/text.h"
#include "net/ip_text.h"
#include "net/unix_socket_file.h"

namespace node {
namespace {

// Calls `visit(key, texts)` for each list of addresses.
template <class Visit>
void ForEachListenKey(const NodeConfig& config, Visit visit) {
  for (const ConfigKey& key : ConfigKeys()) {
    const auto* const member = std::get_if<std::vector<std::string> NodeConfig::*>(&key.member);
    const bool listens = key.name.ends_with(".listen") || key.name.ends_with(".listen_tls");
    if (member != nullptr && listens) visit(key.name, config.*(*member));
  }
}

// What to write instead of the names that other servers take.
std::string AddressFor(std::string_view name, std::uint16_t port) {
  if (name == "localhost") return fmt::format("127.0.0.1:{0} and [::1]:{0}", port);
  if (name == "*") return fmt::format("[::]:{} for all addresses", port);
  return fmt::format("the machine's IP address, or [::]:{} for all", port);
}

}  // namespace

base::Result<net::ListenAddress> ParseListenAddress(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  net::ListenAddress address;
  if (colon != std::string_view::npos) {
    const auto port = base::ParseNumber<std::uint16_t>(text.substr(colon + 1));
    std::string_view ip = text.substr(0, colon);
    if (ip.starts_with('[') && ip.ends_with(']')) ip = ip.substr(1, ip.size() - 2);
    address.ip = ip;
    address.port = port.value_or(0);
    if (port && net::IsIpAddress(address.ip)) return address;
    if (port && !ip.empty()) {
      return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is a name, not an address to listen on; write {}",
                                                           text, AddressFor(ip, address.port)));
    }
  }
  return base::Error(
      base::Errc::kInvalid,
      fmt::format("\"{}\" is not an address to listen on; write it as 127.0.0.1:2525 or [::1]:2525", text));
}

std::vector<std::string> ListenAddressesOf(const NodeConfig& config) {
  std::vector<std::string> addresses;
  ForEachListenKey(config, [&](std::string_view, const std::vector<std::string>& texts) {
    addresses.insert(addresses.end(), texts.begin(), texts.end());
  });
  return addresses;
}

std::vector<routing::Problem> CheckListenAddresses(const NodeConfig& config) {
  std::vector<routing::Problem> problems;
  std::set<std::pair<std::string, std::uint16_t>> seen;
  ForEachListenKey(config, [&](std::string_view key, const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      const auto address = ParseListenAddress(text);
      if (!address) {
        problems.push_back({std::string(key), 0, address.error().message()});
      } else if (address->port != 0 && !seen.emplace(address->ip, address->port).second) {
        problems.push_back({std::string(key), 0, fmt::format("\"{}\" is there twice; leave one", text)});
      }
    }
  });
  return problems;
}

base::Result<net::ListenAddress> LocalSmtpAddress(const NodeConfig& config) {
  if (config.smtp_listen.empty()) {
    return base::Error(base::Errc::kInvalid, "the node listens nowhere for SMTP: set smtp.listen in the configuration");
  }
  std::optional<net::ListenAddress> best;
  int best_rank = 3;
  for (const std::string& text : config.smtp_listen) {
    ASSIGN_OR_RETURN(net::ListenAddress address, ParseListenAddress(text));
    int rank = 2;
    if (address.ip.starts_with("127.") || address.ip == "::1") rank = 0;
    if (address.ip == "0.0.0.0" || address.ip == "::") {
      address.ip = address.ip == "::" ? "::1" : "127.0.0.1";
      rank = 1;
    }
    if (rank < best_rank) best = address;
    best_rank = std::min(rank, best_rank);
  }
  return *best;
}

net::ConnectionLimitOptions ConnectionLimitsOf(const NodeConfig& config) {
  return {.connections_max = static_cast<std::uint32_t>(config.limits_connections),
          .connections_per_client_max = static_cast<std::uint32_t>(config.limits_connections_per_client)};
}

Listeners::Listeners(async::Executor executor, const base::Clock* clock, const NodeConfig& config,
                     const std::vector<async::Executor>& session_shards)
    : limit_(ConnectionLimitsOf(config)) {
  places_.push_back(std::make_unique<Place>(executor, clock));
  for (const async::Executor& shard : session_shards) {
    session_places_.push_back(places_.emplace_back(std::make_unique<Place>(shard, clock)).get());
  }
  if (session_places_.empty()) session_places_.push_back(places_.front().get());
}

base::Result<> Listeners::Bind(const NodeConfig& config) {
  for (const std::string& text : ListenAddressesOf(config)) {
    ASSIGN_OR_RETURN(const net::ListenAddress address, ParseListenAddress(text));
    const std::size_t count = SocketsFor(std::ranges::find(config.cluster_listen, text) != config.cluster_listen.end());
    ASSIGN_OR_RETURN(Sockets sockets, net::ListenSocket::Bind(address, count));
    bound_.emplace(std::pair(text, count), std::move(sockets));
  }
  return {};
}

base::Result<> Listeners::BindUnix(const net::UnixSocketFile& file) {
  const std::size_t count = SocketsFor(false);
  ASSIGN_OR_RETURN(Sockets sockets, net::ListenSocket::OpenUnix(file, count));
  bound_.emplace(std::pair(file.path, count), std::move(sockets));
  return {};
}

base::Result<Listeners::Sockets> Listeners::TakeBound(const std::string& text, std::size_t count) {
  if (auto bound = bound_.extract(std::pair(text, count))) return std::move(bound.mapped());
  ASSIGN_OR_RETURN(const net::ListenAddress address, ParseListenAddress(text));
  return net::ListenSocket::Bind(address, count);
}

base::Result<> Listeners::Open(const ProtocolService& service) {
  for (const std::string& text : service.addresses) {
    ASSIGN_OR_RETURN(Sockets sockets, TakeBound(text, SocketsFor(service.is_for_nodes)));
    addresses_.emplace_back(service.protocol, sockets.front().address());
    for (std::size_t i = 0; i < sockets.size(); ++i) {
      RETURN_IF_ERROR(sockets[i].Listen());
      Listen(service, std::move(sockets[i]), service.is_for_nodes ? places_.front().get() : session_places_[i]);
    }
  }
  return {};
}

void Listeners::Listen(const ProtocolService& service, net::ListenSocket socket, Place* place) {
  net::ListenerOptions options;
  options.session = service.session;
  options.refusal_line = service.refusal_line;
  options.goes_first = service.goes_first;
  options.protocol = service.protocol;
  options.implicit_tls = service.implicit_tls;
  const bool is_for_clients = !service.is_for_operators && !service.is_for_nodes;
  if (is_for_clients && !service.is_allowed) options.has_kept_place = is_known_;
  // The permissions of its file decide who may use a Unix socket.
  const bool is_tcp = socket.address().path.empty();
  if (is_tcp) options.is_allowed = service.is_allowed;
  options.denial_line = service.denial_line;
  // Nodes connect to each other directly, and a proxy may share its machine with one of them.
  if (is_tcp && !service.is_for_nodes) {
    options.is_proxy = [this](const net::PeerAddress& peer) {
      return proxies_.With([&peer](const routing::Networks& proxies) { return proxies.Contains(peer.ip); });
    };
  }
  if (is_for_clients && pass_on_) {
    options.pass_on = [this, protocol = service.protocol](int descriptor, const net::PeerAddress& client,
                                                          net::ConnectionLimit::Slot* slot) {
      return pass_on_(protocol, descriptor, client, slot);
    };
  }
  net::ConnectionLimit* limit = &limit_;
  if (service.is_for_nodes) limit = &nodes_limit_;
  if (service.is_public) limit = &public_limit_;
  place->open.push_back({service.protocol, std::make_unique<net::Listener>(place->executor, std::move(socket), limit,
                                                                           &place->sweep, std::move(options))});
}

bool Listeners::Take(const std::string& protocol, int descriptor, net::PeerAddress client) {
  Place* const place = session_places_[static_cast<std::size_t>(descriptor) % session_places_.size()];
  const auto open = std::ranges::find(place->open, protocol, &OpenListener::protocol);
  if (open == place->open.end()) return false;
  async::PostTo(place->executor, [listener = open->listener.get(), descriptor, client = std::move(client)]() mutable {
    listener->Take(descriptor, std::move(client));
  });
  return true;
}

void Listeners::Start() {
  has_started_ = true;
  for (const auto& place : places_) {
    place->sweep.Start();
    for (const OpenListener& open : place->open) open.listener->Start();
  }
}

async::Task<void> Listeners::CloseSessions(IsOf is_of) {
  for (const auto& place : places_) {
    if (is_stopping_) co_return;  // Its shard may run no more.
    co_await RunAt(place.get(), std::bind_front(CloseSessionsAt, is_of));
  }
}

void Listeners::SetProxies(const std::vector<std::string>& networks) {
  routing::Networks next = routing::Networks::Of(networks);
  proxies_.With([&next](routing::Networks& proxies) { std::swap(proxies, next); });
}

void Listeners::SetReverseProxies(const std::vector<std::string>& networks) {
  routing::Networks next = routing::Networks::Of(networks);
  reverse_proxies_.With([&next](routing::Networks& proxies) { std::swap(proxies, next); });
}

bool Listeners::IsReverseProxy(std::string_view ip) {
  return reverse_proxies_.With([ip](const routing::Networks& proxies) { return proxies.Contains(ip); });
}

async::Task<void> Listeners::Stop() {
  is_stopping_ = true;
  for (const auto& place : places_) co_await RunAt(place.get(), StopAccepting);
  std::vector<async::Task<void>> stopping;
  for (const auto& place : places_) stopping.push_back(RunAt(place.get(), StopSessions));
  co_await async::SideBySide(std::move(stopping));
}

// Before the start no other shard runs, and nothing is there to be stopped.
async::Task<void> Listeners::RunAt(Place* place, Step step) const {
  if (!has_started_) return step(place);
  return async::RunOn(place->executor, [place, step = std::move(step)] { return step(place); });
}

async::Task<void> Listeners::CloseSessionsAt(IsOf is_of, Place* place) {
  for (const OpenListener& open : place->open) {
    if (is_of(open.protocol)) open.listener->CloseSessions();
  }
  co_return;
}

async::Task<void> Listeners::StopAccepting(Place* place) {
  for (const OpenListener& open : place->open) open.listener->StopAccepting();
  co_return;
}

async::Task<void> Listeners::StopSessions(Place* place) {
  for (const OpenListener& open : place->open) co_await open.listener->Stop();
  co_await place->sweep.Stop();
}

std::size_t Listeners::sessions(std::string_view protocol) const {
  std::size_t count = 0;
  for (const auto& place : places_) {
    for (const OpenListener& open : place->open) {
      if (open.protocol == protocol) count += open.listener->sessions();
    }
  }
  return count;
}

std::chrono::steady_clock::duration Listeners::LobbyWait() const {
  std::chrono::steady_clock::duration longest{};
  for (const auto& place : places_) {
    for (const OpenListener& open : place->open) longest = std::max(longest, open.listener->lobby().wait());
  }
  return longest;
}

}  // namespace node
