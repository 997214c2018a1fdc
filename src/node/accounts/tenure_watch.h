// The coordinator's periodic work for tenures. docs/design/accounts.md, "History and quarantine"
#pragma once

#include <chrono>

#include "accounts/site.h"
#include "node/node.h"

namespace node {

// How far the fastest clock of another node is ahead of this one's. Zero outside a cluster.
std::chrono::milliseconds LeadOfPeerClocks(const Node::Parts* parts);

// Runs until it is cancelled. Thread: the engine's. Borrows all.
async::Task<void> WatchTenures(Node::Parts* parts, const accounts::Site* site);

}  // namespace node
