// Local parts of recipients, as strangers name them with RCPT.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "deliver/quarantine/release_address.h"
#include "mail/ascii.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view local(reinterpret_cast<const char*>(data), size);
  const auto name = deliver::held::ReleaseName::Parse(local);
  if (!name) return 0;
  // It has one form only.
  CHECK(name->ToString() == mail::LowerAscii(local));
  CHECK(deliver::held::ReleaseName::Parse(name->ToString()) == name);
  return 0;
}
