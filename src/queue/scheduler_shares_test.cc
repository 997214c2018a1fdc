// Scheduler: what becomes of each class while more is due than the workers can take, in simulated time.
#include <algorithm>
#include <array>
#include <queue>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/sample_testing.h"
#include "queue/scheduler.h"

namespace queue {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;
constexpr base::WallTime kBegin(seconds(1'800'000'000));
constexpr std::array kClasses{mail::Class::kKnown, mail::Class::kNormal, mail::Class::kBulk, mail::Class::kSuspect};

TEST(Shares, EachKindThatAlwaysWaitsHasItsPart) {
  constexpr std::array<std::uint32_t, 4> kStrides{1, 2, 8, 32};
  Shares shares;
  std::array<std::uint32_t, 4> turns{};
  for (int turn = 0; turn < 53'000; ++turn) {
    const std::size_t next = shares.Next(
        kStrides.size(), [](std::size_t) { return true; }, [&](std::size_t kind) { return kStrides[kind]; });
    shares.TakeTurn(next, kStrides[next]);
    turns[next] += 1;
  }
  EXPECT_NEAR(turns[0], 32'000, 2);
  EXPECT_NEAR(turns[1], 16'000, 2);
  EXPECT_NEAR(turns[2], 4'000, 2);
  EXPECT_NEAR(turns[3], 1'000, 2);
}

TEST(Shares, WhatComesAfterAPauseHasSavedUpNothing) {
  Shares shares;
  for (int turn = 0; turn < 1000; ++turn) shares.TakeTurn(0, 1);
  shares.Begin(1);
  EXPECT_GT(shares.AfterTurn(1, 8), shares.AfterTurn(0, 1));
  // What waited all the time and could not come has saved up one turn.
  EXPECT_LE(shares.AfterTurn(2, 8), shares.AfterTurn(0, 1));
  shares.TakeTurn(2, 8);
  EXPECT_GT(shares.AfterTurn(2, 8), shares.AfterTurn(0, 1));
}

// Workers that take 10 to 30 ms for a mail. Of some classes there are always mails waiting, of others they come at
// random.
struct Load {
  std::uint64_t seed = 1;
  seconds served_within = hours(4);
  std::array<bool, 4> always{};
  std::array<std::uint32_t, 4> a_second{};
  std::uint32_t workers = 4;
  std::uint32_t destinations = 5;
  std::uint32_t large_a_second = 0;  // Normal mails to many, which take 2 s.
  seconds length{60};
  bool is_overloaded = false;
};

class Simulation {
 public:
  explicit Simulation(Load load)
      : load_(load), random_(load.seed), scheduler_({.claims_max = 3}, load.served_within), now_(kBegin) {}

  void Run() {
    scheduler_.SetOverloaded(load_.is_overloaded);
    for (; now_ < kBegin + load_.length; now_ += milliseconds(1)) {
      scheduler_.Advance(now_);
      Arrive();
      while (!busy_.empty() && busy_.top().end <= now_) {
        scheduler_.Remove(busy_.top().item);
        busy_.pop();
      }
      while (busy_.size() < load_.workers) {
        const auto item = scheduler_.Claim(now_);
        if (!item.has_value()) break;
        Begin(*item);
      }
    }
  }

  std::array<std::uint32_t, 4> served{};
  std::array<milliseconds, 4> longest{};  // That a small mail had to wait.

 private:
  struct Attempt {
    base::WallTime end;
    ItemId item;
    friend bool operator<(const Attempt& a, const Attempt& b) { return a.end > b.end; }
  };
  struct Mail {
    std::size_t cls = 0;
    base::WallTime came;
    bool is_large = false;
  };

  void Arrive() {
    for (std::size_t cls = 0; cls < kClasses.size(); ++cls) {
      while (load_.always[cls] && waiting_[cls] < 50) Add(cls, false);
      if (random_.Below(1000) < load_.a_second[cls]) Add(cls, false);
    }
    if (random_.Below(1000) < load_.large_a_second) Add(1, true);
  }
  void Add(std::size_t cls, bool is_large) {
    const auto destination = static_cast<StringId>(1 + random_.Below(load_.destinations));
    const ItemId item =
        scheduler_.Add({replog::kFirstQueuePartition, replog::Index(1)}, destination, kClasses[cls], Lane::kLocal);
    mails_.resize(std::max<std::size_t>(mails_.size(), item + 1));
    mails_[item] = {cls, now_, is_large};
    waiting_[cls] += 1;
    scheduler_.SetLarge(item, is_large);
    scheduler_.SetDue(item, now_);
  }
  void Begin(ItemId item) {
    const Mail& mail = mails_[item];
    waiting_[mail.cls] -= 1;
    busy_.push({now_ + (mail.is_large ? milliseconds(2000) : milliseconds(10 + random_.Below(20))), item});
    if (mail.is_large) return;
    served[mail.cls] += 1;
    longest[mail.cls] = std::max(longest[mail.cls], std::chrono::duration_cast<milliseconds>(now_ - mail.came));
  }

  const Load load_;
  base::Random random_;
  Scheduler scheduler_;
  base::WallTime now_;
  std::priority_queue<Attempt> busy_;
  std::vector<Mail> mails_;  // By item.
  std::array<std::uint32_t, 4> waiting_{};
};

TEST(SchedulerShares, ClassesThatAlwaysHaveMailGetTheirShares) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2U, 5U); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Simulation simulation({.seed = seed, .always = {true, true, true, true}});
    simulation.Run();
    const auto& served = simulation.served;
    const double all = served[0] + served[1] + served[2] + served[3];
    EXPECT_GT(all, 9'000);
    EXPECT_NEAR(served[0] / all, 32. / 53, 0.02);
    EXPECT_NEAR(served[1] / all, 16. / 53, 0.02);
    EXPECT_NEAR(served[2] / all, 4. / 53, 0.01);
    EXPECT_NEAR(served[3] / all, 1. / 53, 0.005);
  }
}

TEST(SchedulerShares, GoodMailDoesNotNoticeAFloodOfSuspectMail) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(1U, 3U); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Load load{.seed = seed, .a_second = {40, 80, 0, 0}};
    Simulation calm(load);
    calm.Run();
    load.always[3] = true;
    Simulation flood(load);
    flood.Run();
    // All workers may be at suspect mail when it comes: it waits for the first of them that is ready.
    EXPECT_LE(flood.longest[0], calm.longest[0] + milliseconds(30));
    EXPECT_LE(flood.longest[1], calm.longest[1] + milliseconds(60));
    EXPECT_GT(flood.served[3], 1'000u);
  }
}

TEST(SchedulerShares, NoMailWaitsLongerThanTheBoundWhateverTheOthersDo) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2U, 5U); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    // The good mail alone is more than the workers can take; a tenth of what they can is suspect.
    Load load{.seed = seed, .served_within = seconds(10), .always = {true, true, false, false}};
    load.a_second = {0, 0, 5, 20};
    load.is_overloaded = seed % 2 == 0;
    Simulation simulation(load);
    simulation.Run();
    EXPECT_GT(simulation.served[3], 900u);
    for (const milliseconds longest : simulation.longest) EXPECT_LE(longest, load.served_within);
    // It is the bound that does it.
    load.served_within = hours(4);
    Simulation without(load);
    without.Run();
    EXPECT_GT(without.longest[3], seconds(10));
  }
}

// Whatever comes, no class that has mail to go is passed over for longer than a round of all shares.
TEST(SchedulerShares, NoClassIsPassedOverForLongerThanARound) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(10U, 30U); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    Scheduler scheduler({.claims_max = 1'000'000});
    std::array<std::uint32_t, 4> waiting{};
    std::array<std::uint32_t, 4> passed_over{};
    std::vector<std::size_t> class_of;
    for (int step = 0; step < 3000; ++step) {
      const std::size_t cls = random.Below(4);
      for (std::uint64_t n = random.Below(3); n > 0; --n) {
        const ItemId item = scheduler.Add({replog::kFirstQueuePartition, replog::Index(1)},
                                          static_cast<StringId>(1 + random.Below(9)), kClasses[cls]);
        class_of.resize(std::max<std::size_t>(class_of.size(), item + 1));
        class_of[item] = cls;
        scheduler.SetDue(item, kBegin - seconds(random.Below(100)));
        waiting[cls] += 1;
      }
      const auto item = scheduler.Claim(kBegin);
      if (!item.has_value()) continue;
      const std::size_t chosen = class_of[*item];
      waiting[chosen] -= 1;
      for (std::size_t other = 0; other < waiting.size(); ++other) {
        passed_over[other] = other == chosen || waiting[other] == 0 ? 0 : passed_over[other] + 1;
        ASSERT_LE(passed_over[other], 60u) << "class " << other;
      }
      scheduler.Remove(*item);
    }
  }
}

