// What a client's IP address says by itself. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/public_address.h"

namespace filter {

// Only of such clients do the DNS and the senders' domains know anything.
using net::IsPublicAddress;

// "7.2.0.192" for "192.0.2.7"; of IPv6 its 32 digits, likewise with a dot between each two: what stands before the zone
// in which the DNS tells of an address (RFC 1035 §3.5, RFC 3596 §2.5, RFC 5782 §2). Nothing: it is no address.
std::optional<std::string> ReversedAddress(std::string_view ip);

}  // namespace filter
