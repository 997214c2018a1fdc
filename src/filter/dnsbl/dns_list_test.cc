#include "filter/dnsbl/dns_list.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "filter/dnsbl/list_monitor.h"
#include "net/resolver_testing.h"
#include "service/runner.h"

namespace filter::dnsbl {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class DnsListTest : public ::testing::Test {
 protected:
  void Configure(const std::vector<std::string>& entries, ListKind kind = ListKind::kAddresses) {
    list_ = MakeLists(entries, kind, {{"ours", "k7"}}).value().at(0);
  }
  ListState RunTest() {
    async::RunTask(context_, list_->Test(&resolver_));
    return list_->state();
  }
  std::vector<double> PointsFor(const std::string& subject) {
    std::vector<double> points;
    if (!async::RunTask(context_, list_->IsUsable(&resolver_))) return points;
    for (const auto& hit : async::RunTask(context_, list_->LookUp(&resolver_, subject)))
      points.push_back(hit.entry->points);
    return points;
  }
  // Lets background tasks run.
  void RunUntil(ListState state) {
    context_.restart();
    while (list_->state() != state) ASSERT_GT(context_.run_one_for(std::chrono::seconds(30)), 0U);
  }

  asio::io_context context_{1};
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_};
  std::shared_ptr<DnsList> list_;
};

TEST_F(DnsListTest, GivesThePointsOfEachEntryWhoseCodesMatchWithOneQuery) {
  Configure({"{ours}.rep.test=127.0.0.[10..12] 4", "{ours}.rep.test=127.0.0.18 -2", "{ours}.rep.test 1"});
  dns_.AddIp("2.0.0.127.k7.rep.test", "127.0.0.2");
  dns_.AddIp("bad.k7.rep.test", "127.0.0.10");
  dns_.AddIp("bad.k7.rep.test", "127.0.0.11");
  dns_.AddIp("good.k7.rep.test", "127.0.0.18");
  dns_.AddIp("parked.k7.rep.test", "192.0.2.1");
  EXPECT_THAT(PointsFor("bad"), ElementsAre(4, 1));
  EXPECT_THAT(PointsFor("good"), ElementsAre(-2, 1));
  EXPECT_THAT(PointsFor("parked"), IsEmpty());
  EXPECT_THAT(resolver_.asked(), ElementsAre("A 1.0.0.127.k7.rep.test", "A 2.0.0.127.k7.rep.test", "A bad.k7.rep.test",
                                             "A 1.0.0.127.k7.rep.test", "A good.k7.rep.test", "A 1.0.0.127.k7.rep.test",
                                             "A parked.k7.rep.test"));
}

TEST_F(DnsListTest, GivesPointsOnlyIfItsTestEntriesAreRight) {
  constexpr ListKind kAddresses = ListKind::kAddresses;
  constexpr ListKind kDomains = ListKind::kDomains;
  const struct {
    ListKind kind;
    std::vector<std::pair<std::string, std::string>> records;
    ListState state;
  } rows[] = {
      {kAddresses, {{"2.0.0.127", "127.0.0.2"}}, ListState::kWorking},
      {kAddresses, {{"2.0.0.127", "127.0.0.1"}}, ListState::kWorking},
      {kAddresses,
       {{"2.0.0.0.0.0.f.7.f.f.f.f.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0", "127.0.0.2"}},
       ListState::kWorking},
      {kAddresses, {{"2.0.0.127", "127.0.0.2"}, {"1.0.0.127", "192.0.2.1"}}, ListState::kWorking},
      {kAddresses, {}, ListState::kNoTestEntry},
      {kAddresses, {{"2.0.0.127", "192.0.2.1"}, {"1.0.0.127", "192.0.2.1"}}, ListState::kNoTestEntry},
      {kAddresses, {{"2.0.0.127", "127.0.0.2"}, {"1.0.0.127", "127.0.0.2"}}, ListState::kListsEverything},
      {kAddresses, {{"2.0.0.127", "127.255.255.254"}}, ListState::kRefused},
      {kAddresses, {{"1.0.0.127", "127.0.0.255"}}, ListState::kRefused},
      {kDomains, {{"test", "127.0.1.2"}}, ListState::kWorking},
      {kDomains, {{"test.lists.test", "127.0.0.14"}}, ListState::kWorking},
      {kDomains, {{"2.0.0.127", "127.0.0.2"}}, ListState::kNoTestEntry},
      {kDomains, {{"test", "127.0.1.2"}, {"invalid", "127.0.1.2"}}, ListState::kListsEverything},
      {kDomains, {{"test", "127.0.0.1"}}, ListState::kRefused},
  };
  for (const auto& [kind, records, state] : rows) {
    dns_ = {};
    for (const auto& [subject, code] : records) dns_.AddIp(subject + ".bl.lists.test", code);
    dns_.AddIp("listed.bl.lists.test", "127.0.0.2");
    Configure({"bl.lists.test=127.0.0.2 3"}, kind);
    SCOPED_TRACE(::testing::PrintToString(records));
    EXPECT_EQ(PointsFor("listed").size(), state == ListState::kWorking ? 1U : 0U);
    EXPECT_EQ(list_->state(), state);
    EXPECT_EQ(list_->Warning().has_value(), state != ListState::kWorking);
  }
}

