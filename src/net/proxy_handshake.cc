#include "net/proxy_handshake.h"

#include <array>
#include <optional>
#include <string>

#include <boost/system/system_error.hpp>
#include <sys/socket.h>

namespace net {
namespace {

// Senders keep the header within the smallest TCP segment, so one look is the rule.
constexpr std::size_t kProxyPeekBytes = 536;

base::Error ClosedWithinHeader(const std::string& received) {
  if (received.empty()) return base::Error(base::Errc::kClosed, "the peer closed the connection");
  return base::Error(base::Errc::kInvalid, "the connection ended within the PROXY header");
}

}  // namespace

async::Task<base::Result<ProxyHeader>> ReadProxyHeader(TcpSocket* socket) {
  std::string received;
  std::array<char, kProxyPeekBytes> piece;
  for (;;) {
    const auto [code, size] =
        co_await socket->async_receive(asio::buffer(piece), TcpSocket::message_peek, async::as_result);
    if (code == asio::error::operation_aborted) throw boost::system::system_error(code);
    if (code) co_return ClosedWithinHeader(received);
    const std::size_t taken_bytes = received.size();
    received.append(piece.data(), size);
    ASSIGN_OR_CO_RETURN(const std::optional<ProxyHeader> header, ParseProxyHeader(received));
    // A part of a header is taken out too: left in the socket, it would keep that readable, and this loop spinning.
    const std::size_t count = header ? header->size_bytes - taken_bytes : size;
    if (::recv(socket->native_handle(), piece.data(), count, MSG_DONTWAIT) != static_cast<ssize_t>(count)) {
      co_return ClosedWithinHeader(received);
    }
    if (header) co_return *header;
  }
}

}  // namespace net
