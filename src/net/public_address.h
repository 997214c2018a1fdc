// Which IP addresses belong to the Internet, and which ones a stranger may make this machine connect to. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace net {

// It is no loopback, private, shared, link-local or multicast address. False for what is no address.
bool IsPublicAddress(std::string_view ip);

// The rule against server-side request forgery. It is stricter than IsPublicAddress(): it also refuses the other
// special-purpose networks, tunnels, and the machine's `own` addresses. A NAT64 address counts as the IPv4 address in
// it. It must be applied to the address that is connected to, because a name can have another address a moment later.
bool IsSafeDestination(std::string_view ip, std::span<const std::string> own);

}  // namespace net
