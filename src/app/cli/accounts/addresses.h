// The domains that `posthorn domain` manages.
#pragma once

#include "app/cli/invocation.h"
#include "node/config/config.h"

namespace app {

// The configuration with the domains that commands manage, if the node answers.
node::NodeConfig WithManagedDomains(const Invocation& invocation, node::NodeConfig config);

}  // namespace app
