#include "async/spare_thread.h"

#include <semaphore>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace async {
namespace {

using Needed = SpareThread::Needed;
using ::testing::ElementsAre;

class SpareThreadTest : public ::testing::Test {
 protected:
  // Nothing that is offered from now on begins before Release().
  void Hold() {
    spare_.Offer(Needed::kSooner, [this] {
      has_begun_.release();
      may_end_.acquire();
      return 0;
    });
    has_begun_.acquire();
  }
  // Returns when so many more jobs have run.
  void Release(std::size_t jobs) {
    may_end_.release();
    for (std::size_t i = 0; i <= jobs; ++i) ended_.acquire();
  }
  Ahead<int> Offer(Needed needed, int number) {
    return spare_.Offer(needed, [this, number] { return run_.emplace_back(number); });
  }

  std::binary_semaphore has_begun_{0};
  std::binary_semaphore may_end_{0};
  std::counting_semaphore<> ended_{0};
  std::vector<int> run_;
  SpareThread spare_{"test", [this](auto) { ended_.release(); }};
};

TEST_F(SpareThreadTest, TakesWhatIsNeededSoonerFirstAndOfThatTheNewest) {
  Hold();
  const Ahead<int> first = Offer(Needed::kSooner, 1);
  Offer(Needed::kLater, 2);
  Offer(Needed::kSooner, 3);
  Offer(Needed::kLater, 4);
  Release(4);
  EXPECT_THAT(run_, ElementsAre(3, 1, 4, 2));
  EXPECT_THAT(first.Find(), ::testing::Pointee(1));
}

TEST_F(SpareThreadTest, NobodyWaitsForItAndWhatWasNeededBeforeItBeganIsLeftOut) {
  Hold();
  const Ahead<int> late = Offer(Needed::kSooner, 1);
  Offer(Needed::kLater, 2);
  EXPECT_EQ(late.Find(), nullptr);
  Release(1);
  EXPECT_THAT(run_, ElementsAre(2));
  EXPECT_EQ(late.Find(), nullptr);
}

TEST_F(SpareThreadTest, TakesNoMoreThanItsLimit) {
  Hold();
  for (std::size_t i = 0; i < SpareThread::kJobsMax; ++i) Offer(Needed::kLater, 1);
  const Ahead<int> refused = Offer(Needed::kSooner, 2);
  Release(SpareThread::kJobsMax);
  EXPECT_THAT(run_, ::testing::Each(1));
  EXPECT_EQ(refused.Find(), nullptr);
}

}  // namespace
}  // namespace async
