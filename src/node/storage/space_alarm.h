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
  // Returns the shortage to report at this check. The room for the copies of queued mail defers new mail at any level,
  // mostly for a moment. The volume counts as full once two checks in a row have found new mail deferred.
  SpaceShortage Check(SpaceShortage by_level, bool defers_new_mail);
  bool IsDue(SpaceShortage shortage, base::SteadyTime now) const;
  void NoteMailed(SpaceShortage shortage, base::SteadyTime now);

 private:
  bool deferred_at_last_check_ = false;
  SpaceShortage mailed_ = SpaceShortage::kNone;
  base::SteadyTime mailed_at_{};
};

}  // namespace node
