// What becomes of queued mail when the wall clock is corrected.
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/checked_clock.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using std::chrono::years;

class CorrectedClock : public ::testing::TestWithParam<bool> {
 protected:
  CorrectedClock() { Start(std::nullopt); }
  ~CorrectedClock() override { node_->Shut(false); }

  void Start(std::optional<mffs::SimImage> image) {
    node_.reset();
    node_ = std::make_unique<QueueRig>(&checked_.emplace(&clock_), std::move(image), options_);
  }
  // Where the parameter says so, the node has been restarted meanwhile.
  void Correct(base::WallTime::duration by) {
    clock_.JumpWall(by);
    if (GetParam()) Start(node_->Shut(true));
  }
  QueueId Add() {
    const auto id = async::RunTask(node_->context, EnqueueText(node_->queue.get(), EnvelopeTo({"a@x.test"}), "text"));
    EXPECT_TRUE(id.has_value()) << id.error().message();
    return *id;
  }
  void Fail() {
    Claim claim = async::RunTask(node_->context, node_->queue->NextClaim());
    const std::vector<RecipientOutcome> outcomes{{.recipient = 0, .outcome = Outcome::kRetryLater, .answer = "451"}};
    EXPECT_TRUE(async::RunTask(node_->context, node_->queue->Record(std::move(claim), outcomes)).has_value());
  }
  std::optional<QueuedMail> Show(QueueId id) { return node_->queue->Show(id); }

  base::SimClock clock_;
  std::optional<base::CheckedClock> checked_;  // Each start is one without saved state.
  MailQueueOptions options_{.retry = {.jitter_percent = 0}};
  std::unique_ptr<QueueRig> node_;
};

TEST_P(CorrectedClock, MailOf1970IsTriedForAsLongAsOther) {
  const auto lag = clock_.WallNow() - base::WallTime(seconds(60));
  clock_.JumpWall(-lag);
  const QueueId id = Add();
  clock_.Advance(seconds(30));
  Correct(lag);
  Fail();
  ASSERT_TRUE(Show(id).has_value()) << "given up with its first failure";
  EXPECT_LE(clock_.WallNow() - Show(id)->queued_at, seconds(30));
  // And not for ever.
  int failures = 1;
  for (; Show(id).has_value() && Show(id)->recipients[0].state == RecipientState::kWaiting && failures < 100;
       ++failures) {
    clock_.Advance(Show(id)->recipients[0].next_attempt - clock_.WallNow());
    Fail();
  }
  EXPECT_GT(failures, 10);
  EXPECT_LT(failures, 100);
}

TEST_P(CorrectedClock, WhatAClockThatWasAheadHasPlannedIsToldAsItWillBe) {
  const QueueId id = Add();
  clock_.JumpWall(years(10));
  Fail();
  Correct(-years(10));
  ASSERT_TRUE(Show(id).has_value());
  EXPECT_LE(Show(id)->recipients[0].next_attempt - clock_.WallNow(), hours(4));
  EXPECT_LE(Show(id)->queued_at, clock_.WallNow());
}

INSTANTIATE_TEST_SUITE_P(, CorrectedClock, ::testing::Values(false, true),
                         [](const auto& info) { return info.param ? "OverARestart" : "WhileItRuns"; });

}  // namespace
}  // namespace queue
