// Email/get and Email/parse (RFC 8621 §4.2, §4.9).
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddEmailReading(Api* api);

}  // namespace jmap
