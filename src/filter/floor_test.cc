// The floors within the filter, under a rule or a text that speaks for each message.
#include "filter/floor.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/decoder/decoders.h"
#include "filter/filter.h"
#include "filter/sender/arc/arc_sealer.h"
#include "filter/sender/dkim/signature_testing.h"
#include "filter/signals/domain_lists.h"
#include "filter/steps/attachment_step.h"
#include "filter/steps/header_step.h"
#include "filter/steps/known_step.h"
#include "filter/steps/sender_steps.h"
#include "filter/testing.h"
#include "filter/training/learn_sample.h"
#include "mail/header/warnings.h"
#include "net/dns_rdata_testing.h"

namespace filter {
namespace {

using ::testing::HasSubstr;

constexpr std::string_view kPermittedClient = "192.0.2.7";  // By the SPF record of each domain.
constexpr std::string_view kForgingClient = "192.0.2.66";
constexpr std::string_view kMaskedClient = "172.17.0.1";
constexpr std::string_view kGtubeBody = "\r\nXJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X\r\n";

class FriendlyStep final : public Step {
 public:
  explicit FriendlyStep(double points_of_rules) : points_of_rules_(points_of_rules) {}
  std::string_view name() const override { return "rules"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
    findings->Add("looks_good", -4);
    findings->Add("a_rule", points_of_rules_);
    findings->points_of_rules = points_of_rules_;
    co_return;
  }

 private:
  double points_of_rules_;
};

struct Letter {
  std::string author = "pat@far.test";
  std::string sender = "pat@far.test";
  std::string_view client = kPermittedClient;
  std::string rest = "\r\nHello\r\n";  // Further fields, and the body.
  std::string signer{};
  std::string sealer{};  // The ARC sealer that has seen DMARC pass.
  std::string_view login{};
  std::vector<std::string_view> accounts{"ann@own.test"};
};

std::string Attaching(std::string_view name, std::string_view bytes = "text") {
  return fmt::format("Content-Type: application/octet-stream; name=\"{}\"\r\n\r\n{}\r\n", name, bytes);
}

class Floors : public ::testing::Test {
 protected:
  Floors() {
    const std::pair<std::string, std::string> domains[] = {
        {"own.test", "none"}, {"bank.test", "reject"}, {"shop.test", "quarantine"}, {"far.test", "none"},
        {"list.test", ""},    {"uni.test", ""},        {"plain.test", ""},          {"bounce.plain.test", ""}};
    for (const auto& [domain, policy] : domains) {
      dns_.Add(domain, net::DnsType::kTxt, net::EncodeTxt("v=spf1 ip4:192.0.2.7 -all"));
      dns_.Add("s._domainkey." + domain, net::DnsType::kTxt, net::EncodeTxt(sender::TestRsaKey().RecordText()));
      if (!policy.empty()) dns_.Add("_dmarc." + domain, net::DnsType::kTxt, net::EncodeTxt("v=DMARC1; p=" + policy));
    }
    senders_.SetDomains(std::make_shared<const signals::DomainLists>(*signals::DomainLists::Make("sealer uni.test\n")),
                        [](std::string_view domain) { return domain == "own.test"; });
  }

