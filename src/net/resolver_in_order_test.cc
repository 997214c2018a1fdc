#include "net/resolver_in_order.h"

#include <utility>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "net/resolver_testing.h"

namespace net {
namespace {

using base::Errc;
using Kind = DnsAnswer::Kind;
using namespace std::chrono_literals;

constexpr auto kDeadline = 30ms;

class ResolverInOrderTest : public testing::Test {
 protected:
  ResolverInOrderTest() {
    std::vector<ResolverInOrder::Server> servers;
    for (int i = 0; i < 2; ++i) {
      auto one = std::make_unique<ScriptedResolver>(context_.get_executor(), &tables_[i], kDeadline);
      servers_[i] = one.get();
      servers.push_back({i == 0 ? "first" : "second", std::move(one)});
    }
    resolver_ = std::make_unique<ResolverInOrder>(std::move(servers), &clock_);
  }
  base::Result<DnsAnswer> LookUp(std::string name) {
    return async::RunTask(context_, resolver_->LookUp(std::move(name), DnsType::kA));
  }
  std::size_t Asked(int server) const { return servers_[server]->asked().size(); }

  asio::io_context context_;
  base::SimClock clock_;
  DnsTable tables_[2];
  ScriptedResolver* servers_[2];
  std::unique_ptr<ResolverInOrder> resolver_;
};

TEST_F(ResolverInOrderTest, WhatTheFirstServerSaysStands) {
  tables_[0].AddIp("inner.test", "192.0.2.1");
  tables_[1].AddIp("outer.test", "192.0.2.2");
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(LookUp("inner.test")->kind, Kind::kRecords);
    EXPECT_EQ(LookUp("outer.test")->kind, Kind::kNoName);
  }
  EXPECT_EQ(Asked(1), 0u);
}

TEST_F(ResolverInOrderTest, TheNextIsAskedWhenOneFailsOrDoesNotAnswer) {
  for (const char* name : {"fails.test", "hangs.test"}) tables_[1].AddIp(name, "192.0.2.2");
  tables_[0].Fail("fails.test", DnsType::kA);
  tables_[0].Hang("hangs.test", DnsType::kA);
  EXPECT_EQ(LookUp("fails.test")->records, std::vector{EncodeIp("192.0.2.2")});
  EXPECT_EQ(LookUp("hangs.test")->records, std::vector{EncodeIp("192.0.2.2")});
  EXPECT_EQ(Asked(0), 2u);
}

TEST_F(ResolverInOrderTest, AServerThatAnswersNobodyIsPassedOverAndTriedNowAndThen) {
  tables_[1].AddIp("a.test", "192.0.2.2");
  tables_[0].Hang("a.test", DnsType::kA);
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(LookUp("a.test").has_value());
  EXPECT_EQ(Asked(0), 1u);
  clock_.Advance(ResolverInOrder::kPassedOverFor);
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(LookUp("a.test").has_value());
  EXPECT_EQ(Asked(0), 2u);
  clock_.Advance(ResolverInOrder::kPassedOverFor);
  tables_[0].Mend("a.test", DnsType::kA);
  tables_[0].AddIp("a.test", "192.0.2.1");
  for (int i = 0; i < 5; ++i) EXPECT_EQ(LookUp("a.test")->records, std::vector{EncodeIp("192.0.2.1")});
  EXPECT_EQ(Asked(0), 7u);
}

TEST_F(ResolverInOrderTest, WhileABetterServerFailsNoLesserOneCanSayThatANameDoesNotExist) {
  tables_[0].Hang("inner.test", DnsType::kA);
  for (int i = 0; i < 3; ++i) {
    const auto answer = LookUp("inner.test");
    ASSERT_FALSE(answer.has_value()) << i;
    EXPECT_EQ(answer.error().code(), Errc::kIo);
    EXPECT_EQ(answer.error().message(),
              "the DNS server second has no record of inner.test, and first, which is asked before "
              "it, fails");
  }
  // A domain without an MX is one all the same.
  tables_[1].AddName("inner.test");
  EXPECT_EQ(LookUp("inner.test")->kind, Kind::kNoRecords);
}

TEST_F(ResolverInOrderTest, WhenNobodyAnswersAllAreAskedAgain) {
  for (DnsTable& table : tables_) table.Hang("a.test", DnsType::kA);
  EXPECT_EQ(LookUp("a.test").error().code(), Errc::kTimeout);
  tables_[0].Mend("a.test", DnsType::kA);
  tables_[0].AddIp("a.test", "192.0.2.1");
  EXPECT_TRUE(LookUp("a.test").has_value());
}

}  // namespace
}  // namespace net
