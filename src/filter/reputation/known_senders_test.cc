#include "filter/reputation/known_senders.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/filter.h"
#include "filter/reputation/testing.h"
#include "filter/steps/known_step.h"
#include "filter/testing.h"

namespace filter {
namespace {

using known::Opinion;
using ::testing::HasSubstr;

constexpr double kSuspectFrom = 6;
constexpr std::string_view kAlice = "alice@example.test";
constexpr std::string_view kBob = "bob@example.test";

// A mail from ann@remote.test to alice, whose domain lets the client send.
Mail MailOfAnn(std::vector<std::string> accounts = {std::string(kAlice)}) {
  Mail mail = OrderlyMail();
  mail.accounts = std::move(accounts);
  mail.known.spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = "remote.test"};
  return mail;
}

Mail ForgedMail() {
  Mail mail = MailOfAnn();
  mail.sender = "x@bad.test";
  mail.known.spf->domain = "bad.test";
  return mail;
}

class KnownSendersTest : public ::testing::Test {
 protected:
  std::string NamesFor(const Mail& mail) const { return Names(FindingsFor(mail)); }
  SenderFindings FindingsFor(const Mail& mail) const { return SenderFindingsOf(senders_, mail); }
  void Write(std::string_view account, std::string_view to, bool is_by_hand = true) {
    senders_.LearnSent({.account = account, .recipients = {to}}, 0, is_by_hand);
  }
  void List(std::string_view user, std::string sender, Opinion opinion) {
    known::SenderLists lists = senders_.lists();
    ASSERT_TRUE(lists.Put({.user = std::string(user), .sender = std::move(sender), .opinion = opinion}).has_value());
    senders_.SetLists(std::move(lists));
  }
  void LearnVerdicts(const Mail& mail, double score, int count) {
    for (int i = 0; i < count; ++i) senders_.Learn(mail, {.score = score}, kSuspectFrom);
  }

