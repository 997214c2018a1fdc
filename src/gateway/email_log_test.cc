#include "gateway/email_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/router_testing.h"

namespace gateway {
namespace {

class EmailLogTest : public RouterTest {
 protected:
  store::LogPage ReadFrom(store::LogCursor cursor) { return near_.Do(log_.Read(cursor, store::LogDetail::kEmails)); }

  const EmailLog log_{&client_, account_};
};

TEST_F(EmailLogTest, NewMailIsIndexedAtTheLeaderAndAReadWithoutNewsIsOneQuestion) {
  ASSERT_TRUE(DeliverText("Subject: one\r\n\r\n").has_value());
  const store::LogPage first = ReadFrom({});
  ASSERT_THAT(first.emails, testing::SizeIs(1));
  EXPECT_EQ(first.account.address, kAnn);
  EXPECT_EQ(near_.Do(log_.Era()), first.next.state.era);
  questions_.clear();
  EXPECT_EQ(ReadFrom(first.next).next, first.next);
  EXPECT_EQ(questions_.size(), 1u);

  ASSERT_TRUE(DeliverText("Subject: two\r\n\r\n").has_value());
  EXPECT_FALSE(near_.Do(log_.FindIds(inbox_, "", {2}, false)).at(0).thread.has_value());
  const store::MessageIds ids = near_.Do(log_.FindIds(inbox_, "", {2}, true)).at(0);
  const store::Email second = ReadFrom(first.next).emails.at(0);
  EXPECT_EQ(ids, (store::MessageIds{2, second.id, second.thread}));
}

TEST_F(EmailLogTest, AnAdvanceWhoseAnswerWasLostTakesEffectOnceAndEndsAWait) {
  const store::LogState state = ReadFrom({}).next.state;
  const std::uint64_t digest = near_.Do(client_.WaitForAccountChange(account_, 0));
  fates_ = {Fate::kAnswerLost};
  near_.Do(log_.Advance({.expected = state}));
  EXPECT_EQ(ReadFrom({}).next.state.number, state.number + 1);
  EXPECT_EQ(near_.Run(log_.Advance({.expected = state})).error().code(), base::Errc::kExists);
  EXPECT_NE(near_.Do(client_.WaitForAccountChange(account_, digest)), digest);
}

}  // namespace
}  // namespace gateway