  std::string TextOf(const Letter& letter) const {
    std::string text = fmt::format("From: {}\r\nDate: x\r\nMessage-ID: <1@x.test>\r\n{}", letter.author, letter.rest);
    const auto signer = [](std::string_view domain) {
      return *sender::DkimSigner::Make(sender::TestRsaKey(), domain, "s");
    };
    if (!letter.signer.empty()) text = sender::Signed(signer(letter.signer), text);
    if (letter.sealer.empty()) return text;
    const std::string results =
        fmt::format("{}; dmarc=pass header.from={}", letter.sealer, mail::DomainOf(letter.author));
    return sender::ArcSealer::Make(signer(letter.sealer))
               ->Seal(text.substr(0, mail::HeaderSize(text)), sender::DigestOfBody(text), {.results = results},
                      clock_.WallNow()) +
           text;
  }
  Judgement Judge(const Letter& letter) {
    Rules rules{.dns_wait = std::chrono::minutes(1),
                .steps = {std::make_shared<HeaderStep>(HeaderStep::Options{.domains = {"own.test", "plain.test"}}),
                          std::make_shared<AttachmentStep>(), std::make_shared<SpfStep>("mx.own.test"),
                          std::make_shared<DkimStep>(), std::make_shared<DmarcStep>(),
                          std::make_shared<KnownStep>(&senders_), std::make_shared<FriendlyStep>(points_of_rules_)},
                .masking_ip = std::string(kMaskedClient)};
    rules.decoders = decoders_;
    Filter filter({.executor = context_.get_executor(), .clock = &clock_, .resolver = &resolver_, .senders = &senders_},
                  rules);
    const auto inspection = filter.Inspect({.client_ip = letter.client,
                                            .helo = "mx.remote.test",
                                            .account = letter.login,
                                            .sender = letter.sender,
                                            .recipients = letter.accounts,
                                            .accounts = letter.accounts});
    inspection->Add(TextOf(letter));
    inspection->ReadFrom(of_waiting_client_);
    Judgement judgement = async::RunTask(context_, inspection->End());
    async::RunTask(context_, filter.Stop());
    return judgement;
  }
  // "inbox" or "junk", and then "marked" if it has a warning.
  std::string FateOf(const Letter& letter) {
    const Judgement judgement = Judge(letter);
    double sum = 0;
    for (const mail::Reason& reason : judgement.verdict.reasons) sum += reason.weight;
    EXPECT_NEAR(sum, judgement.verdict.score, 0.01);
    EXPECT_NE(judgement.verdict.cls, mail::Class::kHeld);
    EXPECT_EQ(judgement.refusal, "");
    return fmt::format("{}{}", judgement.verdict.cls == mail::Class::kSuspect ? "junk" : "inbox",
                       mail::FindWarnings(judgement.fields).empty() ? "" : " marked");
  }
  void Allow(const std::string& entry) {
    senders_.SetFiles(std::make_shared<SenderFiles>(SenderFiles{.good = {entry}}));
  }
  void WriteTo(std::string_view address) {
    senders_.LearnSent({.account = "ann@own.test", .recipients = {address}}, 0, true);
  }

  double points_of_rules_ = 0;
  asio::io_context context_{1};
  base::SystemClock clock_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::seconds(60)};
  KnownSenders senders_{&clock_};
  base::MetricsRegistry metrics_;
  std::shared_ptr<decoder::Decoders> decoders_;
  guests::MailBytes* of_waiting_client_ = nullptr;
};

TEST_F(Floors, UnverifiedMailFromAnOwnDomainIsMarkedAndStaysOutOfJunk) {
  for (const char* author :
       {"boss@own.test", "boss@OWN.test", "boss@hr.own.test", "boss@plain.test", "pat@far.test, boss@own.test"})
    EXPECT_EQ(FateOf({.author = author}), "inbox marked") << author;
  EXPECT_EQ(FateOf({.author = "form@own.test", .sender = "form@own.test", .client = kForgingClient}), "inbox marked");
  Allow("far.test");
  points_of_rules_ = -10;
  EXPECT_EQ(FateOf({.author = "boss@own.test"}), "inbox marked");
  EXPECT_EQ(Judge({.author = "boss@own.test"}).verdict.cls, mail::Class::kNormal) << "no invitation is taken on trust";
}

TEST_F(Floors, AClientBehindTheAddressOfAContainerEngineIsNotInside) {
  EXPECT_EQ(FateOf({.author = "boss@own.test", .client = kMaskedClient}), "inbox marked");
  EXPECT_EQ(FateOf({.author = "boss@own.test", .client = kMaskedClient, .signer = "own.test"}), "inbox");
  EXPECT_EQ(FateOf({.client = kMaskedClient}), "inbox");
}

TEST_F(Floors, OwnMailThatIsVerifiedOrFromInsideIsNotMarked) {
  EXPECT_EQ(FateOf({.author = "shop@own.test", .sender = "shop@own.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "shop@plain.test", .sender = "b@bounce.plain.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "boss@own.test", .client = kForgingClient, .signer = "own.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "boss@plain.test", .client = kForgingClient, .signer = "plain.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "boss@own.test", .sealer = "uni.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "scanner@own.test", .client = "10.0.0.9"}), "inbox");
  EXPECT_EQ(FateOf({.sender = "ann@own.test", .client = kForgingClient}), "inbox") << "nobody sees the envelope";
}

TEST_F(Floors, MailThatItsDomainDisownsGoesToJunk) {
  EXPECT_EQ(FateOf({.author = "eva@shop.test"}), "junk");
  EXPECT_EQ(FateOf({.author = "eva@far.test", .sender = "b@list.test"}), "inbox") << "its policy is none";
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .rest = "List-Post: <mailto:a@far.test>\r\n\r\n"}), "junk");
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .sealer = "list.test"}), "junk") << "anybody can seal";
  const Judgement judgement = Judge({.author = "eva@bank.test"});
  EXPECT_THAT(mail::Unfold(judgement.fields),
              HasSubstr("floor 5.0 (it fails DMARC, and bank.test asks to reject such mail)"));
  Allow("eva@bank.test");
  EXPECT_EQ(FateOf({.author = "eva@bank.test"}), "junk") << "an allowlisted author is the one that is forged";
}

