// SpaceAlarm: when the administrators get a mail about a volume that is filling up. Pure.
// docs/design/storage.md, "A full volume"
#pragma once

#include <cstdint>

#include "base/clock.h"
#include "mffs/volume.h"

namespace node {

enum class SpaceShortage : std::uint8_t { kNone, kNearlyFull, kFull };

// `largest` is the volume after all the growth that it can still do by itself.
SpaceShortage ShortageOf(mffs::SpaceLevel level, const mffs::SpaceStatus& largest);

// A mail is due when the shortage gets worse than the last mail has said, and again after a day.
class SpaceAlarm {
 public:
  bool IsDue(SpaceShortage shortage, base::SteadyTime now) const;
  void NoteMailed(SpaceShortage shortage, base::SteadyTime now);

 private:
  SpaceShortage mailed_ = SpaceShortage::kNone;
  base::SteadyTime mailed_at_{};
};

}  // namespace node
