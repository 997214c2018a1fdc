#include "net/proxy_header.h"

#include <cstdint>
#include <cstring>
#include <string>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/text.h"
#include "net/network.h"

namespace net {
namespace {

using ParsedHeader = base::Result<std::optional<ProxyHeader>>;

constexpr std::string_view kV1Signature = "PROXY ";
constexpr std::size_t kV1BytesMax = 107;  // With its CRLF.

constexpr std::string_view kV2Signature{"\r\n\r\n\0\r\nQUIT\n", 12};
constexpr std::size_t kV2FixedBytes = 16;
constexpr std::uint8_t kV2Local = 0x20;
constexpr std::uint8_t kV2Proxy = 0x21;
constexpr std::uint8_t kV2TcpOverIpv4 = 0x11;
constexpr std::uint8_t kV2TcpOverIpv6 = 0x21;
constexpr std::uint8_t kV2FamilyMax = 3;     // AF_UNIX.
constexpr std::uint8_t kV2TransportMax = 2;  // DGRAM.
constexpr std::uint8_t kV2ChecksumType = 0x03;

ParsedHeader ParseV1Header(std::string_view bytes);
ParsedHeader ParseV2Header(std::string_view bytes);

base::Error BadProxyHeader(std::string_view what) {
  return base::Error(base::Errc::kInvalid, fmt::format("the PROXY header {}", what));
}

}  // namespace

ParsedHeader ParseProxyHeader(std::string_view bytes) {
  if (bytes.starts_with(kV1Signature)) return ParseV1Header(bytes);
  if (bytes.starts_with(kV2Signature)) return ParseV2Header(bytes);
  if (kV1Signature.starts_with(bytes) || kV2Signature.starts_with(bytes)) return std::nullopt;
  return BadProxyHeader("is missing");
}

PeerAddress ProxiedClient(const ProxyHeader& header, const PeerAddress& proxy) {
  const std::optional<PeerAddress>& source = header.source;
  // Health checks of version 1 name the proxy itself. The loopback addresses of another machine are not ours.
  const bool is_of_proxy = source && (source->ip == proxy.ip || (source->is_loopback && !proxy.is_loopback));
  if (!source || is_of_proxy) return {.ip = std::string(kUnknownClientIp)};
  return *source;
}

namespace {

// `address` is an in_addr or an in6_addr.
PeerAddress SourceAddress(int family, const void* address, std::uint16_t port) {
  sockaddr_storage storage{};
  storage.ss_family = static_cast<sa_family_t>(family);
  if (family == AF_INET) {
    std::memcpy(&reinterpret_cast<sockaddr_in&>(storage).sin_addr, address, sizeof(in_addr));
  } else {
    std::memcpy(&reinterpret_cast<sockaddr_in6&>(storage).sin6_addr, address, sizeof(in6_addr));
  }
  PeerAddress source = ToPeerAddress(storage);
  source.port = port;
  return source;
}

// Room for either family.
std::optional<in6_addr> ParseV1Address(int family, std::string_view text) {
  in6_addr address{};
  if (text.contains('\0') || ::inet_pton(family, std::string(text).c_str(), &address) != 1) return std::nullopt;
  return address;
}

std::optional<std::uint16_t> ParseV1Port(std::string_view text) {
  const bool has_leading_zero = text.size() > 1 && text.front() == '0';
  return has_leading_zero ? std::nullopt : base::ParseNumber<std::uint16_t>(text);
}

// §2.1: "PROXY TCP4 192.0.2.7 198.51.100.1 40000 25\r\n".
ParsedHeader ParseV1Header(std::string_view bytes) {
  const std::size_t end = bytes.substr(0, kV1BytesMax).find("\r\n");
  if (end == std::string_view::npos) {
    if (bytes.size() < kV1BytesMax) return std::nullopt;
    return BadProxyHeader("has no CRLF in its first 107 bytes");
  }
  ProxyHeader header{.size_bytes = end + 2};
  std::string_view line = bytes.substr(kV1Signature.size(), end - kV1Signature.size());
  const std::string_view protocol = base::TakeUntil(&line, ' ');
  if (protocol == "UNKNOWN") return header;
  if (protocol != "TCP4" && protocol != "TCP6") return BadProxyHeader("names neither TCP4, TCP6 nor UNKNOWN");
  const int family = protocol == "TCP4" ? AF_INET : AF_INET6;
  const auto source = ParseV1Address(family, base::TakeUntil(&line, ' '));
  if (!source || !ParseV1Address(family, base::TakeUntil(&line, ' '))) return BadProxyHeader("has an invalid address");
  const auto source_port = ParseV1Port(base::TakeUntil(&line, ' '));
  if (!source_port || !ParseV1Port(line)) return BadProxyHeader("has an invalid port");
  header.source = SourceAddress(family, &*source, *source_port);
  return header;
}

// §2.2.3: CRC-32C of the whole header, with zeroes in the place of `field`, which lies in it.
bool HasRightChecksum(std::string_view header, std::string_view field) {
  if (field.size() != sizeof(std::uint32_t)) return false;
  std::string zeroed(header);
  zeroed.replace(static_cast<std::size_t>(field.data() - header.data()), field.size(), field.size(), '\0');
  return base::Crc32c(base::AsBytes(zeroed)) == ntohl(base::Decoder(field).U32());
}

// `tlvs` is the end of `header`.
base::Result<> CheckV2Tlvs(std::string_view header, std::string_view tlvs) {
  base::Decoder in(tlvs);
  while (in.remaining() > 0) {
    const std::uint8_t type = in.U8();
    const std::string_view value = in.Raw(ntohs(in.U16()));
    if (!in.ok()) return BadProxyHeader("ends within a TLV");
    if (type == kV2ChecksumType && !HasRightChecksum(header, value)) return BadProxyHeader("has a wrong checksum");
  }
  return {};
}

// §2.2. Numbers are big-endian.
ParsedHeader ParseV2Header(std::string_view bytes) {
  if (bytes.size() < kV2FixedBytes) return std::nullopt;
  base::Decoder fixed(bytes.substr(kV2Signature.size()));
  const std::uint8_t command = fixed.U8();
  const std::uint8_t protocol = fixed.U8();
  ProxyHeader header{.size_bytes = kV2FixedBytes + ntohs(fixed.U16())};
  if (command != kV2Local && command != kV2Proxy) return BadProxyHeader("has an unknown version or command");
  if (bytes.size() < header.size_bytes) return std::nullopt;
  if (command == kV2Local) return header;
  if (protocol >> 4 > kV2FamilyMax || (protocol & 0x0f) > kV2TransportMax) {
    return BadProxyHeader("has an unknown address family or transport");
  }
  if (protocol != kV2TcpOverIpv4 && protocol != kV2TcpOverIpv6) return header;
  const int family = protocol == kV2TcpOverIpv4 ? AF_INET : AF_INET6;
  const std::string_view whole = bytes.substr(0, header.size_bytes);
  base::Decoder in(whole.substr(kV2FixedBytes));
  const std::string_view addresses = in.Raw(2 * (family == AF_INET ? sizeof(in_addr) : sizeof(in6_addr)));
  const std::uint16_t source_port = ntohs(in.U16());
  in.U16();  // The destination port.
  if (!in.ok()) return BadProxyHeader("is too short for its addresses");
  RETURN_IF_ERROR(CheckV2Tlvs(whole, in.Rest()));
  header.source = SourceAddress(family, addresses.data(), source_port);
  return header;
}

}  // namespace
}  // namespace net
