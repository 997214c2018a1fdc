// What counts as outside the site, for the rules about forwarding.
#pragma once

#include "mail/address.h"
#include "routing/address_book.h"

namespace routing {

// Of an address that no alias expands any further. Relay domains belong to the site.
inline bool IsOutside(const AddressBook& book, const mail::Address& address) {
  return !address.domain.empty() && !book.IsOwnDomain(address.domain) && !book.IsRelayDomain(address.domain);
}

}  // namespace routing
