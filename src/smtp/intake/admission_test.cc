// Who is refused first, and what waits, in simulated time.
#include "smtp/intake/admission.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "async/testing.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;

TEST(Pressure, ABurstOfLessThanASecondIsNoOverload) {
  Pressure pressure;
  for (int i = 0; i < 100; ++i) {
    pressure.Tick(i % 10 == 0 ? 0.5 : 5);
    EXPECT_EQ(pressure.value(), 0);
  }
}

TEST(Pressure, GrowsWhileThereIsTooMuchAndGoesBackSlowly) {
  Pressure pressure;
  for (int i = 0; i < 60; ++i) pressure.Tick(3);
  EXPECT_EQ(pressure.value(), 1);
  double before = 1;
  int ticks = 0;
  for (; pressure.value() > 0; ++ticks) {
    pressure.Tick(0.5);
    EXPECT_LT(pressure.value(), before);
    EXPECT_GT(pressure.value(), before - 0.3);
    before = pressure.value();
  }
  EXPECT_GT(ticks, 50);
  EXPECT_LT(ticks, 300);
}

// Something whose load is what comes, less what is refused.
TEST(Pressure, SettlesWhereJustEnoughIsRefused) {
  Pressure pressure;
  double backlog = 0;  // In ticks of work.
  double refused = 0;
  for (int i = 0; i < 2000; ++i) {
    const double taken = 1.3 * (1 - pressure.value());
    backlog = std::max(0.0, backlog + taken - 1);
    pressure.Tick(backlog / 2);
    if (i >= 1000) refused += pressure.value() / 1000;
  }
  EXPECT_NEAR(refused, 0.3 / 1.3, 0.03);
  EXPECT_LT(backlog, 6);
}

TEST(StoringLimit, IsLargeAgainSoonAfterAMomentThatWasNothing) {
  StoringLimit limit;
  limit.Tick(3, 0);
  EXPECT_EQ(limit.value(), StoringLimit::kLeast);
  for (int i = 0; i < 20; ++i) limit.Tick(0.1, 0);
  EXPECT_EQ(limit.value(), StoringLimit::kMost);
  // But slowly where the disk is busy but for what is left out.
  limit.Tick(3, 20);
  EXPECT_EQ(limit.value(), 14u);
  for (int i = 0; i < 10; ++i) limit.Tick(0.9, 14);
  EXPECT_LT(limit.value(), 100u);
}

class AdmissionTest : public ::testing::Test {
 protected:
  static constexpr int kAsked = 100;  // So much nobody minds.
  // Of which one at a time is stored while the disk is busy.
  static constexpr MailToStore kLargeSuspect{.cls = mail::Class::kSuspect, .bytes = 64u << 10};
  static constexpr MailToStore kLargeBulk{.cls = mail::Class::kBulk, .bytes = 64u << 10};
  static constexpr MailToStore kQueuedSuspect{.cls = mail::Class::kSuspect, .is_for_queue = true};

  void Tick(const LoadReadings& readings, int times = 1) {
    for (int i = 0; i < times; ++i) admission_.Tick(readings);
  }
  // A mail that is stored within this time.
  void Store(std::chrono::milliseconds took, mail::Class cls = mail::Class::kNormal) {
    const auto storing = admission_.BeginStoring({.cls = cls});
    ASSERT_TRUE(storing.has_value());
    clock_.Advance(took);
  }
  // The disk is so busy that mail takes this long, though it takes 1 ms alone.
  void MakeBusy(std::chrono::milliseconds took, int ticks = 20) {
    Store(1ms);
    const auto other = admission_.BeginStoring(kLargeSuspect);
    for (int i = 0; i < ticks; ++i) {
      auto first = admission_.BeginStoring({.cls = mail::Class::kNormal});
      auto second = admission_.BeginStoring({.cls = mail::Class::kNormal});
      clock_.Advance(took);
      second.reset();
      first.reset();
      Tick({});
    }
  }
  // How often a client is let in that asks so often.
  int Taken(std::string_view ip, bool is_ours = false, int asked = kAsked) {
    int taken = 0;
    for (int i = 0; i < asked; ++i) taken += admission_.TakesSender(ip, is_ours) ? 1 : 0;
    return taken;
  }
  // Until the pressure of the processor is about this.
  void Press(double pressure) {
    while (admission_.pressure(Scarce::kProcessor) < pressure) Tick({.processor = 1.5});
  }
  void Learn(std::string_view ip, mail::Class cls, int mails) {
    for (int i = 0; i < mails; ++i) admission_.Learn(ip, cls);
  }

