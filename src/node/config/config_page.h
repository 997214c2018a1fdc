// The keys of the configuration as the manual shows them.
#pragma once

#include <string>

#include "node/config/config.h"

namespace node {

// "list of texts", and the value when nothing is set: "[]".
std::string KindOf(const ConfigKey& key);
std::string DefaultOf(const ConfigKey& key);

}  // namespace node
