#include "filter/client_address.h"

#include <fmt/compile.h>

#include "net/ip_text.h"

namespace filter {

std::optional<std::string> ReversedAddress(std::string_view ip) {
  const auto parsed = net::ParseIpAddress(ip);
  if (!parsed) return std::nullopt;
  std::string reversed;
  if (parsed->is_v4()) {
    const auto bytes = parsed->to_v4().to_bytes();
    return fmt::format(FMT_COMPILE("{}.{}.{}.{}"), bytes[3], bytes[2], bytes[1], bytes[0]);
  }
  const auto bytes = parsed->to_v6().to_bytes();
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
    reversed += fmt::format("{}{:x}.{:x}", reversed.empty() ? "" : ".", *byte & 0xf, *byte >> 4);
  }
  return reversed;
}

}  // namespace filter
