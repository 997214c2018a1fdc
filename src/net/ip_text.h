// IPv4 and IPv6 addresses as text, without brackets.
#pragma once

#include <string>

#include <arpa/inet.h>
#include <boost/asio/ip/address.hpp>

namespace net {

inline bool IsIpAddress(const std::string& host) {
  in6_addr ignored{};
  return ::inet_pton(AF_INET, host.c_str(), &ignored) == 1 || ::inet_pton(AF_INET6, host.c_str(), &ignored) == 1;
}

inline bool IsLoopback(const std::string& ip) {
  boost::system::error_code not_an_address;
  return boost::asio::ip::make_address(ip, not_an_address).is_loopback();
}

}  // namespace net
