// SyncChoice: which of two ways makes a lone write durable sooner, as measured.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

#include "base/clock.h"

namespace mffs {

enum class SyncWay : std::uint8_t {
  kDsync,  // One request with RWF_DSYNC.
  kFlush,  // A write and an fdatasync linked to it.
};

// On a disk without FUA neither is always the quicker one: the flush of a DSYNC write runs from a work queue, which is
// sooner there than a linked request while a processor is idle, and waits for its turn while all are busy: 4 ms instead
// of 0.2 (docs/design/storage.md, "Durable writes"). So the other way is tried once a second. Pure; thread: one.
class SyncChoice {
 public:
  static constexpr std::chrono::seconds kTryAgain{1};

  SyncWay Choose(base::SteadyTime now) const;
  void Took(SyncWay way, base::SteadyTime began, base::SteadyTime ended);

 private:
  struct Seen {
    std::chrono::steady_clock::duration average{};
    std::optional<base::SteadyTime> last;

    bool IsOld(base::SteadyTime now) const { return !last.has_value() || now - *last >= kTryAgain; }
  };

  const Seen& SeenOf(SyncWay way) const { return seen_[static_cast<std::size_t>(way)]; }

  std::array<Seen, 2> seen_;
};

}  // namespace mffs
