// HandOver: moves one mail from its outbox into the queue, exactly once. docs/design/jmap.md, "Sending"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "accounts/outbox.h"
#include "jmap/submission/sending_world.h"
#include "queue/ticket.h"

namespace smtp {
class Submission;
}

namespace jmap {

// An attempt opens a ticket in the queue, moves the record from kPending to kHandingOver by compare-and-swap, and only
// then enqueues the mail under that ticket. A cancel needs the same swap, so only one of the two happens. Whoever finds
// a record in kHandingOver voids its ticket, after which the queue tells for good whether it has the mail.
//
// Thread: any one. Borrows the world and the outbox. Errors: kExists (somebody else has changed the record), and
// temporary ones. After any of them the next step follows from the stored record.
class HandOver {
 public:
  HandOver(const SendingWorld* world, const accounts::Outbox* outbox, accounts::OutboxEntry entry)
      : world_(world), outbox_(outbox), entry_(std::move(entry)) {}

  // Of a pending mail: holds it if its account may no longer send it. False: it is held.
  async::Task<base::Result<bool>> Review();
  // Of a pending mail that is due. It is then handed over, held or deferred.
  async::Task<base::Result<>> Attempt();
  // Of one in kHandingOver, which becomes queued, pending or held.
  async::Task<base::Result<>> Settle();

 private:
  async::Task<base::Result<accounts::HoldReason>> FindHold();
  async::Task<base::Result<std::optional<smtp::Refusal>>> Submit();
  async::Task<std::optional<smtp::Refusal>> AddRecipients(smtp::Submission* submission);
  async::Task<base::Result<>> Commit(std::uint32_t entries);
  // Puts it into the record, with the hold that it calls for.
  void NoteRefusal(const smtp::Refusal& refusal);
  async::Task<base::Result<>> DeferOrHold();
  // The queue's open answers about this mail.
  async::Task<base::Result<std::vector<std::pair<replog::Index, queue::TicketMark>>>> ListMarks() const;
  base::WallTime::duration RetryDelay() const;

  const SendingWorld* const world_;
  const accounts::Outbox* const outbox_;
  accounts::OutboxEntry entry_;
  std::string user_;
  queue::TicketMark ticket_;
  // kInDoubt: Commit has begun, and may or may not have changed the record.
  enum class Commitment : std::uint8_t { kNone, kInDoubt, kDone };
  Commitment commitment_ = Commitment::kNone;
};

}  // namespace jmap
