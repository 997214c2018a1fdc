#include "filter/training/learn_budget.h"

#include <string>

#include <gtest/gtest.h>

namespace filter {
namespace {

constexpr known::Minute kStart = 30'000'000;

TEST(LearningBudget, OneAccountLeavesMostOfItToTheOthers) {
  LearningBudget budget({.site = 2000, .account = 200});
  int taken = 0;
  for (int i = 0; i < 10'000; ++i) taken += budget.Take("alice", kStart) ? 1 : 0;
  EXPECT_GT(taken, 150);
  EXPECT_LE(taken, 200);
  EXPECT_TRUE(budget.Take("bob", kStart));
  EXPECT_TRUE(budget.Take("alice", kStart + known::kHour));
}

TEST(LearningBudget, ALargeSiteTakesItsDailyMailsFromManyAccounts) {
  LearningBudget budget({.site = 2000, .account = 200});
  int all = 0;
  int of_busiest = 0;
  int next_account = 0;
  for (known::Minute minute = 0; minute < 3 * known::kDay; ++minute) {
    const int counts = minute >= 2 * known::kDay ? 1 : 0;
    for (int i = 0; i < 10; ++i) {
      of_busiest += budget.Take("busiest", kStart + minute) ? counts : 0;
      all += budget.Take(std::to_string(next_account++ % 5000), kStart + minute) ? counts : 0;
    }
  }
  EXPECT_NEAR(all + of_busiest, 2000, 100);
  EXPECT_LT(of_busiest, 20) << "it has half of all mail";
}

}  // namespace
}  // namespace filter
