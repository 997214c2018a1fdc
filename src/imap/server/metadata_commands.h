// GETMETADATA and SETMETADATA (RFC 5464).
#pragma once

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

async::Task<Reply> Run(Conversation* c, GetMetadata get);
// Sets all entries or none.
async::Task<Reply> Run(Conversation* c, SetMetadata set);

}  // namespace imap
