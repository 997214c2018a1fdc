// SplitRule: whether writers who come back after a commit are better written in two halves, one behind the other.
#pragma once

#include <chrono>
#include <cstddef>

#include "base/clock.h"
#include "base/moving_average.h"

namespace mffs {

// While completions are handed out and the writers who are woken queue again, the device of a volume with one block in
// flight stands still. Two blocks of half the size keep it at work, but each write has a cost of its own, and where it
// costs the same whatever its size (a rotating disk, a slow flush) two take twice as long. So both are measured, and
// halves are written where the processor takes at least half as long as the device
// (docs/design/storage.md, "Group commit").
//
// Pure; thread: one. Times are those of the volume's clock: a clock that stands never splits.
class SplitRule {
 public:
  using Nanoseconds = std::chrono::duration<double, std::nano>;

  // `records` are about to be handed out.
  void HandingOut(std::size_t records, base::SteadyTime now) {
    records_ = records;
    begun_ = now;
  }
  // Those who were woken by that have queued what they have.
  void WokenHadTheirTurn(base::SteadyTime now) {
    if (records_ >= kRecordsMin / 2) {
      const Nanoseconds cost = (now - begun_) / static_cast<double>(records_);
      cost_of_record_ = base::MovingAverage(cost_of_record_, cost, kSamples);
    }
    records_ = 0;
  }
  // The write of a block of so many records has ended. `took` is its service time, from DiskLoad::Written().
  void Written(std::size_t records, Nanoseconds took) {
    if (records >= kRecordsMin / 2) write_ = base::MovingAverage(write_, took, kSamples);
  }
  // Of so many records, that are handed out or on their way.
  bool PaysOff(std::size_t records) const {
    return records >= kRecordsMin && write_.count() > 0 && cost_of_record_ * static_cast<double>(records) * 2 >= write_;
  }

 private:
  static constexpr std::size_t kRecordsMin = 32;
  static constexpr int kSamples = 8;

  Nanoseconds cost_of_record_{0};
  Nanoseconds write_{0};
  base::SteadyTime begun_;
  std::size_t records_ = 0;  // Being handed out.
};

}  // namespace mffs
