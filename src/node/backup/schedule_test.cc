#include "node/backup/schedule.h"

#include <gtest/gtest.h>

namespace node {
namespace {

using namespace std::chrono_literals;

// A Friday.
constexpr base::WallTime kFridayNoon = std::chrono::sys_days(2027y / 1 / 1) + 12h;

TEST(Schedule, GivesTheNextTimeAndTheLongestGap) {
  const struct {
    const char* text;
    std::chrono::minutes next;
    std::chrono::minutes gap;
  } cases[] = {{"03:30", 15h + 30min, 24h},
               {"12:00", 24h, 24h},
               {" 3:30 , 12:01", 1min, 15h + 29min},
               {"*:15", 15min, 1h},
               {"Sun 05:00", 41h, 7 * 24h},
               {"mon 00:00", 60h, 7 * 24h},
               {"Fri *:30", 30min, 145h},
               {"Fri 11:59", 168h - 1min, 168h}};
  for (const auto& [text, next, gap] : cases) {
    const base::Result<Schedule> schedule = Schedule::Parse(text);
    ASSERT_TRUE(schedule) << text;
    EXPECT_EQ(schedule->NextAfter(kFridayNoon), kFridayNoon + next) << text;
    EXPECT_EQ(schedule->LongestGap(), gap) << text;
  }
}

TEST(Schedule, FollowsItsZoneThroughBothChangesOfTheClocks) {
  // At these times Berlin's clocks go from 02:00 to 03:00, and from 03:00 back to 02:00.
  constexpr base::WallTime kSummerBegins = std::chrono::sys_days(2027y / 3 / 28) + 1h;
  constexpr base::WallTime kSummerEnds = std::chrono::sys_days(2027y / 10 / 31) + 1h;
  const struct {
    const char* text;
    base::WallTime after;
    base::WallTime next;
  } cases[] = {{"03:30", kFridayNoon, kFridayNoon + 14h + 30min},
               {"Mon 00:30", kFridayNoon, kFridayNoon + 59h + 30min},
               {"03:30", kSummerBegins + 12h, kSummerBegins + 24h + 30min},
               {"02:30", kSummerBegins - 12h, kSummerBegins + 30min},
               {"02:30", kSummerBegins + 30min, kSummerBegins + 23h + 30min},
               {"02:30", kSummerEnds - 12h, kSummerEnds - 30min},
               {"02:30", kSummerEnds - 30min, kSummerEnds + 24h + 30min},
               {"02:30", kSummerEnds + 10min, kSummerEnds + 24h + 30min}};
  const vobject::Zone berlin = vobject::Zone::Named("Europe/Berlin").value_or(vobject::Zone());
  for (const auto& [text, after, next] : cases) {
    const base::Result<Schedule> schedule = Schedule::Parse(text, berlin);
    ASSERT_TRUE(schedule) << text;
    EXPECT_EQ(base::SecondsOf(schedule->NextAfter(after)), base::SecondsOf(next)) << text;
  }
}

TEST(Schedule, RefusesWhatIsNoTime) {
  EXPECT_TRUE(Schedule::Parse(" ")->is_empty());
  for (const char* const text : {"3", "3 am", "24:00", "03:60", "03:3", "03:30,", "*:*", ":30", "Sunday 03:30", "Sun",
                                 "03:30:00", "-1:30", "30 3 * * *"}) {
    EXPECT_FALSE(Schedule::Parse(text)) << text;
  }
}

}  // namespace
}  // namespace node
