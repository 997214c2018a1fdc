// Resolver: the seam to the DNS. The node's is UnboundResolver; tests script their own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"

namespace net {

// RFC 1035 §3.2.2, RFC 3596, RFC 2782: the numbers on the wire.
enum class DnsType : std::uint16_t { kA = 1, kCname = 5, kPtr = 12, kMx = 15, kTxt = 16, kAaaa = 28, kSrv = 33 };

// RFC 4343: in names only the letters of ASCII have a case.
inline char LowerInName(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

// Of two ways to write a name the one by which it is compared: in lower case, without the root's dot.
inline std::string PlainName(std::string_view name) {
  if (name.ends_with('.')) name.remove_suffix(1);
  std::string plain(name);
  for (char& c : plain) c = LowerInName(c);
  return plain;
}

struct DnsAnswer {
  enum class Kind : std::uint8_t {
    kRecords,
    kNoRecords,  // The name exists and has none of this type (RFC 2308 "NODATA").
    kNoName,     // RFC 8020: neither it nor anything below it exists.
  };
  Kind kind = Kind::kNoRecords;
  bool is_secure = false;            // Validated by DNSSEC.
  std::vector<std::string> records;  // RDATA as on the wire, names uncompressed; bytes of a stranger.
  // Of a name that is an alias (CNAME): what it stands for in the end, in lower case and without the last dot. The rest
  // is about that.
  std::string target{};

  bool is_alias() const { return !target.empty(); }
};

// "MX", for errors and the log.
std::string_view ToString(DnsType type);

// Thread: any shard; an answer comes back on the one that asked.
// Cancelling a task that waits is safe at any moment and ends it at once.
// Fault model: may be slow, never past its deadline; may be wrong for as long as nothing is signed.
class Resolver {
 public:
  virtual ~Resolver() = default;
  // `name` in A-labels, with or without the last dot; what cannot be a name is kNoName. CNAMEs are followed. Errors all
  // pass, so ask again later: kTimeout (no answer within the deadline), kBusy (too many questions at once), kIo
  // (SERVFAIL, or a forged answer).
  virtual async::Task<base::Result<DnsAnswer>> LookUp(std::string name, DnsType type) = 0;
};

}  // namespace net