  base::SimClock clock_;
  bool has_spare_time_ = true;
  Admission admission_{&clock_, {}, [this] { return has_spare_time_; }};
  const std::string stranger_ = "192.0.2.1";
};

TEST_F(AdmissionTest, LetsAllInWhileThereIsTimeForAll) {
  Learn("192.0.2.66", mail::Class::kSuspect, 50);
  MakeBusy(15ms);
  Tick({.processor = 0.9, .memory = 0.9, .connections = 0.5, .parked_wait = 0.2}, 100);
  for (const std::string ip : {"192.0.2.66", "192.0.2.1"}) {
    EXPECT_TRUE(admission_.TakesConnection(ip, false));
    EXPECT_TRUE(admission_.TakesSender(ip, false));
    EXPECT_EQ(admission_.PatienceWith(ip, 300s), 300s);
  }
  for (int i = 0; i < 100; ++i) Store(1ms, mail::Class::kSuspect);
  EXPECT_FALSE(admission_.is_busy());
}

TEST_F(AdmissionTest, RefusesBadClientsFirstThenStrangersAndThoseWhoAreKnownLast) {
  Learn("192.0.2.2", mail::Class::kSuspect, 10);
  for (const std::string_view known : {"192.0.2.4", "192.0.2.5", "192.0.2.6"}) Learn(known, mail::Class::kNormal, 10);
  Press(0.09);
  EXPECT_LT(Taken("192.0.2.2"), kAsked);
  EXPECT_EQ(Taken(stranger_), kAsked);
  Press(0.29);
  EXPECT_EQ(Taken("192.0.2.2"), 0);
  EXPECT_LT(Taken("192.0.2.7"), 20);
  EXPECT_EQ(Taken("192.0.2.4"), kAsked);
  Press(0.49);
  EXPECT_EQ(Taken("192.0.2.7"), 0);
  EXPECT_EQ(Taken("192.0.2.5"), kAsked);
  Press(0.74);
  EXPECT_EQ(Taken("192.0.2.6"), 0);
  EXPECT_EQ(Taken("192.0.2.9", true), kAsked);
}

TEST_F(AdmissionTest, WhoHasJustBecomeKnownIsSoADayLater) {
  Learn("192.0.2.4", mail::Class::kKnown, 1);
  admission_.LearnReputation("192.0.2.5", -1.5);
  Learn("192.0.2.6", mail::Class::kNormal, 1);
  clock_.Advance(24h);
  Press(0.49);
  EXPECT_EQ(Taken("192.0.2.4"), kAsked);
  EXPECT_EQ(Taken("192.0.2.5"), kAsked);
  EXPECT_TRUE(admission_.GoesFirst("192.0.2.6"));
}

TEST_F(AdmissionTest, WhoIsKnownAndBusyIsNotRefusedForWantOfPlaces) {
  Learn("192.0.2.4", mail::Class::kNormal, 10);
  Tick({.connections = 1});
  EXPECT_EQ(Taken("192.0.2.4", false, 10 * kAsked), 10 * kAsked);
}

