// posthorn domain, posthorn alias and posthorn list.
#pragma once

#include <CLI/CLI.hpp>

#include "app/cli/invocation.h"
#include "node/config/config.h"

namespace app {

// Borrows the invocation.
void AddAddressSubcommands(CLI::App* root, Invocation* invocation);

// The configuration with the domains that commands manage, if the node answers.
node::NodeConfig WithManagedDomains(const Invocation& invocation, node::NodeConfig config);

}  // namespace app
