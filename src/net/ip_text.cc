#include "net/ip_text.h"

#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>

namespace net {

std::optional<IpAddress> ParseIpAddressAsWritten(std::string_view text) {
  // Asio would ignore all that follows a NUL, and take any text after a percent sign for a scope.
  if (text.contains('\0') || text.contains('%')) return std::nullopt;
  boost::system::error_code error;
  const IpAddress address = boost::asio::ip::make_address(std::string(text), error);
  return error ? std::nullopt : std::optional(address);
}

std::optional<IpAddress> ParseIpAddress(std::string_view text) {
  return ParseIpAddressAsWritten(text).transform(Unmapped);
}

bool IsIpAddress(std::string_view text) {
  return ParseIpAddressAsWritten(text).has_value();
}

bool IsLoopback(std::string_view text) {
  const auto address = ParseIpAddressAsWritten(text);
  return address && address->is_loopback();
}

IpAddress Unmapped(const IpAddress& address) {
  if (address.is_v4() || !address.to_v6().is_v4_mapped()) return address;
  return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6());
}

IpAddress Masked(const IpAddress& address, int bits) {
  const auto length = static_cast<unsigned short>(bits);
  if (address.is_v4()) return boost::asio::ip::network_v4(address.to_v4(), length).network();
  return boost::asio::ip::network_v6(address.to_v6(), length).network();
}

bool IsInNetwork(const IpAddress& address, const IpAddress& network, int bits) {
  return address.is_v4() == network.is_v4() && Masked(address, bits) == Masked(network, bits);
}

}  // namespace net
