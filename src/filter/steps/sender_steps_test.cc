// SPF, DKIM and DMARC within the filter: what they make of a mail together, and what its header tells of them.
#include "filter/steps/sender_steps.h"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/filter.h"
#include "filter/sender/arc/arc_sealer.h"
#include "filter/sender/dkim/signature_testing.h"
#include "filter/steps/header_step.h"
#include "filter/steps/signals_step.h"
#include "filter/testing.h"
#include "mail/header/header.h"
#include "net/dns_rdata_testing.h"

namespace filter {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class SenderStepsTest : public ::testing::Test {
 protected:
  SenderStepsTest() {
    dns_.Add("x.test", net::DnsType::kTxt, net::EncodeTxt("v=spf1 ip4:192.0.2.7 -all"));
    dns_.Add("_dmarc.x.test", net::DnsType::kTxt, net::EncodeTxt("v=DMARC1; p=reject"));
    dns_.Add("list.test", net::DnsType::kTxt, net::EncodeTxt("v=spf1 ip4:192.0.2.8 -all"));
    dns_.AddIp("y.test", "192.0.2.9");
  }

  Judgement Judge(std::string_view client, std::string_view sender, const std::string& author,
                  const std::vector<sender::DkimSigner>& signers = {}) {
    Rules rules{.dns_wait = std::chrono::milliseconds(200), .server = "mx.example.test"};
    rules.steps.push_back(std::make_shared<HeaderStep>(HeaderStep::Options{.domains = {"x.test"}}));
    rules.steps.push_back(std::make_shared<SpfStep>("mx.example.test"));
    rules.steps.push_back(std::make_shared<DkimStep>());
    rules.steps.push_back(std::make_shared<DmarcStep>());
    if (has_signals_) {
      rules.steps.push_back(
          std::make_shared<SignalsStep>(std::make_shared<signals::DomainLists>(*signals::DomainLists::Make())));
    }
    std::erase_if(rules.steps, [this](const auto& step) { return step->name() == step_off_; });
    Filter filter({.executor = context_.get_executor(), .clock = &clock_, .resolver = &resolver_}, std::move(rules));
    const auto inspection = filter.Inspect({.client_ip = client,
                                            .helo = "mx.remote.test",
                                            .sender = sender,
                                            .recipients = recipients_,
                                            .accounts = recipients_});
    std::string mail = "From: " + author + "\r\nDate: x\r\nMessage-ID: <1@x.test>\r\n\r\nbody\r\n";
    for (const sender::DkimSigner& signer : signers) mail = sender::Signed(signer, mail);
    inspection->Add(mail);
    Judgement judgement = async::RunTask(context_, inspection->End());
    async::RunTask(context_, filter.Stop());
    return judgement;
  }
  // Whose name servers do not answer when they are asked for its key.
  sender::DkimSigner SlowSigner(std::string_view domain, std::string_view selector = "slow") {
    dns_.Hang(sender::KeyRecordName(selector, domain), net::DnsType::kTxt);
    return *sender::DkimSigner::Make(sender::TestEd25519Key(), domain, selector);
  }
  // Of mail that a client in our network hands on, which may relay.
  std::unique_ptr<Inspection> InspectTrusted(Filter* filter, std::string_view client) {
    return filter->Inspect({.client_ip = client, .helo = "front.test", .is_trusted = true, .sender = "ann@x.test"});
  }
  static std::string Names(const Judgement& judgement) { return filter::Names({.reasons = judgement.verdict.reasons}); }

  std::string_view step_off_;
  bool has_signals_ = false;
  std::vector<std::string_view> recipients_ = {"bob@x.test"};
  asio::io_context context_{1};
  base::SystemClock clock_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::seconds(60)};
};

TEST_F(SenderStepsTest, ForgedMailOfADomainThatForbidsItIsSuspect) {
  const Judgement judgement = Judge("192.0.2.66", "ann@x.test", "ann@x.test");
  EXPECT_EQ(Names(judgement), "own_domain spf_fail dmarc_fail own_domain_unverified");
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kSuspect);
  const std::string results = mail::Unfold(*mail::FindHeader(judgement.fields, "Authentication-Results"));
  EXPECT_THAT(results, HasSubstr("mx.example.test;"));
  EXPECT_THAT(results, HasSubstr("spf=fail"));
  EXPECT_THAT(results, HasSubstr("dkim=none"));
  EXPECT_THAT(results, HasSubstr("dmarc=fail"));
}