  base::SimClock clock_;
  KnownSenders senders_{&clock_};
};

TEST_F(KnownSendersTest, WhomAUserHasWrittenToIsKnownToHim) {
  EXPECT_EQ(NamesFor(MailOfAnn()), "");
  Write(kAlice, "Ann@Remote.test");
  const SenderFindings findings = FindingsFor(MailOfAnn());
  EXPECT_EQ(Names(findings), "correspondent");
  EXPECT_TRUE(findings.is_sender_known);
  EXPECT_EQ(NamesFor(MailOfAnn({std::string(kBob)})), "");
}

TEST_F(KnownSendersTest, ASavedContactIsACorrespondentOnlyIfItIsProven) {
  senders_.SetSavedContacts([](std::string_view account, std::string_view address) {
    return account == kAlice && address == "ann@remote.test";
  });
  EXPECT_EQ(NamesFor(MailOfAnn()), "correspondent");
  EXPECT_TRUE(FindingsFor(MailOfAnn()).is_sender_trusted);
  EXPECT_EQ(NamesFor(MailOfAnn({std::string(kBob)})), "");
  EXPECT_EQ(NamesFor(ForgedMail()), "");
  EXPECT_FALSE(FindingsFor(ForgedMail()).is_sender_trusted);
}

TEST_F(KnownSendersTest, ACorrespondentWhoIsNotProvenIsNobody) {
  Write(kAlice, "ann@remote.test");
  EXPECT_EQ(NamesFor(ForgedMail()), "");
  Mail late = MailOfAnn();
  late.known.spf.reset();
  EXPECT_EQ(NamesFor(late), "");
  // A signature of the domain above is as good.
  late = OrderlyMail();
  late.accounts = {std::string(kAlice)};
  late.known.signatures =
      sender::MailSignatures{.dkim = {{.state = sender::DkimResult::State::kPass, .domain = "Remote.test"}}};
  EXPECT_EQ(NamesFor(late), "correspondent");
  late.known.dmarc = sender::Dmarc{.state = sender::Dmarc::State::kFail, .domain = "remote.test"};
  EXPECT_EQ(NamesFor(late), "");
}

TEST_F(KnownSendersTest, EachRecipientKnowsOnlyItsOwnCorrespondents) {
  Write(kAlice, "ann@remote.test");
  const SenderFindings findings = FindingsFor(MailOfAnn({std::string(kAlice), std::string(kBob)}));
  ASSERT_EQ(findings.acquaintances.size(), 3);
  EXPECT_FALSE(findings.acquaintances[0].is_correspondent) << "a stranger";
  EXPECT_TRUE(findings.acquaintances[1].is_correspondent);
  EXPECT_FALSE(findings.acquaintances[2].is_correspondent);
}

TEST_F(KnownSendersTest, ABlockHoldsInsideTheSiteUnlessItIsOfTheOwnAddressOrDomain) {
  List("", "carol@example.test", Opinion::kBad);
  EXPECT_FALSE(senders_.MayHaveBlocklists());
  for (const char* const sender : {"bob@example.test", "alice@example.test", "example.test", "other.test"})
    List(kAlice, sender, Opinion::kBad);
  EXPECT_TRUE(senders_.MayHaveBlocklists());
  EXPECT_TRUE(senders_.BlocksInside(kAlice, "bob@example.test"));
  EXPECT_TRUE(senders_.BlocksInside(kAlice, "dan@other.test"));
  EXPECT_FALSE(senders_.BlocksInside(kAlice, "alice@example.test"));
  EXPECT_FALSE(senders_.BlocksInside(kAlice, "carol@example.test"));
  EXPECT_FALSE(senders_.BlocksInside(kAlice, "carol@hr.example.test"));
  EXPECT_FALSE(senders_.BlocksInside(kBob, "dan@other.test"));
}

TEST_F(KnownSendersTest, AutomaticAnswersMakeNoFriends) {
  Write(kAlice, "ann@remote.test", false);
  EXPECT_EQ(NamesFor(MailOfAnn()), "");
}

TEST_F(KnownSendersTest, AGoodSenderCountsOnlyIfItIsProven) {
  List("", "remote.test", Opinion::kGood);
  const SenderFindings findings = FindingsFor(MailOfAnn());
  EXPECT_EQ(Names(findings), "good_sender");
  EXPECT_TRUE(findings.is_sender_known);
  const SenderFindings forged = FindingsFor(ForgedMail());
  EXPECT_EQ(Names(forged), "good_sender_unproven");
  EXPECT_FALSE(forged.is_sender_known);
  EXPECT_EQ(forged.reasons.front().weight, 0);
}

// Anybody at her provider gets its signature, and sends the mail on with any envelope.
TEST_F(KnownSendersTest, NoSignatureProvesTheEnvelopeSender) {
  List("", "ann@remote.test", Opinion::kGood);
  Mail mail = MailOf("From: spammer@remote.test\r\n\r\n");
  mail.known.signatures =
      sender::MailSignatures{.dkim = {{.state = sender::DkimResult::State::kPass, .domain = "remote.test"}}};
  EXPECT_EQ(NamesFor(mail), "good_sender_unproven");
  mail.known.dmarc = sender::Dmarc{.state = sender::Dmarc::State::kPass, .domain = "remote.test"};
  EXPECT_EQ(NamesFor(mail), "good_sender_unproven");
  mail.known.spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = "remote.test"};
  EXPECT_EQ(NamesFor(mail), "good_sender");
}

TEST_F(KnownSendersTest, AGoodEnvelopeSenderCoversNoForgeryOfAGoodAuthor) {
  List(kAlice, "x@bad.test", Opinion::kGood);
  Mail mail = ForgedMail();
  EXPECT_EQ(NamesFor(mail), "good_sender");
  List(kAlice, "remote.test", Opinion::kGood);
  EXPECT_EQ(NamesFor(mail), "good_sender_unproven");
  mail.sender = "x@below.remote.test";
  mail.known.spf->domain = "below.remote.test";
  EXPECT_EQ(NamesFor(mail), "good_sender");
  mail.known.dmarc = sender::Dmarc{.state = sender::Dmarc::State::kFail, .domain = "remote.test"};
  EXPECT_EQ(NamesFor(mail), "good_sender_unproven");
}

TEST_F(KnownSendersTest, ABadSenderGoesToJunkWhateverSpeaksForIt) {
  List(kAlice, "ann@remote.test", Opinion::kBad);
  const SenderFindings findings = FindingsFor(MailOfAnn());
  ASSERT_EQ(Names(findings), "bad_sender");
  EXPECT_GE(findings.reasons.front().weight, kSuspectFrom + 4 + 2);
  EXPECT_EQ(NamesFor(MailOfAnn({std::string(kBob)})), "");
  EXPECT_EQ(NamesFor(MailOfAnn({std::string(kAlice), std::string(kBob)})), "") << "bob has not said so";
}

