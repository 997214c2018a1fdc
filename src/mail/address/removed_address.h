// The domain of the addresses that removed accounts have until they are purged. docs/design/accounts.md, "Removing"
#pragma once

#include <string_view>

#include "mail/address/address_domain.h"

namespace mail {

// RFC 2606 reserves ".invalid", so no site gets mail for it.
inline constexpr std::string_view kRemovedDomain = "removed.posthorn.invalid";

inline bool IsRemovedAddress(std::string_view address) {
  return DomainOf(address) == kRemovedDomain;
}

}  // namespace mail
