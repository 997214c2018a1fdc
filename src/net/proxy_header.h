// The header of the PROXY protocol, versions 1 and 2, in which a load balancer names its client. Pure.
// Specification: "The PROXY protocol", doc/proxy-protocol.txt of HAProxy.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "base/result.h"
#include "net/connection.h"

namespace net {

struct ProxyHeader {
  std::size_t size_bytes = 0;
  // Nothing: LOCAL, UNKNOWN, or a transport other than TCP over IP.
  std::optional<PeerAddress> source{};
};

// Parses the first bytes of a connection, which may go on past the header. Nothing: all of them belong to a header
// that is not complete yet. Of the TLVs of version 2 only the checksum is used. Errors: kInvalid.
base::Result<std::optional<ProxyHeader>> ParseProxyHeader(std::string_view bytes);

// The address of a client that its proxy did not name. It is in no trusted network, and is not loopback.
inline constexpr std::string_view kUnknownClientIp = "0.0.0.0";

// The client of a connection that came from `proxy`. It never has the proxy's own address, and so never its rights
// (docs/design/mail-flow.md, "PROXY protocol").
PeerAddress ProxiedClient(const ProxyHeader& header, const PeerAddress& proxy);

}  // namespace net
