#include "vobject/time/site_zone.h"

#include <ctime>
#include <memory>

namespace vobject {
namespace {

class MachineOffsets final : public Zone::Offsets {
 public:
  std::chrono::seconds At(Time time) const override {
    const std::time_t seconds = time.time_since_epoch().count();
    std::tm parts{};
    return std::chrono::seconds(::localtime_r(&seconds, &parts) == nullptr ? 0 : parts.tm_gmtoff);
  }
};

}  // namespace

Zone ZoneOfSite(std::string_view time_zone) {
  return Zone::Named(time_zone).value_or(Zone(std::make_shared<MachineOffsets>()));
}

std::chrono::minutes SiteOffsetAt(base::WallTime time, std::string_view time_zone) {
  const std::chrono::seconds offset = ZoneOfSite(time_zone).OffsetAt(std::chrono::floor<std::chrono::seconds>(time));
  return std::chrono::duration_cast<std::chrono::minutes>(offset);
}

}  // namespace vobject
