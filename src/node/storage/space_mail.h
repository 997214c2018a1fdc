// The mail that tells the administrators that a volume is full, or nearly so.
#pragma once

#include "async/asio.h"
#include "node/node.h"

namespace node {

// Each node watches its own volume. Ends only when it is cancelled.
async::Task<void> MailSpaceShortages(Node::Parts* parts);

}  // namespace node
