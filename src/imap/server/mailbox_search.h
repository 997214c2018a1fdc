// Finds the messages of the selected mailbox that SEARCH, SORT and THREAD ask for.
#pragma once

#include <expected>
#include <string>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"
#include "mailboxes/search/folder_search.h"

namespace imap {

using Found = mailboxes::SearchResult;

// `search` outlives the task.
async::Task<std::expected<Found, Reply>> FindMessages(Conversation* c, Search* search);

// Ends the numbers of a SEARCH or SORT response, if there are results and a MODSEQ key (RFC 7162 §3.1.5).
void TellHighestModseq(Conversation* c, const Found& found);

// The OK of the command, which says if damaged mail was left out.
Reply Completed(const std::string& command, const Found& found);

}  // namespace imap
