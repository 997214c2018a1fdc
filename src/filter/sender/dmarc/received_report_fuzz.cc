// Fuzz target: the DMARC reports that others send. Their texts come out short and printable.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/printable.h"
#include "filter/sender/dmarc/received_report.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto report = filter::sender::ParseReceivedReport(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!report) return 0;
  for (const filter::sender::ReportedSource& source : report->sources) {
    CHECK(source.mails > 0 && source.blocked <= source.mails);
    CHECK(source.ip.size() <= filter::sender::ReceivedReport::kTextBytesMax &&
          base::ReplaceUnprintable(source.ip, "") == source.ip);
  }
  return 0;
}
