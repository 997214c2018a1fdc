// Fuzz target: whatever stands in a configuration is read or refused with a sentence, and names the same lines as the
// file.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "node/config/config.h"
#include "node/config/config_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto config = node::ParseConfig(text, "fuzz");
  CHECK(config.has_value() || config.error().message().starts_with("fuzz"));
  const bool is_wide = text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff");
  const std::string toml = node::PlainToml(text);
  if (!is_wide && text.contains('\n')) CHECK(std::ranges::count(toml, '\n') == std::ranges::count(text, '\n'));
  for (const char* const variable : {"POSTHORN_SMTP__LISTEN=", "POSTHORN_NEXT_HOP=", "POSTHORN_DATA_FOLDER="}) {
    const auto overridden = node::ParseConfig("", "fuzz", std::vector{variable + std::string(text)});
    CHECK(!overridden || !overridden->dev);
  }
  return 0;
}
