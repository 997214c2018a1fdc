#include "net/network.h"

#include <cstring>

#include <boost/asio/ip/tcp.hpp>

#include "net/ip_text.h"

namespace net {

PeerAddress ToPeerAddress(const sockaddr_storage& address) {
  // A client on this machine. It needs an address, because mail without one counts as written by the node itself.
  if (address.ss_family == AF_UNIX) return {.ip = "127.0.0.1", .port = 0, .is_loopback = true};
  if (address.ss_family != AF_INET && address.ss_family != AF_INET6) return {};
  boost::asio::ip::tcp::endpoint endpoint;
  std::memcpy(endpoint.data(), &address, endpoint.capacity());
  IpAddress ip = Unmapped(endpoint.address());
  // Without its scope, which no other host could read.
  if (ip.is_v6()) ip = boost::asio::ip::address_v6(ip.to_v6().to_bytes());
  return {.ip = ip.to_string(), .port = endpoint.port(), .is_loopback = ip.is_loopback()};
}

std::string ClientNetwork(std::string_view ip, NetworkBits bits) {
  const auto address = ParseIpAddress(ip);
  if (!address) return std::string(ip);
  const int length = address->is_v4() ? bits.v4 : bits.v6;
  return Masked(*address, length).to_string() + "/" + std::to_string(length);
}

}  // namespace net
