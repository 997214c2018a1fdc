#include "filter/sender/spf/spf.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/sender/spf/spf_evaluation.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {
namespace {

using net::DnsType;

class SpfTest : public testing::Test {
 protected:
  void Publish(const std::string& domain, const std::string& record) {
    dns_.Add(domain, DnsType::kTxt, net::EncodeTxt(record));
  }
  Spf Check(SpfQuestion question) { return async::RunTask(context_, CheckSpf(&resolver_, std::move(question))); }
  // Of a mail from 192.0.2.1.
  Spf CheckSender(const std::string& sender) {
    return Check({.client_ip = "192.0.2.1", .helo = "mail.client.test", .sender = sender});
  }

  asio::io_context context_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::milliseconds(50)};
};

TEST_F(SpfTest, SaysWhyInASentence) {
  Publish("good.test", "v=spf1 ip4:192.0.2.0/24 -all");
  Publish("bad.test", "v=spf1 -all");
  Publish("soft.test", "v=spf1 ~all");
  Publish("open.test", "v=spf1 a");
  Publish("wrong.test", "v=spf1 moo");
  Publish("user.test", "v=spf1 include:wrong.test");
  const std::pair<std::string, std::string> cases[] = {
      {"ann@good.test", "good.test lets 192.0.2.1 send its mail (ip4:192.0.2.0/24)"},
      {"ann@BAD.test", "bad.test does not let 192.0.2.1 send its mail (-all)"},
      {"ann@soft.test", "soft.test probably does not let 192.0.2.1 send its mail (~all)"},
      {"ann@open.test", "open.test leaves open whether 192.0.2.1 sends its mail (nothing matches)"},
      {"ann@none.test", "none.test does not say which hosts send its mail"},
      {"ann@wrong.test", "the SPF record of wrong.test is wrong: \"moo\" is no mechanism"},
      {"ann@user.test", "the SPF record of user.test is wrong: the record of wrong.test: \"moo\" is no mechanism"},
      {"ann@test", "\"test\" is no domain that could be asked"},
  };
  for (const auto& [sender, detail] : cases) EXPECT_EQ(CheckSender(sender).detail, detail);
}

TEST_F(SpfTest, ChecksTheHeloNameOfAMailWithoutSender) {
  Publish("mail.client.test", "v=spf1 ip4:192.0.2.1 -all exp=why.test");
  Publish("why.test", "no");
  const Spf spf = CheckSender("");
  EXPECT_EQ(spf.state, Spf::State::kPass);
  EXPECT_TRUE(spf.is_of_helo);
  EXPECT_EQ(spf.domain, "mail.client.test");
  EXPECT_FALSE(CheckSender("ann@mail.client.test").is_of_helo);
}

TEST_F(SpfTest, HasNoResultForAClientWithoutAddress) {
  Publish("good.test", "v=spf1 +all");
  const Spf spf = Check({.client_ip = "", .helo = "x", .sender = "ann@good.test"});
  EXPECT_EQ(spf.state, Spf::State::kNone);
  EXPECT_EQ(spf.detail, "the client has no IP address");
}

TEST_F(SpfTest, IsUncertainWhenTheDnsIsSilent) {
  Publish("slow.test", "v=spf1 a:hangs.test -all");
  dns_.Hang("hangs.test", DnsType::kA);
  EXPECT_EQ(CheckSender("ann@slow.test").state, Spf::State::kTempError);
}

TEST_F(SpfTest, AsksNoMoreAfterItsDeadline) {
  Publish("slow.test", "v=spf1 a:host.test -all");
  const Spf spf = Check(
      {.client_ip = "192.0.2.1", .helo = "x", .sender = "ann@slow.test", .deadline = std::chrono::milliseconds(0)});
  EXPECT_EQ(spf.state, Spf::State::kTempError);
  EXPECT_EQ(spf.detail,
            "the SPF record of slow.test could not be looked up: there was no time left to ask for slow.test");
  EXPECT_TRUE(resolver_.asked().empty());
}

