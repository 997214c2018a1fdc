#include "smtp/intake/mail_batcher.h"

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"

namespace smtp {
namespace {

class MailBatcherTest : public ::testing::Test {
 protected:
  ~MailBatcherTest() override { async::RunTask(context_, mails_.Stop()); }

  void BeginSessions(int count) {
    for (int i = 0; i < count; ++i) batcher_.SessionBegins();
  }
  void CompleteMails(int count) {
    for (int i = 0; i < count; ++i) mails_.Spawn(Complete());
    context_.restart();
    while (completed_ < count) context_.run_one();
    completed_ = 0;
  }
  async::Task<void> Complete() {
    completed_ += 1;
    if (auto batch = batcher_.Join(writes_)) co_await *std::move(batch);
    gone_ += 1;
  }
  bool MustWait(MailBatcher::Writes writes = MailBatcher::Writes::kLocal) { return batcher_.Join(writes).has_value(); }
  // So many go at once after a quiet time.
  void UseUpCalm() {
    gone_ = 0;
    CompleteMails(100);
    ASSERT_EQ(gone_, 100);
    gone_ = 0;
  }

  asio::io_context context_;
  base::SimClock clock_;
  MailBatcher batcher_{context_.get_executor(), &clock_};
  async::TaskGroup mails_{context_.get_executor(), "mails"};
  MailBatcher::Writes writes_ = MailBatcher::Writes::kLocal;
  int completed_ = 0;
  int gone_ = 0;
};

TEST_F(MailBatcherTest, NoMailWaitsWhileAThousandASecondCome) {
  BeginSessions(100);
  for (int i = 0; i < 5000; ++i) {
    clock_.Advance(std::chrono::milliseconds(1));
    ASSERT_FALSE(MustWait(i < 2500 ? MailBatcher::Writes::kLocal : MailBatcher::Writes::kReplicated)) << i;
  }
}

TEST_F(MailBatcherTest, NoMailOfFewSessionsWaits) {
  BeginSessions(8);
  batcher_.SessionEnds();
  CompleteMails(1000);
  EXPECT_EQ(gone_, 1000);
}

TEST_F(MailBatcherTest, UnderLoadMailsOfHalfOfTheSessionsGoTogether) {
  BeginSessions(8);
  UseUpCalm();
  for (int round = 0; round < 3; ++round) {
    CompleteMails(3);
    EXPECT_EQ(gone_, 4 * round);
    CompleteMails(1);
    EXPECT_EQ(gone_, 4 * round) << "the last one goes behind the others";
    async::RunTask(context_, mails_.Join());
    EXPECT_EQ(gone_, 4 * round + 4);
    EXPECT_TRUE(batcher_.BatchesReplies()) << "they have not waited in vain";
  }
}

TEST_F(MailBatcherTest, UnderLoadTheFirstMailAfterAShortPauseWaitsToo) {
  BeginSessions(8);
  UseUpCalm();
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(MustWait());
  clock_.Advance(std::chrono::milliseconds(3));
  for (int i = 0; i < 4; ++i) EXPECT_TRUE(MustWait());
  clock_.Advance(std::chrono::milliseconds(10));
  EXPECT_FALSE(MustWait());
}

TEST_F(MailBatcherTest, RepliesAreBatchedOnlyWhileMailsFillBatches) {
  BeginSessions(8);
  UseUpCalm();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(MustWait());
  EXPECT_FALSE(batcher_.BatchesReplies());
  ASSERT_TRUE(MustWait());
  EXPECT_TRUE(batcher_.BatchesReplies());
  clock_.Advance(std::chrono::milliseconds(50));
  EXPECT_FALSE(batcher_.BatchesReplies());
}

TEST_F(MailBatcherTest, OfManySessionsTwelveGoTogetherAndInAClusterThirtyTwo) {
  BeginSessions(1000);
  using Writes = MailBatcher::Writes;
  for (const auto& [writes, together] : {std::pair(Writes::kLocal, 12), std::pair(Writes::kReplicated, 32)}) {
    clock_.Advance(std::chrono::seconds(1));
    UseUpCalm();
    int waiting = 0;
    for (; !batcher_.BatchesReplies() && waiting < 100; ++waiting) ASSERT_TRUE(MustWait(writes));
    EXPECT_EQ(waiting, together);
  }
}

TEST_F(MailBatcherTest, InAClusterMailsWaitOnOnlyWhileMoreKeepComing) {
  writes_ = MailBatcher::Writes::kReplicated;
  BeginSessions(100);
  UseUpCalm();
  context_.poll();
  for (int i = 0; i < 3; ++i) {
    for (int mail = 0; mail < 4; ++mail) ASSERT_TRUE(MustWait(writes_));
    context_.restart();
    ASSERT_EQ(context_.run_one(), 1u) << "the timer runs";
  }
  ASSERT_TRUE(MustWait(writes_));
  ASSERT_EQ(context_.run_one(), 1u);
  EXPECT_EQ(context_.run_one(), 0u) << "one more mail was too few to wait on";
}

TEST_F(MailBatcherTest, NobodyWaitsForSessionsThatHaveEnded) {
  BeginSessions(10);
  UseUpCalm();
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(MustWait());
  EXPECT_FALSE(batcher_.BatchesReplies());
  batcher_.SessionEnds();
  EXPECT_TRUE(batcher_.BatchesReplies()) << "the four have gone";
}

TEST_F(MailBatcherTest, AMailThatNobodyJoinsGoesAndAfterFourOfThemNoneWaitsForAWhile) {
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
  EXPECT_TRUE(MustWait());
}

}  // namespace
}  // namespace smtp
