// What a node prints when it is ready.
#pragma once

#include <string>

#include "node/node.h"

namespace node {

// Its listeners, the console's address, and for a development node how to try it.
std::string WelcomeText(const Node::Parts& parts);

}  // namespace node
