// Connects the sources and checks of a node's findings. docs/reference/findings.md
#pragma once

#include "node/health/finding_watch.h"
#include "node/node.h"

namespace node {

// Makes Parts::health. The account service must exist, and the findings may be asked for once all services do.
void MakeHealthChecks(Node::Parts* parts);

}  // namespace node
