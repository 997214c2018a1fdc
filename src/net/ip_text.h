// IPv4 and IPv6 addresses: reading them from text without brackets, and masking them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/ip/address.hpp>

namespace net {

using IpAddress = boost::asio::ip::address;

// Returns nothing if the text is no address, or has a scope ("fe80::1%eth0").
std::optional<IpAddress> ParseIpAddressAsWritten(std::string_view text);
// The same, but an IPv4-mapped address is read as IPv4.
std::optional<IpAddress> ParseIpAddress(std::string_view text);

bool IsIpAddress(std::string_view text);
bool IsLoopback(std::string_view text);

// Returns the IPv4 address of an IPv4-mapped one (::ffff:192.0.2.1), and any other address unchanged.
IpAddress Unmapped(const IpAddress& address);

// Returns the address with all but its first `bits` bits cleared. `bits` is at most the length of the address.
IpAddress Masked(const IpAddress& address, int bits);
// Whether both are of one IP version and have the same first `bits` bits.
bool IsInNetwork(const IpAddress& address, const IpAddress& network, int bits);

}  // namespace net
