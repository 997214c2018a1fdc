// Puts a node's CarriedState in force after a full restore. Each step may be repeated.
//
// Thread: the engine's, unless noted.
#pragma once

#include "admin/control/every_node.h"
#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// Call it before the node serves anybody. A single node places the holds and locks at once, if it can write.
async::Task<void> BeginCarryOver(Node::Parts* parts);

// Places the holds and locks, waits for the other nodes of a restored cluster to place theirs, begins the erasures, and
// removes the file. It tries until it has succeeded.
async::Task<void> CarryOverAll(Node::Parts* parts, const admin::EveryNode* every_node);

// Returns when logins may be checked. Thread: any. Errors: kBusy (after some seconds).
async::Task<base::Result<>> AwaitCarriedLocks(const Node::Parts* parts);

void AddCarryOverCommand(Node::Parts* parts, admin::CommandTable* table);

}  // namespace node
