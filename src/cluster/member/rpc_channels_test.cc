#include "cluster/member/rpc_channels.h"

#include <map>
#include <utility>

#include <gtest/gtest.h>

#include "async/notifier.h"
#include "async/testing.h"
#include "cluster/member/testing.h"

namespace cluster::member {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// It asks itself. A question that begins with "held" is answered only when the test lets it.
class RpcChannelsTest : public testing::Test {
 protected:
  ~RpcChannelsTest() override {
    async::RunTask(context_, rpc_.Stop());
    async::RunTask(context_, tasks_.Stop());
  }
  void Ask(const std::string& question) { tasks_.Spawn(AskAndKeep(question)); }
  void Turn() {
    context_.restart();
    context_.poll();
  }
  void ExpectThatHeldHasEndedAndTheNextIsAnswered() {
    Turn();
    EXPECT_EQ(answers_.at("held").error().code(), Errc::kClosed);
    let_go_.NotifyAll();
    Ask("next");
    Turn();
    EXPECT_EQ(answered_, std::vector<std::string>{"next"});
  }

  asio::io_context context_{1};
  async::TaskGroup tasks_{context_.get_executor(), "test"};
  async::Notifier let_go_{context_.get_executor()};
  std::vector<std::unique_ptr<Pipe>> pipes_;
  std::map<std::string, Result<std::string>> answers_;
  std::vector<std::string> answered_;
  bool has_link_ = true;
  RpcChannels rpc_{context_.get_executor(), [this](raft::NodeId) { return Open(); },
                   [this](std::string question) { return Answer(std::move(question)); }};

 private:
  Result<std::shared_ptr<PeerSession>> Open() {
    if (!has_link_) return Error(Errc::kClosed, "no link");
    Pipe* const pipe = pipes_.emplace_back(std::make_unique<Pipe>(context_.get_executor())).get();
    tasks_.Spawn(rpc_.Serve(std::make_shared<PipeEnd>(pipe, 1)));
    return std::make_shared<PipeEnd>(pipe, 0);
  }
  Task<std::string> Answer(std::string question) {
    if (question.starts_with("held")) co_await let_go_.Wait();
    answered_.push_back(question);
    co_return "to " + question;
  }
  Task<void> AskAndKeep(std::string question) {
    Result<std::string> answer = co_await rpc_.Ask(raft::NodeId(2), question);
    answers_.emplace(question, std::move(answer));
  }
};

TEST_F(RpcChannelsTest, QuestionsOfOneTurnShareAWriteAndNoneWaitsForAnother) {
  for (const char* const question : {"held", "", "a longer one, which comes in pieces"}) Ask(question);
  Turn();
  EXPECT_EQ(answers_.size(), 2U);
  let_go_.NotifyAll();
  Turn();
  ASSERT_EQ(answers_.size(), 3U);
  for (const auto& [question, answer] : answers_) EXPECT_EQ(answer.value(), "to " + question);
  EXPECT_EQ(pipes_.at(0)->writes[1], 1U);
}

TEST_F(RpcChannelsTest, WhatIsOpenWhenTheLinkEndsIsInDoubtAndGoesNoFurther) {
  Ask("held");
  Turn();
  pipes_.at(0)->Break();
  ExpectThatHeldHasEndedAndTheNextIsAnswered();
}

TEST_F(RpcChannelsTest, WhoHangsUpLeavesNobodyWaitingAndCanBeAskedAgain) {
  Ask("held");
  Turn();
  rpc_.HangUp();
  ExpectThatHeldHasEndedAndTheNextIsAnswered();
}

TEST_F(RpcChannelsTest, WhatWasNotSentIsNotInDoubt) {
  has_link_ = false;
  Ask("any");
  Turn();
  EXPECT_EQ(answers_.at("any").error().code(), Errc::kBusy);
}

TEST_F(RpcChannelsTest, AnItemThatIsTooLargeEndsTheConversation) {
  Ask("held");
  Turn();
  pipes_.at(0)->unread[1] += std::string(12, '\xff');
  pipes_.at(0)->changed.NotifyAll();
  Turn();
  EXPECT_TRUE(pipes_.at(0)->is_closed);
}

}  // namespace
}  // namespace cluster::member
