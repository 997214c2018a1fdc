// Puts a node's CarriedState in force after a full restore. Each step may be repeated.
//
// Thread: the engine's.
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// Places the holds and locks. A single node does so before it serves anybody.
async::Task<base::Result<>> CarryOverHoldsAndLocks(Node::Parts* parts);

// Does the same, begins the erasures, and removes the file. It tries until it has succeeded.
async::Task<void> CarryOverAll(Node::Parts* parts);

}  // namespace node
