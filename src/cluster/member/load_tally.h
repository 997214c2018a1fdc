// LoadTally: what a node finds out about the partitions that it leads, and what of it is worth a note in the user map.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "cluster/map/entries.h"
#include "cluster/map/user_map.h"

namespace cluster::member {

// New mail counts as at its busiest time, and is noted lower only after days: else partitions would move away each
// morning, and back each night.
//
// A value: no I/O, no clock.
class LoadTally {
 public:
  static constexpr std::chrono::minutes kSmoothedOver{15};
  static constexpr std::chrono::days kPeakHeld{3};  // At least, and twice that at most.
  static constexpr std::chrono::minutes kCountedEvery{10};
  static constexpr std::size_t kAtOnceMax = 32;

  // Every few seconds. `new_bytes`: of mail since the last look, for each partition that is led here. Others are
  // forgotten.
  void Look(base::SteadyTime now, const std::map<map::PartitionId, std::uint64_t>& new_bytes,
            std::uint64_t volume_bytes);

  // Whose mail is to be counted now: first those that have got much since their last count.
  std::vector<map::PartitionId> ToCount() const;
  void Counted(map::PartitionId partition, std::uint64_t bytes);

  // Where the map is far from what is known here.
  std::vector<map::Set> Notes(const map::UserMap& map) const;

 private:
  struct Tally {
    std::optional<std::uint64_t> bytes;
    base::SteadyTime count_at;  // Next.
    std::uint64_t uncounted_bytes = 0;
    double bytes_per_second = 0;
    double peak = 0;  // Of that, since `peak_since`.
    base::SteadyTime peak_since;
    std::optional<double> peak_before;  // In the kPeakHeld before.
  };

  // By how much a size must change to matter.
  std::uint64_t StepAt(std::uint64_t bytes) const;

  std::map<map::PartitionId, Tally> tallies_;
  base::SteadyTime now_;
  std::uint64_t volume_bytes_ = 0;
};

}  // namespace cluster::member
