// Email/query, Email/queryChanges and SearchSnippet/get (RFC 8621 §4.4, §4.5, §5).
#pragma once

#include "jmap/api/api.h"
#include "jmap/query/query_scope.h"

namespace jmap {

void AddEmailQueries(Api* api, QueryServices services);

}  // namespace jmap
