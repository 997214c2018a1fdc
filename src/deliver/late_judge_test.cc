// Mail that was accepted unjudged, on its way from the queue through a filter that the test plays to a courier.
#include "deliver/late_judge.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "async/notifier.h"
#include "deliver/dispatcher.h"
#include "filter/filter.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace deliver {
namespace {

using Texts = std::vector<std::string>;

// The class of a mail is its text. "slow" waits for Release().
class TextJudge final : public filter::Judge {
 public:
  explicit TextJudge(async::Executor executor) : released_(std::move(executor)) {}
  mail::Class AtEnvelope(const filter::Arrival&) override { return mail::Class::kUnjudged; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival& arrival) override {
    if (is_off) return nullptr;
    EXPECT_TRUE(arrival.is_queued);
    accounts.assign(arrival.accounts.begin(), arrival.accounts.end());
    found = arrival.found->empty() ? "" : arrival.found->front().name;
    return std::make_unique<Reading>(this);
  }
  void Release() {
    is_released_ = true;
    released_.NotifyAll();
  }

  bool is_off = false;
  int judged = 0;
  Texts accounts;     // Of the last one.
  std::string found;  // Likewise.

 private:
  class Reading final : public filter::Inspection {
   public:
    explicit Reading(TextJudge* judge) : judge_(judge) {}
    void Add(std::string_view bytes) override { text_ += bytes; }
    async::Task<filter::Judgement> End() override {
      judge_->judged += 1;
      while (text_ == "slow" && !judge_->is_released_) co_await judge_->released_.Wait();
      const mail::Class cls = mail::ParseClass(text_).value_or(mail::Class::kNormal);
      co_return filter::Judgement{.verdict = {.cls = cls}, .fields = "X-Test: " + text_ + "\r\n"};
    }

   private:
    TextJudge* judge_;
    std::string text_;
  };

  bool is_released_ = false;
  async::Notifier released_;
};

class NotingCourier final : public Courier {
 public:
  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) override {
    for (const std::uint32_t recipient : claim.recipients) {
      got.push_back(std::string(ToString(claim.cls)) + " " + claim.envelope.fields);
      outcomes->push_back({recipient, queue::Outcome::kDelivered, "250 ok"});
    }
    co_return;
  }
  Texts got;
};

class LateJudgeTest : public ::testing::Test {
 protected:
  LateJudgeTest() {
    dispatcher_.SetLateJudge(&late_judge_);
    dispatcher_.Start();
  }
  ~LateJudgeTest() override {
    async::RunTask(rig_.context, dispatcher_.Stop());
    async::RunTask(rig_.context, late_judge_.Stop());
    rig_.Shut(false);
  }
  queue::QueueId Add(std::string text, std::vector<std::string> recipients = {"a@x.test"}, std::string fields = "") {
    mail::Envelope envelope = queue::EnvelopeTo(std::move(recipients), mail::Class::kUnjudged);
    envelope.fields = std::move(fields);
    return *async::RunTask(rig_.context, queue::EnqueueText(rig_.queue.get(), std::move(envelope), std::move(text)));
  }
  template <class F>
  void RunUntil(F done) {
    rig_.context.restart();
    while (!done()) ASSERT_GT(rig_.context.run_one_for(std::chrono::seconds(10)), 0u);
  }
  void RunUntilEmpty() {
    RunUntil([this] { return rig_.queue->Status().mails == 0; });
  }

  base::SimClock clock_;
  queue::QueueRig rig_{&clock_, std::nullopt, {}};
  TextJudge judge_{rig_.context.get_executor()};
  NotingCourier courier_;
  Bounces notices_{rig_.queue.get(), &clock_, {}};
  LateJudge late_judge_{rig_.context.get_executor(),
                        {.queue = rig_.queue.get(), .judge = &judge_, .account_of = [](const std::string& recipient) {
                           return recipient == "a@x.test" ? recipient : std::string();
                         }}};
  Dispatcher dispatcher_{rig_.context.get_executor(), rig_.queue.get(), &courier_, &notices_, {.workers = 2}};
};