TEST_F(Floors, HidingTheAuthorFromDmarcDoesNotHelp) {
  EXPECT_EQ(FateOf({.author = "eva@bank.test, a@1.test, a@2.test, a@3.test, a@4.test"}), "junk");
  std::string padding;
  while (padding.size() < Mail::kTextBytesMax) padding += "X-Padding: " + std::string(60, 'x') + "\r\n";
  points_of_rules_ = -4;
  EXPECT_EQ(FateOf({.rest = padding + "From: eva@bank.test\r\n\r\n"}), "junk");
}

TEST_F(Floors, ASignatureATrustedRelayOrAStrongRuleExplainsAFailure) {
  const Letter forwarded{.author = "eva@bank.test", .sender = "srs@list.test"};
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .client = kForgingClient, .signer = "bank.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .sealer = "uni.test"}), "inbox");
  points_of_rules_ = -4.9;
  EXPECT_EQ(FateOf(forwarded), "junk");
  points_of_rules_ = -5;
  EXPECT_EQ(FateOf(forwarded), "inbox");
  points_of_rules_ = 0;
  Allow("chess@list.test");
  EXPECT_EQ(
      FateOf(
          {.author = "eva@bank.test", .sender = "b@list.test", .rest = "List-Post: <mailto:chess@list.test>\r\n\r\n"}),
      "inbox");
  Allow("list.test");
  EXPECT_EQ(FateOf(forwarded), "inbox");
}

TEST_F(Floors, TeachNeitherTheReputationNorTheClassifier) {
  for (int i = 0; i < 10; ++i) ASSERT_EQ(FateOf({.author = "eva@bank.test", .sender = "srs@list.test"}), "junk");
  EXPECT_EQ(senders_.PointsOf(kPermittedClient), 0);
  const std::string kept = Judge({.author = "boss@own.test", .rest = std::string(kGtubeBody)}).fields +
                           "Received: from a.test (a.test [192.0.2.7]) by mx.test; now\r\nFrom: a@a.test\r\n\r\n";
  EXPECT_THAT(ReadKeptMail(kept).facts,
              ::testing::UnorderedElementsAre("own_domain", "dmarc_fail", "a_rule", "spf_pass"));
}

TEST_F(Floors, AStrangersProgramGoesToJunk) {
  for (const std::string& file :
       {Attaching("notes.pdf", "\177ELF"), Attaching("bill.js"), Attaching("bill.js", "conectix")})
    EXPECT_EQ(FateOf({.rest = file}), "junk") << file;
  for (const char* name : {"plan.xlsm", "fix.patch", "logo@shop.com"})
    EXPECT_EQ(FateOf({.rest = Attaching(name)}), "inbox") << name;
  const std::string behind_an_image =
      fmt::format("Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n{}--b\r\n{}--b--\r\n", Attaching("a.iso"),
                  Attaching("a.vbs"));
  EXPECT_EQ(FateOf({.rest = behind_an_image}), "junk");
}

TEST_F(Floors, FilesThatAStrangerHidesCountAsAProgram) {
  std::string too_many = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";
  for (std::size_t i = 0; i < MailParts::kPartsMax; ++i) too_many += "--b\r\n\r\nx\r\n";
  const std::string hiding[] = {Attaching("bill.iso"), Attaching("bill.arj"), Attaching("bill.rar", "padding Rar!"),
                                too_many};
  for (const std::string& rest : hiding) EXPECT_EQ(FateOf({.rest = rest}), "junk") << rest.substr(0, 60);
  WriteTo("pat@far.test");
  for (const std::string& rest : hiding) EXPECT_EQ(FateOf({.rest = rest}), "inbox") << rest.substr(0, 60);
}

TEST_F(Floors, AnArchiveWaitsWhileNoDecoderStartsAndGoesToJunkIfItCannotWait) {
  decoders_ = std::make_shared<decoder::Decoders>("/no/such/program", &clock_, &metrics_);
  const Letter with_archive{.rest = Attaching("notes.bz2", "BZh9")};
  EXPECT_EQ(FateOf(with_archive), "junk");
  guests::TextBytes bytes(TextOf(with_archive));
  of_waiting_client_ = &bytes;
  EXPECT_TRUE(Judge(with_archive).is_deferred);
  EXPECT_EQ(FateOf({.rest = Attaching("notes.pdf", "%PDF-1.7")}), "inbox");
}

