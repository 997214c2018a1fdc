#include "smtp/intake/company.h"

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"

namespace smtp {
namespace {

class CompanyTest : public ::testing::Test {
 protected:
  ~CompanyTest() override { async::RunTask(context_, mails_.Stop()); }

  void BeginSessions(int count) {
    for (int i = 0; i < count; ++i) company_.SessionBegins();
  }
  void CompleteMails(int count) {
    for (int i = 0; i < count; ++i) mails_.Spawn(Complete());
    context_.restart();
    while (completed_ < count) context_.run_one();
    completed_ = 0;
  }
  async::Task<void> Complete() {
    completed_ += 1;
    if (company_.MustWait(writes_)) co_await company_.Wait();
    gone_ += 1;
  }
  // So many go at once after a quiet time.
  void UseUpCalm() {
    gone_ = 0;
    CompleteMails(100);
    ASSERT_EQ(gone_, 100);
    gone_ = 0;
  }

  asio::io_context context_;
  base::SimClock clock_;
  Company company_{context_.get_executor(), &clock_};
  async::TaskGroup mails_{context_.get_executor(), "mails"};
  Company::Writes writes_ = Company::Writes::kOneCopy;
  int completed_ = 0;
  int gone_ = 0;
};

TEST_F(CompanyTest, NoMailWaitsWhileAThousandASecondCome) {
  BeginSessions(100);
  for (int i = 0; i < 5000; ++i) {
    clock_.Advance(std::chrono::milliseconds(1));
    ASSERT_FALSE(company_.MustWait(i < 2500 ? Company::Writes::kOneCopy : Company::Writes::kCopies)) << i;
  }
}

TEST_F(CompanyTest, NoMailOfFewSessionsWaits) {
  BeginSessions(8);
  company_.SessionEnds();
  CompleteMails(1000);
  EXPECT_EQ(gone_, 1000);
}

TEST_F(CompanyTest, UnderLoadMailsOfHalfOfTheSessionsGoTogether) {
  BeginSessions(8);
  UseUpCalm();
  for (int round = 0; round < 3; ++round) {
    CompleteMails(3);
    EXPECT_EQ(gone_, 4 * round);
    CompleteMails(1);
    EXPECT_EQ(gone_, 4 * round) << "the last one goes behind the others";
    async::RunTask(context_, mails_.Join());
    EXPECT_EQ(gone_, 4 * round + 4);
    EXPECT_TRUE(company_.GathersReplies()) << "they have not waited in vain";
  }
}

TEST_F(CompanyTest, UnderLoadTheFirstMailAfterAShortPauseWaitsToo) {
  BeginSessions(8);
  UseUpCalm();
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(company_.MustWait());
  clock_.Advance(std::chrono::milliseconds(3));
  for (int i = 0; i < 4; ++i) EXPECT_TRUE(company_.MustWait());
  clock_.Advance(std::chrono::milliseconds(10));
  EXPECT_FALSE(company_.MustWait());
}

TEST_F(CompanyTest, RepliesGatherOnlyWhileMailsFindCompany) {
  BeginSessions(8);
  UseUpCalm();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(company_.MustWait());
  EXPECT_FALSE(company_.GathersReplies());
  ASSERT_TRUE(company_.MustWait());
  EXPECT_TRUE(company_.GathersReplies());
  clock_.Advance(std::chrono::milliseconds(50));
  EXPECT_FALSE(company_.GathersReplies());
}

TEST_F(CompanyTest, OfManySessionsTwelveGoTogetherAndInAClusterThirtyTwo) {
  BeginSessions(1000);
  using Writes = Company::Writes;
  for (const auto& [writes, together] : {std::pair(Writes::kOneCopy, 12), std::pair(Writes::kCopies, 32)}) {
    clock_.Advance(std::chrono::seconds(1));
    UseUpCalm();
    int waiting = 0;
    for (; !company_.GathersReplies() && waiting < 100; ++waiting) ASSERT_TRUE(company_.MustWait(writes));
    EXPECT_EQ(waiting, together);
  }
}

TEST_F(CompanyTest, InAClusterMailsWaitOnOnlyWhileMoreKeepComing) {
  writes_ = Company::Writes::kCopies;
  BeginSessions(100);
  UseUpCalm();
  context_.poll();
  for (int i = 0; i < 3; ++i) {
    for (int mail = 0; mail < 4; ++mail) ASSERT_TRUE(company_.MustWait(writes_));
    context_.restart();
    ASSERT_EQ(context_.run_one(), 1u) << "a look is planned";
  }
  ASSERT_TRUE(company_.MustWait(writes_));
  ASSERT_EQ(context_.run_one(), 1u);
  EXPECT_EQ(context_.run_one(), 0u) << "one more mail was too few to wait on";
}

TEST_F(CompanyTest, NobodyWaitsForSessionsThatHaveEnded) {
  BeginSessions(10);
  UseUpCalm();
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(company_.MustWait());
  EXPECT_FALSE(company_.GathersReplies());
  company_.SessionEnds();
  EXPECT_TRUE(company_.GathersReplies()) << "the four have gone";
}

TEST_F(CompanyTest, AMailThatGetsNoCompanyGoesAndAfterFourOfThemNoneWaitsForAWhile) {
  BeginSessions(100);
  UseUpCalm();
  for (int i = 0; i < 4; ++i) {
    CompleteMails(1);
    EXPECT_EQ(gone_, i);
    async::RunTask(context_, mails_.Join());
    EXPECT_EQ(gone_, i + 1);
  }
  CompleteMails(50);
  EXPECT_EQ(gone_, 54);
  clock_.Advance(std::chrono::milliseconds(500));
  UseUpCalm();
  EXPECT_TRUE(company_.MustWait());
}

}  // namespace
}  // namespace smtp
