// Anything as a report, or as a mail with one: it counts whole or not at all, and its texts are UTF-8.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "deliver/tls_policy/received_reports.h"
#include "mail/text/charset.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  deliver::tls_policy::ReceivedReports reports;
  const bool is_read = reports.Add(std::string_view(reinterpret_cast<const char*>(data), size)).has_value();
  CHECK(reports.reports() == (is_read ? 1 : 0));
  CHECK(is_read || reports.sums().empty());
  for (const auto& [source, sum] : reports.sums()) {
    CHECK(mail::IsValidUtf8(source.domain + ' ' + source.reporter + ' ' + source.policy + ' ' + sum.first_day));
  }
  return 0;
}