TEST_F(DnsListTest, InThePlainFormCountsWithoutItsTestEntryButWithAWarning) {
  Configure({"bl.test 3"});
  dns_.AddIp("listed.bl.test", "127.0.0.2");
  EXPECT_THAT(PointsFor("listed"), ElementsAre(3));
  EXPECT_THAT(list_->Warning().value(), StartsWith("bl.test lacks its test entry"));
}

TEST_F(DnsListTest, ThatRefusesALookupIsNotQueriedUntilItPassesATest) {
  Configure({"bl.test 3"});
  dns_.AddIp("2.0.0.127.bl.test", "127.0.0.2");
  dns_.AddIp("over-quota.bl.test", "127.255.255.255");
  EXPECT_THAT(PointsFor("over-quota"), IsEmpty());
  EXPECT_THAT(list_->Warning().value(), StartsWith("bl.test gives no points: it refuses"));
  const std::size_t queries = resolver_.asked().size();
  EXPECT_THAT(PointsFor("2.0.0.127"), IsEmpty());
  EXPECT_EQ(resolver_.asked().size(), queries);
  EXPECT_EQ(RunTest(), ListState::kWorking);
  EXPECT_THAT(PointsFor("2.0.0.127"), ElementsAre(3));
}

TEST_F(DnsListTest, ThatBeginsToListEverythingBetweenTwoTestsGivesNoPoints) {
  Configure({"bl.test 3"});
  dns_.AddIp("2.0.0.127.bl.test", "127.0.0.2");
  EXPECT_EQ(RunTest(), ListState::kWorking);
  dns_.AddIp("1.0.0.127.bl.test", "127.0.0.2");
  dns_.AddIp("innocent.bl.test", "127.0.0.2");
  EXPECT_THAT(PointsFor("innocent"), IsEmpty());
  EXPECT_EQ(list_->state(), ListState::kListsEverything);
}

TEST_F(DnsListTest, ThatWorksSurvivesOneTestWithoutAnAnswer) {
  Configure({"bl.test 3"});
  dns_.AddIp("2.0.0.127.bl.test", "127.0.0.2");
  EXPECT_EQ(RunTest(), ListState::kWorking);
  dns_.Fail("2.0.0.127.bl.test", net::DnsType::kA);
  EXPECT_EQ(RunTest(), ListState::kWorking);
  EXPECT_EQ(RunTest(), ListState::kNoAnswer);
}

TEST_F(DnsListTest, IsTestedAgainAndAgainWithoutAnyMail) {
  using std::chrono::milliseconds;
  ListMonitor monitor([this] { return &resolver_; }, {.usual = milliseconds(5), .after_no_answer = milliseconds(1)});
  base::MetricsRegistry registry;
  monitor.AddMetrics(&registry);
  const base::SystemClock clock;
  service::Runner runner({.executor = context_.get_executor(), .clock = &clock});
  runner.Add(service::Phase::kDelivery, &monitor);
  runner.Start();
  Configure({"bl.test 3"});
  dns_.AddIp("2.0.0.127.bl.test", "127.0.0.2");
  monitor.SetLists({list_}, {});
  RunUntil(ListState::kWorking);
  dns_.Fail("1.0.0.127.bl.test", net::DnsType::kA);
  RunUntil(ListState::kNoAnswer);
  EXPECT_THAT(registry.Render(), HasSubstr("posthorn_filter_dns_lists{state=\"no_answer\"} 1"));
  EXPECT_THAT(runner.Findings(),
              ElementsAre(::testing::Field(&service::Finding::code, service::FindingCode::kDnsListFailing)));
  dns_.Mend("1.0.0.127.bl.test", net::DnsType::kA);
  RunUntil(ListState::kWorking);
  async::RunTask(context_, runner.Stop());
}

}  // namespace
}  // namespace filter::dnsbl