TEST_F(AdmissionTest, ADiskThatHasStoodStillOnceIsStillSeenToBeBusy) {
  Store(1ms);
  Store(10s);
  Tick({}, 100);
  MakeBusy(600ms, 50);
  EXPECT_GT(admission_.pressure(Scarce::kDisk), 0.3);
}

TEST_F(AdmissionTest, WhoSendsGoodMailAndSpamIsKnown) {
  Learn("192.0.2.4", mail::Class::kNormal, 20);
  Learn("192.0.2.4", mail::Class::kSuspect, 40);
  Press(0.49);
  EXPECT_EQ(Taken("192.0.2.4"), kAsked);
}

TEST_F(AdmissionTest, NoFloodDrivesOutWhoIsKnown) {
  Learn("192.0.2.4", mail::Class::kNormal, 5);
  for (int i = 0; i < 100'000; ++i) {
    admission_.Learn(
        "10." + std::to_string(i >> 16) + "." + std::to_string(i >> 8 & 255) + "." + std::to_string(i & 255),
        mail::Class::kSuspect);
  }
  Press(0.49);
  EXPECT_EQ(Taken("192.0.2.4"), kAsked);
}

TEST_F(AdmissionTest, AClientThatAsksForMuchMoreThanTheOthersGoesBeforeThem) {
  for (int i = 1; i <= 50; ++i) Learn("198.51.100." + std::to_string(i), mail::Class::kNormal, 5);
  Press(0.49);
  for (int i = 1; i <= 50; ++i) EXPECT_TRUE(admission_.TakesSender("198.51.100." + std::to_string(i), false));
  EXPECT_LT(Taken("198.51.100.1", false, 1000), 450);
  EXPECT_TRUE(admission_.TakesSender("198.51.100.2", false));
}

