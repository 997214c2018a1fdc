// ReadProxyHeader: takes the PROXY header off a connection that was just accepted.
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "net/proxy_header.h"
#include "net/tcp_connection.h"

namespace net {

// Reads no byte past the header, so that TLS, a session or another node can take the socket over as if it were new.
// Waits without limit. `socket` outlives the task.
// Errors: kClosed (the peer left without sending anything, as a port check does), kInvalid.
async::Task<base::Result<ProxyHeader>> ReadProxyHeader(TcpSocket* socket);

}  // namespace net
