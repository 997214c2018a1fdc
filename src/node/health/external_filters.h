// What `posthorn status` says of the external filters without which mail is deferred.
#pragma once

#include <vector>

#include "admin/commands/status_command.h"
#include "async/asio.h"
#include "node/node_parts.h"

namespace node {

// Returns a warning for ClamAV and for each milter that does not answer now, whether or not mail has come. Takes under
// a second.
async::Task<std::vector<admin::StatusWarning>> FindSilentFilters(const Node::Parts* parts);

}  // namespace node
