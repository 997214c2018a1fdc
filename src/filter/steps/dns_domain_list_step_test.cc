#include "filter/steps/dns_domain_list_step.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/dnsbl/list_set.h"
#include "filter/filter.h"
#include "filter/testing.h"

namespace filter {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

class DnsDomainListStepTest : public ::testing::Test {
 protected:
  DnsDomainListStepTest() {
    for (const std::string domain : {"test", "bad.org", "worse.co.uk", "xn--bcher-kva.de"})
      dns_.AddIp(domain + ".dbl.test", "127.0.1.2");
  }

  // The details of the reasons.
  std::vector<std::string> Judge(const std::string& entry, std::string_view sender, std::string_view author,
                                 std::string_view html) {
    return JudgeBy(dnsbl::MakeLists(std::vector{entry}, dnsbl::ListKind::kDomains, {}).value(), sender, author, html);
  }
  std::vector<std::string> JudgeBy(const dnsbl::Lists& lists, std::string_view sender, std::string_view author,
                                   std::string_view html) {
    Filter filter({.executor = context_.get_executor(), .clock = &clock_, .resolver = &resolver_},
                  {.dns_wait = dns_wait_, .steps = {std::make_shared<DnsDomainListStep>(lists)}});
    const auto inspection = filter.Inspect({.client_ip = "192.0.2.7", .sender = sender});
    inspection->Add(fmt::format("From: {}\r\nContent-Type: text/html; charset=utf-8\r\n\r\n{}\r\n", author, html));
    const Judgement judgement = async::RunTask(context_, inspection->End());
    async::RunTask(context_, filter.Stop());
    std::vector<std::string> details;
    for (const mail::Reason& reason : judgement.verdict.reasons) details.push_back(reason.detail);
    return details;
  }
  static std::string Link(std::string_view host) { return fmt::format("<a href=\"https://{}/x\">here</a>\r\n", host); }

  std::chrono::milliseconds dns_wait_ = std::chrono::seconds(60);
  asio::io_context context_{1};
  base::SystemClock clock_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::seconds(60)};
};

TEST_F(DnsDomainListStepTest, FindsTheRegistrableDomainsOfSendersAndLinks) {
  EXPECT_THAT(Judge("dbl.test 5", "a@mail.BAD.org", "a@good.org", ""),
              ElementsAre("sender domain bad.org is in dbl.test as 127.0.1.2"));
  EXPECT_THAT(Judge("dbl.test 5", "", "a@x.worse.co.uk", ""),
              ElementsAre("sender domain worse.co.uk is in dbl.test as 127.0.1.2"));
  for (const char* const host : {"www.bad.org", "good.org@bad.org:8443", "BAD.org.", "www.bücher.de"}) {
    EXPECT_THAT(Judge("dbl.test 5", "", "a@good.org", Link(host)), ElementsAre(::testing::StartsWith("link domain ")))
        << host;
  }
  EXPECT_THAT(Judge("dbl.test 5", "a@good.org", "a@good.org", Link("bad.org.good.org")), IsEmpty());
}

TEST_F(DnsDomainListStepTest, FindsTheTargetThatARedirectShows) {
  EXPECT_THAT(Judge("dbl.test 5", "", "a@good.org", Link("good.org") + Link("good.org/url?q=https%3A%2F%2Fbad.org")),
              ElementsAre("link domain bad.org is in dbl.test as 127.0.1.2"));
}

TEST_F(DnsDomainListStepTest, AsksForEachDomainOnceAndCountsOnce) {
  const std::string links =
      Link("a.bad.org") + Link("b.bad.org") + Link("worse.co.uk") + Link("192.0.2.1") + Link("[2001:db8::1]");
  EXPECT_THAT(Judge("dbl.test 5", "a@[192.0.2.1]", "a@bad.org", links), SizeIs(1));
  std::vector<std::string> asked = resolver_.asked();
  std::erase(asked, "A invalid.dbl.test");
  EXPECT_THAT(asked, UnorderedElementsAre("A test.dbl.test", "A bad.org.dbl.test", "A worse.co.uk.dbl.test"));
}

TEST_F(DnsDomainListStepTest, KeepsToLinksOrToSendersIfTheEntrySaysSo) {
  EXPECT_THAT(Judge("dbl.test 5 links", "a@bad.org", "a@bad.org", Link("good.org")), IsEmpty());
  EXPECT_THAT(Judge("dbl.test 5 senders", "a@good.org", "a@good.org", Link("bad.org")), IsEmpty());
  EXPECT_THAT(resolver_.asked(), ::testing::Not(Contains("A bad.org.dbl.test")));
}

TEST_F(DnsDomainListStepTest, CountsOfferedListsOfOneCauseOnceAndTellsEachOnlyWhatItChecks) {
  for (const std::string subject : {"test.", "bad.org."}) {
    dns_.AddIp(subject + "multi.surbl.org", "127.0.0.64");
    dns_.AddIp(subject + "multi.uribl.com", "127.0.0.2");
    dns_.AddIp(subject + "dbl.spamhaus.org", "127.0.1.2");
    dns_.AddIp(subject + "fresh15.spameatingmonkey.net", "127.0.0.2");
  }
  const dnsbl::AcceptedOffers accepted{.names = {"spamhaus", "surbl", "uribl", "sem-fresh"}};
  dnsbl::Lists lists = ListsOfKind(AddAcceptedLists({}, accepted), dnsbl::ListKind::kDomains);
  for (int order = 0; order < 2; ++order) {
    EXPECT_THAT(JudgeBy(lists, "", "a@good.org", Link("bad.org")),
                UnorderedElementsAre("link domain bad.org is in dbl.spamhaus.org as 127.0.1.2",
                                     "link domain bad.org is in fresh15.spameatingmonkey.net as 127.0.0.2"));
    std::ranges::reverse(lists);
  }
  EXPECT_THAT(resolver_.asked(), Contains("A good.org.dbl.spamhaus.org"));
  EXPECT_THAT(resolver_.asked(), ::testing::Not(Contains("A good.org.multi.surbl.org")));
}

TEST_F(DnsDomainListStepTest, BoundsItsLookupsAndTakesLinksBeforeImages) {
  std::string html;
  for (int i = 0; i < 50; ++i) html += fmt::format("<img src=\"https://padding{}.org/a.png\">\r\n", i);
  for (int i = 0; i < 50; ++i) html += fmt::format("<a href=\"https://empty{}.org/\"></a>\r\n", i);
  EXPECT_THAT(Judge("dbl.test 5 links", "", "a@good.org", html + Link("bad.org")), SizeIs(1));
  EXPECT_THAT(resolver_.asked(), SizeIs(3 + DnsDomainListStep::kLinkDomainsMax));
}

TEST_F(DnsDomainListStepTest, CountsAHitThoughAnotherLookupTimesOut) {
  dns_wait_ = std::chrono::milliseconds(300);
  dns_.Hang("a-slow.org.dbl.test", net::DnsType::kA);
  EXPECT_THAT(Judge("dbl.test 5", "", "a@good.org", Link("a-slow.org") + Link("bad.org")), SizeIs(1));
}

}  // namespace
}  // namespace filter
