// IPv4 and IPv6 addresses as text, without brackets.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <arpa/inet.h>
#include <boost/asio/ip/address.hpp>

namespace net {

inline bool IsIpAddress(const std::string& host) {
  in6_addr ignored{};
  return ::inet_pton(AF_INET, host.c_str(), &ignored) == 1 || ::inet_pton(AF_INET6, host.c_str(), &ignored) == 1;
}

// An IPv4-mapped address (::ffff:192.0.2.1) is read as IPv4. Nothing: it is no address.
inline std::optional<boost::asio::ip::address> ParseIpAddress(std::string_view text) {
  namespace ip = boost::asio::ip;
  boost::system::error_code error;
  // make_address() would try to read most of them as IPv6 first.
  if (!text.contains(':')) {
    const auto v4 = ip::make_address_v4(std::string(text), error);
    return error ? std::nullopt : std::optional<ip::address>(v4);
  }
  const auto v6 = ip::make_address_v6(std::string(text), error);
  if (error) return std::nullopt;
  return v6.is_v4_mapped() ? ip::address(ip::make_address_v4(ip::v4_mapped, v6)) : ip::address(v6);
}

inline bool IsLoopback(const std::string& ip) {
  boost::system::error_code not_an_address;
  return boost::asio::ip::make_address(ip, not_an_address).is_loopback();
}

}  // namespace net
