// What lets the sessions of users run on any node of a cluster. docs/design/cluster.md, "Mail clients at fronts"
#pragma once

#include <string>

#include "node/node.h"

namespace node {

// After the front and its home were made.
void LetUsersUseFront(Node::Parts* parts);

std::string ScramSecretPath(const NodeConfig& config);
// Does not wait for the disk.
void KeepScramSecret(Node::Parts* parts, std::string secret);

}  // namespace node
