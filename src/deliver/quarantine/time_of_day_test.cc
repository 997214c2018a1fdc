#include "deliver/quarantine/time_of_day.h"

#include <cstdlib>
#include <ctime>
#include <string>

#include <gtest/gtest.h>

#include "mail/header/date.h"
#include "vobject/time/site_zone.h"

namespace deliver::held {
namespace {

using std::chrono::minutes;

class TimeOfDay : public testing::Test {
 protected:
  void SetUp() override {
    // Summer time as in Berlin, whatever this machine knows of zones.
    ::setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    ::tzset();
  }
  void TearDown() override {
    if (before_ != nullptr) {
      ::setenv("TZ", kept_.c_str(), 1);
    } else {
      ::unsetenv("TZ");
    }
    ::tzset();
  }
  static std::string Latest(const std::string& now, minutes at, std::string_view zone = {}) {
    const base::WallTime latest = LatestTimeOfDay(mail::ParseDate(now)->time, at, zone);
    return mail::FormatDate(latest, vobject::SiteOffsetAt(latest, zone));
  }

 private:
  const char* const before_ = std::getenv("TZ");
  const std::string kept_ = before_ == nullptr ? "" : before_;
};

TEST_F(TimeOfDay, IsTodaysOrYesterdays) {
  const minutes at(7 * 60 + 30);
  EXPECT_EQ(Latest("Thu, 24 Dec 2026 12:00:00 +0100", at), "Thu, 24 Dec 2026 07:30:00 +0100");
  EXPECT_EQ(Latest("Thu, 24 Dec 2026 07:30:00 +0100", at), "Thu, 24 Dec 2026 07:30:00 +0100");
  EXPECT_EQ(Latest("Thu, 24 Dec 2026 07:29:59 +0100", at), "Wed, 23 Dec 2026 07:30:00 +0100");
  EXPECT_EQ(Latest("Fri, 1 Jan 2027 00:10:00 +0100", at), "Thu, 31 Dec 2026 07:30:00 +0100");
  EXPECT_EQ(Latest("Thu, 24 Dec 2026 00:00:00 +0100", minutes(0)), "Thu, 24 Dec 2026 00:00:00 +0100");
}

TEST_F(TimeOfDay, FollowsSummerTime) {
  const minutes at(7 * 60);
  EXPECT_EQ(Latest("Sat, 27 Mar 2027 12:00:00 +0100", at), "Sat, 27 Mar 2027 07:00:00 +0100");
  EXPECT_EQ(Latest("Sun, 28 Mar 2027 12:00:00 +0200", at), "Sun, 28 Mar 2027 07:00:00 +0200");
  // 02:30 is skipped on that day.
  EXPECT_EQ(Latest("Sun, 28 Mar 2027 12:00:00 +0200", minutes(150)), "Sun, 28 Mar 2027 03:30:00 +0200");
}

TEST_F(TimeOfDay, IsThatOfTheSitesZoneWhateverTheMachineHas) {
  const minutes at(7 * 60);
  EXPECT_EQ(Latest("Thu, 24 Dec 2026 12:00:00 +0100", at, "America/New_York"), "Wed, 23 Dec 2026 07:00:00 -0500");
  EXPECT_EQ(Latest("Thu, 24 Jun 2027 14:00:00 +0200", at, "America/New_York"), "Thu, 24 Jun 2027 07:00:00 -0400");
}

TEST_F(TimeOfDay, IsReadStrictly) {
  EXPECT_EQ(ParseTimeOfDay("07:30"), minutes(450));
  EXPECT_EQ(ParseTimeOfDay("00:00"), minutes(0));
  EXPECT_EQ(ParseTimeOfDay("23:59"), minutes(1439));
  for (const char* const text : {"", "7:30", "24:00", "07:60", "07.30", "0730", "07:30 ", "+7:30", "off"}) {
    EXPECT_FALSE(ParseTimeOfDay(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace deliver::held
