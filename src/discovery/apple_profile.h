// A configuration profile (.mobileconfig) that creates one account in Apple Mail, on iOS or macOS.
#pragma once

#include <string>

#include "discovery/site.h"
#include "mail/address/address.h"

namespace discovery {

// The site serves mail clients, and the address is in one of its domains. The profile is not signed and has no
// password; the device asks for that. Its identifiers and UUIDs depend on the address alone, so installing it again
// replaces the earlier profile and does not add a second account.
std::string AppleProfile(const Site& site, const mail::Address& address);

}  // namespace discovery
