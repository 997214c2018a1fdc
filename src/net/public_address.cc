#include "net/public_address.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

#include "net/ip_text.h"

namespace net {
namespace {

using boost::asio::ip::address_v4;
using boost::asio::ip::address_v6;

// Of an IPv4 address, or of the first 32 bits of an IPv6 address.
struct AddressPrefix {
  std::uint32_t number;
  int bits;
};

// RFC 6890: this network, private, shared, loopback, link-local, private, private, multicast and above.
constexpr std::array<AddressPrefix, 8> kNotPublicV4 = {{{0x00000000, 8},
                                                        {0x0a000000, 8},
                                                        {0x64400000, 10},
                                                        {0x7f000000, 8},
                                                        {0xa9fe0000, 16},
                                                        {0xac100000, 12},
                                                        {0xc0a80000, 16},
                                                        {0xe0000000, 3}}};
// RFC 6890: protocol assignments, documentation, 6to4 relays, benchmarking, documentation, documentation. The last is
// 168.63.129.16, at which a virtual machine in Azure reaches its host.
constexpr std::array<AddressPrefix, 7> kSpecialPurposeV4 = {{{0xc0000000, 24},
                                                             {0xc0000200, 24},
                                                             {0xc0586300, 24},
                                                             {0xc6120000, 15},
                                                             {0xc6336400, 24},
                                                             {0xcb007100, 24},
                                                             {0xa83f8110, 32}}};
constexpr std::array<AddressPrefix, 1> kGlobalUnicastV6 = {{{0x20000000, 3}}};
// Within that: protocol assignments with Teredo, documentation, 6to4, documentation.
constexpr std::array<AddressPrefix, 4> kSpecialPurposeV6 = {
    {{0x20010000, 23}, {0x20010db8, 32}, {0x20020000, 16}, {0x3fff0000, 20}}};
constexpr std::array<unsigned char, 12> kNat64Prefix = {0x00, 0x64, 0xff, 0x9b};  // RFC 6052 §2.1.

bool HasAnyPrefix(const address_v4& ip, std::span<const AddressPrefix> prefixes) {
  return std::ranges::any_of(prefixes, [number = ip.to_uint()](const AddressPrefix& prefix) {
    return ((number ^ prefix.number) >> (32 - prefix.bits)) == 0;
  });
}

address_v4 FourBytesOf(const address_v6& ip, std::size_t offset) {
  address_v4::bytes_type bytes;
  std::ranges::copy(std::span<const unsigned char>(ip.to_bytes()).subspan(offset, bytes.size()), bytes.begin());
  return address_v4(bytes);
}

bool IsBehindNat64(const address_v6& ip) {
  return std::ranges::equal(std::span<const unsigned char>(ip.to_bytes()).first(kNat64Prefix.size()), kNat64Prefix);
}

}  // namespace

bool IsPublicAddress(std::string_view ip) {
  const auto parsed = ParseIpAddress(ip);
  if (!parsed) return false;
  if (parsed->is_v4()) return !HasAnyPrefix(parsed->to_v4(), kNotPublicV4);
  const address_v6 v6 = parsed->to_v6();
  constexpr unsigned kUniqueLocal = 0xfc;  // fc00::/7.
  const bool is_unique_local = (v6.to_bytes()[0] & 0xfe) == kUniqueLocal;
  return !is_unique_local && !v6.is_loopback() && !v6.is_link_local() && !v6.is_site_local() && !v6.is_multicast() &&
         !v6.is_unspecified();
}

bool IsSafeDestination(std::string_view ip, std::span<const std::string> own) {
  auto parsed = ParseIpAddress(ip);
  if (!parsed) return false;
  if (parsed->is_v6() && IsBehindNat64(parsed->to_v6())) parsed = FourBytesOf(parsed->to_v6(), kNat64Prefix.size());
  if (std::ranges::any_of(own, [&parsed](const std::string& text) { return ParseIpAddress(text) == parsed; })) {
    return false;
  }
  if (parsed->is_v4()) {
    return !HasAnyPrefix(parsed->to_v4(), kNotPublicV4) && !HasAnyPrefix(parsed->to_v4(), kSpecialPurposeV4);
  }
  const address_v4 first = FourBytesOf(parsed->to_v6(), 0);
  return HasAnyPrefix(first, kGlobalUnicastV6) && !HasAnyPrefix(first, kSpecialPurposeV6);
}

}  // namespace net
