#include "smtp/submission/log_limit.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/log.h"

namespace smtp {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::vector<std::string>& Lines() {
  static std::vector<std::string> lines;
  return lines;
}

TEST(LogLimit, LeavesOutWhatIsTooMuchAndSaysSoAMinuteLater) {
  Lines().clear();
  base::SetLogSink([](std::string_view line) { Lines().emplace_back(line); });
  LogLimit limit;
  base::SteadyTime now{std::chrono::hours(1)};
  for (std::uint32_t i = 0; i < LogLimit::kLinesOfClientMax; ++i) EXPECT_TRUE(limit.Take("192.0.2.1", now));
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(limit.Take("192.0.2.1", now));
  EXPECT_TRUE(limit.Take("192.0.2.2", now)) << "another's lines are another's";
  now += LogLimit::kPeriod;
  EXPECT_TRUE(limit.Take("192.0.2.1", now));
  EXPECT_THAT(Lines(), ElementsAre(HasSubstr("log_lines_left_out count=3")));
  // From everywhere at once.
  std::uint32_t taken = 1;
  for (int i = 0; i < 5000; ++i) taken += limit.Take(fmt::format("10.0.{}.{}", i / 250, i % 250), now) ? 1 : 0;
  EXPECT_EQ(taken, LogLimit::kLinesMax);
  now += 2 * LogLimit::kPeriod;
  EXPECT_TRUE(limit.Take("192.0.2.1", now));
  base::SetLogSink(nullptr);
  EXPECT_THAT(Lines(),
              ElementsAre(HasSubstr("count=3"), HasSubstr(fmt::format("count={}", 5001 - LogLimit::kLinesMax))));
}

}  // namespace
}  // namespace smtp
