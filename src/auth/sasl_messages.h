// The messages of the SASL mechanisms that have only one. Pure functions of hostile bytes, without their base64.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace auth {

// RFC 4616: "authzid NUL authcid NUL password".
struct PlainCredentials {
  std::string address;
  std::string password;
  std::string acts_as{};  // The authzid, if it is given and is another name.
};
base::Result<PlainCredentials> ParsePlain(std::string_view message);

struct BearerCredentials {
  std::string address;  // Empty: the token alone tells whose it is.
  std::string token;
};
// RFC 7628 §3.1: "n,a=USER,^Aauth=Bearer TOKEN^A^A".
base::Result<BearerCredentials> ParseOauthBearer(std::string_view message);
// Google's older form: "user=USER^Aauth=Bearer TOKEN^A^A".
base::Result<BearerCredentials> ParseXoauth2(std::string_view message);

}  // namespace auth
