// The event source (RFC 8620 §7.3): state changes as server-sent events.
#pragma once

#include "jmap/api/api.h"
#include "jmap/push/state_watch.h"

namespace jmap {

// `drains` outlives the connections.
void AddEventSource(Api* api, const DrainCount* drains);

}  // namespace jmap
