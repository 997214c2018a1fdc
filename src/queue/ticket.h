// Tickets: how the server queues a mail exactly once, when no client is there to retry it.
// docs/format/queue.md, "Tickets"
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "replog/open_answer.h"
#include "replog/types.h"

namespace queue {

// All tickets, and all mail that names one, go to this partition.
inline constexpr replog::PartitionId kTicketPartition = replog::kFirstQueuePartition;
// Whoever has opened a ticket removes it. One that a crash leaves behind is removed at this age. The answers of its
// mail stay until the sender removes them, because they tell it whom the mail has reached.
inline constexpr std::chrono::days kTicketsKept{30};
// Why a mail is held whose ticket the queue does not know.
inline constexpr std::string_view kNoTicket =
    "its ticket is lost; release it unless `posthorn trace` shows that it was sent";

// The mark of an open answer that is a ticket, or of a mail that names one. The queue takes such a mail only while its
// ticket is open, and only once. So after a ticket is voided, the open answers tell for good what it has let in.
struct TicketMark {
  enum class Kind : std::uint8_t { kOpen = 1, kVoid = 2, kMail = 3 };

  Kind kind = Kind::kOpen;
  std::uint64_t ticket = 0;                 // Random, and new for each attempt.
  std::uint64_t mail = 0;                   // The same for all attempts at one mail.
  std::vector<std::uint32_t> recipients{};  // Of kMail: a checksum of each address.

  // The index of the ticket's own open answer, which no log entry has.
  replog::Index TicketIndex() const { return replog::Index((ticket >> 2) | std::uint64_t{1} << 62); }
  // The entry that opens or voids the ticket.
  replog::ClosedAnswers ToChange(base::WallTime now) const;

  std::string Encode() const;
  // Nothing: it is another kind of mark.
  static std::optional<TicketMark> Decode(std::string_view mark);
};

}  // namespace queue
