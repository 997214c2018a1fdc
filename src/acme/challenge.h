// Challenges: how a client proves to the CA that it controls a name (RFC 8555 §8, RFC 8737).
#pragma once

#include <string>
#include <string_view>
#include <tuple>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"

namespace acme {

inline constexpr std::string_view kHttp01 = "http-01";
inline constexpr std::string_view kTlsAlpn01 = "tls-alpn-01";
inline constexpr std::string_view kDns01 = "dns-01";

struct Challenge {
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string type;
  std::string name;  // Without "*.".
  std::string token;
  std::string key_authorization;
  friend auto Fields(base::Of<Challenge> auto& v) { return std::tie(v.type, v.name, v.token, v.key_authorization); }
  friend bool operator==(const Challenge&, const Challenge&) = default;
};

// Puts the answer to a challenge where the CA looks for it. There is one challenge at a time. A cancelled order does
// not withdraw its challenge.
class Responder {
 public:
  virtual ~Responder() = default;
  // Returns when the CA can see the answer.
  virtual async::Task<base::Result<>> Publish(Challenge challenge) = 0;
  virtual async::Task<void> Withdraw(Challenge challenge) = 0;
};

}  // namespace acme
