// GETMETADATA and SETMETADATA (RFC 5464).
#pragma once

#include <cstdint>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

async::Task<Reply> Run(Conversation* c, GetMetadata get);
// Sets all entries or none.
async::Task<Reply> Run(Conversation* c, SetMetadata set);

// After a mailbox was deleted. If this fails, its annotations only take space: no mailbox gets its UIDVALIDITY again.
async::Task<void> RemoveMetadata(Conversation* c, store::AccountId account, std::uint32_t uid_validity);

}  // namespace imap