// A shop that writes in our domain's name, from a server that the domain names.
TEST_F(SenderStepsTest, MailThatItsDomainVouchesForHasNothingAgainstIt) {
  const Judgement judgement = Judge("192.0.2.7", "ann@x.test", "ann@x.test");
  EXPECT_EQ(judgement.verdict.score, 0);
  EXPECT_EQ(Names(judgement), "own_domain dmarc_pass");
}

// Its text was changed, so no signature holds, and the sender is the list's.
TEST_F(SenderStepsTest, MailOfAnUnknownListIsSuspectOnlyByTheFloor) {
  const Judgement judgement = Judge("192.0.2.8", "bounces@list.test", "ann@x.test");
  EXPECT_EQ(Names(judgement), "own_domain dmarc_fail own_domain_unverified floor");
  EXPECT_EQ(judgement.verdict.reasons.back().weight, 1);
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kSuspect);
}

TEST_F(SenderStepsTest, AFromDomainThatDoesNotExistGetsPoints) {
  EXPECT_EQ(Names(Judge("192.0.2.66", "a@y.test", "a@gone.test")), "from_domain_missing");
  EXPECT_EQ(Names(Judge("192.0.2.66", "a@y.test", "root@unpublished.y.test")), "");
  EXPECT_EQ(Names(Judge("192.0.2.66", "a@y.test", "scanner@branch.local")), "");
  dns_.Hang("gone.test", net::DnsType::kMx);
  const Judgement unanswered = Judge("192.0.2.66", "a@y.test", "a@gone.test");
  EXPECT_EQ(Names(unanswered), "");
  EXPECT_THAT(unanswered.fields, HasSubstr("dmarc=none"));
}

TEST_F(SenderStepsTest, ADomainWithoutADmarcRecordGetsCreditOnlyIfItMayHaveAuthenticatedTheMail) {
  has_signals_ = true;
  dns_.Add("bounces.list.test", net::DnsType::kTxt, net::EncodeTxt("v=spf1 ip4:192.0.2.8 -all"));
  dns_.Add("one._domainkey.list.test", net::DnsType::kTxt, net::EncodeTxt(sender::TestEd25519Key().RecordText()));
  dns_.Hang("slow.test", net::DnsType::kTxt);
  const auto has_credit = [this](std::string_view client, std::string_view sender,
                                 const std::vector<sender::DkimSigner>& signers = {}) {
    return Names(Judge(client, sender, "List <a@list.test>", signers)).contains("sender_name_matches");
  };
  EXPECT_TRUE(has_credit("192.0.2.8", "a@list.test"));
  EXPECT_TRUE(has_credit("192.0.2.8", "a@bounces.list.test"));
  EXPECT_TRUE(
      has_credit("192.0.2.66", "a@y.test", {*sender::DkimSigner::Make(sender::TestEd25519Key(), "list.test", "one")}));
  EXPECT_TRUE(has_credit("192.0.2.66", "a@y.test", {SlowSigner("list.test")})) << "its own key may yet prove it";
  EXPECT_TRUE(has_credit("127.0.0.1", "a@y.test")) << "nothing was asked";
  EXPECT_FALSE(has_credit("192.0.2.66", "a@y.test"));
  EXPECT_FALSE(has_credit("192.0.2.7", "a@x.test")) << "SPF passes for another domain";
  EXPECT_FALSE(has_credit("192.0.2.66", "a@slow.test")) << "the forger's own name servers hang";
}

TEST_F(SenderStepsTest, OnlyTheRecipientsOwnVerifiedDomainMayAskForAnswersToAFreeMailbox) {
  has_signals_ = true;
  const auto names = [this](std::string_view client, const std::string& author) {
    return Names(Judge(client, author, author + "\r\nTo: " + author + "\r\nReply-To: jo@gmail.com"));
  };
  EXPECT_THAT(names("192.0.2.7", "form@x.test"), Not(HasSubstr("reply_to_freemail")));
  EXPECT_THAT(names("192.0.2.66", "form@x.test"), HasSubstr("reply_to_freemail"));
  EXPECT_THAT(names("192.0.2.8", "form@list.test"), HasSubstr("reply_to_freemail"));
}

