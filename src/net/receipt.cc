#include "net/receipt.h"

#include <cerrno>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace net {
namespace {

// What the peer has not read counts as our output. If it closes, the kernel first marks our end as reset and then
// discards those bytes, so they must be counted before the mark is looked for. A read that reports the reset clears the
// mark, which is why TcpConnection closes the socket then.
Receipt ReceiptOfUnixSocket(int socket) {
  int unread_bytes = 0;
  pollfd state{.fd = socket, .events = POLLRDHUP, .revents = 0};
  if (::ioctl(socket, TIOCOUTQ, &unread_bytes) != 0 || ::poll(&state, 1, 0) < 0 || (state.revents & POLLERR) != 0) {
    return {.peer = Receipt::Peer::kGone};
  }
  return {.has_all = unread_bytes == 0, .peer = state.revents != 0 ? Receipt::Peer::kLeaving : Receipt::Peer::kThere};
}

}  // namespace

Receipt ReceiptOf(int socket) {
  tcp_info state{};
  socklen_t size = sizeof state;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &state, &size) != 0) {
    return errno == EOPNOTSUPP ? ReceiptOfUnixSocket(socket) : Receipt{.peer = Receipt::Peer::kGone};
  }
  if (state.tcpi_state != TCP_ESTABLISHED && state.tcpi_state != TCP_CLOSE_WAIT) return {.peer = Receipt::Peer::kGone};
  // What the peer's kernel has not confirmed, sent or not (tcp(7), SIOCOUTQ).
  int unconfirmed_bytes = 0;
  if (::ioctl(socket, TIOCOUTQ, &unconfirmed_bytes) != 0) return {.peer = Receipt::Peer::kGone};
  return {.has_all = unconfirmed_bytes == 0,
          .peer = state.tcpi_state == TCP_CLOSE_WAIT ? Receipt::Peer::kLeaving : Receipt::Peer::kThere};
}

}  // namespace net