TEST_F(AdmissionTest, AKnownClientThatFloodsKeepsItsPartAndNoMoreBesideASingleOther) {
  for (const std::string_view known : {"192.0.2.4", "192.0.2.5"}) Learn(known, mail::Class::kNormal, 10);
  Press(0.3);
  Taken("192.0.2.4", false, 10'000);
  Taken("192.0.2.5", false, 250);
  Tick({.processor = 1.01}, 50);
  ASSERT_LT(admission_.pressure(Scarce::kProcessor), 0.5);
  Press(0.3);
  EXPECT_NEAR(Taken("192.0.2.4", false, 1000), 100, 60);
  EXPECT_EQ(Taken("192.0.2.5"), kAsked);
}

TEST_F(AdmissionTest, ClientsFromWhichGoodMailHasComeGoFirst) {
  Learn("192.0.2.4", mail::Class::kNormal, 1);
  Learn("192.0.2.5", mail::Class::kSuspect, 10);
  EXPECT_TRUE(admission_.GoesFirst("192.0.2.4"));
  EXPECT_FALSE(admission_.GoesFirst("192.0.2.5"));
  EXPECT_FALSE(admission_.GoesFirst(stranger_));
  admission_.SetOn(false);
  EXPECT_TRUE(admission_.GoesFirst(stranger_));
}

TEST_F(AdmissionTest, KeepsPlacesForClientsThatAreKnown) {
  Learn("192.0.2.4", mail::Class::kNormal, 10);
  Tick({.connections = 0.9});
  EXPECT_FALSE(admission_.TakesConnection(stranger_, false));
  for (const double taken : {0.9, 0.99, 1.0}) {
    Tick({.connections = taken});
    for (int i = 0; i < 30; ++i) EXPECT_TRUE(admission_.TakesConnection("192.0.2.4", false));
  }
  // A client that is silent gives its place back sooner, but not one that is known.
  EXPECT_EQ(admission_.PatienceWith(stranger_, 300s), 10s);
  EXPECT_EQ(admission_.PatienceWith("192.0.2.4", 300s), 300s);
  Tick({.connections = 0.5});
  EXPECT_TRUE(admission_.TakesConnection(stranger_, false));
  EXPECT_EQ(admission_.PatienceWith(stranger_, 300s), 300s);
}

TEST_F(AdmissionTest, WhatMayWaitMakesRoomWhileTheDiskIsBusy) {
  MakeBusy(50ms);
  EXPECT_TRUE(admission_.is_busy());
  EXPECT_EQ(admission_.storing_time(), 50ms);
  {
    const auto first = admission_.BeginStoring(kLargeSuspect);
    EXPECT_TRUE(first.has_value());
    EXPECT_FALSE(admission_.BeginStoring(kLargeSuspect).has_value());
    EXPECT_FALSE(admission_.BeginStoring(kLargeBulk).has_value());
    for (const mail::Class cls : {mail::Class::kKnown, mail::Class::kNormal, mail::Class::kUnjudged}) {
      EXPECT_TRUE(admission_.BeginStoring({.cls = cls}).has_value());
    }
  }
  EXPECT_TRUE(admission_.BeginStoring(kLargeBulk).has_value());
  // And nobody is refused for it.
  EXPECT_EQ(Taken(stranger_), kAsked);
  Tick({}, 100);
  EXPECT_FALSE(admission_.is_busy());
}

TEST_F(AdmissionTest, WhatMayWaitIsStoredOnlyWhenTheDiskHasNothingElseToDo) {
  has_spare_time_ = false;
  EXPECT_TRUE(admission_.BeginStoring({.cls = mail::Class::kNormal}).has_value());
  EXPECT_FALSE(admission_.is_busy()) << "nothing has had to wait";
  EXPECT_FALSE(admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 17'000}).has_value());
  EXPECT_FALSE(admission_.BeginStoring({.cls = mail::Class::kBulk, .bytes = 17'000}).has_value());
  EXPECT_TRUE(admission_.is_busy());
  asio::io_context context;
  async::SteadyTimer later(context.get_executor(), 10ms);
  later.async_wait([this](boost::system::error_code) { has_spare_time_ = true; });
  EXPECT_TRUE(async::RunTask(context, admission_.AwaitStoring(kLargeSuspect)).has_value());
  EXPECT_TRUE(has_spare_time_);
  Tick({}, 10);
  EXPECT_FALSE(admission_.is_busy());
}

TEST_F(AdmissionTest, SmallMailsThatMayWaitGoAlongWithAnyWriteUpTo48KiB) {
  has_spare_time_ = false;
  for (const auto& [kibibytes, count] : {std::pair(3u, 12u), {15u, 3u}, {17u, 0u}}) {
    std::vector<std::optional<Admission::Storing>> small;
    do {
      small.push_back(admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = kibibytes << 10}));
    } while (small.back().has_value());
    EXPECT_EQ(small.size() - 1, count);
  }
}

TEST_F(AdmissionTest, ACourierWaitsForSpareTimeButNotForEver) {
  has_spare_time_ = false;
  asio::io_context context;
  const auto began = std::chrono::steady_clock::now();
  async::RunTask(context, admission_.AwaitSpareTime());
  EXPECT_GE(std::chrono::steady_clock::now() - began, 100ms);
  EXPECT_TRUE(admission_.is_busy());
}

TEST_F(AdmissionTest, MoreSmallMailsThanLargeOnesAreStoredAtOnceWhileTheDiskIsBusy) {
  MakeBusy(50ms);
  std::vector<std::optional<Admission::Storing>> small;
  do {
    small.push_back(admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 3000}));
  } while (small.back().has_value());
  EXPECT_EQ(small.size() - 1, StoringLimit::kLeast + 12) << "with those that go along";
  small.clear();
  // However large it is: it goes alone.
  const auto large = admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 50u << 20});
  EXPECT_TRUE(large.has_value());
  EXPECT_FALSE(admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 17'000}).has_value());
}

