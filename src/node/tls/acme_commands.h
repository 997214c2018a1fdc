// The control commands acme.status and acme.renew. docs/reference/system.md
#pragma once

#include "node/node.h"

namespace node {

// After the command table and the ACME service were made. In a cluster the coordinator answers both.
void AddAcmeCommands(Node::Parts* parts);

}  // namespace node
