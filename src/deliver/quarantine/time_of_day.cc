#include "deliver/quarantine/time_of_day.h"

#include <ctime>

#include "base/check.h"
#include "base/clock.h"
#include "mail/ascii.h"

namespace deliver::held {
namespace {

std::tm LocalTime(base::WallTime time) {
  const std::time_t seconds = base::SecondsOf(time);
  std::tm parts{};
  CHECK(::localtime_r(&seconds, &parts) != nullptr);  // Only the year 2^31 has none.
  return parts;
}

}  // namespace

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

base::WallTime LatestTimeOfDay(base::WallTime now, std::chrono::minutes time_of_day) {
  const std::tm today = LocalTime(now);
  base::WallTime latest;
  for (int days_ago = 0; days_ago < 2; ++days_ago) {
    // mktime puts days before the first of a month into the month before.
    std::tm parts{};
    parts.tm_year = today.tm_year;
    parts.tm_mon = today.tm_mon;
    parts.tm_mday = today.tm_mday - days_ago;
    parts.tm_hour = static_cast<int>(time_of_day.count() / 60);
    parts.tm_min = static_cast<int>(time_of_day.count() % 60);
    parts.tm_isdst = -1;
    latest = base::WallTime(std::chrono::seconds(::mktime(&parts)));
    if (latest <= now) break;
  }
  return latest;
}

std::chrono::minutes ZoneAt(base::WallTime time) {
  return std::chrono::minutes(LocalTime(time).tm_gmtoff / 60);
}

}  // namespace deliver::held