TEST_F(AdmissionTest, ClientsAreRefusedOnlyWhenMailWaitsMuchLonger) {
  MakeBusy(190ms, 50);
  EXPECT_EQ(Taken(stranger_), kAsked);
  MakeBusy(600ms, 50);
  EXPECT_GT(admission_.pressure(Scarce::kDisk), 0.3);
  EXPECT_EQ(Taken(stranger_), 0);
  // They may come in, and log in.
  EXPECT_TRUE(admission_.TakesConnection(stranger_, false));
}

TEST_F(AdmissionTest, AfterOneSlowWriteTheDiskIsContendedOnlyWhileMailThatMayWaitIsAbout) {
  MakeBusy(50ms, 1);
  EXPECT_TRUE(admission_.is_contended());
  Store(8ms);
  Tick({});
  ASSERT_TRUE(admission_.is_busy());
  EXPECT_FALSE(admission_.is_contended());
  const auto spam = admission_.BeginStoring(kLargeSuspect);
  EXPECT_TRUE(admission_.is_contended());
}

TEST_F(AdmissionTest, ADiskThatIsAlwaysSlowIsNotBusy) {
  for (int i = 0; i < 100; ++i) {
    Store(40ms);
    Tick({});
  }
  EXPECT_FALSE(admission_.is_busy());
  EXPECT_EQ(admission_.pressure(Scarce::kDisk), 0);
}

TEST_F(AdmissionTest, AMailWaitsForItsPlaceAndThenIsStored) {
  MakeBusy(50ms);
  asio::io_context context;
  auto first = admission_.BeginStoring(kLargeSuspect);
  asio::post(context, [&first] { first.reset(); });
  EXPECT_TRUE(async::RunTask(context, admission_.AwaitStoring(kLargeSuspect)).has_value());
}

TEST_F(AdmissionTest, SuspectMailIsRefusedWhenTheQueueCannotServeItInTime) {
  asio::io_context context;
  Tick({.parked_wait = 0.75});
  EXPECT_FALSE(admission_.BeginStoring(kQueuedSuspect).has_value());
  EXPECT_FALSE(async::RunTask(context, admission_.AwaitStoring(kQueuedSuspect)).has_value());
  EXPECT_TRUE(admission_.BeginStoring({.cls = mail::Class::kBulk, .is_for_queue = true}).has_value());
  EXPECT_TRUE(admission_.BeginStoring({.cls = mail::Class::kSuspect}).has_value()) << "it goes straight to Junk";
  Tick({.parked_wait = 0.25});
  EXPECT_TRUE(admission_.BeginStoring(kQueuedSuspect).has_value());
}

TEST_F(AdmissionTest, SuspectMailThatMakesMuchWorkIsRefusedLongBeforeOther) {
  constexpr MailToStore kToMany{.cls = mail::Class::kSuspect, .is_for_queue = true, .copies_bytes = 8u << 20};
  EXPECT_TRUE(admission_.BeginStoring(kToMany).has_value()) << "nothing waits in the queue";
  Tick({.parked_wait = 0.01});
  EXPECT_TRUE(admission_.BeginStoring(kQueuedSuspect).has_value());
  asio::io_context context;
  EXPECT_FALSE(async::RunTask(context, admission_.AwaitStoring(kToMany)).has_value());
}

TEST_F(AdmissionTest, BulkMailAndMailToManyAreRefusedLaterThanSuspectMail) {
  asio::io_context context;
  const auto is_taken = [&](mail::Class cls, bool is_to_many) {
    const MailToStore mail{.cls = cls, .is_for_queue = true, .is_to_many = is_to_many};
    return admission_.BeginStoring(mail) || async::RunTask(context, admission_.AwaitStoring(mail));
  };
  Tick({.parked_wait = 0.7});
  EXPECT_FALSE(is_taken(mail::Class::kSuspect, false));
  EXPECT_TRUE(is_taken(mail::Class::kBulk, false));
  EXPECT_TRUE(is_taken(mail::Class::kNormal, true));
  Tick({.parked_wait = 0.875});
  int taken = 0;
  for (int i = 0; i < 1000; ++i) taken += is_taken(mail::Class::kNormal, true) ? 1 : 0;
  EXPECT_NEAR(taken, 500, 120);
  Tick({.parked_wait = 1});
  EXPECT_FALSE(is_taken(mail::Class::kBulk, false));
  EXPECT_FALSE(is_taken(mail::Class::kNormal, true));
  EXPECT_TRUE(is_taken(mail::Class::kNormal, false));
  EXPECT_TRUE(is_taken(mail::Class::kKnown, true));
}

