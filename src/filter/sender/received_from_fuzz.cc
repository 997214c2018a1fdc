// Fuzz target: Received fields of other servers. An address that is found is one, and a header ends.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/sender/received_from.h"
#include "net/ip_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto is_address = [](const ReceivedFrom& from) {
    return from.client_ip.empty() || net::IsIpAddress(from.client_ip);
  };
  const auto from = ParseReceivedFrom(text);
  CHECK(!from.has_value() || is_address(*from));
  CHECK(is_address(FindOutsideClient(text, [](const std::string& ip) { return ip.starts_with("10."); })));
  return 0;
}
