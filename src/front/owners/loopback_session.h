// A conversation of a node with itself, so that it needs no second way to what it keeps for all nodes.
#pragma once

#include <array>
#include <memory>

#include "async/asio.h"
#include "cluster/member/peer_links.h"

namespace front {

// The two ends. Thread: that of the executor.
std::array<std::shared_ptr<cluster::member::PeerSession>, 2> MakeLoopbackSession(const async::Executor& executor);

}  // namespace front
