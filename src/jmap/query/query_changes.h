// How the results of an Email/query have changed (RFC 8620 §5.6). docs/design/jmap.md, "Queries"
#pragma once

#include "jmap/api/standard_methods.h"
#include "jmap/query/query_results.h"

namespace jmap {

// Both outlive the task. Errors: cannotCalculateChanges, and those of the results.
async::Task<Outcome<QueryChanges>> FindQueryChanges(QueryResults* results, const QueryChangesRequest* request);

}  // namespace jmap
