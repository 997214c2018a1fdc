// posthorn dns: the DNS records that the domains of the configuration need, and whether they are there.
#pragma once

#include <string>
#include <vector>

#include "node/config/config.h"

namespace app {

// Those by which others know this machine. Empty where none is known.
std::vector<std::string> KnownAddresses(const node::NodeConfig& config);

}  // namespace app
