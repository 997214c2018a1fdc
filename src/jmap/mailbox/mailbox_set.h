// Mailbox/set, RFC 8621 §2.5.
#pragma once

#include "jmap/api/context.h"

namespace jmap {

async::Task<Reply> SetMailboxes(Call* call);

}  // namespace jmap
