#include "admin/findings/own_findings.h"

#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/cluster/cluster_health.h"
#include "async/testing.h"

namespace admin {
namespace {

class OwnFindingsTest : public testing::Test {
 protected:
  static constexpr OwnFindings::Patience kUntilDone{std::chrono::milliseconds(0), std::chrono::minutes(1)};
  static constexpr OwnFindings::Patience kImpatient{std::chrono::milliseconds(0), std::chrono::milliseconds(1)};

  OwnFindingsTest() {
    own_.AddSource([] { return service::Findings{{service::FindingCode::kOverload, "", "from memory"}}; });
    own_.AddCheck([this] { return CountRuns(); });
  }
  ~OwnFindingsTest() override { async::RunTask(context_, own_.Stop()); }

  async::Task<service::Findings> CountRuns() {
    const std::string run = "run " + std::to_string(++runs_);
    while (hangs_) co_await released_.Wait();
    service::Findings findings;
    service::AddFinding(service::FindingCode::kDirectoryFailing, run, &findings);
    co_return findings;
  }

  std::vector<std::string> Details(OwnFindings::Patience patience) {
    std::vector<std::string> details;
    for (const service::Finding& finding : async::RunTask(context_, own_.Find(patience)))
      details.push_back(finding.detail);
    return details;
  }

  asio::io_context context_;
  base::SimClock clock_;
  async::Notifier released_{context_.get_executor()};
  int runs_ = 0;
  bool hangs_ = false;
  OwnFindings own_{context_.get_executor(), &clock_, std::chrono::milliseconds(500)};
};

TEST_F(OwnFindingsTest, RunsTheChecksAgainUnlessTheyAreRecentEnough) {
  const OwnFindings::Patience recent{std::chrono::seconds(5), kUntilDone.wait_max};
  EXPECT_THAT(Details(recent), testing::ElementsAre("from memory", "run 1"));
  EXPECT_THAT(Details(recent), testing::Contains("run 1"));
  EXPECT_THAT(Details(kUntilDone), testing::Contains("run 2"));
  clock_.Advance(std::chrono::seconds(5));
  EXPECT_THAT(Details(recent), testing::Contains("run 3"));
}

TEST_F(OwnFindingsTest, TheRoundsOfOtherNodesRunNoChecks) {
  const ClusterHealth health{.own = &own_};
  CommandTable table;
  health.AddTo(&table);
  boost::json::object of_round;
  of_round["without_space"] = true;
  Details(kUntilDone);
  for (int node = 2; node <= 5; ++node) {
    clock_.Advance(std::chrono::seconds(12));
    ASSERT_TRUE(async::RunTask(context_, table.Run("node.health", of_round, Caller())).has_value());
  }
  EXPECT_EQ(runs_, 1);
}

TEST_F(OwnFindingsTest, ACheckThatHangsKeepsItsFindingsAndIsReported) {
  Details(kUntilDone);
  hangs_ = true;
  EXPECT_THAT(Details(kUntilDone), testing::ElementsAre("from memory", "run 1", testing::HasSubstr("in time")));
  hangs_ = false;
  EXPECT_THAT(Details(kUntilDone), testing::ElementsAre("from memory", "run 3"));
}

TEST_F(OwnFindingsTest, ARunThatBeganBeforeTheQuestionDoesNotAnswerIt) {
  hangs_ = true;
  EXPECT_THAT(Details(kImpatient), testing::Contains("from memory"));
  context_.restart();
  context_.poll();  // The first run has begun after this.
  hangs_ = false;
  released_.NotifyAll();
  EXPECT_THAT(Details(kUntilDone), testing::ElementsAre("from memory", "run 2"));
}

}  // namespace
}  // namespace admin
