#include "base/utc_time.h"

#include <algorithm>
#include <array>
#include <ctime>

namespace base {

std::string FormatUtc(std::chrono::sys_seconds time, const char* format) {
  using namespace std::chrono;
  // A damaged record may hold any time. Only years of four digits can be written and read back.
  constexpr sys_seconds kEarliest = sys_days(year(1000) / 1 / 1);
  constexpr sys_seconds kLatest = sys_days(year(9999) / 12 / 31);
  const std::time_t since_epoch = std::clamp(time, kEarliest, kLatest).time_since_epoch().count();
  std::tm parts{};
  ::gmtime_r(&since_epoch, &parts);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &parts)};
}

}  // namespace base