TEST_F(SenderStepsTest, NoPointsAreGivenForSpfOrDmarcWhenTheDnsDoesNotAnswer) {
  dns_.Hang("x.test", net::DnsType::kTxt);
  const Judgement judgement = Judge("192.0.2.66", "ann@x.test", "ann@x.test");
  EXPECT_EQ(Names(judgement), "own_domain own_domain_unverified");
}

TEST_F(SenderStepsTest, ADmarcPolicyThatComesTooLateLeavesAWarning) {
  dns_.Hang("_dmarc.y.test", net::DnsType::kTxt);
  const Judgement judgement = Judge("192.0.2.66", "a@y.test", "a@y.test");
  EXPECT_EQ(Names(judgement), "sender_unchecked");
  EXPECT_THAT(judgement.fields, HasSubstr("dmarc=temperror"));
}

TEST_F(SenderStepsTest, AStepThatIsOffLeavesNoWarning) {
  dns_.Add("_dmarc.y.test", net::DnsType::kTxt, net::EncodeTxt("v=DMARC1; p=reject"));
  step_off_ = "spf";
  EXPECT_EQ(Names(Judge("192.0.2.66", "a@y.test", "a@y.test")), "");
}

TEST_F(SenderStepsTest, ANameServerThatDoesNotAnswerCostsOnlyTheResultsOfItsOwnDomain) {
  dns_.Add("one._domainkey.x.test", net::DnsType::kTxt, net::EncodeTxt(sender::TestEd25519Key().RecordText()));
  dns_.Hang("slow.test", net::DnsType::kTxt);
  const Judgement judgement =
      Judge("192.0.2.8", "bounces@slow.test", "ann@x.test",
            {*sender::DkimSigner::Make(sender::TestEd25519Key(), "x.test", "one"), SlowSigner("slow.test")});
  for (const char* const result : {"dkim=pass header.d=x.test", "dkim=temperror", "spf=temperror", "dmarc=pass"}) {
    EXPECT_THAT(judgement.fields, HasSubstr(result));
  }
}

TEST_F(SenderStepsTest, DmarcFailsNoMailThatAStepWhichIsOffCouldHaveProven) {
  step_off_ = "spf";
  EXPECT_THAT(Judge("192.0.2.7", "ann@x.test", "ann@x.test").fields, HasSubstr("dmarc=temperror"));
  EXPECT_THAT(Judge("192.0.2.8", "ann@list.test", "ann@x.test").fields, HasSubstr("dmarc=fail"));
  step_off_ = "dkim";
  EXPECT_THAT(Judge("192.0.2.8", "ann@list.test", "ann@x.test", {SlowSigner("x.test")}).fields,
              HasSubstr("dmarc=temperror"));
  EXPECT_THAT(Judge("192.0.2.8", "ann@list.test", "ann@x.test", {SlowSigner("list.test")}).fields,
              HasSubstr("dmarc=fail"));
}

TEST_F(SenderStepsTest, DmarcFailsNoMailThatALateAnswerCouldHaveProven) {
  EXPECT_THAT(Judge("192.0.2.8", "ann@list.test", "ann@x.test", {SlowSigner("x.test")}).fields,
              HasSubstr("dmarc=temperror"));
  dns_.Hang("x.test", net::DnsType::kTxt);
  EXPECT_THAT(Judge("192.0.2.7", "ann@x.test", "ann@x.test").fields, HasSubstr("dmarc=temperror"));
}

TEST_F(SenderStepsTest, SlowNameServersOfAForgerDoNotHideThatDmarcFails) {
  dns_.Hang("slow.test", net::DnsType::kTxt);
  EXPECT_THAT(Judge("192.0.2.66", "a@slow.test", "ann@x.test").fields, HasSubstr("dmarc=fail")) << "for SPF";
  // The last signer's field is the first: the one that he has made up comes behind all of his own.
  std::vector<sender::DkimSigner> signers = {*sender::DkimSigner::Make(sender::TestEd25519Key(), "x.test", "none")};
  while (signers.size() < sender::DkimLimits().signatures_max) {
    signers.push_back(SlowSigner("slow.test", "s" + std::to_string(signers.size())));
  }
  EXPECT_THAT(Judge("192.0.2.66", "a@y.test", "ann@x.test", signers).fields, HasSubstr("dmarc=fail")) << "for keys";
  dns_.Hang("_dmarc.slow.test", net::DnsType::kTxt);
  for (const char* const authors : {"a@slow.test, ann@x.test", "ann@x.test, a@slow.test"}) {
    EXPECT_THAT(Judge("192.0.2.66", "a@y.test", authors).fields, HasSubstr("dmarc=fail")) << authors;
  }
}