TEST(SchedulerShares, MailsToManyLeaveWorkersToSmallOnes) {
  // A list's mails need more than all workers, each for two seconds.
  Load load{.a_second = {0, 30, 0, 0}, .large_a_second = 5};
  Simulation simulation(load);
  simulation.Run();
  EXPECT_GT(simulation.served[1], 1'500u);
  EXPECT_LE(simulation.longest[1], milliseconds(500));
}

class SchedulerOverloadTest : public ::testing::Test {
 protected:
  SchedulerOverloadTest() { scheduler_.Advance(kBegin); }
  ItemId Add(mail::Class cls, base::WallTime due = kBegin) {
    const ItemId item = scheduler_.Add({replog::kFirstQueuePartition, replog::Index(1)}, 1, cls);
    scheduler_.SetDue(item, due);
    return item;
  }
  std::vector<ItemId> ClaimAll(base::WallTime now = kBegin) {
    std::vector<ItemId> items;
    while (const auto item = scheduler_.Claim(now)) items.push_back(*item);
    return items;
  }
  Scheduler scheduler_{{.claims_max = 100}};
};

TEST_F(SchedulerOverloadTest, WhatMayWaitGoesOneAtATime) {
  scheduler_.SetOverloaded(true);
  for (int i = 0; i < 5; ++i) {
    for (const mail::Class cls : kClasses) Add(cls);
  }
  const std::vector<ItemId> first = ClaimAll();
  EXPECT_EQ(first.size(), 5u + 5 + 1 + 1);
  EXPECT_FALSE(scheduler_.HasDue(kBegin));
  for (const ItemId item : first) scheduler_.Remove(item);
  EXPECT_EQ(ClaimAll().size(), 2u);
  scheduler_.SetOverloaded(false);
  EXPECT_EQ(ClaimAll().size(), 6u);
}

TEST_F(SchedulerOverloadTest, ALargeMailDoesNotWaitBehindLargeNewsletters) {
  for (int i = 0; i < 10; ++i) scheduler_.SetLarge(Add(mail::Class::kBulk, kBegin - seconds(60)), true);
  EXPECT_EQ(ClaimAll().size(), 2u);
  const ItemId known = Add(mail::Class::kKnown);
  scheduler_.SetLarge(known, true);
  EXPECT_EQ(ClaimAll(), std::vector{known});
}

// But not all at once: the other workers are for other mail.
TEST_F(SchedulerOverloadTest, OfWhatHasWaitedForHalfOfTheBoundTwoGoAtATime) {
  scheduler_.SetOverloaded(true);
  for (int i = 0; i < 5; ++i) Add(mail::Class::kSuspect);
  EXPECT_EQ(ClaimAll(kBegin + hours(1)).size(), 1u);
  EXPECT_EQ(scheduler_.WaitOf(mail::Class::kSuspect), hours(1));
  EXPECT_EQ(ClaimAll(kBegin + hours(2)).size(), 1u);
  EXPECT_EQ(scheduler_.WaitOf(mail::Class::kSuspect), hours(2));
  scheduler_.SetOverloaded(false);
  EXPECT_EQ(ClaimAll(kBegin + hours(2)).size(), 3u);
  EXPECT_EQ(scheduler_.WaitOf(mail::Class::kSuspect), seconds(0));
}

TEST_F(SchedulerOverloadTest, LargeMailsHaveAWaitOfTheirOwn) {
  for (const mail::Class cls : {mail::Class::kNormal, mail::Class::kBulk}) {
    const ItemId item = Add(cls, kBegin - hours(1));
    scheduler_.SetLarge(item, true);
    scheduler_.Advance(kBegin);
    EXPECT_EQ(scheduler_.WaitOf(cls), seconds(0));
    EXPECT_EQ(scheduler_.WaitOfLarge(), hours(1));
    scheduler_.Remove(item);
  }
}

TEST_F(SchedulerOverloadTest, WhatIsPutBehindIsNoBacklogOfOthers) {
  for (int i = 0; i < 100; ++i) scheduler_.PutBehind(Add(mail::Class::kNormal), hours(1));
  scheduler_.Advance(kBegin + seconds(600));
  EXPECT_EQ(scheduler_.AgeOfFirst(mail::Class::kNormal), seconds(0));
  Add(mail::Class::kNormal);
  EXPECT_EQ(scheduler_.AgeOfFirst(mail::Class::kNormal), seconds(600));
}

TEST(Scheduler, AllWorkersGetClaimsAndWhatWaitsForThemIsSeen) {
  Scheduler scheduler({});
  scheduler.Advance(kBegin);
  for (int i = 0; i < 40; ++i) {
    scheduler.SetDue(scheduler.Add({replog::kFirstQueuePartition, replog::Index(1)}, 1, mail::Class::kNormal), kBegin);
  }
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(scheduler.Claim(kBegin).has_value());
  scheduler.SetLocalWorkers(32);
  for (int i = 20; i < 32; ++i) ASSERT_TRUE(scheduler.Claim(kBegin + hours(1)).has_value());
  EXPECT_EQ(scheduler.AgeOfFirst(mail::Class::kNormal), hours(1));
}

// Else a flood would be taken in for as long as its first mail has not waited for long.
TEST_F(SchedulerOverloadTest, TheWaitIsThatOfTheNextMailToCome) {
  for (int i = 0; i < 200; ++i) Add(mail::Class::kSuspect);
  base::WallTime now = kBegin;
  for (int i = 0; i < 100; ++i) {
    now += milliseconds(100);
    scheduler_.Remove(*scheduler_.Claim(now));
  }
  EXPECT_GT(scheduler_.WaitOf(mail::Class::kSuspect), milliseconds(9'900));
  EXPECT_LE(scheduler_.WaitOf(mail::Class::kSuspect), seconds(10));
  for (int i = 0; i < 200; ++i) Add(mail::Class::kSuspect, now);
  EXPECT_GT(scheduler_.WaitOf(mail::Class::kSuspect), seconds(29));
  EXPECT_LE(scheduler_.WaitOf(mail::Class::kSuspect), seconds(30));
}

TEST(Scheduler, AMailIsLargeByItsRecipientsOrByWhatIsWrittenForThem) {
  struct Case {
    std::uint32_t recipients;
    std::uint64_t mail_bytes;
    bool is_large;
  };
  for (const Case& test : {Case{1, 50u << 20, false}, Case{49, 1000, false}, Case{50, 1000, true},
                           Case{2, 1u << 20, false}, Case{3, 1u << 20, true}, Case{20, 100'000, false}}) {
    EXPECT_EQ(Scheduler::IsLarge(test.recipients, test.mail_bytes), test.is_large)
        << test.recipients << " recipients, " << test.mail_bytes << " bytes";
  }
}

TEST_F(SchedulerOverloadTest, MailWithItsVerdictDoesNotWaitOnceMoreBehindMailWithout) {
  for (int i = 0; i < 10; ++i) Add(mail::Class::kUnjudged, kBegin - seconds(60));
  const ItemId judged = *scheduler_.Claim(kBegin);
  scheduler_.SetClass(judged, mail::Class::kNormal);
  scheduler_.SetDue(judged, kBegin);
  scheduler_.EndClaim(judged);
  const std::vector<ItemId> order = ClaimAll();
  ASSERT_EQ(order.size(), 10u);
  EXPECT_LE(std::ranges::find(order, judged) - order.begin(), 1);
}

TEST_F(SchedulerOverloadTest, WhatIsPutBehindGoesWhenNothingElseWaits) {
  const ItemId busy = Add(mail::Class::kNormal, kBegin - seconds(10));
  const ItemId other = Add(mail::Class::kNormal);
  scheduler_.PutBehind(busy, seconds(60));
  // It keeps its place when something else about it changes.
  scheduler_.SetClass(busy, mail::Class::kBulk);
  scheduler_.SetClass(busy, mail::Class::kNormal);
  EXPECT_EQ(ClaimAll(), (std::vector<ItemId>{other, busy}));
}

TEST_F(SchedulerOverloadTest, WhatWasTriedBeforeLetsNewMailGoFirst) {
  const ItemId again = Add(mail::Class::kNormal, kBegin + seconds(10));
  EXPECT_FALSE(scheduler_.HasDue(kBegin));
  const ItemId fresh = Add(mail::Class::kNormal, kBegin);
  EXPECT_EQ(ClaimAll(kBegin + seconds(20)), (std::vector<ItemId>{fresh, again}));
  const ItemId later = Add(mail::Class::kNormal, kBegin + seconds(30));
  EXPECT_FALSE(scheduler_.HasDue(kBegin + seconds(29)));
  scheduler_.Advance(kBegin + seconds(40));
  const ItemId newest = Add(mail::Class::kNormal, kBegin + seconds(40));
  EXPECT_EQ(ClaimAll(kBegin + seconds(40)), (std::vector<ItemId>{newest, later}));
}

}  // namespace
}  // namespace queue
