// The volume of a running node grows: the command `volume.grow`.
#pragma once

#include "node/node.h"

namespace node {

// Adds the command to those of the control socket, which are made by now. `parts` outlives them.
void AddVolumeGrowth(Node::Parts* parts);

}  // namespace node
