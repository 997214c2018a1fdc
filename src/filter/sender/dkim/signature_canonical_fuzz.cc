// Fuzzes canonical bodies. Input: the size of the pieces, then the body; line ends are made CRLF.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "filter/sender/dkim/signature_canonical_check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  std::string body;
  for (const char c : std::string_view(reinterpret_cast<const char*>(data) + 1, size - 1)) {
    if (c == '\n') {
      body += "\r\n";
    } else if (c != '\r') {
      body.push_back(c);
    }
  }
  filter::sender::CheckCanonicalBody(body, data[0] % 100 + 1U);
  return 0;
}
