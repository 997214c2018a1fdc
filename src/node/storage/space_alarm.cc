#include "node/storage/space_alarm.h"

#include <chrono>
#include <utility>

#include "replog/spare_space.h"

namespace node {

SpaceShortage ShortageOf(mffs::SpaceLevel level, const mffs::SpaceStatus& largest) {
  // The first mail goes while there is still room for it on any volume, and time to act.
  constexpr std::uint64_t kMarginPercent = 3;
  const auto margin = static_cast<std::int64_t>(largest.capacity_bytes / 100 * kMarginPercent);
  if (replog::BytesUntilDeferral(largest) >= margin) return SpaceShortage::kNone;
  return level == mffs::SpaceLevel::kNewRefused ? SpaceShortage::kFull : SpaceShortage::kNearlyFull;
}

SpaceShortage SpaceAlarm::Check(SpaceShortage by_level, bool defers_new_mail) {
  const bool deferred_before = std::exchange(deferred_at_last_check_, defers_new_mail);
  return defers_new_mail && deferred_before ? SpaceShortage::kFull : by_level;
}

bool SpaceAlarm::IsDue(SpaceShortage shortage, base::SteadyTime now) const {
  return shortage > mailed_ || (shortage != SpaceShortage::kNone && now - mailed_at_ >= std::chrono::days(1));
}

void SpaceAlarm::NoteMailed(SpaceShortage shortage, base::SteadyTime now) {
  mailed_ = shortage;
  mailed_at_ = now;
}

}  // namespace node