TEST_F(SenderStepsTest, MailWithMoreAuthorsThanDmarcChecksIsSuspect) {
  dns_.AddIp("1.test", "192.0.2.9");
  const std::string authors = "a@1.test, a@2.test, a@3.test, a@4.test";
  EXPECT_EQ(Names(Judge("192.0.2.66", "a@y.test", authors)), "");
  const Judgement judgement = Judge("192.0.2.66", "a@y.test", authors + ", a@5.test");
  EXPECT_EQ(Names(judgement), "too_many_authors");
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kSuspect);
}

TEST_F(SenderStepsTest, MailWhoseHeaderGoesOnBehindWhatIsLookedAtIsSuspect) {
  std::string padding;
  while (padding.size() < Mail::kTextBytesMax) padding += "\r\nX-Padding: " + std::string(60, 'x');
  const Judgement judgement = Judge("192.0.2.66", "a@y.test", "a@y.test" + padding + "\r\nFrom: ann@x.test");
  EXPECT_THAT(Names(judgement), HasSubstr("header_too_long"));
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kSuspect);
  EXPECT_THAT(Names(Judge("192.0.2.66", "a@y.test", "a@y.test\r\n" + padding)), Not(HasSubstr("header_too_long")))
      << "the same as its body";
}

TEST_F(SenderStepsTest, ClientsOfOurOwnNetworkAreNotAskedFor) {
  const Judgement judgement = Judge("127.0.0.1", "ann@x.test", "ann@x.test");
  EXPECT_EQ(Names(judgement), "own_domain");
  EXPECT_THAT(judgement.fields, Not(HasSubstr("spf=")));
}

TEST_F(SenderStepsTest, AChainOfSealsThatHoldsIsAReasonWithoutPoints) {
  sender::SignatureRig rig;
  dns_.Add("arc._domainkey.list.test", net::DnsType::kTxt, net::EncodeTxt(sender::TestRsaKey().RecordText()));
  std::string mail = "From: ann@y.test\r\n\r\nbody\r\n";
  const auto sealer = sender::ArcSealer::Make(rig.Signer(sender::TestRsaKey(), "list.test", "arc"));
  mail.insert(0, sealer->Seal(mail.substr(0, mail::HeaderSize(mail)), sender::DigestOfBody(mail),
                              {.results = "list.test; spf=pass smtp.mailfrom=ann@y.test"}, clock_.WallNow()));
  Filter filter({.executor = context_.get_executor(), .clock = &clock_, .resolver = &resolver_},
                {.steps = {std::make_shared<DkimStep>()}});
  for (const auto& [more, reasons] : {std::pair("", "arc_pass"), std::pair("changed\r\n", "")}) {
    const auto inspection = filter.Inspect({.client_ip = "192.0.2.8"});
    inspection->Add(mail + more);
    const Judgement judgement = async::RunTask(context_, inspection->End());
    EXPECT_EQ(Names(judgement), reasons);
    EXPECT_EQ(judgement.verdict.score, 0);
  }
  async::RunTask(context_, filter.Stop());
}

