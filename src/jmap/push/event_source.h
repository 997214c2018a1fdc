// The event source (RFC 8620 §7.3): state changes as server-sent events.
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddEventSource(Api* api);

}  // namespace jmap
