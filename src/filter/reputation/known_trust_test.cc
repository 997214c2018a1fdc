// Which senders KnownSenders trusts, and who can end that.
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "filter/reputation/known_senders.h"
#include "filter/reputation/testing.h"
#include "filter/testing.h"

namespace filter {
namespace {

class SenderTrust : public ::testing::Test {
 protected:
  // From ann@remote.test, proven by SPF.
  static Mail Newsletter(std::vector<std::string> accounts = {"carol@example.test"}) {
    Mail mail = OrderlyMail();
    mail.accounts = std::move(accounts);
    mail.known.spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = "remote.test"};
    return mail;
  }
  static std::string Stored(const std::string& results = "spf=pass smtp.mailfrom=ann@remote.test") {
    return "Authentication-Results: mx.example.test; " + results +
           "\r\nReceived: from mx.remote.test (mx.remote.test [192.0.2.7]) by mx.example.test; now\r\n" +
           OrderlyMail().text;
  }
  SenderFindings FindingsFor(const Mail& mail) const { return SenderFindingsOf(senders_, mail); }
  bool IsTrusted(const Mail& mail = Newsletter()) const { return FindingsFor(mail).is_sender_trusted; }
  void EarnGoodRecord(int labels = 2) {
    for (int i = 0; i < labels; ++i) senders_.LearnLabel(Stored(), false);
  }
  void Report(std::string_view account, const std::string& message = Stored()) {
    senders_.CountReporter(message, account);
    senders_.LearnLabel(message, true);
  }

  base::SimClock clock_;
  KnownSenders senders_{&clock_};
};

TEST_F(SenderTrust, NeedsAProvenDomainWithAGoodRecord) {
  EXPECT_FALSE(IsTrusted());
  EarnGoodRecord();
  EXPECT_TRUE(IsTrusted());
  Mail forged = Newsletter();
  forged.known.spf.reset();
  EXPECT_FALSE(IsTrusted(forged)) << "the record of its client is not enough";
  clock_.Advance(std::chrono::days(60));
  EXPECT_FALSE(IsTrusted());
}

TEST_F(SenderTrust, IsNotEarnedByALittleGoodMailAmongSpam) {
  for (int i = 0; i < 5; ++i) Report("alice@example.test");
  EarnGoodRecord();
  EXPECT_FALSE(IsTrusted());
}

TEST_F(SenderTrust, IsGivenToACorrespondentOfTheReader) {
  senders_.LearnSent({.account = "alice@example.test", .recipients = {"ann@remote.test"}}, 0, true);
  for (int i = 0; i < 20; ++i) Report("bob@example.test");
  const SenderFindings findings = FindingsFor(Newsletter({"alice@example.test"}));
  EXPECT_TRUE(findings.is_sender_trusted);
  EXPECT_EQ(Names(findings), "correspondent");
  EXPECT_EQ(Names(FindingsFor(Newsletter({"alice@example.test", "carol@example.test"}))), "bad_reputation");
}

TEST_F(SenderTrust, IsGivenToAnAllowlistedSenderWhoIsProven) {
  senders_.SetFiles(std::make_shared<SenderFiles>(SenderFiles{.good = {"remote.test"}}));
  EXPECT_TRUE(IsTrusted());
  EXPECT_TRUE(IsTrusted(Newsletter({})));
  EXPECT_FALSE(IsTrusted(OrderlyMail()));
}

TEST_F(SenderTrust, OutlastsAnyNumberOfReportsByTwoUsers) {
  EarnGoodRecord();
  for (int i = 0; i < 200; ++i) {
    Report(i % 2 == 0 ? "alice@example.test" : "bob@example.test");
    clock_.Advance(std::chrono::hours(1));
  }
  EXPECT_TRUE(IsTrusted());
  EXPECT_EQ(Names(FindingsFor(Newsletter())), "good_reputation");
  EXPECT_FALSE(senders_.IsSuspect({.client_ip = "192.0.2.7", .helo = "mx.remote.test"}));
}

TEST_F(SenderTrust, OutlastsSpamOfOthersThroughTheSameServer) {
  EarnGoodRecord();
  for (int i = 0; i < 50; ++i) Report("alice@example.test", Stored("spf=pass smtp.mailfrom=x@other.test"));
  EXPECT_EQ(Names(FindingsFor(Newsletter())), "good_reputation");
}

TEST_F(SenderTrust, EndsWithAThirdReporterWhicheverProofTheDomainHas) {
  for (const char* results : {"spf=pass smtp.mailfrom=ann@remote.test", "dmarc=pass header.from=remote.test",
                              "spf=pass smtp.mailfrom=b@provider.test; dkim=pass header.d=Remote.test"}) {
    clock_.Advance(std::chrono::days(365));
    EarnGoodRecord();
    Report("alice@example.test", Stored(results));
    Report("bob@example.test", Stored(results));
    EXPECT_TRUE(IsTrusted()) << results;
    Report("dave@example.test", Stored(results));
    EXPECT_FALSE(IsTrusted()) << results;
  }
}

TEST_F(SenderTrust, OfALargeSenderTakesMoreReportersOrAnOperator) {
  EarnGoodRecord(12);
  for (int user = 0; user < 5; ++user) Report(std::to_string(user) + "@example.test");
  EXPECT_TRUE(IsTrusted());
  Report("");
  EXPECT_FALSE(IsTrusted());
}

TEST_F(SenderTrust, EndsAtAllNodes) {
  KnownSenders other(&clock_);
  senders_.SetEcho([&other](const std::string& fact) { ASSERT_TRUE(other.Repeat(fact).has_value()); });
  EarnGoodRecord();
  EXPECT_TRUE(other.Trusts(SendersOf(Newsletter()), {}));
  Report("");
  EXPECT_FALSE(other.Trusts(SendersOf(Newsletter()), {}));
}

}  // namespace
}  // namespace filter