TEST_F(SpfTest, KeepsItsResultWhenTheExplanationIsLate) {
  Publish("bad.test", "v=spf1 -all exp=hangs.test");
  dns_.Hang("hangs.test", DnsType::kTxt);
  const Spf spf = CheckSender("ann@bad.test");
  EXPECT_EQ(spf.state, Spf::State::kFail);
  EXPECT_EQ(spf.explanation, "");
}

TEST_F(SpfTest, LetsNoLineBreakIntoAnExplanation) {
  Publish("bad.test", "v=spf1 -all exp=why.test");
  Publish("why.test", "%{h} is not ours");
  const auto explain = [&](const std::string& helo) {
    return Check({.client_ip = "192.0.2.1", .helo = helo, .sender = "ann@bad.test"}).explanation;
  };
  EXPECT_EQ(explain("mail.client.test"), "mail.client.test is not ours");
  EXPECT_EQ(explain("x\r\n250 ok"), "");
  EXPECT_EQ(explain("\xc3\xa4"), "");
  EXPECT_EQ(explain(std::string(2000, 'x')).size(), 400u);
}

TEST_F(SpfTest, DoesNotCountMxHostsWithoutAnAddressOfTheClientsKind) {
  Publish("v4only.test", "v=spf1 mx ip6:2001:db8::1 -all");
  for (const std::string host : {"a.test", "b.test", "c.test", "d.test"}) {
    dns_.AddMx("v4only.test", 10, host);
    dns_.AddIp(host, "192.0.2.9");
  }
  EXPECT_EQ(Check({.client_ip = "2001:db8::1", .helo = "x", .sender = "ann@v4only.test"}).state, Spf::State::kPass);
}

// Records that lead to each other in every way end in a result, and cost no more questions than the limits allow.
TEST_F(SpfTest, EndsWithFewQuestionsWhateverTheRecordsSay) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  constexpr std::string_view kTerms[] = {"a",
                                         "mx",
                                         "ptr",
                                         "include:{}",
                                         "exists:{}",
                                         "a:{}",
                                         "mx:{}",
                                         "redirect={}",
                                         "exp={}",
                                         "ptr:{}",
                                         "-all",
                                         "?all",
                                         "a:%{{p}}.{}",
                                         "include:%{{l1r-}}.test",
                                         "ip4:192.0.2.1",
                                         "ip6:::1",
                                         "moo"};
  const auto name = [&] { return fmt::format("n{}.test", random.Below(8)); };
  for (int round = 0; round < 300; ++round) {
    dns_ = {};
    for (int i = 0; i < 8; ++i) {
      const std::string domain = fmt::format("n{}.test", i);
      std::string record = "v=spf1";
      for (std::uint64_t terms = random.Below(8); terms > 0; --terms) {
        record += " " + fmt::format(fmt::runtime(kTerms[random.Below(std::size(kTerms))]), name());
      }
      Publish(domain, record);
      for (std::uint64_t hosts = random.Below(12); hosts > 0; --hosts) dns_.AddMx(domain, 1, name());
      if (random.OneIn(2)) dns_.AddIp(domain, random.OneIn(4) ? "192.0.2.1" : "192.0.2.2");
      dns_.Add("1.2.0.192.in-addr.arpa", DnsType::kPtr, net::EncodePtr(name()));
      if (random.OneIn(10)) dns_.Fail(domain, DnsType::kA);
    }
    const std::size_t before = resolver_.asked().size();
    const Spf spf = CheckSender("n1-n2@n0.test");
    const std::size_t asked = resolver_.asked().size() - before;
    // Each term asks once and for its hosts, each record is one question more; the client's names are asked for once.
    constexpr std::size_t kQuestionsMax =
        (SpfEvaluation::kTermsMax + 1) * (SpfEvaluation::kHostsMax + 2) + SpfEvaluation::kHostsMax + 1;
    ASSERT_LE(asked, kQuestionsMax) << "round " << round;
    ASSERT_FALSE(spf.detail.empty());
    ASSERT_TRUE(spf.explanation.empty() || spf.state == Spf::State::kFail);
  }
}

}  // namespace
}  // namespace filter::sender
