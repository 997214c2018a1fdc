#include "filter/sender/ip_address.h"

#include <algorithm>
#include <span>

#include <arpa/inet.h>
#include <netinet/in.h>

#include "net/network.h"

namespace filter::sender {

std::optional<IpAddress> IpAddress::Parse(std::string_view text) {
  // inet_pton reads up to a NUL.
  if (text.size() >= INET6_ADDRSTRLEN || text.contains('\0')) return std::nullopt;
  IpAddress ip{.is_v6 = text.contains(':')};
  if (::inet_pton(ip.is_v6 ? AF_INET6 : AF_INET, std::string(text).c_str(), ip.bytes.data()) != 1) return std::nullopt;
  return ip;
}

IpAddress IpAddress::Undressed() const {
  constexpr std::array<std::uint8_t, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  if (!is_v6 || !std::ranges::equal(std::span(bytes).first<12>(), kMapped)) return *this;
  IpAddress v4;
  std::ranges::copy(std::span(bytes).last<4>(), v4.bytes.begin());
  return v4;
}

std::string IpAddress::ToString() const {
  return net::IpText(is_v6 ? AF_INET6 : AF_INET, bytes.data());
}

std::string IpAddress::ToLabels() const {
  if (!is_v6) return ToString();
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string labels;
  for (const unsigned byte : bytes) {
    for (const unsigned digit : {byte >> 4U, byte & 0xfU}) {
      if (!labels.empty()) labels.push_back('.');
      labels.push_back(kDigits[digit]);
    }
  }
  return labels;
}

bool IpAddress::IsInNetwork(const IpAddress& network, int bits) const {
  if (is_v6 != network.is_v6) return false;
  for (std::size_t i = 0; bits > 0; ++i, bits -= 8) {
    const auto mask = static_cast<std::uint8_t>(bits >= 8 ? 0xff : 0xff << (8 - bits));
    if (((bytes[i] ^ network.bytes[i]) & mask) != 0) return false;
  }
  return true;
}

}  // namespace filter::sender
