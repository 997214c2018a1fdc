// Email/set, Email/import and Email/copy (RFC 8621 §4.6 to §4.8), and the capability of snooze.
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddEmailWriting(Api* api);

}  // namespace jmap