TEST_F(AdmissionTest, KeepsTheLastSpaceForKnownClientsAndUsers) {
  Learn("192.0.2.66", mail::Class::kSuspect, 50);
  Learn("192.0.2.7", mail::Class::kNormal, 3);
  Tick({.space = 0.9});
  EXPECT_EQ(Taken("192.0.2.66"), kAsked);
  Tick({.space = 0.9085});
  EXPECT_EQ(Taken("192.0.2.66"), 0);
  EXPECT_GT(Taken(stranger_), 0);
  Tick({.space = 0.93});
  EXPECT_EQ(Taken(stranger_), 0);
  EXPECT_EQ(Taken("192.0.2.7", false, 10 * kAsked), 10 * kAsked);
  EXPECT_EQ(Taken(stranger_, true), kAsked);
  EXPECT_TRUE(admission_.TakesConnection(stranger_, false)) << "it may be a user who has yet to log in";
}

TEST_F(AdmissionTest, MailThatIsComingLeavesHalfOfTheBuffersToKnownClients) {
  Learn("192.0.2.7", mail::Class::kNormal, 3);
  const auto may_receive = [this](std::uint64_t bytes, std::string_view ip) {
    Admission::Reservation reservation;
    return admission_.MayReceive(&reservation, bytes, ip);
  };
  std::optional<Admission::Reservation> stalled(std::in_place);
  EXPECT_TRUE(admission_.MayReceive(&*stalled, 128u << 20, stranger_));
  EXPECT_FALSE(may_receive(1, stranger_));
  EXPECT_TRUE(may_receive(1u << 20, "192.0.2.7"));
  Tick({.memory = 0.55});
  EXPECT_FALSE(admission_.TakesConnection(stranger_, false));
  EXPECT_EQ(admission_.PatienceWith(stranger_, 300s), 10s);
  EXPECT_EQ(Taken("192.0.2.7", false, 10 * kAsked), 10 * kAsked);
  stalled.reset();
  EXPECT_TRUE(may_receive(1u << 20, stranger_));
}

TEST_F(AdmissionTest, KnowsAfterAStartWhomTheFilterRemembers) {
  Press(0.4);
  EXPECT_EQ(Taken(stranger_, false, 10), 0);
  EXPECT_EQ(admission_.TakeLittleKnown(), (std::set<std::string>{stranger_}));
  EXPECT_TRUE(admission_.TakeLittleKnown().empty());
  admission_.LearnReputation(stranger_, -1.5);
  Press(0.49);
  EXPECT_TRUE(admission_.TakesSender(stranger_, false));
}

TEST_F(AdmissionTest, LetsAllInWhenItIsOff) {
  admission_.SetOn(false);
  has_spare_time_ = false;
  MakeBusy(500ms, 50);
  Tick({.processor = 5, .connections = 1, .parked_wait = 1}, 50);
  EXPECT_EQ(Taken(stranger_), kAsked);
  EXPECT_TRUE(admission_.TakesConnection(stranger_, false));
  EXPECT_FALSE(admission_.is_busy());
  const auto first = admission_.BeginStoring(kLargeSuspect);
  EXPECT_TRUE(admission_.BeginStoring(kLargeSuspect).has_value());
}

}  // namespace
}  // namespace smtp
