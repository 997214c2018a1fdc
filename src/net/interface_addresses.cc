#include "net/interface_addresses.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "base/descriptor.h"

namespace net {

base::Result<std::vector<std::string>> InterfaceAddresses() {
  ifaddrs* list = nullptr;
  if (getifaddrs(&list) != 0) return base::ErrnoError("read the addresses of this machine", errno);
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> owner(list, &freeifaddrs);
  std::vector<std::string> addresses;
  for (const ifaddrs* each = list; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & IFF_UP) == 0) continue;
    const int family = each->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    const void* ip = family == AF_INET
                         ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in*>(each->ifa_addr)->sin_addr)
                         : static_cast<const void*>(&reinterpret_cast<const sockaddr_in6*>(each->ifa_addr)->sin6_addr);
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (inet_ntop(family, ip, text.data(), text.size()) != nullptr) addresses.emplace_back(text.data());
  }
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  return addresses;
}

std::string RoutedSourceOf(const std::string& ip) {
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_DGRAM};
  addrinfo* peer = nullptr;
  if (::getaddrinfo(ip.c_str(), "25", &hints, &peer) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(peer, &freeaddrinfo);
  // Connecting a UDP socket only selects the route.
  const base::Descriptor probe(::socket(peer->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_storage storage{};
  auto* const own = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  std::array<char, NI_MAXHOST> text{};
  const bool is_known = ::connect(probe.get(), peer->ai_addr, peer->ai_addrlen) == 0 &&
                        ::getsockname(probe.get(), own, &size) == 0 &&
                        ::getnameinfo(own, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0;
  return is_known ? text.data() : "";
}

}  // namespace net
