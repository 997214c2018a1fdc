#include "net/dns_rdata.h"

#include <algorithm>
#include <array>

#include <arpa/inet.h>
#include <netinet/in.h>

#include "base/bytes.h"
#include "base/check.h"

namespace net {
namespace {

constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4.
constexpr std::size_t kNameBytesMax = 255;  // With the length of each label and the root's.
constexpr std::size_t kTextBytesMax = 255;  // RFC 1035 §3.3: of one string of a TXT record.

bool IsHostByte(char c);
std::uint16_t ReadNumber(base::Decoder* in);
void AppendNumber(std::uint16_t number, std::string* out);
void AppendName(std::string_view name, std::string* out);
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

std::string EncodeMx(const MxRecord& record) {
  std::string out;
  AppendNumber(record.preference, &out);
  AppendName(record.exchange, &out);
  return out;
}

std::string EncodeSrv(const SrvRecord& record) {
  std::string out;
  for (const std::uint16_t number : {record.priority, record.weight, record.port}) AppendNumber(number, &out);
  AppendName(record.target, &out);
  return out;
}

std::string EncodePtr(std::string_view host) {
  std::string out;
  AppendName(host, &out);
  return out;
}

std::string EncodeTxt(std::string_view text) {
  std::string out;
  do {
    const std::string_view part = text.substr(0, kTextBytesMax);
    out.push_back(static_cast<char>(part.size()));
    out.append(part);
    text.remove_prefix(part.size());
  } while (!text.empty());
  return out;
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

void AppendNumber(std::uint16_t number, std::string* out) {
  out->push_back(static_cast<char>(number >> 8U));
  out->push_back(static_cast<char>(number & 0xffU));
}

void AppendName(std::string_view name, std::string* out) {
  while (!name.empty()) {
    const std::string_view label = name.substr(0, name.find('.'));
    CHECK(!label.empty() && label.size() <= kLabelBytesMax);
    out->push_back(static_cast<char>(label.size()));
    out->append(label);
    name.remove_prefix(std::min(name.size(), label.size() + 1));
  }
  out->push_back('\0');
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
