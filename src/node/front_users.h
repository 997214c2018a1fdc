// What lets the sessions of users run on any node of a cluster. docs/decisions/0091-mail-programs-at-fronts.md
#pragma once

#include "node/node.h"

namespace node {

// After the front and its home were made.
void LetUsersUseFront(Node::Parts* parts);

}  // namespace node
