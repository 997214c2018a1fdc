// FetchMemory: what a FETCH of content takes from the node's budget. docs/design/jmap.md, "Memory"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "budget/command_lease.h"
#include "imap/proto/fetch_item.h"
#include "imap/server/conversation.h"
#include "mailboxes/read/message_reader.h"

namespace imap {

// Each batch of messages has a lease of its own, so a long FETCH takes turns with other commands. What only saves time
// is done without if its memory is not free.
//
// Thread: the session's. Borrows the conversation. Errors: kBusy, and those of the reader.
class FetchMemory {
 public:
  using Messages = std::vector<store::MessageState>;

  explicit FetchMemory(const Conversation* c) : c_(c), lease_(c->NewLease()) {}

  // Waits for enough to send these messages one by one, in pieces.
  async::Task<base::Result<>> BeginBatch(const Messages* messages, store::MailPart part);
  // Reads that part of all of them at once. Those that it leaves empty are to be read alone.
  async::Task<base::Result<std::vector<std::optional<std::string>>>> ReadTogether(const Messages* messages,
                                                                                  store::MailPart part);
  // Makes the reader read the header and the structure, if the items need them. They are held until the next message.
  async::Task<base::Result<>> BeginMessage(const std::vector<FetchItem>* items, std::uint32_t uid,
                                           mailboxes::MessageReader* reader);
  // Whether so much output may stay unsent.
  async::Task<bool> MayHoldBack(std::uint64_t bytes);
  base::Result<> CheckInTime() const { return lease_.CheckInTime(); }

 private:
  bool NeedsStructure(const FetchItem& item, std::uint32_t uid) const;

  const Conversation* c_;
  budget::CommandLease lease_;
  std::uint64_t batch_bytes_ = 0;
  std::uint64_t message_bytes_ = 0;
};

}  // namespace imap
