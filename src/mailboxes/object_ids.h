// The ids of folders, messages and threads, as IMAP's OBJECTID (RFC 8474) shows them. They are those of JMAP.
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "imap/proto/search_key.h"
#include "mailboxes/read/snapshot.h"
#include "mailboxes/services.h"

namespace mailboxes {

std::string ObjectIdOf(const store::Mailbox& mailbox);

// Finds the messages that the EMAILID and THREADID keys stand for, in one pass however many keys there are. `key`
// outlives the task. Errors: those of Folder::FindIds().
async::Task<base::Result<>> ResolveObjectIds(Snapshot snapshot, imap::SearchKey* key);

}  // namespace mailboxes
