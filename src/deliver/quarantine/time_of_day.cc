#include "deliver/quarantine/time_of_day.h"

#include "base/clock.h"
#include "mail/ascii.h"
#include "vobject/time/site_zone.h"

namespace deliver::held {

std::optional<std::chrono::minutes> ParseTimeOfDay(std::string_view text) {
  if (text.size() != 5 || text[2] != ':') return std::nullopt;
  for (const std::size_t at : {0, 1, 3, 4}) {
    if (!mail::IsAsciiDigit(text[at])) return std::nullopt;
  }
  const int hour = (text[0] - '0') * 10 + text[1] - '0';
  const int minute = (text[3] - '0') * 10 + text[4] - '0';
  if (hour > 23 || minute > 59) return std::nullopt;
  return std::chrono::minutes(hour * 60 + minute);
}

base::WallTime LatestTimeOfDay(base::WallTime now, std::chrono::minutes time_of_day, std::string_view time_zone) {
  const vobject::Zone zone = vobject::ZoneOfSite(time_zone);
  const auto today = std::chrono::floor<std::chrono::days>(zone.ToLocal(std::chrono::floor<std::chrono::seconds>(now)));
  const base::WallTime todays = zone.ToUtc(today + time_of_day);
  return todays <= now ? todays : base::WallTime(zone.ToUtc(today - std::chrono::days(1) + time_of_day));
}

}  // namespace deliver::held
