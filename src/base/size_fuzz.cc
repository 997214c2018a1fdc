// Any text is a size or an error, and a size that is written as bytes reads back the same.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/size.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = base::ParseSize(std::string_view(reinterpret_cast<const char*>(data), size));
  if (bytes) CHECK(base::ParseSize(std::to_string(*bytes)).value() == *bytes);
  return 0;
}
