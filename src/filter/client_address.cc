#include "filter/client_address.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include <boost/asio/ip/address.hpp>
#include <fmt/compile.h>

#include "async/asio.h"

namespace filter {
namespace {

using asio::ip::address;

std::optional<address> Parse(std::string_view ip) {
  boost::system::error_code error;
  // make_address() would try to read most of them as IPv6 first.
  if (!ip.contains(':')) {
    const auto v4 = asio::ip::make_address_v4(std::string(ip), error);
    return error ? std::nullopt : std::optional<address>(v4);
  }
  const auto v6 = asio::ip::make_address_v6(std::string(ip), error);
  if (error) return std::nullopt;
  return v6.is_v4_mapped() ? address(asio::ip::make_address_v4(asio::ip::v4_mapped, v6)) : address(v6);
}

struct Network {
  std::uint32_t address;
  int bits;
};
// RFC 6890: this network, private, shared, loopback, link-local, private, private, multicast and above.
constexpr std::array<Network, 8> kNotPublic = {{{0x00000000, 8},
                                                {0x0a000000, 8},
                                                {0x64400000, 10},
                                                {0x7f000000, 8},
                                                {0xa9fe0000, 16},
                                                {0xac100000, 12},
                                                {0xc0a80000, 16},
                                                {0xe0000000, 3}}};

bool IsPublic(const asio::ip::address_v4& ip) {
  return std::ranges::none_of(kNotPublic, [number = ip.to_uint()](const Network& network) {
    return ((number ^ network.address) >> (32 - network.bits)) == 0;
  });
}

bool IsPublic(const asio::ip::address_v6& ip) {
  constexpr unsigned kUniqueLocal = 0xfc;  // fc00::/7.
  const bool is_unique_local = (ip.to_bytes()[0] & 0xfe) == kUniqueLocal;
  return !is_unique_local && !ip.is_loopback() && !ip.is_link_local() && !ip.is_site_local() && !ip.is_multicast() &&
         !ip.is_unspecified();
}

}  // namespace

bool IsPublicAddress(std::string_view ip) {
  const auto parsed = Parse(ip);
  if (!parsed) return false;
  return parsed->is_v4() ? IsPublic(parsed->to_v4()) : IsPublic(parsed->to_v6());
}

std::optional<std::string> ReversedAddress(std::string_view ip) {
  const auto parsed = Parse(ip);
  if (!parsed) return std::nullopt;
  std::string reversed;
  if (parsed->is_v4()) {
    const auto bytes = parsed->to_v4().to_bytes();
    return fmt::format(FMT_COMPILE("{}.{}.{}.{}"), bytes[3], bytes[2], bytes[1], bytes[0]);
  }
  const auto bytes = parsed->to_v6().to_bytes();
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
    reversed += fmt::format("{}{:x}.{:x}", reversed.empty() ? "" : ".", *byte & 0xf, *byte >> 4);
  }
  return reversed;
}

}  // namespace filter
