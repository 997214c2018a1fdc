// Connects the JmapService to the other parts of a node.
#pragma once

#include "node/node.h"

namespace node {

// Call it after IMAP, Sieve, outgoing mail and the cluster have been made.
void MakeJmapService(Node::Parts* parts);

}  // namespace node
