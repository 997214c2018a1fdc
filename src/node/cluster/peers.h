// Wires front::Peers to the cluster and to the sessions. docs/design/cluster.md, "Owners"
#pragma once

#include "front/parts.h"
#include "node/node.h"

namespace node {

// After the front and its home were made.
void MakePeers(Node::Parts* parts, front::Parts lent);

}  // namespace node