TEST_F(Floors, AProgramPassesForARecipientWhoKnowsItsProvenSender) {
  const std::string program = Attaching("tool", "\177ELF");
  EXPECT_EQ(FateOf({.author = "build@own.test", .sender = "build@own.test", .rest = program}), "inbox");
  EXPECT_EQ(FateOf({.author = "build@own.test", .rest = program}), "junk marked");
  WriteTo("pat@far.test");
  EXPECT_EQ(FateOf({.rest = program}), "inbox");
  const Judgement of_both = Judge({.rest = program, .accounts = {"ann@own.test", "bob@own.test"}});
  EXPECT_EQ(of_both.copies.Find("ann@own.test")->verdict.cls, mail::Class::kKnown);
  EXPECT_EQ(of_both.copies.Find("bob@own.test")->verdict.cls, mail::Class::kSuspect);
  EXPECT_EQ(of_both.cls(), mail::Class::kKnown) << "ann's copy must not wait with the spam";
  EXPECT_EQ(FateOf({.sender = "srs@list.test", .rest = program, .sealer = "uni.test"}), "inbox");
  EXPECT_EQ(FateOf({.sender = "srs@list.test", .rest = program}), "junk");
  EXPECT_EQ(FateOf({.rest = program, .accounts = {"bob@own.test"}}), "junk");
  Allow("far.test");
  EXPECT_EQ(FateOf({.rest = program, .accounts = {"bob@own.test"}}), "inbox");
}

TEST_F(Floors, MailIsMarkedIfAMissingDnsAnswerCouldHavePutItIntoJunk) {
  for (const char* name : {"bank.test", "far.test", "_dmarc.shop.test", "own.test"})
    dns_.Fail(name, net::DnsType::kTxt);
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .sender = "eva@bank.test"}), "inbox marked");
  EXPECT_EQ(FateOf({.author = "eva@bank.test", .sender = "eva@bank.test", .signer = "bank.test"}), "inbox");
  EXPECT_EQ(FateOf({.author = "eva@bank.test"}), "junk") << "the answer for far.test could not have proven it";
  EXPECT_EQ(FateOf({}), "inbox") << "its policy is none";
  EXPECT_EQ(FateOf({.author = "eva@shop.test"}), "inbox marked") << "its policy is unknown";
  EXPECT_EQ(FateOf({.author = "eva@shop.test", .sender = "eva@shop.test"}), "inbox") << "SPF verifies it";
  dns_.Fail("_dmarc.own.test", net::DnsType::kTxt);
  const auto warnings = mail::FindWarnings(Judge({.author = "boss@own.test", .sender = "boss@own.test"}).fields);
  ASSERT_EQ(warnings.size(), 1u);
  EXPECT_EQ(warnings.front().reason, mail::kUnverifiedOwnDomainReason);
}

TEST_F(Floors, AMissingDnsAnswerKeepsAKnownSendersProgramOutOfJunk) {
  const std::string program = Attaching("tool", "\177ELF");
  for (const char* name : {"far.test", "own.test"}) dns_.Fail(name, net::DnsType::kTxt);
  EXPECT_EQ(FateOf({.rest = program}), "junk marked") << "a stranger gains nothing by breaking his own DNS";
  WriteTo("pat@far.test");
  EXPECT_EQ(FateOf({.rest = program}), "inbox marked");
  dns_.Fail("broken.far.test", net::DnsType::kTxt);
  EXPECT_EQ(FateOf({.sender = "pat@broken.far.test", .rest = program}), "junk");
  EXPECT_EQ(FateOf({.author = "build@own.test", .sender = "build@own.test", .rest = program}), "inbox marked");
}

TEST_F(Floors, AMissingDnsAnswerKeepsMailOfAKnownRelayOutOfJunk) {
  const Letter forwarded{.author = "eva@bank.test", .sender = "srs@list.test"};
  dns_.Fail("list.test", net::DnsType::kTxt);
  EXPECT_EQ(FateOf(forwarded), "junk");
  Allow("list.test");
  EXPECT_EQ(FateOf(forwarded), "inbox marked");
}

TEST_F(Floors, GtubeIsSpamFromAnybodyOutside) {
  Allow("far.test");
  points_of_rules_ = -10;
  EXPECT_EQ(FateOf({.rest = std::string(kGtubeBody)}), "junk");
}

// Their score counts towards stopping the account.
TEST_F(Floors, DoNotApplyToUsersWhoHaveLoggedIn) {
  EXPECT_EQ(FateOf({.rest = Attaching("tool", "\177ELF"), .login = "bob@own.test"}), "inbox");
}

}  // namespace
}  // namespace filter
