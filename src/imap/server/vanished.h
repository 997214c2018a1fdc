// What QRESYNC tells a client of the expunges that it has missed (RFC 7162 §3.2.6).
#pragma once

#include <cstdint>

#include "async/asio.h"
#include "base/result.h"
#include "imap/proto/sequence_set.h"
#include "imap/server/conversation.h"

namespace imap {

// "* VANISHED (EARLIER)" for those of the UIDs whose messages were expunged after `modseq`. Where the store does not
// know when that was, it names all UIDs that have no message, as the RFC allows.
//
// Returns the MODSEQ after which the client must be told flags. That is 0 if `modseq` is higher than the mailbox's: the
// client then has it from the server that the mailbox was imported from. Errors: the store's.
async::Task<base::Result<std::uint64_t>> TellVanishedSince(Conversation* c, SequenceSet uids, std::uint64_t modseq);

}  // namespace imap
