// SEARCH and UID SEARCH (RFC 3501 §6.4.4), with the return options of ESEARCH, SEARCHRES and PARTIAL.
#pragma once

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

async::Task<Reply> Run(Conversation* c, Search search);

}  // namespace imap
