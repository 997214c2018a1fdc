// TlsaRecord: what the DNS says of a server's certificate (RFC 6698 §2.1).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/resolver.h"

namespace net {

inline constexpr auto kTlsaType = static_cast<DnsType>(52);

struct TlsaRecord {
  std::uint8_t usage = 0;     // 3: the server's own certificate; 2: an authority in its chain. Others: RFC 6698 §2.1.1.
  std::uint8_t selector = 0;  // 0: the whole certificate, 1: its public key.
  std::uint8_t matching = 0;  // 0: as it is, 1: its SHA-256, 2: its SHA-512.
  std::string data;           // Bytes of a stranger.
  friend bool operator==(const TlsaRecord&, const TlsaRecord&) = default;
};

// Nothing when the record is cut off or has no data.
std::optional<TlsaRecord> ParseTlsa(std::string_view rdata);
// "3 1 1 8cb0...", as a zone file has it.
std::string ToText(const TlsaRecord& record);

}  // namespace net
