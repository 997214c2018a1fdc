// The keys of the configuration as the manual shows them.
#pragma once

#include <string>
#include <vector>

#include "node/config/config.h"

namespace node {

// "list of texts", and the value when nothing is set: "[]".
std::string KindOf(const ConfigKey& key);
std::string DefaultOf(const ConfigKey& key);
// The key's value without quotes, or each element of its list. An empty text has none. It may be a secret.
std::vector<std::string> ValuesOf(const ConfigKey& key, const NodeConfig& config);

}  // namespace node
