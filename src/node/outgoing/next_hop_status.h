// The limits of next hops in this node's queue, and what `status` says about mail that waits for one.
#pragma once

#include "admin/findings/finding.h"
#include "node/node.h"

namespace node {

// Gives the queue this node's share of the limits. Call it when the routes or the number of queues have changed.
void ApplyNextHopLimits(Node::Parts* parts);

// For the next hops of the configuration whose last attempt has failed, or whose rate limit delays mail for long.
admin::Findings NextHopFindings(const Node::Parts& parts);

}  // namespace node