TEST_F(LateJudgeTest, NobodyGetsAMailBeforeItsVerdictWhichIsMadeOnce) {
  Add("suspect", {"a@x.test", "b@y.test"});
  RunUntilEmpty();
  EXPECT_EQ(courier_.got, (Texts{"suspect X-Test: suspect\r\n", "suspect X-Test: suspect\r\n"}));
  EXPECT_EQ(judge_.judged, 1);
  EXPECT_EQ(judge_.accounts, (Texts{"a@x.test", ""}));
}

TEST_F(LateJudgeTest, WhatIsHeldStaysInTheQueue) {
  const queue::QueueId id = Add("held");
  RunUntil([this] { return rig_.queue->Status().recipients_held == 1; });
  EXPECT_EQ(rig_.queue->Show(id)->envelope.fields, "X-Test: held\r\n");
  EXPECT_TRUE(courier_.got.empty());
}

// Neither a worker nor one of the places that its destination has.
TEST_F(LateJudgeTest, WhoWaitsForTheDnsTakesNothingFromOtherMail) {
  for (int i = 0; i < 30; ++i) Add("slow");
  Add("known");
  RunUntil([this] { return courier_.got.size() == 1; });
  EXPECT_EQ(courier_.got.front(), "known X-Test: known\r\n");
  judge_.Release();
  RunUntilEmpty();
  EXPECT_EQ(courier_.got.size(), 31u);
}

TEST_F(LateJudgeTest, KnowsWhatOtherFiltersHaveFoundBefore) {
  Add("normal", {"a@x.test"}, "X-Posthorn-Verdict: unjudged; score 3.0; rspamd 3.0\r\n");
  RunUntilEmpty();
  EXPECT_EQ(judge_.found, "rspamd");
}

// A signature that has expired since was good then.
TEST_F(LateJudgeTest, StepsSeeAQueuedMailWithTheTimeAtWhichItCame) {
  class TimeStep final : public filter::Step {
   public:
    explicit TimeStep(base::WallTime* seen) : seen_(seen) {}
    std::string_view name() const override { return "dkim"; }
    Phase phase() const override { return Phase::kContent; }
    async::Task<void> Look(const filter::Mail* mail, net::Resolver*, filter::Findings*) const override {
      *seen_ = mail->received;
      co_return;
    }

   private:
    base::WallTime* seen_;
  };
  base::WallTime seen;
  filter::Filter filter({.executor = rig_.context.get_executor(), .clock = &clock_},
                        {.steps = {std::make_shared<TimeStep>(&seen)}});
  const QueuedJudging judging{.queue = rig_.queue.get(), .judge = &filter, .account_of = {}};
  queue::QueuedMail mail;
  mail.envelope.received = clock_.WallNow();
  clock_.Advance(std::chrono::hours(100));
  ASSERT_TRUE(async::RunTask(rig_.context, JudgeQueued(&judging, &mail)).has_value());
  EXPECT_EQ(seen, mail.envelope.received);
  async::RunTask(rig_.context, filter.Stop());
}

TEST_F(LateJudgeTest, MailGoesAsItIsWhenTheFilterIsOffMeanwhile) {
  judge_.is_off = true;
  Add("held");
  RunUntilEmpty();
  EXPECT_EQ(courier_.got, (Texts{"normal "}));
}

// As on a node that no longer serves: each look would count for the sender's reputation once more.
TEST_F(LateJudgeTest, JudgesNothingWhileNoVerdictCanBeWritten) {
  async::RunTask(rig_.context, dispatcher_.Stop());
  Add("normal");
  const queue::Claim claim = async::RunTask(rig_.context, rig_.queue->NextClaim());
  rig_.device.Plant({.times = mffs::PlantedFault::kAlways});
  ASSERT_FALSE(
      async::RunTask(rig_.context, queue::EnqueueText(rig_.queue.get(), queue::EnvelopeTo({"a@x.test"}), "x")));
  ASSERT_TRUE(rig_.queue->IsReadOnly());
  late_judge_.Take(claim);
  rig_.context.restart();
  rig_.context.poll();
  EXPECT_EQ(judge_.judged, 0);
}

}  // namespace
}  // namespace deliver
