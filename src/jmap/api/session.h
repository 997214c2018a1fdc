// The Session object, RFC 8620 §2.
#pragma once

#include <string>

#include "async/asio.h"
#include "jmap/api/context.h"

namespace jmap {

async::Task<Outcome<json::object>> ReadSession(Context* context);

// Its state, for a response. A connection reads it at most once a second, since it depends on the rights in other
// accounts. If it cannot be read, the last one is given again.
async::Task<std::string> ReadRecentSessionState(Context* context);

}  // namespace jmap
