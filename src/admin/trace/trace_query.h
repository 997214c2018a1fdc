// The arguments of trace.find as a query of the history.
#pragma once

#include "admin/operations/queue.h"
#include "base/result.h"
#include "history/finder.h"

namespace admin {

// Errors: kInvalid (the request has no criterion).
base::Result<history::Query> QueryOf(const op::TraceFind& request);

}  // namespace admin
