#include "base/utc_time.h"

#include <cstdlib>
#include <ctime>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(FormatUtc, IgnoresTheLocalTimeZone) {
  const std::chrono::sys_seconds time(std::chrono::seconds(1'700'000'000));
  ::setenv("TZ", "XXX-8", 1);
  ::tzset();
  EXPECT_EQ(FormatUtc(time), "2023-11-14T22:13:20Z");
  EXPECT_EQ(FormatUtc(time, "%a, %d %b %Y"), "Tue, 14 Nov 2023");
  ::unsetenv("TZ");
  ::tzset();
}

TEST(FormatUtc, MovesAbsurdTimesToTheNearestYearOfFourDigits) {
  EXPECT_EQ(FormatUtc(std::chrono::sys_seconds::min()), "1000-01-01T00:00:00Z");
  EXPECT_EQ(FormatUtc(std::chrono::sys_seconds::max()), "9999-12-31T00:00:00Z");
}

}  // namespace
}  // namespace base
