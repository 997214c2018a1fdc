#include "routing/networks.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "base/text.h"
#include "net/ip_text.h"

namespace routing {
namespace {

using boost::asio::ip::address_v6;

constexpr std::size_t kMappedBits = 96;

address_v6 AsIpv6(const net::IpAddress& ip) {
  return ip.is_v6() ? ip.to_v6() : boost::asio::ip::make_address_v6(boost::asio::ip::v4_mapped, ip.to_v4());
}

base::Error Invalid(std::string_view network, std::string_view problem) {
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" {}", network, problem));
}

}  // namespace

Networks Networks::Of(const std::vector<std::string>& networks) {
  Networks all;
  for (const std::string& network : networks) base::Ignore(all.Add(network));
  return all;
}

base::Result<> Networks::Add(std::string_view network) {
  const std::size_t slash = network.find('/');
  std::string_view address = network.substr(0, slash);
  // As in Postfix's mynetworks: "[::1]/128".
  if (address.starts_with('[') && address.ends_with(']')) address = address.substr(1, address.size() - 2);
  const auto ip = net::ParseIpAddressAsWritten(address);
  if (!ip) return Invalid(network, "is not a network; write 192.0.2.0/24, 2001:db8::/32 or one address");
  const std::size_t bits_max = ip->is_v4() ? 32 : 128;
  std::size_t bits = bits_max;
  if (slash != std::string_view::npos) {
    bits = base::ParseNumber<std::size_t>(network.substr(slash + 1)).value_or(SIZE_MAX);
    if (bits > bits_max) {
      return Invalid(network, fmt::format("needs a number from 1 to {} after the slash", bits_max));
    }
  }
  if (bits == 0) return Invalid(network, "matches every address; name the networks");
  if (net::Masked(*ip, static_cast<int>(bits)) != *ip) {
    return Invalid(network,
                   fmt::format("has bits set after its first {}: is one address meant, or another prefix?", bits));
  }
  networks_.push_back({AsIpv6(*ip).to_bytes(), static_cast<std::uint8_t>(bits + (ip->is_v4() ? kMappedBits : 0))});
  return {};
}

bool Networks::Contains(std::string_view ip) const {
  if (networks_.empty()) return false;
  const auto parsed = net::ParseIpAddressAsWritten(ip);
  return parsed && std::ranges::any_of(networks_, [&](const Network& network) {
           return net::IsInNetwork(AsIpv6(*parsed), address_v6(network.bytes), network.prefix_bits);
         });
}

bool Networks::Covers(const Networks& others) const {
  return std::ranges::all_of(others.networks_, [this](const Network& other) {
    return std::ranges::any_of(networks_, [&other](const Network& network) {
      return network.prefix_bits <= other.prefix_bits &&
             net::IsInNetwork(address_v6(other.bytes), address_v6(network.bytes), network.prefix_bits);
    });
  });
}

}  // namespace routing
