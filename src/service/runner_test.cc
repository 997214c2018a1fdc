#include "service/runner.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"

namespace service {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class OneJob final : public Service {
 public:
  OneJob(const async::Executor& executor, std::string name, std::vector<std::string>* events)
      : gate(executor), name_(std::move(name)), events_(events) {}

  void Start() override { events_->push_back("start " + name_); }
  std::vector<Job> Jobs() override { return {job}; }
  void AddFindings(Findings* findings) const override { AddFinding(FindingCode::kOverload, trouble, findings); }
  async::Task<void> Stop() override {
    events_->push_back("stop " + name_);
    co_return;
  }

  Trigger trigger;
  Job job{.name = "sweep", .trigger = &trigger, .run = [this] { return Run(); }};
  base::Result<NextRun> outcome = NextRun::After(1h);
  std::optional<std::string> trouble;
  int runs = 0;
  bool is_held = false;
  async::Notifier gate;

 private:
  async::Task<base::Result<NextRun>> Run() {
    runs += 1;
    while (is_held) co_await gate.Wait();
    co_return outcome;
  }

  std::string name_;
  std::vector<std::string>* events_;
};

class RunnerTest : public testing::Test {
 protected:
  ~RunnerTest() override { async::RunTask(context_, runner_.Stop()); }

  void Start() {
    runner_.Add(Phase::kBackground, &one_);
    runner_.Start();
    Pass(0s);
  }
  void Pass(std::chrono::microseconds time) {
    clock_.Advance(time);
    runner_.Review();
    context_.restart();
    context_.poll();
  }
  // Returns the simulated seconds until the job runs again.
  int SecondsToNextRun() {
    int seconds = 0;
    for (const int runs = one_.runs; one_.runs == runs && seconds < 1000; ++seconds) Pass(1s);
    return seconds;
  }
  void Fail() { one_.outcome = base::Error(base::Errc::kIo, "the disk is gone"); }

  asio::io_context context_;
  base::SimClock clock_;
  bool is_coordinator_ = true;
  std::vector<std::string> events_;
  OneJob one_{context_.get_executor(), "one", &events_};
  Runner runner_{{.executor = context_.get_executor(),
                  .clock = &clock_,
                  .is_coordinator = [this] { return is_coordinator_; },
                  .tick = 1h}};
};

TEST_F(RunnerTest, RunsAJobWhenItSaysThatItIsDue) {
  one_.job.first_after = 5s;
  one_.outcome = NextRun::After(90s);
  Start();
  EXPECT_EQ(SecondsToNextRun(), 5);
  EXPECT_EQ(SecondsToNextRun(), 90);
  EXPECT_EQ(runner_.CountBusy(), 0u);
}

TEST_F(RunnerTest, RunsAJobOnceHoweverFarTheClockHasMoved) {
  Start();
  Pass(std::chrono::days(365));
  EXPECT_EQ(one_.runs, 2);
}

TEST_F(RunnerTest, WaitsOnRealTimeBetweenTicks) {
  const base::SystemClock clock;
  Runner runner({.executor = context_.get_executor(), .clock = &clock, .tick = 1h});
  one_.outcome = NextRun::After(1ms);
  runner.Add(Phase::kBackground, &one_);
  runner.Start();
  while (one_.runs < 3) ASSERT_GT(context_.run_one_for(30s), 0u);
  async::RunTask(context_, runner.Stop());
}

TEST_F(RunnerTest, RepeatsARunDuringWhichTheJobWasWoken) {
  one_.outcome = NextRun::WhenWoken();
  one_.is_held = true;
  Start();
  EXPECT_EQ(runner_.CountBusy(), 1u);
  one_.trigger.Wake();
  one_.trigger.Wake();
  one_.is_held = false;
  one_.gate.NotifyAll();
  Pass(0s);
  EXPECT_EQ(one_.runs, 2);
  Pass(24h);
  EXPECT_EQ(one_.runs, 2);
}

TEST_F(RunnerTest, WakesAJobWhenWhatItWatchesChanges) {
  std::uint64_t revision = 7;
  one_.job.watches = [&revision] { return revision; };
  Start();
  Pass(1s);
  EXPECT_EQ(one_.runs, 1);
  revision = 8;
  Pass(1s);
  Pass(1s);
  EXPECT_EQ(one_.runs, 2);
}

TEST_F(RunnerTest, DoublesThePauseAfterErrorsAndLogsTheFirst) {
  int logged = 0;
  one_.job.retry_max = 6s;
  one_.job.log_failure = [&logged](const base::Error&) { logged += 1; };
  Fail();
  Start();
  for (const int seconds : {1, 2, 4, 6, 6}) EXPECT_EQ(SecondsToNextRun(), seconds);
  one_.trigger.Wake();
  Pass(0s);
  EXPECT_EQ(SecondsToNextRun(), 1);
  EXPECT_EQ(logged, 1);
}

TEST_F(RunnerTest, ReportsAJobThatKeepsFailingUntilItSucceeds) {
  Fail();
  Start();
  for (int second = 0; second < 59; ++second) Pass(1s);
  EXPECT_THAT(runner_.Findings(), IsEmpty());
  SecondsToNextRun();
  const Findings findings = runner_.Findings();
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].code, FindingCode::kJobFailing);
  EXPECT_EQ(findings[0].subject, "sweep");
  EXPECT_THAT(findings[0].detail, testing::HasSubstr("the disk is gone"));
  one_.outcome = NextRun::After(1h);
  SecondsToNextRun();
  EXPECT_THAT(runner_.Findings(), IsEmpty());
}

