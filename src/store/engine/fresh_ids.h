// Ids that no client has seen, whatever became of a volume or a clock. docs/design/storage.md, "UIDs after a restore"
// Pure. Two things make an id new: it lies a wide step above those of this log, and at least where the clock says.
// Either is enough: the step when the clock is wrong, the clock when the same old copy is put back twice.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/clock.h"

namespace store {

// MODSEQs come in eras. When ids are raised a new one begins, and all that was changed before counts as changed at its
// begin: of what clients have seen since the copy, nobody knows what differs. (One that gets so many changes by itself
// tells its clients all flags once more.)
inline constexpr std::uint64_t kModseqsPerEra = std::uint64_t{1} << 28;
inline constexpr std::uint64_t kRaisedModseqMax = std::uint64_t{1} << 53;  // Whole numbers of any client.
constexpr std::uint64_t EraOf(std::uint64_t highest_modseq) {
  return highest_modseq - highest_modseq % kModseqsPerEra;
}
// The MODSEQ of a message for clients, from that of its row and the highest of its mailbox.
constexpr std::uint64_t ToldModseq(std::uint64_t modseq, std::uint64_t highest_modseq) {
  return std::max(modseq, EraOf(highest_modseq));
}
constexpr std::uint64_t RaisedModseq(std::uint64_t highest_modseq, std::uint64_t least) {
  return std::max(EraOf(highest_modseq) + kModseqsPerEra, least);
}

// Of UIDs, UIDVALIDITYs and the numbers of accounts and mailboxes: what comes next, past all that may have been given.
// A step is 2^20, but never more than half of what is left: however often it happens, mail gets UIDs.
constexpr std::uint32_t Raised(std::uint32_t next, std::uint32_t least) {
  constexpr std::uint32_t kStep = 1u << 20;
  return std::max(next + std::min(kStep, (UINT32_MAX - next) / 2), least);
}

// Where ids begin at least. `chance` is a random number.
struct FreshIds {
  std::uint32_t uid_validity = 0;  // RFC 3501 §2.3.1.1 proposes the time.
  std::uint32_t uid_next = 0;
  std::uint64_t modseq = 0;  // The begin of an era.
};
FreshIds FreshIdsAt(base::WallTime now, std::uint64_t chance);

}  // namespace store
