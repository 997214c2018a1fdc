// Whether a client that connects to this node is served: the answer of /readyz.
#pragma once

#include <optional>
#include <string>

#include "node/node.h"

namespace node {

// Nothing: it is served, here or through the coordinator. Thread: the engine's.
std::optional<std::string> WhyNotReady(const Node::Parts& parts);

// The part of that which depends on this node's own volume, log and index. It decides on a node alone, and on the
// coordinator for the whole cluster.
std::optional<std::string> WhyStorageIsNotReady(const Node::Parts& parts);

}  // namespace node
