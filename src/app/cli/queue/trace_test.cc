#include "app/cli/queue/trace.h"

#include <cstdlib>
#include <ctime>

#include <gtest/gtest.h>

namespace app {
namespace {

constexpr base::WallTime kNow{std::chrono::seconds(1'800'000'000)};  // 2027-01-15T08:00:00Z.

class MomentTest : public ::testing::Test {
 protected:
  MomentTest() {
    ::setenv("TZ", "XXX-1", 1);  // An hour ahead of UTC.
    ::tzset();
  }
  ~MomentTest() override {
    ::unsetenv("TZ");
    ::tzset();
  }
  // Seconds before now; -1: an error.
  static std::int64_t Ago(const std::string& text) {
    const auto moment = ParseMoment(text, kNow);
    return moment ? std::chrono::duration_cast<std::chrono::seconds>(kNow - *moment).count() : -1;
  }
};

TEST_F(MomentTest, IsADurationADayOrATime) {
  EXPECT_EQ(Ago("2h"), 7'200);
  EXPECT_EQ(Ago("90"), 90);
  EXPECT_EQ(Ago("2027-01-15T08:30"), 1'800);
  EXPECT_EQ(Ago(" 2027-01-15 08:30:30\n"), 1'770);
  EXPECT_EQ(Ago("2027-01-15"), 9 * 3'600);
  EXPECT_EQ(Ago("20270115"), 9 * 3'600);
  EXPECT_EQ(Ago("2027-01-15T07:30:00Z"), 1'800) << "as JSON has it";
}

TEST_F(MomentTest, IsNoDayThatDoesNotExist) {
  for (const char* const text :
       {"2026-11-31", "20261131", "2026-02-29", "99999999", "2026-13-01", "20.11.2026", "2027-01-15Z", ""}) {
    EXPECT_EQ(Ago(text), -1) << text;
  }
}

}  // namespace
}  // namespace app
