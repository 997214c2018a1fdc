// What `posthorn status` says of the external filters without which mail is deferred.
#pragma once

#include "admin/findings/finding.h"
#include "async/asio.h"
#include "node/node_parts.h"

namespace node {

// Returns a warning for ClamAV and for each milter that does not answer now, whether or not mail has come. Takes under
// a second.
async::Task<admin::Findings> FindSilentFilters(const Node::Parts* parts);

}  // namespace node
