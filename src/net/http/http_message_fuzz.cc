// Fuzzes the parser of HTTP requests and responses, and the parsers of a request's target and field values.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/hex.h"
#include "net/http/codec_check.h"
#include "net/http/forwarded_check.h"
#include "net/http/target.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace net::http;
  // The serializer rejects a longer field.
  const std::string_view bytes = std::string_view(reinterpret_cast<const char*>(data), size).substr(0, 32u << 10);
  CHECK(CodecFault(bytes, 1).empty());
  CHECK(CodecFault(bytes, 2 + size % 13).empty());

  CHECK(!PathOf(bytes).contains('?'));
  CHECK(ParseQuery(bytes, 5).size() <= 5);
  CHECK(ParseQuery("?a=" + base::PercentEncode(bytes), 1).at(0).second == bytes);
  CHECK(ForwardedFault(bytes).empty());
  const double weight = AcceptWeight(bytes, "text/plain");
  CHECK(weight >= 0 && weight <= 1);
  return 0;
}
