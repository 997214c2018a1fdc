// PushSubscription/get and PushSubscription/set (RFC 8620 §7.2), and the capability of RFC 9749.
#pragma once

#include "jmap/api/api.h"
#include "jmap/push/web_push.h"

namespace jmap {

// `web_push` outlives the API's calls.
void AddPushSubscriptions(Api* api, const WebPush* web_push);

}  // namespace jmap
