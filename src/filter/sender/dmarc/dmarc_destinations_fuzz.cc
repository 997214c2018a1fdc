// Fuzz target: the addresses in DMARC records that reports go to. Each is one that mail can be sent to.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "filter/sender/dmarc/dmarc_destinations.h"
#include "mail/address/address.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const auto addresses = ParseReportUris({reinterpret_cast<const char*>(data), size});
  CHECK(addresses.size() <= kReportAddressesMax);
  for (const ReportAddress& address : addresses) {
    const auto parsed = mail::Address::Parse(address.address);
    CHECK(parsed.has_value() && !parsed->domain.empty() && parsed->ToString() == address.address);
  }
  return 0;
}
