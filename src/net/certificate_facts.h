// What a certificate says of itself, for whoever chooses among several or warns of one in time.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <openssl/types.h>

#include "base/clock.h"
#include "base/result.h"

namespace net {

// Whether a name of a certificate stands for that host name. Both are in lower case. A wildcard is the whole first
// label, and stands for exactly one label (RFC 9525 §6.3).
bool CoversName(std::string_view pattern, std::string_view name);
bool CoversName(const std::vector<std::string>& patterns, std::string_view name);

struct CertificateFacts {
  std::vector<std::string> names{};  // Its DNS names, in lower case. Without any, its common name.
  base::WallTime not_before{};
  base::WallTime not_after{};
  std::string last_day{};    // "2027-03-24".
  bool ends_soon = false;    // Less than a sixth of its time is left: whoever renews it is late.
  std::string key_digest{};  // SHA-256 of its public key in hexadecimal: the data of a TLSA record 3 1 1 (RFC 6698).

  // Whether clients that connect to this name accept it. Case and a last dot do not count.
  bool IsValidFor(std::string_view server_name) const;
};

CertificateFacts FactsOfCertificate(X509* certificate);

// Of the certificate in a PEM file that a client gets which asks for `server_name`. Blocks, but not on a pipe. Errors:
// the errno's code, kInvalid (no such certificate is in it).
base::Result<CertificateFacts> ReadCertificateFacts(const std::string& path, const std::string& server_name);
// Of all server certificates in it.
base::Result<std::vector<CertificateFacts>> ReadAllCertificateFacts(const std::string& path);

// "2027-03-24", in UTC.
std::string CalendarDayOf(base::WallTime time);

}  // namespace net
