// Which claims let a user in. Pure, and takes hostile JSON. docs/reference/directories.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "base/clock.h"
#include "base/result.h"
#include "oidc/jwt.h"

namespace oidc {

struct ClaimRules {
  std::string issuer;
  std::vector<std::string> audiences;  // One of them must be the token's.
  std::string user_claim;
  // These three restrict nothing if they are empty.
  std::string scope{};
  std::vector<std::string> clients{};
  std::vector<std::string> hosted_domains{};
  bool trusts_unverified_email = false;

  friend bool operator==(const ClaimRules&, const ClaimRules&) = default;
};

enum class ClaimSource : std::uint8_t {
  kToken,
  kIntrospection,  // RFC 7662 §2.2: the issuer has said that it is active, and may leave out any other claim.
};

struct VerifiedUser {
  std::string claim;  // The one that has the name.
  std::string name;
  std::optional<base::WallTime> issued{};
  std::optional<base::WallTime> expires{};  // When CheckValidity() begins to refuse the token.

  // Whether the claim is one that has the user's login name at the provider. Any other claim has an address.
  bool IsUserName() const;
};

// Errors of all: kDenied, with a reason for the log that names the claim and its value.

// Whether the issuer has made the token for us, and it is valid now.
base::Result<> CheckValidity(const boost::json::object& claims, ClaimSource source, const ClaimRules& rules,
                             base::WallTime now);
// An ID token has the same issuer and often the same audience, but clients do not keep it as a secret.
base::Result<> CheckIsAccessToken(const Jwt& token, ClaimSource source);
base::Result<VerifiedUser> UserOf(const boost::json::object& claims, const ClaimRules& rules);

// The response of Google's tokeninfo endpoint in the form of an introspection response.
boost::json::object IntrospectionOfTokenInfo(boost::json::object info);

}  // namespace oidc
