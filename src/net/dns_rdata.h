// RDATA as values: pure functions of bytes that a stranger's name server chose.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/resolver.h"

namespace net {

// RFC 1035 §3.3.9.
struct MxRecord {
  std::uint16_t preference = 0;
  std::string exchange;  // Lower case, without the last dot. Empty: the root, which RFC 7505 calls a null MX.
  friend bool operator==(const MxRecord&, const MxRecord&) = default;
};

// Nothing unless the record is whole and its exchange is a host name: letters, digits, hyphens and, since they are
// seen, underscores. So no byte of the record can end a log line or stand for a dot that is none.
std::optional<MxRecord> ParseMx(std::string_view rdata);

// RFC 2782.
struct SrvRecord {
  std::uint16_t priority = 0;
  std::uint16_t weight = 0;
  std::uint16_t port = 0;
  std::string target;  // As `exchange` above. Empty: the service is not offered.
  friend bool operator==(const SrvRecord&, const SrvRecord&) = default;
};
// Nothing in the cases in which ParseMx() finds nothing.
std::optional<SrvRecord> ParseSrv(std::string_view rdata);

// The host name of a PTR record (RFC 1035 §3.3.12), as `exchange` above. Nothing when it is none, or the root.
std::optional<std::string> ParsePtr(std::string_view rdata);

// The strings of a TXT record (RFC 1035 §3.3.14) as one text, as SPF and DMARC read them (RFC 7208 §3.3). Any bytes may
// stand in it. Nothing unless the record is whole.
std::optional<std::string> ParseTxt(std::string_view rdata);

// The address of an A or AAAA record as inet_ntop writes it. Nothing when the record has another size, or is an IPv4
// address in IPv6 clothes (::ffff:0:0/96), which no packet carries (RFC 4291 §2.5.5.2) and which would pass by every
// check of IPv4 addresses.
std::optional<std::string> ParseIp(DnsType type, std::string_view rdata);

// The RDATA of an A or AAAA record. `ip` must be an address.
std::string EncodeIp(std::string_view ip);

}  // namespace net