TEST_F(RunnerTest, LeavesAJobWithAFindingOfItsOwnToItsService) {
  one_.job.has_own_finding = true;
  one_.trouble = "busy";
  Fail();
  Start();
  for (int run = 0; run < 5; ++run) Pass(1h);
  EXPECT_THAT(runner_.Findings(), ElementsAre(testing::Field(&Finding::code, FindingCode::kOverload)));
}

TEST_F(RunnerTest, RunsACoordinatorsJobOnlyThereAndAtOnceInEachTerm) {
  int deposed = 0;
  one_.job.where = Where::kCoordinator;
  one_.job.on_deposed = [&deposed] { deposed += 1; };
  is_coordinator_ = false;
  Start();
  one_.trigger.Wake();
  Pass(2h);
  EXPECT_EQ(one_.runs, 0);
  for (const int term : {1, 2}) {
    is_coordinator_ = true;
    Pass(1s);
    EXPECT_EQ(one_.runs, term);
    is_coordinator_ = false;
    Pass(1s);
    EXPECT_EQ(deposed, term);
  }
}

TEST_F(RunnerTest, ForgetsTheErrorsOfADeposedCoordinator) {
  one_.job.where = Where::kCoordinator;
  Fail();
  Start();
  for (int run = 0; run < 5; ++run) Pass(1h);
  ASSERT_EQ(runner_.Findings().size(), 1u);
  is_coordinator_ = false;
  Pass(1s);
  EXPECT_THAT(runner_.Findings(), IsEmpty());
}

TEST_F(RunnerTest, StopsPhaseByPhaseInTheReverseOrderOfTheStart) {
  OneJob delivery(context_.get_executor(), "delivery", &events_);
  OneJob earlier(context_.get_executor(), "earlier", &events_);
  OneJob entrance(context_.get_executor(), "entrance", &events_);
  runner_.Add(Phase::kBackground, &earlier);
  runner_.Add(Phase::kEntrances, &entrance);
  runner_.Add(Phase::kDelivery, &delivery);
  one_.is_held = true;
  Start();
  EXPECT_THAT(std::exchange(events_, {}),
              ElementsAre("start delivery", "start earlier", "start one", "start entrance"));
  async::RunTask(context_, runner_.StopThrough(Phase::kBackground));
  EXPECT_THAT(std::exchange(events_, {}), ElementsAre("stop entrance", "stop one", "stop earlier"));
  Pass(2h);
  EXPECT_EQ(earlier.runs, 1);
  EXPECT_EQ(delivery.runs, 2);
  async::RunTask(context_, runner_.Stop());
  EXPECT_THAT(events_, ElementsAre("stop delivery"));
}

TEST_F(RunnerTest, StopsServicesThatNeverStarted) {
  runner_.Add(Phase::kUpkeep, &one_);
  async::RunTask(context_, runner_.Stop());
  EXPECT_THAT(events_, ElementsAre("stop one"));
  EXPECT_EQ(one_.runs, 0);
}

}  // namespace
}  // namespace service
