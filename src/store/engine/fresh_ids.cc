#include "store/engine/fresh_ids.h"

#include "base/clock.h"
#include "store/types.h"

namespace store {

namespace {

constexpr std::int64_t kFirstSecond =
    std::chrono::floor<std::chrono::seconds>(base::kEarliestNow).time_since_epoch().count();
// No mailbox gets mail faster for long, and UIDs last until 2162.
constexpr std::int64_t kSecondsPerUid = 2;
constexpr std::int64_t kSecondsPerEra = 128;
constexpr std::uint32_t kChancesMax = 1u << 26;

}  // namespace

FreshIds FreshIdsAt(base::WallTime now, std::uint64_t chance) {
  const std::int64_t second = base::SecondsOf(now);
  // A machine without a clock of its own says the same after each start: chance takes its place.
  if (second < kFirstSecond) {
    return {
        .uid_validity = static_cast<std::uint32_t>(kFirstSecond - 1) - static_cast<std::uint32_t>(chance % kChancesMax),
        .uid_next = 0,
        .modseq = 0};
  }
  const auto since = static_cast<std::uint64_t>(second - kFirstSecond);
  return {.uid_validity = static_cast<std::uint32_t>(std::min<std::int64_t>(second, kImportedUidValidityMax)),
          .uid_next = static_cast<std::uint32_t>(std::min<std::uint64_t>(since / kSecondsPerUid, 1u << 31)),
          .modseq = std::min(since / kSecondsPerEra * kModseqsPerEra, kRaisedModseqMax)};
}

}  // namespace store
