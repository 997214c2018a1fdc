#include "node/storage/space_alarm.h"

#include <chrono>

#include "replog/spare_space.h"

namespace node {

SpaceShortage ShortageOf(mffs::SpaceLevel level, const mffs::SpaceStatus& largest) {
  // The first mail goes while there is still room for it on any volume, and time to act.
  constexpr std::uint64_t kMarginPercent = 3;
  const auto margin = static_cast<std::int64_t>(largest.capacity_bytes / 100 * kMarginPercent);
  if (replog::BytesUntilDeferral(largest) >= margin) return SpaceShortage::kNone;
  return level == mffs::SpaceLevel::kNewRefused ? SpaceShortage::kFull : SpaceShortage::kNearlyFull;
}

bool SpaceAlarm::IsDue(SpaceShortage shortage, base::SteadyTime now) const {
  return shortage > mailed_ || (shortage != SpaceShortage::kNone && now - mailed_at_ >= std::chrono::days(1));
}

void SpaceAlarm::NoteMailed(SpaceShortage shortage, base::SteadyTime now) {
  mailed_ = shortage;
  mailed_at_ = now;
}

}  // namespace node
