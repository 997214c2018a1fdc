// The limit in front of a simulated CPU that can take kCapacity mails a second.
#include "smtp/intake/unknown_client_limit.h"

#include <algorithm>
#include <deque>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;

class UnknownClientLimitTest : public ::testing::Test {
 protected:
  static constexpr int kCapacity = 200;
  static constexpr std::uint64_t kSeed = 1;
  // Mails a second. Each new server has one mail, and retries it every 10 s; spam comes from 2,000 addresses.
  struct Load {
    int known = 0;
    int of_new_servers = 0;
    int spam = 0;
  };
  struct Retry {
    int server;
    base::SteadyTime first;
    base::SteadyTime next;
  };

  static std::string AddressOf(int number) { return fmt::format("198.18.{}.{}", number / 256, number % 256); }
  bool Admits(int number) { return limit_.Admits(AddressOf(number), clock_.SteadyNow()); }
  bool Comes(int per_second) { return random_.Below(1000) < static_cast<std::uint64_t>(per_second); }

  void Attempt(Retry mail) {
    if (Admits(mail.server)) {
      work_ += 1;
      slowest_ = std::max<std::chrono::nanoseconds>(slowest_, clock_.SteadyNow() - mail.first);
    } else {
      deferred_ += 1;
      retries_.push_back({mail.server, mail.first, clock_.SteadyNow() + 10s});
    }
  }
  void RunMillisecond(const Load& load) {
    clock_.Advance(1ms);
    if (Comes(load.known)) {
      limit_.NoteKnown();
      work_ += 1;
    }
    if (Comes(load.spam) && Admits(static_cast<int>(random_.Below(2000)))) work_ += 1;
    if (Comes(load.of_new_servers)) Attempt({2000 + new_servers_++, clock_.SteadyNow(), {}});
    for (; !retries_.empty() && retries_.front().next <= clock_.SteadyNow(); retries_.pop_front()) {
      Attempt(retries_.front());
    }
  }
  // The mean utilization.
  double Run(const Load& load, int seconds) {
    double sum = 0;
    for (int tick = 0; tick < 10 * seconds; ++tick) {
      for (int i = 0; i < 100; ++i) RunMillisecond(load);
      const int done = std::min(work_, kCapacity / 10);
      work_ -= done;
      sum += 10.0 * done / kCapacity;
      limit_.Tick(10.0 * done / kCapacity, clock_.SteadyNow());
    }
    return sum / (10 * seconds);
  }
  // Leaves the limit at its lowest rate, with no token left for a first attempt.
  void Saturate() {
    for (int i = 0; i < 10; ++i) limit_.NoteKnown();
    for (int i = 0; i < 5; ++i) limit_.Tick(1, clock_.SteadyNow());
    for (int number = 60'000; Admits(number);) ++number;
  }

  base::SimClock clock_;
  base::Random random_{kSeed};
  ::testing::ScopedTrace seed_{__FILE__, __LINE__, fmt::format("seed {}", kSeed)};
  UnknownClientLimit limit_;
  std::deque<Retry> retries_;
  int work_ = 0;  // Mails that wait for the CPU.
  int new_servers_ = 0;
  int deferred_ = 0;  // Attempts of new servers.
  std::chrono::nanoseconds slowest_{0};
};

TEST_F(UnknownClientLimitTest, DefersNobodyBelowTheTarget) {
  Run({.known = 96, .of_new_servers = 24}, 30);
  EXPECT_EQ(deferred_, 0);
  EXPECT_EQ(limit_.rate(), 0);
}

TEST_F(UnknownClientLimitTest, InAFloodKeepsTheCpuAtTheTargetAndLetsNewServersInWithinAMinute) {
  const Load flood{.known = 96, .of_new_servers = 24, .spam = 120};
  Run(flood, 1);
  EXPECT_GT(limit_.rate(), 0) << "it has not acted within a second";
  Run(flood, 9);
  EXPECT_NEAR(Run(flood, 70), UnknownClientLimit::kTarget - 0.09, 0.04);
  EXPECT_LT(slowest_, 60s);
  for (const Retry& mail : retries_) EXPECT_LE(clock_.SteadyNow() - mail.first, 50s);
}

TEST_F(UnknownClientLimitTest, ASecondWaveSoonAfterTheFirstFindsALowRate) {
  Run({.known = 96, .spam = 160}, 5);
  Run({.known = 96}, 10);
  EXPECT_GT(limit_.rate(), 0);
  EXPECT_LT(limit_.rate(), kCapacity / 4);
}

TEST_F(UnknownClientLimitTest, EndsAfterTheFlood) {
  Run({.known = 96, .spam = 160}, 5);
  EXPECT_GT(limit_.rate(), 0);
  Run({.known = 60, .of_new_servers = 24}, 25);
  EXPECT_EQ(limit_.rate(), 0);
}

TEST_F(UnknownClientLimitTest, LeavesTheWholeCpuToUnknownClientsWhileHardlyAKnownOneIsAround) {
  limit_.NoteKnown();
  EXPECT_GT(Run({.of_new_servers = 220}, 10), 0.9);
  EXPECT_EQ(deferred_, 0);
}

TEST_F(UnknownClientLimitTest, NewServersGetInWhileKnownClientsAloneSaturateTheCpu) {
  Run({.known = 220, .of_new_servers = 12}, 30);
  EXPECT_GT(limit_.rate(), 0);
  EXPECT_LE(slowest_, 10s);
  EXPECT_LT(retries_.size(), 12u);
}

TEST_F(UnknownClientLimitTest, ARetryGoesBeforeAFirstAttemptUnlessItComesTooSoon) {
  Saturate();
  EXPECT_FALSE(Admits(1));
  clock_.Advance(9s);
  Saturate();
  EXPECT_FALSE(Admits(2));
  EXPECT_FALSE(Admits(2));
  EXPECT_TRUE(Admits(1));
}

}  // namespace
}  // namespace smtp
