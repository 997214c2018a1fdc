// JMAP over WebSocket (RFC 8887): requests and state changes on one connection.
#pragma once

#include "jmap/api/api.h"
#include "jmap/push/state_watch.h"

namespace jmap {

// `drains` outlives the connections.
void AddWebSocket(Api* api, const DrainCount* drains);

}  // namespace jmap
