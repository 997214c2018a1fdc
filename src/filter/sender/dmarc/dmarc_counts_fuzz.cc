// Counts as a volume has them, and anything: what is read is written again as it is.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/sender/dmarc/dmarc_counts.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  base::Decoder in(std::string_view(reinterpret_cast<const char*>(data), size));
  const DmarcDomains read = DecodeCounts(&in);
  std::string written;
  EncodeCounts(read, std::size_t{1} << 30, &written);
  base::Decoder again(written);
  CHECK(DecodeCounts(&again).size() == read.size() && again.AtEnd());
  return 0;
}
