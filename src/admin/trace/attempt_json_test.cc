#include "admin/trace/attempt_json.h"

#include <gtest/gtest.h>

namespace admin {
namespace {

TEST(AttemptJson, GivesBackEachValue) {
  const queue::Attempt attempt{.hold = queue::Hold::kSiteScript,
                               .status = "5.7.1",
                               .answer = "5.7.1 words",
                               .is_remote = true,
                               .filing = queue::Filing::kJunk,
                               .account = "ann@a.test",
                               .cause = queue::Cause::kNonMember,
                               .failed_copy = queue::FailedCopy::kSentMail,
                               .actions = {{queue::ActionKind::kRedirect, "a", "b", "c", "d", "e", true, true}, {}},
                               .actions_left_out = 3,
                               .is_cut = true};
  boost::json::object row;
  SetAttempt(attempt, mail::Form::kTyped, &row);
  EXPECT_EQ(AttemptIn(row), attempt);
}

TEST(AttemptJson, GivesAnOlderNodeOnlyTheTextThatItKnowsHowToHide) {
  const queue::Attempt attempt{.status = "2.0.0",
                               .answer = "2.0.0 discarded",
                               .filing = queue::Filing::kDiscarded,
                               .actions = {{.kind = queue::ActionKind::kDiscard, .rule = "Pests", .place = "main:1"}}};
  boost::json::object row;
  SetAttempt(attempt, mail::Form::kOld, &row);
  EXPECT_EQ(row, (boost::json::object{{"answer", R"x(2.0.0 discarded {sieve: discard (rule "Pests", main:1)})x"}}));
  EXPECT_EQ(AttemptIn(row), attempt);
}

}  // namespace
}  // namespace admin
