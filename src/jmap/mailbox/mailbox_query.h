// Mailbox/query and Mailbox/queryChanges, RFC 8621 §2.3 and §2.4.
#pragma once

#include "jmap/api/context.h"

namespace jmap {

async::Task<Reply> QueryMailboxes(Call* call);
async::Task<Reply> QueryMailboxChanges(Call* call);

}  // namespace jmap
