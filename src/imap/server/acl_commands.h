// The commands of the ACL extension (RFC 4314).
#pragma once

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

async::Task<Reply> Run(Conversation* c, SetAcl set);
async::Task<Reply> Run(Conversation* c, GetAcl get);
async::Task<Reply> Run(Conversation* c, ListRights list);
async::Task<Reply> Run(Conversation* c, MyRights mine);

}  // namespace imap
