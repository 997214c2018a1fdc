// The capability urn:ietf:params:jmap:core with Core/echo (RFC 8620 §2, §4), and quotas (RFC 9425).
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddCoreMethods(Api* api);
void AddQuotaMethods(Api* api);

}  // namespace jmap
