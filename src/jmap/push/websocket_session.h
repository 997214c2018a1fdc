// JMAP over WebSocket (RFC 8887): requests and state changes on one connection.
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddWebSocket(Api* api);

}  // namespace jmap
