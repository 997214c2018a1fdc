// MaskedClients: notices SMTP clients that arrive from the address of the default gateway. A container engine's port
// proxy or a router's NAT has then replaced their own address, on which SPF, DMARC and the DNSBLs depend.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace node {

// Thread: any.
class MaskedClients {
 public:
  // Reads the IPv4 default route. Without one, no client counts.
  MaskedClients();

  const std::optional<std::string>& gateway_ip() const { return gateway_ip_; }
  void Observe(std::string_view client_ip);
  // For `posthorn status`. Nothing until such a client has connected.
  std::optional<std::string> Note() const;

 private:
  std::optional<std::string> gateway_ip_;
  std::atomic<std::uint64_t> connections_ = 0;
};

}  // namespace node
