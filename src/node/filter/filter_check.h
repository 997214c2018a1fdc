// The running node judges a saved mail: the command `filter.check`.
#pragma once

#include "node/node.h"

namespace node {

// Adds the command to those of the control socket, which are made by now. `parts` outlives them. The mail is judged as
// one that comes in, but for other filters; nothing is learned from it, and nothing counted.
void AddFilterCheck(Node::Parts* parts);

}  // namespace node
