#include "vobject/itip/repetition.h"

#include <gtest/gtest.h>

namespace vobject::itip {
namespace {

Repetition RepetitionFrom(std::string_view start, std::string_view rule) {
  return {rule, ParseDateTime(start, Zone::Named("Europe/Berlin")).value(), "Europe/Berlin"};
}

TEST(Repetition, IsComparedByItsDates) {
  const struct {
    std::string_view one, other;
    bool is_equal, includes;
  } rows[] = {
      {"FREQ=WEEKLY", "freq=weekly;byday=MO;interval=1;", true, true},
      {"FREQ=MONTHLY;BYDAY=1MO", "FREQ=MONTHLY;BYDAY=MO;BYSETPOS=1", true, true},
      {"FREQ=YEARLY", "FREQ=YEARLY;BYMONTH=3;BYMONTHDAY=1", true, true},
      {"FREQ=DAILY;BYDAY=MO,TU", "FREQ=WEEKLY;BYDAY=TU,MO", true, true},
      {"FREQ=WEEKLY;COUNT=3", "FREQ=WEEKLY;UNTIL=20270320T000000Z", true, true},
      {"FREQ=WEEKLY;COUNT=3", "FREQ=WEEKLY;COUNT=4", false, false},
      {"FREQ=DAILY;COUNT=901", "FREQ=DAILY;COUNT=900", false, true},
      {"FREQ=DAILY;COUNT=900", "FREQ=DAILY", false, false},
      {"FREQ=WEEKLY", "FREQ=WEEKLY;INTERVAL=2", false, true},
      {"FREQ=WEEKLY", "FREQ=WEEKLY;BYDAY=MO,TH", false, false},
      {"FREQ=MINUTELY", "INTERVAL=1;FREQ=MINUTELY", true, false},
      {"FREQ=MINUTELY", "FREQ=SECONDLY", false, false},
      {"FREQ=WEEKLY", "", false, false},
  };
  for (const auto& row : rows) {
    const Repetition one = RepetitionFrom("20270301T100000", row.one);
    const Repetition other = RepetitionFrom("20270301T100000", row.other);
    EXPECT_EQ(one == other, row.is_equal) << row.one << " " << row.other;
    EXPECT_EQ(one.Includes(other), row.includes) << row.one << " " << row.other;
  }
}

TEST(Repetition, IncludesALaterStartOnlyWithinItsEnd) {
  const Repetition first = RepetitionFrom("20270301T100000", "FREQ=WEEKLY;COUNT=3");
  EXPECT_TRUE(first.Includes(RepetitionFrom("20270308T100000", "FREQ=WEEKLY;COUNT=2")));
  EXPECT_FALSE(first.Includes(RepetitionFrom("20270308T100000", "FREQ=WEEKLY;COUNT=3")));
}

}  // namespace
}  // namespace vobject::itip
