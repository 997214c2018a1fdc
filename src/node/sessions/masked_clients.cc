#include "node/sessions/masked_clients.h"

#include <fstream>
#include <sstream>

#include <arpa/inet.h>
#include <fmt/format.h>

namespace node {
namespace {

std::optional<std::string> ReadDefaultGateway() {
  std::ifstream routes("/proc/self/net/route");
  for (std::string line; std::getline(routes, line);) {
    std::string interface;
    std::string destination;
    std::uint32_t gateway = 0;  // In network byte order.
    std::istringstream(line) >> interface >> destination >> std::hex >> gateway;
    if (destination != "00000000" || gateway == 0) continue;
    const std::uint32_t ip = ntohl(gateway);
    return fmt::format("{}.{}.{}.{}", ip >> 24U, (ip >> 16U) & 0xffU, (ip >> 8U) & 0xffU, ip & 0xffU);
  }
  return std::nullopt;
}

}  // namespace

MaskedClients::MaskedClients() : gateway_ip_(ReadDefaultGateway()) {}

void MaskedClients::Observe(std::string_view client_ip) {
  if (gateway_ip_ == client_ip) ++connections_;
}

std::optional<std::string> MaskedClients::Note() const {
  if (!gateway_ip_ || connections_ == 0) return std::nullopt;
  return fmt::format(
      "SMTP clients arrive from {}, the default gateway ({} since the start). If a container engine or NAT hides their "
      "addresses, SPF, DMARC and DNSBLs cannot check their mail: forward the port so that the addresses are kept",
      *gateway_ip_, connections_.load());
}

}  // namespace node
