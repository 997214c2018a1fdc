#include "filter/sender/dmarc/dmarc.h"

#include <gtest/gtest.h>

#include "async/testing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {
namespace {

using State = Dmarc::State;
using Policy = Dmarc::Policy;

Spf SpfOf(Spf::State state, const std::string& domain) {
  return {.state = state, .domain = domain};
}

DkimResult DkimOf(DkimResult::State state, const std::string& domain) {
  return {.state = state, .domain = domain, .selector = "s"};
}

class DmarcTest : public testing::Test {
 protected:
  void Publish(const std::string& domain, const std::string& tags) {
    dns_.Add("_dmarc." + domain, net::DnsType::kTxt, net::EncodeTxt("v=DMARC1; " + tags));
  }
  Dmarc Check(const std::string& from, const Spf& spf = {}, const std::vector<DkimResult>& dkim = {}) {
    return async::RunTask(
        context_, CheckDmarc(&resolver_, {.authors = FindAuthors("From: " + from + "\r\n"), .spf = spf, .dkim = dkim}));
  }

  asio::io_context context_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::milliseconds(50)};
};

TEST_F(DmarcTest, PassesWhenSomebodyOfTheOrganisationVouches) {
  Publish("example.com", "p=reject");
  Publish("strict.com", "p=reject; aspf=s; adkim=s");
  struct {
    std::string from, spf, dkim;  // The domains that pass.
    State state;
  } const cases[] = {
      {"a@example.com", "example.com", "", State::kPass},
      {"a@example.com", "", "EXAMPLE.com.", State::kPass},
      {"a@example.com", "bounce.example.com", "", State::kPass},
      {"a@news.example.com", "", "example.com", State::kPass},
      {"a@news.example.com", "bounce.example.com", "", State::kPass},
      {"a@example.com", "example.net", "list.test", State::kFail},
      {"a@example.com", "notexample.com", "com", State::kFail},
      {"a@example.com", "", "", State::kFail},
      {"a@strict.com", "strict.com", "", State::kPass},
      {"a@strict.com", "", "strict.com", State::kPass},
      {"a@strict.com", "bounce.strict.com", "mail.strict.com", State::kFail},
  };
  for (const auto& test : cases) {
    const Dmarc dmarc =
        Check(test.from, SpfOf(test.spf.empty() ? Spf::State::kFail : Spf::State::kPass, test.spf),
              {DkimOf(DkimResult::State::kFail, "example.com"),
               DkimOf(test.dkim.empty() ? DkimResult::State::kPermError : DkimResult::State::kPass, test.dkim)});
    EXPECT_EQ(dmarc.state, test.state) << test.from << " " << test.spf << " " << test.dkim << ": " << dmarc.detail;
    EXPECT_EQ(dmarc.policy, Policy::kReject);
    EXPECT_EQ(dmarc.is_spf_aligned, test.state == State::kPass && !test.spf.empty());
    EXPECT_EQ(dmarc.is_dkim_aligned, test.state == State::kPass && !test.dkim.empty());
  }
}

TEST_F(DmarcTest, SaysWhyInASentence) {
  Publish("example.com", "p=reject");
  Publish("mild.com", "p=quarantine");
  Publish("watching.com", "p=none");
  const Spf spf = SpfOf(Spf::State::kPass, "example.com");
  const std::vector<DkimResult> dkim{DkimOf(DkimResult::State::kPass, "example.com")};
  EXPECT_EQ(Check("a@example.com", spf).detail, "SPF authenticates example.com");
  EXPECT_EQ(Check("a@example.com", {}, dkim).detail, "DKIM authenticates example.com");
  EXPECT_EQ(Check("a@example.com", spf, dkim).detail, "SPF and DKIM authenticate example.com");
  EXPECT_EQ(Check("a@x.example.com").detail,
            "neither SPF nor DKIM authenticates x.example.com, and example.com asks to reject such mail");
  EXPECT_EQ(Check("a@mild.com").detail,
            "neither SPF nor DKIM authenticates mild.com, and mild.com asks to treat such mail as suspect");
  EXPECT_EQ(Check("a@watching.com").detail,
            "neither SPF nor DKIM authenticates watching.com, and watching.com asks for no action");
  EXPECT_EQ(Check("a@silent.com").detail, "silent.com has no DMARC record");
  EXPECT_EQ(Check("root").detail, "the mail shows no domain as its author's");
}