TEST_F(KnownSendersTest, UsersOverruleTheOperatorWhoseNearestEntryCounts) {
  const auto files = std::make_shared<SenderFiles>();
  files->bad = {"remote.test"};
  senders_.SetFiles(files);
  EXPECT_EQ(NamesFor(MailOfAnn()), "bad_sender");
  files->good = {"ann@remote.test"};
  EXPECT_EQ(NamesFor(MailOfAnn()), "good_sender");
  List(kAlice, "remote.test", Opinion::kBad);
  EXPECT_EQ(NamesFor(MailOfAnn()), "bad_sender");
  EXPECT_EQ(NamesFor(MailOfAnn({std::string(kBob)})), "good_sender");
}

TEST_F(KnownSendersTest, ClientsThatSendSpamGetABadReputationAndWait) {
  Mail spam = MailOfAnn();
  spam.client_ip = "203.0.113.9";
  const Arrival next{.client_ip = "203.0.113.9", .helo = "mx.remote.test"};
  EXPECT_FALSE(senders_.IsSuspect(next));
  LearnVerdicts(spam, 9, 20);
  EXPECT_EQ(NamesFor(spam), "bad_reputation");
  EXPECT_TRUE(senders_.IsSuspect(next));
  EXPECT_FALSE(senders_.IsSuspect({.client_ip = "198.51.100.7", .helo = "mx.other.test"}));
  clock_.Advance(std::chrono::hours(24 * 120));
  EXPECT_FALSE(senders_.IsSuspect(next));
  EXPECT_EQ(NamesFor(spam), "");
}

TEST_F(KnownSendersTest, MailThatWasMerelyNotCaughtEarnsNoReputation) {
  Mail mail = MailOfAnn();
  mail.known.dmarc = sender::Dmarc{.state = sender::Dmarc::State::kPass, .domain = "remote.test"};
  const mail::Verdict verdict{.score = -5, .reasons = {{"looks_good", -4, ""}, {"dmarc_pass", -1, ""}}};
  for (int i = 0; i < 100; ++i) senders_.Learn(mail, verdict, kSuspectFrom);
  EXPECT_EQ(NamesFor(mail), "");
  EXPECT_FALSE(senders_.IsGood({.client_ip = mail.client_ip, .helo = mail.helo}));
}

TEST_F(KnownSendersTest, MailThatSomethingVouchesForEarnsAGoodReputation) {
  const struct {
    mail::Verdict verdict;
    bool is_good;
  } rows[] = {{{.score = -1, .reasons = {{"correspondent", -4, ""}}}, true},
              {{.score = -20, .reasons = {{"good_sender", -20, ""}}}, true},
              {{.score = -2, .reasons = {{"dns_list", -2, ""}}}, true},
              {{.score = 1, .reasons = {{"dns_list", 1, ""}}}, false},
              {{.score = 4, .reasons = {{"dns_list", -1, ""}}}, false},
              {{.score = 0, .reasons = {{"good_sender_unproven", 0, ""}}}, false},
              {{.score = -2, .reasons = {{"good_reputation", -2, ""}}}, false},
              {{.score = 4, .reasons = {{"correspondent", -4, ""}}}, false}};
  const Mail mail = MailOfAnn();
  for (const auto& [verdict, is_good] : rows) {
    KnownSenders senders(&clock_);
    for (int i = 0; i < 3; ++i) senders.Learn(mail, verdict, kSuspectFrom);
    EXPECT_EQ(senders.IsGood({.client_ip = mail.client_ip}), is_good) << verdict.reasons[0].name << verdict.score;
  }
}

TEST_F(KnownSendersTest, ADomainWithAGoodRecordVouchesForItsClientsButNotForItself) {
  const mail::Verdict vouched{.score = -4, .reasons = {{"correspondent", -4, ""}}};
  for (int i = 0; i < 5; ++i) senders_.Learn(MailOfAnn(), vouched, kSuspectFrom);
  Mail mail = MailOfAnn();
  mail.client_ip = "203.0.113.9";
  mail.known.spf.reset();
  LearnVerdicts(mail, 0, 5);
  EXPECT_FALSE(senders_.IsGood({.client_ip = mail.client_ip})) << "the domain is not proven";
  mail.known.spf = MailOfAnn().known.spf;
  LearnVerdicts(mail, 0, 5);
  EXPECT_TRUE(senders_.IsGood({.client_ip = mail.client_ip}));
  for (int day = 0; day < 120; ++day) {
    clock_.Advance(std::chrono::hours(24));
    LearnVerdicts(mail, 0, 5);
  }
  EXPECT_EQ(NamesFor(mail), "");
}

