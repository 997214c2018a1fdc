#include "net/dns_rdata.h"

#include <array>

#include <arpa/inet.h>
#include <netinet/in.h>

#include "base/bytes.h"
#include "base/check.h"

namespace net {
namespace {

constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4.
constexpr std::size_t kNameBytesMax = 255;  // With the length of each label and the root's.

bool IsHostByte(char c);
std::uint16_t ReadNumber(base::Decoder* in);
std::optional<std::string> ReadHostName(base::Decoder* in);

}  // namespace

std::optional<MxRecord> ParseMx(std::string_view rdata) {
  base::Decoder in(rdata);
  MxRecord record;
  record.preference = ReadNumber(&in);
  auto exchange = ReadHostName(&in);
  if (!exchange.has_value() || !in.AtEnd()) return std::nullopt;
  record.exchange = *std::move(exchange);
  return record;
}

std::optional<SrvRecord> ParseSrv(std::string_view rdata) {
  base::Decoder in(rdata);
  SrvRecord record;
  record.priority = ReadNumber(&in);
  record.weight = ReadNumber(&in);
  record.port = ReadNumber(&in);
  auto target = ReadHostName(&in);
  if (!target.has_value() || !in.AtEnd()) return std::nullopt;
  record.target = *std::move(target);
  return record;
}

std::optional<std::string> ParsePtr(std::string_view rdata) {
  base::Decoder in(rdata);
  auto host = ReadHostName(&in);
  if (!host.has_value() || host->empty() || !in.AtEnd()) return std::nullopt;
  return host;
}

std::optional<std::string> ParseTxt(std::string_view rdata) {
  if (rdata.empty()) return std::nullopt;
  std::string text;
  while (!rdata.empty()) {
    const std::size_t size = static_cast<std::uint8_t>(rdata.front());
    rdata.remove_prefix(1);
    if (size > rdata.size()) return std::nullopt;
    text.append(rdata.substr(0, size));
    rdata.remove_prefix(size);
  }
  return text;
}

std::optional<std::string> ParseIp(DnsType type, std::string_view rdata) {
  const int family = type == DnsType::kA ? AF_INET : AF_INET6;
  if (rdata.size() != (family == AF_INET ? sizeof(in_addr) : sizeof(in6_addr))) return std::nullopt;
  constexpr std::array<char, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, '\xff', '\xff'};
  if (family == AF_INET6 && rdata.starts_with(std::string_view(kMapped.data(), kMapped.size()))) return std::nullopt;
  std::array<char, INET6_ADDRSTRLEN> text{};
  CHECK(inet_ntop(family, rdata.data(), text.data(), text.size()) != nullptr);
  return std::string(text.data());
}

std::string EncodeIp(std::string_view ip) {
  const bool is_v6 = ip.contains(':');
  std::string out(is_v6 ? sizeof(in6_addr) : sizeof(in_addr), '\0');
  CHECK(inet_pton(is_v6 ? AF_INET6 : AF_INET, std::string(ip).c_str(), out.data()) == 1);
  return out;
}

namespace {

bool IsHostByte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
}

// The network's order; Decoder's numbers are little-endian.
std::uint16_t ReadNumber(base::Decoder* in) {
  const std::uint8_t high = in->U8();
  return static_cast<std::uint16_t>(high << 8U | in->U8());
}

// A name up to the root's empty label. A pointer (RFC 1035 §4.1.4) reads as a label too long: the resolver has
// resolved them all, and one that stands here could only point nowhere.
std::optional<std::string> ReadHostName(base::Decoder* in) {
  std::string name;
  for (;;) {
    const std::size_t size = in->U8();
    if (!in->ok() || size > kLabelBytesMax) return std::nullopt;
    if (size == 0) return name;
    if (!name.empty()) name.push_back('.');
    for (const char c : in->Raw(size)) {
      name.push_back(LowerInName(c));
      if (!IsHostByte(name.back())) return std::nullopt;
    }
    if (!in->ok() || name.size() + 2 > kNameBytesMax) return std::nullopt;
  }
}

}  // namespace
}  // namespace net
