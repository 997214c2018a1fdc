// Fuzz target: whatever the user map holds as the cluster's configuration is read or refused, and names no file outside
// of its folder.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/config/config_files.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto shared = node::DecodeSharedKeys(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!shared.has_value()) return 0;
  CHECK(*node::DecodeSharedKeys(node::Encode(*shared)) == *shared);
  const auto config = node::WithSharedKeys({}, *shared, "/folder");
  if (!config.has_value()) return 0;
  for (const node::NamedFile& file : node::FilesOf(*config))
    CHECK(file.path.starts_with("/folder/") && !file.path.contains(".."));
  return 0;
}
