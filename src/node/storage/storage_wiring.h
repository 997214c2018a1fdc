// Makes the services that tend a node's volume and store, and adds them to its runner.
#pragma once

#include "node/node.h"

namespace node {

// The volume must be open.
void MakeVolumeGrowth(Node::Parts* parts);
// Both need the store, the queue and the client.
void MakeRetention(Node::Parts* parts);
void MakeSpaceMeter(Node::Parts* parts);

}  // namespace node
