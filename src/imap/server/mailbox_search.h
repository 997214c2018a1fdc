// Finds the messages of the selected mailbox that SEARCH, SORT and THREAD ask for.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"

namespace imap {

struct Found {
  std::vector<std::uint32_t> numbers;       // Ascending sequence numbers.
  std::vector<std::uint64_t> modseqs;       // Of each of them, but only if the search has a MODSEQ key.
  std::optional<base::Error> unreadable{};  // Of the first message that is damaged: it matches nothing.
};

// Skips the messages that the search index rules out. Of the others it reads as little as decides: the index in
// batches, headers where a key asks for them, bodies last and one part at a time. Other sessions of the shard get their
// turn after each message. `search` outlives the task.
async::Task<std::expected<Found, Reply>> FindMessages(Conversation* c, Search* search);

// Ends the numbers of a SEARCH or SORT response, if there are results and a MODSEQ key (RFC 7162 §3.1.5).
void TellHighestModseq(Conversation* c, const Found& found);

// The OK of the command, which says if damaged mail was left out.
Reply Completed(const std::string& command, const Found& found);

}  // namespace imap
