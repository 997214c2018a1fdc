#include "queue/decision.h"

#include <gtest/gtest.h>

namespace queue {
namespace {

TEST(Decision, ACopyWithoutSpaceIsRetriedSoonAndNeverGivenUp) {
  const RetrySchedule schedule;
  const base::WallTime queued_at(std::chrono::days(20'000));
  base::Random random(1);
  RecipientOutcome outcome = RecipientOutcome::Own(0, Outcome::kRetryLater, kMailSystemFull, "no space");
  EXPECT_EQ(Decide(outcome, {schedule, 1, queued_at, queued_at}, &random).next_attempt,
            queued_at + std::chrono::seconds(1));
  const Trial late{schedule, 50, queued_at, queued_at + schedule.give_up_after};
  EXPECT_EQ(Decide(outcome, late, &random).state, RecipientState::kWaiting);
  outcome.remote_mta = "mx.far.test";
  EXPECT_TRUE(Decide(outcome, late, &random).gave_up);
}

TEST(Tidy, GivesOneLineThatSaysWhenItIsCut) {
  EXPECT_EQ(Tidy("450 4.2.0\tlater\r\n"), "450 4.2.0 later  ");
  EXPECT_EQ(Tidy(std::string(1024, 'x')), std::string(1024, 'x'));
  EXPECT_EQ(Tidy(std::string(1025, 'x')), std::string(1021, 'x') + "...");
  EXPECT_EQ(Tidy(std::string(1020, 'x') + "\u00fc" + std::string(10, 'x')), std::string(1020, 'x') + "...");
}

}  // namespace
}  // namespace queue