TEST_F(KnownSendersTest, OnlyACorrespondentsMailThatWouldPassOnItsOwnIsOfferedAsGood) {
  std::vector<double> offered;
  senders_.SetOnCorrespondent(
      [&](const Mail&, const mail::Verdict& verdict, const std::string&) { offered.push_back(verdict.score); });
  const mail::Verdict verdicts[] = {{.score = 1, .cls = mail::Class::kKnown, .reasons = {{"correspondent", -4, ""}}},
                                    {.score = 3, .cls = mail::Class::kKnown, .reasons = {{"correspondent", -4, ""}}},
                                    {.score = -4, .cls = mail::Class::kHeld, .reasons = {{"correspondent", -4, ""}}},
                                    {.score = 0, .cls = mail::Class::kNormal}};
  for (const mail::Verdict& verdict : verdicts) senders_.Learn(MailOfAnn(), verdict, kSuspectFrom);
  EXPECT_THAT(offered, testing::ElementsAre(1));
}

TEST_F(KnownSendersTest, ALittleSpamAmongMuchOtherMailEarnsNoBadReputation) {
  LearnVerdicts(MailOfAnn(), 0, 50);
  LearnVerdicts(MailOfAnn(), 9, 10);
  EXPECT_EQ(NamesFor(MailOfAnn()), "");
}

TEST_F(KnownSendersTest, WhatItSaysItselfTeachesItNothing) {
  const mail::Verdict verdict{.score = 10, .reasons = {{.name = "bad_sender", .weight = 10}}};
  for (int i = 0; i < 20; ++i) senders_.Learn(MailOfAnn(), verdict, kSuspectFrom);
  EXPECT_EQ(NamesFor(MailOfAnn()), "");
}

TEST_F(KnownSendersTest, AGatewayInOurNetworkHasNoReputation) {
  Mail spam = MailOfAnn();
  spam.client_ip = "10.0.0.1";
  spam.known.spf.reset();
  LearnVerdicts(spam, 9, 50);
  EXPECT_EQ(NamesFor(spam), "");
  EXPECT_FALSE(senders_.IsSuspect({.client_ip = "10.0.0.1", .helo = "mx.remote.test"}));
}

TEST_F(KnownSendersTest, WhoTriesNamesWaits) {
  const Arrival arrival{.client_ip = "203.0.113.9", .helo = "x"};
  for (int i = 0; i < 5; ++i) senders_.LearnUnknownRecipient(arrival);
  EXPECT_FALSE(senders_.IsSuspect(arrival));
  for (int i = 0; i < 50; ++i) senders_.LearnUnknownRecipient(arrival);
  EXPECT_TRUE(senders_.IsSuspect(arrival));
}

TEST_F(KnownSendersTest, PeopleTeachFromTheMailsInTheirMailboxes) {
  const std::string stored =
      "Return-Path: <x@bad.test>\r\nDelivered-To: alice@example.test\r\n"
      "Authentication-Results: mx.example.test; spf=pass smtp.mailfrom=x@bad.test; dmarc=pass header.from=bad.test\r\n"
      "Received: from mx.bad.test (mx.bad.test [203.0.113.9]) by mx.example.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
      "From: x@bad.test\r\n\r\nbuy\r\n";
  Mail other = MailOfAnn();  // From the same domain, through another client.
  other.known.spf->domain = "bad.test";
  other.sender = "y@bad.test";
  for (int i = 0; i < 3; ++i) senders_.LearnLabel(stored, true);
  EXPECT_TRUE(senders_.IsSuspect({.client_ip = "203.0.113.9", .helo = "mx.bad.test"}));
  EXPECT_EQ(NamesFor(other), "bad_reputation");
}

TEST_F(KnownSendersTest, WhatPeopleSayIsOfTheClientAndNotOfAServerInFront) {
  const std::string stored =
      "Received: from front.example.test (front.example.test [198.51.100.1]) by mx.example.test; now\r\n"
      "Received: from mx.bad.test (mx.bad.test [203.0.113.9]) by front.example.test; now\r\n"
      "From: x@bad.test\r\n\r\nbuy\r\n";
  for (int i = 0; i < 3; ++i) senders_.LearnLabel(stored, true, [](const auto& ip) { return ip == "198.51.100.1"; });
  EXPECT_TRUE(senders_.IsSuspect({.client_ip = "203.0.113.9", .helo = "mx.bad.test"}));
  EXPECT_FALSE(senders_.IsSuspect({.client_ip = "198.51.100.1", .helo = "front.example.test"}));
}

