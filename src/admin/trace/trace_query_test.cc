#include "admin/trace/trace_query.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include <gtest/gtest.h>

#include "admin/control/json_values.h"

namespace admin {
namespace {

namespace json = boost::json;

// Pages through mails of these times, which are sorted with the newest first. Returns the times that it has seen.
std::set<std::uint64_t> PageThrough(const std::vector<std::uint64_t>& times_us, bool knows_microseconds) {
  constexpr std::size_t kPageMails = 3;
  std::set<std::uint64_t> seen;
  json::object question;
  for (;;) {
    std::vector<std::uint64_t> page = times_us;
    std::erase_if(page, [&](std::uint64_t time) {
      return (question.contains("until") && time / 1'000'000 >= CountIn(question, "until")) ||
             (knows_microseconds && question.contains("before_us") && time >= CountIn(question, "before_us"));
    });
    const bool has_more = page.size() > kPageMails;
    page.resize(std::min(page.size(), kPageMails));
    seen.insert(page.begin(), page.end());
    if (!has_more) return seen;
    AskForOlderMails({{"time_us", static_cast<std::int64_t>(page.back())}}, &question);
  }
}

const std::vector<std::uint64_t> kBurstTimes{9'000'000, 8'000'009, 8'000'008, 8'000'007, 8'000'006,
                                             8'000'005, 8'000'004, 8'000'003, 8'000'000, 7'500'000};

TEST(OlderMails, AreAllFoundEvenIfOneSecondFillsSeveralPages) {
  EXPECT_EQ(PageThrough(kBurstTimes, true), std::set(kBurstTimes.begin(), kBurstTimes.end()));
}

TEST(OlderMails, AreReachedAtANodeThatKnowsOnlySeconds) {
  EXPECT_TRUE(PageThrough(kBurstTimes, false).contains(7'500'000));
}

}  // namespace
}  // namespace admin
