// Whom a node serves, for who asks for its status.
#pragma once

#include "admin/commands/status_command.h"
#include "async/asio.h"
#include "node/node.h"

namespace node {

// By the configuration in force and the accounts there are now. Reads the index.
async::Task<admin::Serving> FindServing(Node::Parts* parts);

}  // namespace node
