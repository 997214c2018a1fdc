// The commands that show the configuration in force in a cluster: cluster.config and cluster.resolve.
#pragma once

#include "node/node.h"

namespace node {

// After `parts->commands` is made.
void AddSharedConfigCommands(Node::Parts* parts);

}  // namespace node
