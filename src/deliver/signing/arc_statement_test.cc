#include "deliver/signing/arc_statement.h"

#include <gtest/gtest.h>

namespace deliver {
namespace {

using State = filter::sender::ArcResult::State;

TEST(ArcStatement, IsWhatTheFilterHasFoundOut) {
  const auto statement = ArcStatement::Of(
      "X-Spam-Flag: YES\r\nAuthentication-Results: mx.example.test;\r\n\tspf=pass "
      "smtp.mailfrom=ann@x.test;\r\n\tarc=pass\r\n"
      "X-Posthorn-Verdict: normal; score 0.0\r\n");
  ASSERT_TRUE(statement.has_value());
  EXPECT_EQ(statement->results(), "mx.example.test; spf=pass smtp.mailfrom=ann@x.test; arc=pass");
  EXPECT_EQ(statement->chain(), State::kPass);
}

TEST(ArcStatement, KnowsWhetherTheChainWasBrokenOrNotLookedAt) {
  EXPECT_EQ(ArcStatement::Of("Authentication-Results: mx.test; arc=fail reason=\"x\"\r\n")->chain(), State::kFail);
  EXPECT_EQ(ArcStatement::Of("Authentication-Results: mx.test; dkim=none\r\n")->chain(), State::kNone);
}

TEST(ArcStatement, IsNothingOfMailThatNobodyHasJudged) {
  EXPECT_FALSE(ArcStatement::Of("").has_value());
  EXPECT_FALSE(ArcStatement::Of("X-Posthorn-Verdict: normal; score 0.0\r\n").has_value());
}

}  // namespace
}  // namespace deliver
