// What the node does about damage: it records that of its backups, and has its own repaired from them.
// docs/design/backup.md, "Repair from a backup"
#pragma once

#include "node/node.h"

namespace node {

// To those of the control socket. `parts` outlives them.
void AddDamageCommands(Node::Parts* parts);

}  // namespace node
