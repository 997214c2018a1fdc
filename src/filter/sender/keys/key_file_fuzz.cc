// Fuzz target: files of private keys. A key that is accepted is the same key once it is stored as PEM.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.h"
#include "filter/sender/keys/key_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const auto key = ParseKeyFile(std::string(reinterpret_cast<const char*>(data), size));
  if (!key.has_value()) return 0;
  const auto stored = SigningKey::FromPem(key->ToPem());
  CHECK(stored.has_value() && stored->RecordText() == key->RecordText());
  return 0;
}