TEST_F(DmarcTest, AsksMoreOfDomainsThatDoNotExist) {
  Publish("example.com", "p=none; sp=quarantine; np=reject");
  dns_.AddIp("real.example.com", "192.0.2.1");
  dns_.AddName("empty.example.com");
  dns_.Fail("unsure.example.com", net::DnsType::kA);
  EXPECT_EQ(Check("a@example.com").policy, Policy::kNone);
  EXPECT_EQ(Check("a@real.example.com").policy, Policy::kQuarantine);
  EXPECT_EQ(Check("a@empty.example.com").policy, Policy::kQuarantine);
  EXPECT_EQ(Check("a@unsure.example.com").policy, Policy::kQuarantine);
  const Dmarc missing = Check("a@missing.example.com");
  EXPECT_EQ(missing.policy, Policy::kReject);
  EXPECT_EQ(missing.policy_domain, "example.com");
}

TEST_F(DmarcTest, TakesNoPartWithoutAUsableRecord) {
  Publish("broken.com", "p=rejct");
  EXPECT_EQ(Check("a@broken.com", SpfOf(Spf::State::kPass, "broken.com")).state, State::kNone);
  EXPECT_EQ(Check("a@silent.com", SpfOf(Spf::State::kPass, "silent.com")).state, State::kNone);
}

TEST_F(DmarcTest, IsUncertainOnlyWhenTheOrganisationsOwnDnsFails) {
  Publish("example.com", "p=reject");
  const auto state = [&](const Spf& spf, const std::vector<DkimResult>& dkim) {
    return Check("a@example.com", spf, dkim).state;
  };
  EXPECT_EQ(state(SpfOf(Spf::State::kTempError, "example.com"), {}), State::kTempError);
  EXPECT_EQ(state({}, {DkimOf(DkimResult::State::kTempError, "mail.example.com")}), State::kTempError);
  EXPECT_EQ(state(SpfOf(Spf::State::kTempError, "example.com"), {DkimOf(DkimResult::State::kPass, "example.com")}),
            State::kPass);
  // A stranger's servers that fail or hang hide nothing.
  dns_.Fail("_dmarc.stranger.test", net::DnsType::kTxt);
  dns_.Hang("_dmarc.test", net::DnsType::kTxt);
  EXPECT_EQ(
      state(SpfOf(Spf::State::kTempError, "stranger.test"), {DkimOf(DkimResult::State::kPass, "x.stranger.test")}),
      State::kFail);
  dns_.Fail("_dmarc.failing.com", net::DnsType::kTxt);
  EXPECT_EQ(Check("a@failing.com").state, State::kTempError);
}

TEST_F(DmarcTest, ChecksEachDomainThatTheMailShows) {
  Publish("strict.com", "p=reject");
  Publish("mild.com", "p=quarantine");
  dns_.Hang("_dmarc.hangs.com", net::DnsType::kTxt);
  const Spf spf = SpfOf(Spf::State::kPass, "mild.com");
  struct {
    std::string from;
    State state;
    std::string domain;
  } const cases[] = {
      {"a@mild.com, b@mild.com", State::kPass, "mild.com"},
      {"a@mild.com, b@strict.com", State::kFail, "strict.com"},
      {"a@strict.com, b@mild.com", State::kFail, "strict.com"},
      {"a@mild.com\r\nFrom: b@strict.com", State::kFail, "strict.com"},
      {"a@mild.com, b@silent.com", State::kNone, "silent.com"},
      {"a@hangs.com, b@strict.com", State::kFail, "strict.com"},
      {"a@hangs.com, b@mild.com", State::kTempError, "hangs.com"},
      {"a@1.com, a@2.com, a@3.com, a@4.com, a@5.com", State::kPermError, ""},
  };
  for (const auto& test : cases) {
    const Dmarc dmarc = Check(test.from, spf);
    EXPECT_EQ(dmarc.state, test.state) << test.from << ": " << dmarc.detail;
    EXPECT_EQ(dmarc.domain, test.domain) << test.from;
  }
  // The strictest wish of those that fail.
  EXPECT_EQ(Check("a@mild.com, b@strict.com").policy, Policy::kReject);
}

TEST_F(DmarcTest, AsksOnceWhenTheAuthorItselfVouches) {
  Publish("example.com", "p=reject");
  Check("a@example.com", SpfOf(Spf::State::kPass, "example.com"));
  EXPECT_EQ(resolver_.asked(), std::vector<std::string>{"TXT _dmarc.example.com"});
}

TEST_F(DmarcTest, AsksForFewOfManySignatures) {
  Publish("example.com", "p=reject");
  std::vector<DkimResult> dkim;
  for (int i = 0; i < 1000; ++i) {
    dkim.push_back(DkimOf(DkimResult::State::kPass, "a.b.c.d.e.s" + std::to_string(i) + ".example.com"));
  }
  EXPECT_EQ(Check("a@example.com", {}, dkim).state, State::kPass);
  EXPECT_LE(resolver_.asked().size(), 80u);
}

}  // namespace
}  // namespace filter::sender
