#include "gateway/read_fence.h"

#include <cstddef>
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "async/given.h"
#include "gateway/router_testing.h"
#include "gateway/rpc.h"

namespace gateway {
namespace {

using namespace std::string_literals;

// The near store stands for a follower's replica: it has the same account, and nothing that the far one gets later.
class ReadFenceTest : public RouterTest {
 protected:
  ReadFenceTest() {
    EXPECT_EQ(near_.AddAccount(kAnn).id, account_);
    router_.leaders().Set(partition(), kFar, true);
    router_.leaders().SetIsInStep(partition(), true);
    Leaders::Confirming confirming;
    confirming.commit_of = [](replog::PartitionId) { return CommitPoint{.term = 3, .index = 7}; };
    confirming.await_commit = [this](replog::PartitionId, CommitPoint commit) {
      EXPECT_EQ(commit.index, 7U);
      waits_ += 1;
      return async::Given(catches_up_);
    };
    router_.leaders().SetConfirming(confirming);
    far_router_.leaders().SetConfirming(confirming);
  }
  // How many RPCs so many reads take.
  std::size_t Read(int times) {
    const std::size_t before = questions_.size();
    for (int n = 0; n < times; ++n) EXPECT_TRUE(near_.Run(session_.ListUids(inbox_)).has_value());
    return questions_.size() - before;
  }
  base::Result<store::Appended> Append() {
    return near_.Run(session_.Append(inbox_, {}, base::WallTimeOf(1), near_.MakeBody("Subject: x\r\n\r\nx\r\n")));
  }

  ReadFence fence_;
  Client session_{client_, &fence_};
  bool catches_up_ = true;
  int waits_ = 0;
};

TEST_F(ReadFenceTest, OnlyTheFirstReadOfEachCommandIsAnRpc) {
  EXPECT_EQ(Read(3), 1U);
  fence_.BeginCommand();
  EXPECT_EQ(Read(3), 1U);
  fence_.BeginCommand();
  ASSERT_TRUE(Append().has_value());
  EXPECT_EQ(Read(3), 0U);
}

TEST_F(ReadFenceTest, AReplicaThatIsLateIsWaitedForOnceACommand) {
  catches_up_ = false;
  EXPECT_EQ(Read(4), 4U);
  EXPECT_EQ(waits_, 1);
  catches_up_ = true;
  fence_.BeginCommand();
  EXPECT_EQ(Read(4), 1U);
}

TEST_F(ReadFenceTest, AfterAChangeWhoseAnswerWasLostTheLeaderIsAskedAgain) {
  EXPECT_EQ(Read(1), 1U);
  fates_ = {Fate::kAnswerLost};
  EXPECT_FALSE(Append().has_value());
  EXPECT_EQ(near_.Run(session_.ListUids(inbox_)).value().size(), 1U);
}

TEST_F(ReadFenceTest, AWrongGuessStopsAChangeButNoRead) {
  fence_.Expect({.account = account_, .name = "Other", .id = inbox_});
  EXPECT_EQ(Read(1), 1U);
  EXPECT_FALSE(fence_.TakeWrongGuess());
  EXPECT_EQ(Append().error().code(), base::Errc::kNotFound);
  EXPECT_TRUE(fence_.TakeWrongGuess());
  EXPECT_TRUE(Inbox().empty());
  fence_.Expect({.account = account_, .name = "inbox", .id = inbox_});
  EXPECT_TRUE(Append().has_value());
  EXPECT_FALSE(fence_.TakeWrongGuess());
}

TEST_F(ReadFenceTest, AGuessIsCheckedHereIfTheLeadHasComeHere) {
  fence_.Expect({.account = account_, .name = "Other", .id = inbox_});
  router_.leaders().Set(partition(), kThisNode, true);
  EXPECT_EQ(Append().error().code(), base::Errc::kNotFound);
  EXPECT_TRUE(fence_.TakeWrongGuess());
  EXPECT_TRUE(Append().has_value());
}

TEST_F(ReadFenceTest, RecentIsClaimedOnceWithWhatTheChangeBrings) {
  fence_.AskAlong({.mailbox = inbox_, .claims = true});
  ASSERT_TRUE(Append().has_value());
  ASSERT_TRUE(Append().has_value());
  EXPECT_EQ(fence_.RecentOf(inbox_).value().first, 1U);
  EXPECT_EQ(fence_.RecentOf(inbox_).value().claimed_below, 2U);
  fence_.BeginCommand();
  fence_.AskAlong({.mailbox = inbox_});
  EXPECT_EQ(Read(1), 1U);
  EXPECT_EQ(fence_.RecentOf(inbox_).value().first, 2U);
  EXPECT_EQ(far_recent_.Peek(inbox_), 2U);
}

TEST(FencedCalls, HaveTheBytesOfTheirFormat) {
  const store::MailboxId mailbox(5);
  const FenceRequest request{
      replog::PartitionId(4), GuessedMailbox{store::AccountId(6), "B", mailbox}, {{mailbox, true}}};
  EXPECT_EQ(Encode(Question{.call = 9, .mail = {}, .arguments = "a", .fence = request}),
            "\177\4\1\6\1B\5\1\5\1\11\0\0\0\0\0a"s);
  std::string answer = WithFenceReply("\0z"s, {CommitPoint{2, 3}, false, {{mailbox, 7, 8}}});
  EXPECT_EQ(answer, "\3\1\2\3\0\1\5\7\10\0z"s);
  EXPECT_EQ(TakeFenceReply(&answer).value().recent.at(0).claimed_below, 8U);
  EXPECT_EQ(answer, "\0z"s);
}

}  // namespace
}  // namespace gateway
