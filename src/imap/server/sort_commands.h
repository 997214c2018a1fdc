// SORT and THREAD, with and without UID (RFC 5256, RFC 5957).
#pragma once

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

// The session only fetches the headers whose keys are not cached. Parsing them and ordering the messages runs on
// Services::sort_workers, so a large mailbox holds up no other session. Messages that are damaged, or that were
// expunged before their keys were read, are left out.
async::Task<Reply> Run(Conversation* c, Sort sort);
async::Task<Reply> Run(Conversation* c, Thread thread);

}  // namespace imap
