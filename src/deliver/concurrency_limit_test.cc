#include "deliver/concurrency_limit.h"

#include <memory>
#include <optional>
#include <vector>

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"

namespace deliver {
namespace {

using Waiting = ConcurrencyLimit::Place::Waiting;

class WorkplacesTest : public ::testing::Test {
 protected:
  WorkplacesTest() { workplaces_.SetCount(2); }

  // A delivery that waits for the other side.
  struct Delivery {
    explicit Delivery(ConcurrencyLimit* workplaces) : place(workplaces) {
      workplaces->Begin();
      waiting.emplace(&place);
    }
    ConcurrencyLimit::Place place;
    std::optional<Waiting> waiting;
  };
  std::unique_ptr<Delivery> Begin() { return std::make_unique<Delivery>(&workplaces_); }
  void SweepTwice() {
    workplaces_.Sweep();
    workplaces_.Sweep();
  }
  void Poll() {
    context_.restart();
    context_.poll();
  }

  asio::io_context context_;
  int left_ = 0;
  ConcurrencyLimit workplaces_{context_.get_executor(), 3, [this] { left_ += 1; }};
};

TEST_F(WorkplacesTest, WhoMayNotGoKeepsItsPlaceHoweverLongItWaits) {
  bool may_go = false;
  workplaces_.Begin();
  ConcurrencyLimit::Place place(&workplaces_, [&may_go] { return may_go; });
  const Waiting waiting(&place);
  SweepTwice();
  EXPECT_FALSE(place.is_away());
  may_go = true;
  workplaces_.Sweep();
  EXPECT_TRUE(place.is_away());
}

TEST_F(WorkplacesTest, WhoKnowsThatItWillWaitGoesAtOnceUnlessTooManyAreAway) {
  std::vector<std::unique_ptr<Delivery>> deliveries;
  for (int i = 0; i < 4; ++i) deliveries.emplace_back(Begin())->place.Go();
  EXPECT_EQ(workplaces_.away(), 3u);
  EXPECT_EQ(left_, 3);
}

TEST_F(WorkplacesTest, WhoWaitsAtTwoSweepsLeavesItsPlaceToAnother) {
  const auto first = Begin();
  workplaces_.Sweep();
  const auto second = Begin();
  EXPECT_TRUE(workplaces_.is_full());
  workplaces_.Sweep();
  EXPECT_TRUE(first->place.is_away());
  EXPECT_FALSE(second->place.is_away());
  EXPECT_FALSE(workplaces_.is_full());
  EXPECT_EQ(workplaces_.deliveries_max(), 3u);
  EXPECT_EQ(left_, 1);
}

TEST_F(WorkplacesTest, AWaitThatEndsBetweenTwoSweepsDoesNotCount) {
  const auto one = Begin();
  for (int i = 0; i < 5; ++i) {
    workplaces_.Sweep();
    one->waiting.reset();
    one->waiting.emplace(&one->place);
  }
  EXPECT_FALSE(one->place.is_away());
  one->waiting.reset();
  SweepTwice();
  EXPECT_FALSE(one->place.is_away());
  EXPECT_EQ(left_, 0);
}

TEST_F(WorkplacesTest, NoMoreAreAwayThanMay) {
  std::vector<std::unique_ptr<Delivery>> all;
  for (int i = 0; i < 5; ++i) {
    all.push_back(Begin());
    SweepTwice();
    EXPECT_EQ(workplaces_.is_crowded(), i >= 1);
  }
  EXPECT_EQ(workplaces_.away(), 3u);
  EXPECT_TRUE(workplaces_.is_full());
  EXPECT_EQ(workplaces_.under_way(), 5u);
}

TEST_F(WorkplacesTest, WhoReturnsWaitsForAPlaceAndComesBeforeWhatIsNew) {
  const auto silent = Begin();
  SweepTwice();
  const auto third = Begin();
  const auto fourth = Begin();
  silent->waiting.reset();
  async::TaskGroup group(context_.get_executor(), "returns");
  group.Spawn(silent->place.Return());
  Poll();
  EXPECT_TRUE(silent->place.is_away());
  EXPECT_EQ(group.size(), 1u);
  workplaces_.End();
  // It has the place before anybody else could ask.
  EXPECT_TRUE(workplaces_.is_full());
  EXPECT_FALSE(silent->place.is_away());
  Poll();
  EXPECT_EQ(group.size(), 0u);
  async::RunTask(context_, group.Stop());
}

TEST_F(WorkplacesTest, ADeliveryThatEndsWhileItIsAwayOrReturnsLeavesNothingBehind) {
  auto silent = Begin();
  auto returning = Begin();
  SweepTwice();
  const auto third = Begin();
  const auto fourth = Begin();
  returning->waiting.reset();
  async::TaskGroup group(context_.get_executor(), "returns");
  group.Spawn(returning->place.Return());
  Poll();
  async::RunTask(context_, group.Stop());
  silent.reset();
  returning.reset();
  EXPECT_EQ(workplaces_.away(), 0u);
  for (int i = 0; i < 4; ++i) workplaces_.End();
  EXPECT_EQ(workplaces_.under_way(), 0u);
}

}  // namespace
}  // namespace deliver
