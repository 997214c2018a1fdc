#include "filter/load_watch.h"

#include <gtest/gtest.h>

namespace filter {
namespace {

class LoadWatchTest : public ::testing::Test {
 protected:
  // A mail comes, and what is ready then has to wait for so long.
  void MailAndWait(std::chrono::milliseconds wait) {
    watch_.IsBusy();
    clock_.Advance(wait);
    context_.restart();
    context_.poll();
  }

  asio::io_context context_{1};
  base::SimClock clock_;
  LoadWatch watch_{context_.get_executor(), &clock_};
};

TEST_F(LoadWatchTest, ManyLongWaitsInARowMeanLoadAndOneDoesNot) {
  for (int i = 0; i < 2; ++i) MailAndWait(LoadWatch::kLongWait);
  MailAndWait(std::chrono::milliseconds(1));
  for (int i = 0; i < 2; ++i) MailAndWait(LoadWatch::kLongWait);
  EXPECT_FALSE(watch_.IsBusy());
  MailAndWait(LoadWatch::kLongWait);
  EXPECT_TRUE(watch_.IsBusy());
}

TEST_F(LoadWatchTest, LoadEndsAWhileAfterTheLastLongWait) {
  for (std::uint32_t i = 0; i < LoadWatch::kWaitsInARow; ++i) MailAndWait(LoadWatch::kLongWait);
  clock_.Advance(LoadWatch::kBusyFor - std::chrono::milliseconds(1));
  EXPECT_TRUE(watch_.IsBusy());
  clock_.Advance(std::chrono::milliseconds(1));
  EXPECT_FALSE(watch_.IsBusy());
}

TEST_F(LoadWatchTest, PutsOffTheFirstMailsOfABusyTimeOnly) {
  const auto put_off = [this] {
    for (std::uint32_t i = 0; i < LoadWatch::kWaitsInARow; ++i) MailAndWait(LoadWatch::kLongWait);
    std::uint32_t mails = 0;
    for (int i = 0; i < 10'000; ++i) mails += watch_.PutsOff() ? 1 : 0;
    return mails;
  };
  EXPECT_EQ(put_off(), LoadWatch::kBurstMails);
  clock_.Advance(LoadWatch::kCalmAfter / 2);
  EXPECT_EQ(put_off(), 0u);
  clock_.Advance(LoadWatch::kBusyFor + LoadWatch::kCalmAfter);
  EXPECT_EQ(put_off(), LoadWatch::kBurstMails);
}

}  // namespace
}  // namespace filter
