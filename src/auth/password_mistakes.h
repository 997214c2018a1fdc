// What somebody who sets a password probably did not mean.
#pragma once

#include <string_view>

#include "base/result.h"

namespace auth {

// A hash in the forms of crypt(5), Dovecot or LDAP, alone or in a line of a passwd file. As a password it would lock
// its user out, and let in everybody who has seen the old file. Errors: kInvalid.
base::Result<> CheckIsNoHash(std::string_view password);

// A sentence if the password begins or ends with white space, which nobody sees; else empty.
std::string_view WarningOfBlanks(std::string_view password);

}  // namespace auth
