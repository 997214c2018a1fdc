// trace.queued: the queue as a trace, which can be cut down to what somebody may see.
#pragma once

#include "admin/api/mail_viewer.h"
#include "admin/control/command_table.h"
#include "admin/operations/queue.h"

namespace admin {

// Returns a page of the mail that waits from or for an address or a domain, the oldest first. It reads the whole
// queue, so that the cursor never stands at a hidden mail. Without a viewer nothing is hidden.
//
// Thread: the node's shard. Borrows site, table and viewer. Errors: kInvalid, and those of trace.find.
Answer TraceQueuedMails(const accounts::Site* site, const CommandTable* table, api::MailViewer* viewer,
                        op::TraceQueued request);

}  // namespace admin
