// What counts as outside the site, for the rules about forwarding and recipients.
#pragma once

#include <algorithm>
#include <cstddef>

#include "mail/address/address.h"
#include "routing/address_book.h"

namespace routing {

// Of an address that no alias expands any further. Relay domains belong to the site.
inline bool IsOutside(const AddressBook& book, const mail::Address& address) {
  return !address.domain.empty() && !book.IsOwnDomain(address.domain) && !book.IsRelayDomain(address.domain);
}

// Those who get the mail through a list that takes posts, and so are not among the destinations.
inline std::size_t CountOutsideSubscribers(const AddressBook& book, const Expansion& expansion) {
  const auto is_outside = [&book](const Destination& one) { return !one.is_local() && IsOutside(book, one.address); };
  return static_cast<std::size_t>(std::ranges::count_if(expansion.subscribers, is_outside));
}

inline bool LeadsOutside(const AddressBook& book, const Expansion& expansion) {
  return CountOutsideSubscribers(book, expansion) > 0 ||
         std::ranges::any_of(expansion.destinations,
                             [&book](const Destination& one) { return IsOutside(book, one.address); });
}

}  // namespace routing
