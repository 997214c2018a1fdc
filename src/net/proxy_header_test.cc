#include "net/proxy_header.h"

#include <cstdint>
#include <string>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace net {
namespace {

using namespace std::string_literals;

std::string BigEndian16(std::size_t number) {
  return {static_cast<char>(number >> 8), static_cast<char>(number)};
}

std::string V2Header(char command, char protocol, const std::string& rest) {
  return "\r\n\r\n\0\r\nQUIT\n"s + command + protocol + BigEndian16(rest.size()) + rest;
}

std::string Tlv(char type, const std::string& value) {
  return type + BigEndian16(value.size()) + value;
}

// A PROXY command that ends with its checksum.
std::string V2HeaderWithChecksum(char protocol, const std::string& rest) {
  std::string header = V2Header(0x21, protocol, rest + Tlv(3, std::string(4, '\0')));
  base::StoreLe(&header[header.size() - 4], htonl(base::Crc32c(base::AsBytes(header))));
  return header;
}

// From 192.0.2.7:40000 to 198.51.100.1:25.
const std::string kIpv4Block = "\xc0\x00\x02\x07\xc6\x33\x64\x01\x9c\x40\x00\x19"s;

// "IP port PORT", "nobody", "incomplete", or the error.
std::string OutcomeOf(std::string_view bytes) {
  const auto parsed = ParseProxyHeader(bytes);
  if (!parsed) return parsed.error().message();
  if (!parsed->has_value()) return "incomplete";
  const std::optional<PeerAddress>& source = (*parsed)->source;
  return source ? fmt::format("{} port {}", source->ip, source->port) : "nobody";
}

TEST(ProxyHeader, IsReadByTheTable) {
  const struct {
    std::string bytes;
    std::string outcome;
  } rows[] = {
      {"PROXY TCP4 192.0.2.7 198.51.100.1 40000 25\r\n", "192.0.2.7 port 40000"},
      {"PROXY TCP6 2001:DB8:0::7 2001:db8::1 0 65535\r\n", "2001:db8::7 port 0"},
      {"PROXY TCP6 ::ffff:192.0.2.7 ::1 1 25\r\n", "192.0.2.7 port 1"},
      {"PROXY UNKNOWN\r\n", "nobody"},
      {"PROXY UNKNOWN " + std::string(91, 'f') + "\r\n", "nobody"},
      {"PROXY UNKNOWN " + std::string(92, 'f') + "\r\n", "no CRLF in its first 107 bytes"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 40000 25\n", "incomplete"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 40000 25\nEHLO a\r\n", "invalid port"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 40000 25 \r\n", "invalid port"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 65536 25\r\n", "invalid port"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 040 25\r\n", "invalid port"},
      {"PROXY TCP4 192.0.2.7 198.51.100.1 40000\r\n", "invalid port"},
      {"PROXY TCP4 192.0.2.07 198.51.100.1 40000 25\r\n", "invalid address"},
      {"PROXY TCP4 192.0.2.7\0x 198.51.100.1 40000 25\r\n"s, "invalid address"},
      {"PROXY TCP4  192.0.2.7 198.51.100.1 40000 25\r\n", "invalid address"},
      {"PROXY TCP4 192.0.2.7 ::1 40000 25\r\n", "invalid address"},
      {"PROXY TCP6 192.0.2.7 198.51.100.1 40000 25\r\n", "invalid address"},
      {"PROXY UDP4 192.0.2.7 198.51.100.1 40000 25\r\n", "neither"},
      {"PROXY \r\n", "neither"},
      {"proxy UNKNOWN\r\n", "is missing"},
      {"E", "is missing"},
      {"\x16\x03\x01", "is missing"},
      {V2Header(0x21, 0x11, kIpv4Block), "192.0.2.7 port 40000"},
      {V2Header(0x21, 0x11, kIpv4Block + Tlv(4, "") + Tlv('\xea', "vpce-1")), "192.0.2.7 port 40000"},
      {V2Header(0x20, 0x00, ""), "nobody"},
      {V2Header(0x20, 0x11, kIpv4Block), "nobody"},
      {V2Header(0x21, 0x00, "anything"), "nobody"},
      {V2Header(0x21, 0x12, kIpv4Block), "nobody"},
      {V2Header(0x21, 0x31, std::string(216, '/')), "nobody"},
      {V2Header(0x22, 0x11, kIpv4Block), "unknown version or command"},
      {V2Header(0x31, 0x11, kIpv4Block), "unknown version or command"},
      {V2Header(0x21, 0x41, kIpv4Block), "unknown address family"},
      {V2Header(0x21, 0x13, kIpv4Block), "unknown address family"},
      {V2Header(0x21, 0x11, kIpv4Block.substr(1)) + "EHLO", "too short"},
      {V2Header(0x21, 0x21, kIpv4Block), "too short"},
      {V2Header(0x21, 0x11, kIpv4Block + "\x04\x00\x02x"s) + "EHLO", "ends within a TLV"},
      {V2Header(0x21, 0x11, kIpv4Block + Tlv(3, "abcd")), "wrong checksum"},
      {V2Header(0x21, 0x11, kIpv4Block + Tlv(3, "")), "wrong checksum"},
  };
  for (const auto& row : rows) {
    EXPECT_THAT(OutcomeOf(row.bytes), testing::HasSubstr(row.outcome)) << testing::PrintToString(row.bytes);
  }
}

std::string RandomProxyBytes(base::Random* random, std::size_t count) {
  std::string bytes(count, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random->Next());
  return bytes;
}

TEST(ProxyHeader, AnyClientIsReadBackOnlyFromTheWholeHeaderWhateverFollows) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  for (int round = 0; round < 500; ++round) {
    const bool is_v4 = random.OneIn(2);
    const std::string address = RandomProxyBytes(&random, is_v4 ? 4 : 16);
    char written[INET6_ADDRSTRLEN];
    const std::string ip = ::inet_ntop(is_v4 ? AF_INET : AF_INET6, address.data(), written, sizeof written);
    const std::size_t port = random.Below(65'536);
    std::string block = address + RandomProxyBytes(&random, address.size()) + BigEndian16(port) + BigEndian16(25);
    while (random.OneIn(2)) {
      block += Tlv(static_cast<char>(4 + random.Below(250)), RandomProxyBytes(&random, random.Below(300)));
    }
    const char protocol = is_v4 ? 0x11 : 0x21;
    for (const std::string& header : {fmt::format("PROXY TCP{} {} {} {} 25\r\n", is_v4 ? 4 : 6, ip, ip, port),
                                      V2Header(0x21, protocol, block), V2HeaderWithChecksum(protocol, block)}) {
      const std::string bytes = header + RandomProxyBytes(&random, random.Below(200));
      ASSERT_EQ(OutcomeOf(bytes), fmt::format("{} port {}", ip, port)) << "seed " << seed;
      ASSERT_EQ((*ParseProxyHeader(bytes))->size_bytes, header.size()) << "seed " << seed;
      ASSERT_EQ(OutcomeOf(header.substr(0, random.Below(header.size()))), "incomplete") << "seed " << seed;
    }
    std::string damaged = V2HeaderWithChecksum(protocol, block);
    damaged[16 + random.Below(address.size())] ^= static_cast<char>(1 + random.Below(255));
    ASSERT_THAT(OutcomeOf(damaged), testing::HasSubstr("wrong checksum")) << "seed " << seed;
  }
}

TEST(ProxyHeader, NoClientGetsTheAddressOrTheLoopbackOfItsProxy) {
  const PeerAddress remote{.ip = "10.0.0.5"};
  const PeerAddress local{.ip = "127.0.0.2", .is_loopback = true};
  const struct {
    std::string bytes;
    PeerAddress proxy;
    std::string_view client;
  } rows[] = {{"PROXY TCP4 10.0.0.6 10.0.0.1 1 25\r\n", remote, "10.0.0.6"},
              {"PROXY TCP4 10.0.0.5 10.0.0.1 1 25\r\n", remote, kUnknownClientIp},
              {"PROXY TCP6 ::ffff:10.0.0.5 ::1 1 25\r\n", remote, kUnknownClientIp},
              {"PROXY TCP4 127.0.0.1 127.0.0.1 1 25\r\n", remote, kUnknownClientIp},
              {"PROXY TCP6 ::1 ::1 1 25\r\n", remote, kUnknownClientIp},
              {"PROXY TCP4 127.0.0.1 127.0.0.1 1 25\r\n", local, "127.0.0.1"},
              {"PROXY UNKNOWN\r\n", local, kUnknownClientIp},
              {V2Header(0x20, 0x11, kIpv4Block), local, kUnknownClientIp}};
  for (const auto& row : rows) {
    const PeerAddress client = ProxiedClient(ParseProxyHeader(row.bytes).value().value(), row.proxy);
    EXPECT_EQ(client.ip, row.client) << row.bytes;
    EXPECT_EQ(client.is_loopback, row.client == "127.0.0.1") << row.bytes;
  }
}

}  // namespace
}  // namespace net
