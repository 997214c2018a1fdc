// SearchSnippet/get (RFC 8621 §5.1).
#pragma once

#include "jmap/query/query_scope.h"

namespace jmap {

async::Task<Reply> GetSearchSnippets(QueryServices services, Call* call);

}  // namespace jmap
