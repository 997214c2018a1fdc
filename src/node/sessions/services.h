// Services: what a node offers at its addresses, made from its parts.
#pragma once

#include <string>

#include "base/result.h"
#include "node/node_parts.h"

namespace node {

// Makes settings and sessions of each protocol and opens all sockets. Errors: one sentence that names the address.
base::Result<> OpenServices(Node::Parts* parts);
// Starts to accept, and to deliver what is queued.
void StartServices(Node::Parts* parts);

}  // namespace node
