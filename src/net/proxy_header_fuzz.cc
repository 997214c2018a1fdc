// Fuzzes the PROXY header. What follows a header does not change it, none of its beginnings is taken for a whole one,
// and the client has a valid address that is not the proxy's.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include <arpa/inet.h>

#include "base/check.h"
#include "net/proxy_header.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto parsed = net::ParseProxyHeader(bytes);
  if (!parsed || !parsed->has_value()) return 0;
  const net::ProxyHeader& header = **parsed;
  CHECK(header.size_bytes <= size);
  for (std::size_t cut = 0; cut < header.size_bytes; ++cut) {
    const auto part = net::ParseProxyHeader(bytes.substr(0, cut));
    CHECK(part && !part->has_value());
  }
  const auto alone = net::ParseProxyHeader(bytes.substr(0, header.size_bytes));
  CHECK(alone && alone->has_value() && (*alone)->size_bytes == header.size_bytes);

  const net::PeerAddress proxy{.ip = "10.0.0.5"};
  const net::PeerAddress client = net::ProxiedClient(header, proxy);
  CHECK(client.ip == net::ProxiedClient(**alone, proxy).ip);
  CHECK(client.ip != proxy.ip && !client.is_loopback);
  in6_addr address{};
  CHECK(::inet_pton(client.ip.contains(':') ? AF_INET6 : AF_INET, client.ip.c_str(), &address) == 1);
  return 0;
}
