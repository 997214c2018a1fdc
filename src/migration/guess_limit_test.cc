#include "migration/guess_limit.h"

#include <chrono>
#include <cstddef>
#include <string>

#include <gtest/gtest.h>

namespace migration {
namespace {

using enum GuessLimit::Verdict;

constexpr base::SteadyTime kStart = base::SteadyTime() + std::chrono::hours(1);

TEST(GuessLimit, AnAccountHasAFewWrongPasswordsInAQuarterOfAnHour) {
  GuessLimit limit;
  for (std::size_t guess = 0; guess < GuessLimit::kWrongPerAccountMax; ++guess) {
    ASSERT_EQ(limit.Judge("ann", std::to_string(guess), kStart), kMayTry);
    limit.NoteWrong("ann", std::to_string(guess), kStart);
  }
  EXPECT_EQ(limit.Judge("ann", "0", kStart), kIsWrong);
  EXPECT_EQ(limit.Judge("ann", "new", kStart), kTryLater);
  EXPECT_EQ(limit.Judge("bob", "new", kStart), kMayTry);
  EXPECT_EQ(limit.Judge("ann", "new", kStart + GuessLimit::kRememberedFor + std::chrono::seconds(1)), kMayTry);
}

TEST(GuessLimit, AllAccountsTogetherHaveOneASecond) {
  GuessLimit limit;
  int tried = 0;
  for (; tried < 100 && limit.Judge(std::to_string(tried), "guess", kStart) == kMayTry; ++tried) {
    limit.NoteWrong(std::to_string(tried), "guess", kStart);
  }
  EXPECT_NEAR(tried, 60, 1);
  EXPECT_EQ(limit.Judge("another", "guess", kStart + std::chrono::seconds(1)), kMayTry);
}

}  // namespace
}  // namespace migration
