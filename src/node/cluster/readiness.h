// Whether a client that connects to this node is served: the answers of /readyz and /readyz/read.
#pragma once

#include <optional>
#include <string>

#include "admin/pages/http_pages.h"
#include "node/node.h"

namespace node {

// Nothing: it is served, here or through the coordinator. Thread: the engine's.
std::optional<std::string> WhyNotReady(const Node::Parts& parts, admin::ReadyFor what);

// The part of that which depends on this node's own volume, log and index. It decides on a node alone, and on the
// coordinator for the whole cluster.
std::optional<std::string> WhyStorageIsNotReady(const Node::Parts& parts);

}  // namespace node
