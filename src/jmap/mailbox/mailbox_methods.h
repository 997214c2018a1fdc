// The mail capability, and the methods that need only the view of an account: Mailbox/*, Thread/* and Email/changes.
// docs/reference/jmap.md
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddMailboxMethods(Api* api);

}  // namespace jmap
