// What all parts of one simulated run share.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "base/random.h"
#include "sim/log.h"
#include "sim/oracle.h"
#include "sim/timeline.h"

namespace sim {

// A rule that the node around the driver breaks, to see that the oracle notices.
enum class Plant {
  kNone,
  kWriteConfirmedBeforeItsFlush,
  kUnwrittenEntriesApplied,
  kSetBackVolumeBelieved,
  kStateFromChance,
  kReadsWithoutMajority,
};

struct World {
  World(std::uint64_t seed, Plant planted) : random(seed), plant(planted) {}

  bool IsBroken() const { return !oracle.failure().empty(); }
  // A duration in [low, high].
  Ms Between(int low, int high) {
    return Ms(low +
              static_cast<int>(random.Below(static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low) + 1)));
  }

  base::Random random;
  const Plant plant;
  Timeline time;
  Oracle oracle;
  Texts texts{};
  bool has_real_timing = false;  // The timeouts of a real node's partitions, instead of short ones.
};

}  // namespace sim
