#include "net/host_lookup.h"

#include <atomic>
#include <semaphore>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/testing.h"

namespace net {
namespace {

using Ips = std::vector<std::string>;

// Shared with the threads of the queries, which may outlive the test.
struct ScriptedHosts {
  HostAddresses answer = Ips{"192.0.2.1"};
  std::atomic<bool> is_silent = false;
  std::counting_semaphore<> wake{0};
  std::atomic<int> queries = 0;
};

class HostLookupTest : public testing::Test {
 protected:
  ~HostLookupTest() override { hosts_->wake.release(100); }

  HostLookup::Options OptionsWith(std::chrono::milliseconds reuse_for, std::chrono::milliseconds wait_max) const {
    const auto ask = [hosts = hosts_](const std::string& host) {
      ++hosts->queries;
      if (host == "silent" || hosts->is_silent) hosts->wake.acquire();
      return hosts->answer;
    };
    return {.ask = ask, .reuse_for = reuse_for, .wait_max = wait_max, .first_wait_max = kLong};
  }
  HostAddresses Find(HostLookup* lookup, std::string host) {
    return async::RunTask(context_, lookup->Find(std::move(host)));
  }

  static constexpr std::chrono::milliseconds kNoTime{0};
  static constexpr std::chrono::milliseconds kShort{20};
  static constexpr std::chrono::milliseconds kLong = std::chrono::hours(1);
  std::shared_ptr<ScriptedHosts> hosts_ = std::make_shared<ScriptedHosts>();
  asio::io_context context_;
};

TEST_F(HostLookupTest, ReusesARecentAnswer) {
  HostLookup lookup(OptionsWith(kLong, kLong));
  EXPECT_EQ(Find(&lookup, "node").value_or(Ips()), Ips{"192.0.2.1"});
  EXPECT_EQ(Find(&lookup, "node").value_or(Ips()), Ips{"192.0.2.1"});
  EXPECT_EQ(hosts_->queries, 1);
}

TEST_F(HostLookupTest, FollowsAHostThatMovesOrDisappears) {
  HostLookup lookup(OptionsWith(kNoTime, kLong));
  EXPECT_EQ(Find(&lookup, "node").value_or(Ips()), Ips{"192.0.2.1"});
  hosts_->answer = Ips{"192.0.2.2"};
  EXPECT_EQ(Find(&lookup, "node").value_or(Ips()), Ips{"192.0.2.2"});
  hosts_->answer = base::Error(base::Errc::kNotFound, "no such host");
  EXPECT_FALSE(Find(&lookup, "node").has_value());
  // Another machine may have its address by now.
  hosts_->answer = base::Error(base::Errc::kIo, "the resolver fails");
  EXPECT_FALSE(Find(&lookup, "node").has_value());
}

TEST_F(HostLookupTest, KeepsTheLastAddressesWhileTheResolverFailsOrIsSilent) {
  HostLookup lookup(OptionsWith(kNoTime, kShort));
  ASSERT_TRUE(Find(&lookup, "node").has_value());
  hosts_->answer = base::Error(base::Errc::kIo, "the resolver fails");
  for (const bool is_silent : {false, false, true, true}) {
    hosts_->is_silent = is_silent;
    EXPECT_EQ(Find(&lookup, "node").value_or(Ips()), Ips{"192.0.2.1"});
  }
}

TEST_F(HostLookupTest, ASilentNameHoldsUpNeitherACancelledCallerNorOtherNames) {
  HostLookup lookup(OptionsWith(kNoTime, kLong));
  const auto cancelled = async::RunTask(context_, async::WithDeadline(lookup.Find("silent"), kShort));
  EXPECT_FALSE(cancelled && *cancelled);
  EXPECT_TRUE(Find(&lookup, "node").has_value());
}

TEST(AskSystemResolver, FindsLocalhost) {
  EXPECT_THAT(AskSystemResolver("localhost").value_or(Ips()), testing::Contains("127.0.0.1"));
}

}  // namespace
}  // namespace net
