#include "net/listener.h"

#include <cerrno>
#include <cstring>
#include <optional>

#include <boost/system/system_error.hpp>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "async/deadline.h"
#include "base/check.h"
#include "base/log.h"
#include "base/scoped_count.h"
#include "net/network.h"
#include "net/proxy_handshake.h"

namespace net {
namespace {

using async::Task;
using base::LogField;

// A proxy that is configured wrongly fails at every connection.
constexpr std::chrono::seconds kProxyWarningInterval{10};

// Of the one connection that was being accepted, not of the listener: the next one may be fine (accept(2), "Error
// handling").
bool ConcernsOneConnection(int code) {
  switch (code) {
    case ECONNABORTED:
    case EINTR:
    case EPROTO:
    case EPERM:
    case ENETDOWN:
    case ENOPROTOOPT:
    case EHOSTDOWN:
    case ENONET:
    case EHOSTUNREACH:
    case EOPNOTSUPP:
    case ENETUNREACH:
      return true;
    default:
      return false;
  }
}

// An accept(2) that finds nobody has made a socket and a file by then, which takes longer than to ask.
bool HasWaiting(int listener) {
  pollfd asked{.fd = listener, .events = POLLIN, .revents = 0};
  return ::poll(&asked, 1, 0) > 0;
}

std::string_view ToText(Refusal refusal) {
  return refusal == Refusal::kTooManyConnections ? "too_many_connections" : "too_many_from_client";
}

asio::ip::tcp FamilyOf(const ListenAddress& address) {
  return address.ip.find(':') != std::string::npos ? asio::ip::tcp::v6() : asio::ip::tcp::v4();
}

}  // namespace

Listener::Listener(async::Executor executor, ListenSocket socket, ConnectionLimit* limit, DeadlineSweep* sweep,
                   ListenerOptions options)
    : executor_(executor),
      address_(socket.address()),
      family_(FamilyOf(address_)),
      acceptor_(executor),
      limit_(limit),
      sweep_(sweep),
      options_(std::move(options)),
      lobby_(executor),
      accepting_(executor, options_.protocol + " listener"),
      sessions_(executor, options_.protocol + " sessions") {
  acceptor_.assign(family_, socket.Release());
}

Listener::~Listener() = default;

void Listener::Start() {
  accepting_.Spawn(AcceptLoop());
}

void Listener::StopAccepting() {
  boost::system::error_code ignored;  // The descriptor is gone whatever close(2) says.
  acceptor_.close(ignored);
}

Task<void> Listener::Stop() {
  StopAccepting();
  co_await accepting_.Stop();
  co_await lobby_.Stop();
  co_await sessions_.Stop();
}

Task<void> Listener::AcceptLoop() {
  while (acceptor_.is_open()) {
    const auto [code] = co_await acceptor_.async_wait(asio::socket_base::wait_read, async::as_result);
    if (code) co_return;
    Accepted last = AcceptOne(0);
    for (std::uint32_t i = 1; i < options_.accepts_per_turn && last == Accepted::kOne; ++i) {
      last = HasWaiting(acceptor_.native_handle()) ? AcceptOne(i) : Accepted::kNoneLeft;
    }
    if (last == Accepted::kError) {
      co_await async::Sleep(options_.accept_error_delay);
    } else {
      in_error_spell_ = false;
    }
  }
}

Listener::Accepted Listener::AcceptOne(std::uint32_t before) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  const int descriptor =
      ::accept4(acceptor_.native_handle(), reinterpret_cast<sockaddr*>(&address), &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (descriptor >= 0) {
    PeerAddress peer = ToPeerAddress(address);
    if (options_.is_proxy && options_.is_proxy(peer)) {
      AcceptFromProxy(descriptor, std::move(peer), before);
    } else {
      AdmitIfAllowed(descriptor, std::move(peer), before);
    }
    return Accepted::kOne;
  }
  const int code = errno;
  if (code == EAGAIN) return Accepted::kNoneLeft;
  if (ConcernsOneConnection(code)) return Accepted::kOne;
  if (!in_error_spell_) {
    const bool no_descriptors = code == EMFILE || code == ENFILE;
    base::LogError("accept_failed", {LogField("protocol", options_.protocol), LogField("port", address_.port),
                                     LogField("error", std::strerror(code)),
                                     LogField("do", no_descriptors ? "raise LimitNOFILE or lower connections_max"
                                                                   : "new connections wait until this passes")});
  }
  in_error_spell_ = true;
  return Accepted::kError;
}

void Listener::AcceptFromProxy(int descriptor, PeerAddress proxy, std::uint32_t before) {
  auto slot = limit_->AdmitUnidentified();
  if (!slot.has_value()) return Refuse(descriptor, proxy, slot.error());
  accepting_.Spawn(AdmitProxiedClient({base::Descriptor(descriptor), std::move(proxy), *std::move(slot)}, before));
}

Task<void> Listener::AdmitProxiedClient(Admitted proxy, std::uint32_t before) {
  std::optional<ConnectionLimit::Slot> slot(std::move(proxy.slot));
  std::optional<TcpSocket> socket = MakeSocket(proxy.descriptor.Release());
  if (!socket) co_return;
  const auto in_time = co_await async::WithDeadline(ReadProxyHeader(&*socket), options_.proxy_header_max);
  const base::Result<ProxyHeader> header =
      in_time ? *in_time : base::Error(base::Errc::kTimeout, "the PROXY header did not arrive in time");
  if (!header) co_return LogBadProxyHeader(proxy.peer, header.error());
  slot.reset();
  AdmitIfAllowed(socket->release(), ProxiedClient(*header, proxy.peer), before);
}

void Listener::LogBadProxyHeader(const PeerAddress& proxy, const base::Error& error) {
  const auto now = std::chrono::steady_clock::now();
  if (error.code() == base::Errc::kClosed || now < next_proxy_warning_) return;
  next_proxy_warning_ = now + kProxyWarningInterval;
  base::LogWarning(
      "proxy_header_failed",
      {LogField("protocol", options_.protocol), LogField("proxy", proxy.ip), LogField("error", error.message()),
       LogField("do", "make the proxy send the header, or take it out of proxy.networks")});
}

void Listener::Take(int descriptor, PeerAddress peer) {
  if (auto client = Admit(descriptor, std::move(peer))) Begin(*std::move(client), nullptr);
}

void Listener::AdmitIfAllowed(int descriptor, PeerAddress peer, std::uint32_t before) {
  if (options_.is_allowed && !options_.is_allowed(peer)) {
    SendAndClose(descriptor, peer, options_.denial_line, "client_not_allowed");
  } else if (auto client = Admit(descriptor, std::move(peer))) {
    BeginOrWait(*std::move(client), before);
  }
}

std::optional<Listener::Admitted> Listener::Admit(int descriptor, PeerAddress peer) {
  auto slot = TakePlace(peer);
  if (slot.has_value()) return Admitted{base::Descriptor(descriptor), std::move(peer), *std::move(slot)};
  Refuse(descriptor, peer, slot.error());
  return std::nullopt;
}

std::expected<ConnectionLimit::Slot, Refusal> Listener::TakePlace(const PeerAddress& peer) {
  auto slot = limit_->Admit(peer, Places::kNotTheKept);
  if (slot.has_value() || (options_.has_kept_place && !options_.has_kept_place(peer))) return slot;
  return limit_->Admit(peer, Places::kAll);
}

void Listener::BeginOrWait(Admitted client, std::uint32_t before) {
  const bool has_time = before < Lobby::kOthersInATurn && lobby_.size() == 0;
  if (has_time || !options_.goes_first) return Begin(std::move(client), options_.pass_on);
  const Lobby::Row row = options_.goes_first(client.peer) ? Lobby::Row::kFirst : Lobby::Row::kOthers;
  lobby_.Add(row, [this, client = std::move(client)]() mutable { Begin(std::move(client), options_.pass_on); });
}

void Listener::Begin(Admitted client, const PassOn& pass_on) {
  const int descriptor = client.descriptor.Release();
  if (pass_on && pass_on(descriptor, client.peer, &client.slot)) return;
  std::optional<TcpSocket> socket = MakeSocket(descriptor);
  if (!socket) return;
  auto connection = std::make_unique<TcpConnection>(*std::move(socket), std::move(client.peer), sweep_);
  connection->EnterLimit(std::move(client.slot));
  sessions_.Spawn(RunSession(std::move(connection)));
}

std::optional<TcpSocket> Listener::MakeSocket(int descriptor) {
  TcpSocket socket(executor_);
  boost::system::error_code code;
  socket.assign(family_, descriptor, code);
  if (!code) return socket;
  // The reactor could not take it (epoll is out of memory): as if it had never come.
  ::close(descriptor);
  return std::nullopt;
}

void Listener::Refuse(int descriptor, const PeerAddress& peer, Refusal refusal) {
  SendAndClose(descriptor, peer, options_.refusal_line ? options_.refusal_line(refusal) : "", ToText(refusal));
}

void Listener::SendAndClose(int descriptor, const PeerAddress& peer, std::string_view line,
                            std::string_view reason) const {
  if (options_.implicit_tls == nullptr && !line.empty()) {
    // A new socket's buffer has room for a line; a client that is gone already does not need it.
    (void)::send(descriptor, line.data(), line.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  ::close(descriptor);
  base::LogWarning("connection_refused",
                   {LogField("protocol", options_.protocol), LogField("client", peer.ip), LogField("reason", reason)});
}

void Listener::CloseSessions() {
  for (TcpConnection* const connection : connections_) connection->HangUp();
}

Task<void> Listener::RunSession(std::unique_ptr<TcpConnection> connection) {
  // It is here until the session has ended, which destroys it without letting others run in between.
  struct Listed {
    std::set<TcpConnection*>* all;
    TcpConnection* connection;
    ~Listed() { all->erase(connection); }
  };
  const base::ScopedCount counted(&session_count_);
  std::optional<Listed> listed;
  if (options_.pass_on) {
    connections_.insert(connection.get());
    listed.emplace(&connections_, connection.get());
  }
  if (options_.implicit_tls != nullptr) {
    connection->SetDeadline(options_.handshake_max);
    const auto done = co_await connection->StartTls(options_.implicit_tls);
    if (!done.has_value()) {
      base::LogInfo("tls_failed", {LogField("protocol", options_.protocol), LogField("client", connection->peer().ip),
                                   LogField("error", done.error().message())});
      co_return;
    }
  }
  co_await options_.session(std::move(connection));
}

}  // namespace net