TEST_F(KnownSendersTest, WhatAClientSaysOfItsProofsHarmsNoDomainWhicheverNodeTookTheMail) {
  const std::string stored =
      "Authentication-Results: node2.example.test; spf=none smtp.mailfrom=x@bad.test\r\n"
      "Received: from mx.bad.test (mx.bad.test [203.0.113.9]) by node2.example.test; now\r\n"
      "Authentication-Results: mx.example.test; dmarc=pass header.from=remote.test\r\n"
      "From: ann@remote.test\r\n\r\nbuy\r\n";
  for (int i = 0; i < 3; ++i) senders_.LearnLabel(stored, true);
  EXPECT_EQ(NamesFor(MailOfAnn()), "");
}

TEST_F(KnownSendersTest, EachPartIsReadAsItWasWritten) {
  Write(kAlice, "ann@remote.test");
  LearnVerdicts(MailOfAnn(), 9, 20);
  KnownSenders other(&clock_);
  for (const KnownSenders::Part part : KnownSenders::kParts) {
    ASSERT_TRUE(other.Read(part, senders_.Write(part)).has_value());
    EXPECT_FALSE(other.Read(part, "damaged").has_value());
  }
  EXPECT_EQ(Names(SenderFindingsOf(other, MailOfAnn())), "correspondent");
  EXPECT_EQ(Names(SenderFindingsOf(other, MailOfAnn({std::string(kBob)}))), "bad_reputation");
}

// Says that SPF lets the client send.
class PassStep final : public Step {
 public:
  std::string_view name() const override { return "spf"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
    findings->spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = "remote.test"};
    co_return;
  }
};

TEST_F(KnownSendersTest, TheFilterGivesMailOfCorrespondentsTheClassKnown) {
  Write(kAlice, "ann@remote.test");
  asio::io_context context{1};
  Filter filter({.executor = context.get_executor(), .clock = &clock_, .senders = &senders_},
                {.steps = {std::make_shared<PassStep>(), std::make_shared<KnownStep>(&senders_)}});
  const auto inspection = filter.Inspect(
      {.client_ip = "192.0.2.7", .sender = "ann@remote.test", .recipients = {kAlice}, .accounts = {kAlice}});
  inspection->Add(OrderlyMail().text);
  const Judgement judgement = async::RunTask(context, inspection->End());
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kKnown);
  EXPECT_THAT(judgement.fields, HasSubstr("X-Posthorn-Verdict: known; score -4.0; correspondent -4.0"));
  async::RunTask(context, filter.Stop());
}

TEST_F(KnownSendersTest, TheFilterKnowsClientsOfGoodReputationAndThoseThatCanEarnNone) {
  asio::io_context context{1};
  const auto is_in_front = [](const std::string& ip) { return ip == "203.0.113.1"; };
  Filter filter({.executor = context.get_executor(), .clock = &clock_, .senders = &senders_},
                {.is_in_front = is_in_front});
  EXPECT_FALSE(filter.KnowsClient("203.0.113.9"));
  const std::string stored =
      "Return-Path: <x@good.test>\r\nDelivered-To: alice@example.test\r\n"
      "Received: from mx.good.test (mx.good.test [203.0.113.9]) by mx.example.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
      "From: x@good.test\r\n\r\nhello\r\n";
  for (int i = 0; i < 2; ++i) senders_.LearnLabel(stored, false);
  EXPECT_TRUE(filter.KnowsClient("203.0.113.9"));
  EXPECT_FALSE(filter.KnowsClient("198.51.100.2"));
  EXPECT_TRUE(filter.KnowsClient("203.0.113.1"));
  EXPECT_TRUE(filter.KnowsClient("10.0.0.1"));
  filter.SetRules({.is_on = false});
  EXPECT_TRUE(filter.KnowsClient("198.51.100.2"));
  async::RunTask(context, filter.Stop());
}

TEST_F(KnownSendersTest, ServersInFrontOfUsAndTrustedOnesNeverWait) {
  asio::io_context context{1};
  const auto is_in_front = [](const std::string& ip) { return ip == "203.0.113.1"; };
  Filter filter({.executor = context.get_executor(), .clock = &clock_, .senders = &senders_},
                {.is_in_front = is_in_front});
  const std::tuple<std::string, bool, mail::Class> rows[] = {{"203.0.113.1", false, mail::Class::kNormal},
                                                             {"198.51.100.2", true, mail::Class::kNormal},
                                                             {"192.0.2.3", false, mail::Class::kSuspect}};
  for (const auto& [ip, is_trusted, expected] : rows) {
    const Arrival arrival{.client_ip = ip, .helo = ip, .is_trusted = is_trusted};
    for (int i = 0; i < 100; ++i) filter.SeeUnknownRecipient(arrival);
    EXPECT_EQ(filter.AtEnvelope(arrival), expected) << ip;
  }
  async::RunTask(context, filter.Stop());
}

}  // namespace
}  // namespace filter
