#include "net/resolver.h"

#include "net/tlsa_record.h"

namespace net {

std::string_view ToString(DnsType type) {
  switch (type) {
    case DnsType::kA:
      return "A";
    case DnsType::kCname:
      return "CNAME";
    case DnsType::kMx:
      return "MX";
    case DnsType::kAaaa:
      return "AAAA";
    case DnsType::kPtr:
      return "PTR";
    case DnsType::kTxt:
      return "TXT";
    case DnsType::kSrv:
      return "SRV";
  }
  return type == kTlsaType ? "TLSA" : "unknown type";
}

}  // namespace net
