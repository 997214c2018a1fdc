#include "gateway/site_lease.h"

#include <chrono>
#include <cstdint>

#include <gtest/gtest.h>

#include "gateway/current_table.h"
#include "store/testing.h"

namespace gateway {
namespace {

class SiteLeaseTest : public ::testing::Test {
 protected:
  ~SiteLeaseTest() override { node_.Run(lease_.Stop()); }

  bool Hold() { return node_.Run(lease_.Hold()).has_value(); }
  async::Task<base::Result<std::uint64_t>> AskLeader() {
    requests_ += 1;
    now_ += std::exchange(next_reply_takes_, {});
    co_return at_leader_;
  }

  store::TestNode node_;
  store::SiteTable table_;
  base::Result<std::uint64_t> at_leader_ = store::kNoRevision;
  int requests_ = 0;
  std::chrono::nanoseconds now_{};
  std::chrono::nanoseconds tick_{};  // Passes with each look at the clock.
  std::chrono::nanoseconds next_reply_takes_{};
  SiteLease lease_{{.executor = node_.executor(),
                    .table = &table_,
                    .ask_leader = [this] { return AskLeader(); },
                    .now = [this] { return now_ += tick_; }}};
};

TEST_F(SiteLeaseTest, ASingleNodeAsksNobody) {
  EXPECT_TRUE(Hold());
  EXPECT_EQ(requests_, 0);
}

TEST_F(SiteLeaseTest, OneRequestServesAllLookupsOfASecond) {
  lease_.Require();
  for (int i = 0; i < 100; ++i, now_ += std::chrono::milliseconds(9)) ASSERT_TRUE(Hold());
  EXPECT_EQ(requests_, 1);
}

TEST_F(SiteLeaseTest, OutlastsTheLeaderUntilItExpires) {
  lease_.Require();
  ASSERT_TRUE(Hold());
  at_leader_ = base::Error(base::Errc::kBusy, "no leader");
  now_ += SiteLease::kDuration - std::chrono::milliseconds(1);
  EXPECT_TRUE(Hold());
  now_ += std::chrono::milliseconds(1);
  EXPECT_FALSE(Hold());
}

TEST_F(SiteLeaseTest, CountsFromBeforeTheRequest) {
  lease_.Require();
  next_reply_takes_ = SiteLease::kDuration;
  EXPECT_TRUE(Hold());
  EXPECT_EQ(requests_, 2);
}

TEST_F(SiteLeaseTest, AReplicaThatIsBehindGetsNone) {
  lease_.Require();
  at_leader_ = 7;
  tick_ = std::chrono::milliseconds(100);
  EXPECT_FALSE(Hold());
  EXPECT_TRUE(lease_.IsBehind());
  table_.BeginChange();
  EXPECT_EQ(table_.StableRevision(), std::nullopt);
  table_.EndChange(7);
  EXPECT_FALSE(lease_.IsBehind());
  EXPECT_TRUE(Hold());
}

class CurrentTableTest : public ::testing::Test {
 protected:
  // Gives the number of the run that counted.
  base::Result<int> DecideWhileChanging(int changes) {
    return node_.Run(DecideByCurrentTable(&client_, [this, changes] { return CountRun(changes); }));
  }
  async::Task<base::Result<int>> CountRun(int changes) {
    if (++runs_ <= changes) {
      const store::ValueChange change{.name = "test/row", .bytes = std::to_string(runs_)};
      CO_RETURN_IF_ERROR(co_await client_.ChangeValues(store::kSiteTableAccount, {change}));
    }
    co_return runs_;
  }

  store::TestNode node_;
  Client client_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  int runs_ = 0;
};

TEST_F(CurrentTableTest, ADecisionThatSawAChangeIsMadeAgain) {
  EXPECT_EQ(DecideWhileChanging(2).value_or(0), 3);
}

TEST_F(CurrentTableTest, EndlessChangesAreATemporaryError) {
  const base::Result<int> decision = DecideWhileChanging(1000);
  ASSERT_FALSE(decision);
  EXPECT_EQ(decision.error().code(), base::Errc::kBusy);
}

}  // namespace
}  // namespace gateway
