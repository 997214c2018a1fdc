#include "filter/reputation/known_keeper.h"

#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"

namespace filter {
namespace {

using known::Opinion;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr std::string_view kAlice = "alice@example.test";

// The site's values as a map.
struct Volume {
  std::map<std::string, std::string> values;
  bool is_full = false;
  int writes = 0;

  async::Task<base::Result<std::string>> Get(std::string name) {
    const auto found = values.find(name);
    if (found == values.end()) co_return base::Error(base::Errc::kNotFound, "there is none");
    co_return found->second;
  }
  async::Task<base::Result<>> Put(std::string name, std::string value) {
    if (is_full) co_return base::Error(base::Errc::kNoSpace, "the volume is full");
    writes += 1;
    values[name] = std::move(value);
    co_return base::Result<>();
  }
};

class KnownKeeperTest : public ::testing::Test {
 protected:
  // A node from its start on.
  struct Running {
    explicit Running(KnownKeeperTest* test)
        : senders(&test->clock_),
          keeper({.executor = test->context_.get_executor(),
                  .senders = &senders,
                  .stopped_accounts = &test->stopped_accounts_,
                  .get = [test](std::string name) { return test->volume_.Get(std::move(name)); },
                  .put = [test](std::string name,
                                std::string value) { return test->volume_.Put(std::move(name), std::move(value)); },
                  .tell = [test](std::string account) { return test->Tell(std::move(account)); }}) {
      async::RunTask(test->context_, keeper.Load());
    }
    KnownSenders senders;
    KnownKeeper keeper;
  };
  async::Task<base::Result<>> Tell(std::string account) {
    told_.push_back(std::move(account));
    co_return base::Result<>();
  }
  void Stop(Running* running) { async::RunTask(context_, running->keeper.Stop()); }

  asio::io_context context_{1};
  base::SimClock clock_;
  Volume volume_;
  base::Counter stopped_accounts_;
  std::vector<std::string> told_;
};

TEST_F(KnownKeeperTest, WhatWasLearnedIsThereAfterARestart) {
  Running first(this);
  first.senders.LearnUnknownRecipientOf(kAlice);
  while (!first.senders.IsStopped(kAlice)) first.senders.LearnUnknownRecipientOf(kAlice);
  Stop(&first);
  Running second(this);
  EXPECT_TRUE(second.senders.IsStopped(kAlice));
  const int writes = volume_.writes;
  Stop(&second);
  EXPECT_EQ(volume_.writes, writes) << "nothing new";
}

TEST_F(KnownKeeperTest, ItsJobFailsWhileTheVolumeIsFullAndSavesAfterwards) {
  Running running(this);
  const service::Job job = running.keeper.Jobs().at(0);
  while (!running.senders.LearnUnknownRecipientOf(kAlice)) continue;
  volume_.is_full = true;
  EXPECT_FALSE(async::RunTask(context_, job.run()).has_value());
  volume_.is_full = false;
  EXPECT_TRUE(async::RunTask(context_, job.run()).has_value());
  EXPECT_TRUE(Running(this).senders.IsStopped(kAlice));
}

TEST_F(KnownKeeperTest, DamagedValuesAreBegunAnew) {
  for (const char* const name : {"senders/accounts", "senders/correspondents", "senders/reputation", "senders/lists"}) {
    volume_.values[name] = "damaged";
  }
  Running running(this);
  EXPECT_THAT(running.senders.lists().List(std::nullopt), IsEmpty());
  running.senders.LearnUnknownRecipientOf(kAlice);
  Stop(&running);
  EXPECT_NE(volume_.values["senders/accounts"], "damaged");
}

TEST_F(KnownKeeperTest, ThatAnAccountIsStoppedIsKeptAtOnceAndThenTold) {
  Running running(this);
  while (!running.senders.LearnUnknownRecipientOf(kAlice)) continue;
  running.keeper.KeepStopped(std::string(kAlice));
  context_.restart();
  while (told_.empty()) context_.run_one();
  EXPECT_THAT(told_, ElementsAre(kAlice));
  EXPECT_TRUE(Running(this).senders.IsStopped(kAlice)) << "as after a crash";
  Stop(&running);
}

TEST_F(KnownKeeperTest, ListsAreDurableWhenTheCommandIsDone) {
  Running running(this);
  ASSERT_TRUE(async::RunTask(context_, running.keeper.PutListed({"", "x.test", Opinion::kBad})).has_value());
  EXPECT_THAT(Running(this).senders.lists().List(std::nullopt), SizeIs(1));
  volume_.is_full = true;
  EXPECT_FALSE(async::RunTask(context_, running.keeper.PutListed({"", "y.test", Opinion::kBad})).has_value());
  EXPECT_THAT(running.senders.lists().List(std::nullopt), SizeIs(1)) << "what was refused does not count";
  volume_.is_full = false;
  ASSERT_TRUE(async::RunTask(context_, running.keeper.RemoveListed("", "x.test")).has_value());
  const auto again = async::RunTask(context_, running.keeper.RemoveListed("", "x.test"));
  ASSERT_FALSE(again.has_value());
  EXPECT_EQ(again.error().code(), base::Errc::kNotFound);
  Stop(&running);
}

}  // namespace
}  // namespace filter
