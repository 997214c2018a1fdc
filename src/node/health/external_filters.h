// What `posthorn status` says of the external filters without which mail is deferred.
#pragma once

#include "async/asio.h"
#include "base/clock.h"
#include "node/config/config.h"
#include "service/finding.h"

namespace node {

// Returns a warning for ClamAV and for each milter that does not answer now, whether or not mail has come. Takes under
// a second.
async::Task<service::Findings> FindSilentFilters(const NodeConfig* config, const base::Clock* clock);

}  // namespace node
