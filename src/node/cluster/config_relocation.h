// Changes the text of a restored configuration for a machine at another address. Comments and all other keys stay.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace node {

struct NewPlace {
  std::string address;  // At which the other nodes reach this one, as host:port.
  std::string ip;       // This machine's own for that host. Empty: it has none, as behind NAT.
  std::function<bool(const std::string& ip)> is_own;
};

struct RelocatedConfig {
  std::string text;
  std::vector<std::string> changes;  // As lines of TOML: `cluster.zone = ""`.
};

// Sets `cluster.listen` and `cluster.addresses`, clears `cluster.zone`, and moves each listen address that was the old
// machine's to the new one. Errors: kInvalid (the text is no TOML, or `cluster` is no table).
base::Result<RelocatedConfig> RelocateConfig(std::string_view text, const NewPlace& place);

}  // namespace node