TEST_F(SenderStepsTest, MailOfAServerInFrontOfUsIsJudgedByWhoBroughtItThere) {
  Rules rules{.dns_wait = std::chrono::milliseconds(200), .server = "mx.example.test"};
  rules.steps.push_back(std::make_shared<SpfStep>("mx.example.test"));
  rules.steps.push_back(std::make_shared<DkimStep>());
  rules.steps.push_back(std::make_shared<DmarcStep>());
  rules.is_in_front = [](const std::string& ip) { return ip == "10.0.0.2"; };
  sender::DmarcTally tally;
  tally.SetOn(true);
  Filter filter({.executor = context_.get_executor(), .clock = &clock_, .resolver = &resolver_, .tally = &tally},
                std::move(rules));
  EXPECT_EQ(InspectTrusted(&filter, "10.0.0.3"), nullptr) << "any other client that may relay answers for its mail";
  for (const auto& [client, result] : {std::pair("192.0.2.7", "pass"), std::pair("192.0.2.66", "fail")}) {
    const auto inspection = InspectTrusted(&filter, "10.0.0.2");
    ASSERT_NE(inspection, nullptr);
    // However the header is cut.
    inspection->Add(std::string("Received: from x.test (x.test [") + client + "])\r\n by front.test; x\r\nFrom: ann@x");
    inspection->Add(".test\r\n\r\nbody\r\n");
    const Judgement judgement = async::RunTask(context_, inspection->End());
    const std::string results = mail::Unfold(*mail::FindHeader(judgement.fields, "Authentication-Results"));
    EXPECT_THAT(results, HasSubstr(std::string("spf=") + result)) << client;
    EXPECT_THAT(results, HasSubstr(std::string("dmarc=") + result)) << client;
  }
  async::RunTask(context_, filter.Stop());
}

// As the node's does with what was asked lately.
class RememberingResolver final : public net::Resolver {
 public:
  explicit RememberingResolver(const net::DnsTable* table) : table_(table) {}
  async::Task<base::Result<net::DnsAnswer>> LookUp(std::string name, net::DnsType type) override {
    co_return table_->Find(name, type);
  }

 private:
  const net::DnsTable* table_;
};

// Signed by two domains, so that two keys are asked for.
std::string MailWithTwoSignatures(net::DnsTable* dns) {
  std::string mail = "From: ann@x.test\r\nDate: x\r\nMessage-ID: <1@x.test>\r\n\r\nbody\r\n";
  const sender::SigningKey& key = sender::TestEd25519Key();
  for (const std::string_view domain : {"x.test", "list.test"}) {
    dns->Add(sender::KeyRecordName("s", domain), net::DnsType::kTxt, net::EncodeTxt(key.RecordText()));
    mail = sender::Signed(*sender::DkimSigner::Make(key, domain, "s"), mail);
  }
  return mail;
}

async::Task<Judgement> InspectBeside(Filter* filter, std::string mail, const std::function<void()>* others) {
  const auto inspection = filter->Inspect({.client_ip = "192.0.2.7", .sender = "ann@x.test"});
  (*others)();
  inspection->Add(mail);
  co_return co_await inspection->End();
}

// The shard is so busy that a turn of the others takes an hour.
TEST_F(SenderStepsTest, StepsWhoseAnswersAreKnownNeitherWaitForATurnNorCountOne) {
  const std::string mail = MailWithTwoSignatures(&dns_);
  RememberingResolver resolver(&dns_);
  base::SimClock clock;
  base::MetricsRegistry registry;
  const FilterMetrics metrics = AddFilterMetrics(&registry);
  Rules rules{.dns_wait = std::chrono::minutes(1), .server = "mx.example.test"};
  rules.steps = {std::make_shared<SpfStep>("mx.example.test"), std::make_shared<DkimStep>(),
                 std::make_shared<DmarcStep>()};
  Filter filter({.executor = context_.get_executor(), .clock = &clock, .resolver = &resolver, .metrics = metrics},
                std::move(rules));
  bool is_busy = true;
  const std::function<void()> others = [&] {
    clock.Advance(std::chrono::hours(1));
    if (is_busy) asio::post(context_, [&] { others(); });
  };
  const Judgement judgement = async::RunTask(context_, InspectBeside(&filter, mail, &others));
  is_busy = false;
  async::RunTask(context_, filter.Stop());
  EXPECT_THAT(judgement.fields, HasSubstr("spf=pass"));
  EXPECT_THAT(judgement.fields, HasSubstr("dkim=pass"));
  EXPECT_THAT(judgement.fields, HasSubstr("dmarc=pass"));
  for (const std::string_view step : {"spf", "dkim", "dmarc"}) {
    const base::Histogram& seconds = *metrics.step_seconds.at(step);
    EXPECT_EQ(seconds.CumulativeCount(seconds.bounds().size()), 1u) << step;
    EXPECT_EQ(seconds.Sum(), 0) << step;
  }
}

}  // namespace
}  // namespace filter
