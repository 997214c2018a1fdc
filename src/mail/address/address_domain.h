// The domain of an address that is known to be valid. Address::Parse (mail/address/address.h) decides what is.
#pragma once

#include <string_view>

namespace mail {

// What follows the last '@'. A text without one, such as a bare domain, is returned whole.
inline std::string_view DomainOf(std::string_view address) {
  return address.substr(address.rfind('@') + 1);
}

}  // namespace mail
