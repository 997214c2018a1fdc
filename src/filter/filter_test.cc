#include "filter/filter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/copy_verdict.h"
#include "filter/forged_fields.h"
#include "filter/saved_mail.h"
#include "filter/steps/attachment_step.h"
#include "filter/steps/learn_step.h"
#include "filter/testing.h"

namespace filter {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

// Finds what it is told to, after a look at the DNS if it asks.
class ScriptedStep final : public Step {
 public:
  ScriptedStep(std::string reason, double weight, Phase phase = Phase::kContent, std::string question = "")
      : reason_(std::move(reason)), weight_(weight), phase_(phase), question_(std::move(question)) {}
  std::string_view name() const override { return "header"; }
  Phase phase() const override { return phase_; }
  bool asks_dns() const override { return !question_.empty(); }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override {
    if (asks_dns()) {
      const auto answer = co_await resolver->LookUp(question_, net::DnsType::kTxt);
      if (!answer) co_return;
    }
    findings->Add(reason_, weight_, "after " + Names(mail->known));
  }

 private:
  std::string reason_;
  double weight_;
  Phase phase_;
  std::string question_;
};

class FilterTest : public ::testing::Test {
 protected:
  ~FilterTest() override {
    if (filter_) async::RunTask(context_, filter_->Stop());
  }

  void AddStep(std::string reason, double weight, Step::Phase phase = Step::Phase::kContent,
               std::string question = "") {
    rules_.steps.push_back(std::make_shared<ScriptedStep>(std::move(reason), weight, phase, std::move(question)));
  }
  Judgement Judge(std::string_view text = "Subject: s\r\n\r\nbody\r\n") {
    if (!filter_) {
      filter_ = std::make_unique<Filter>(Filter::World{.executor = context_.get_executor(),
                                                       .clock = &clock_,
                                                       .resolver = &resolver_,
                                                       .metrics = AddFilterMetrics(&registry_)},
                                         rules_);
    }
    const auto inspection = filter_->Inspect({.client_ip = "192.0.2.7", .sender = "a@x.test"});
    for (const char c : text) inspection->Add({&c, 1});
    return async::RunTask(context_, inspection->End());
  }

  asio::io_context context_{1};
  base::SystemClock clock_;
  base::MetricsRegistry registry_;
  net::DnsTable dns_;
  net::ScriptedResolver resolver_{context_.get_executor(), &dns_, std::chrono::hours(24)};
  Rules rules_{.suspect_from = 5, .held_from = 10, .dns_wait = std::chrono::milliseconds(50)};
  std::unique_ptr<Filter> filter_;
};

std::vector<std::string> NamesOf(const Judgement& judgement) {
  std::vector<std::string> names;
  for (const mail::Reason& reason : judgement.verdict.reasons) names.push_back(reason.name);
  return names;
}

TEST_F(FilterTest, WeightsAddUpToTheScoreThatMakesTheClass) {
  const std::pair<double, mail::Class> rows[] = {{-3, mail::Class::kNormal},   {0, mail::Class::kNormal},
                                                 {4.9, mail::Class::kNormal},  {5, mail::Class::kSuspect},
                                                 {9.9, mail::Class::kSuspect}, {10, mail::Class::kHeld}};
  for (const auto& [score, expected] : rows)
    EXPECT_EQ(JudgeCopy({.reasons = {{"a", score, ""}}}, {}, {5, 10}).verdict.cls, expected) << score;
  AddStep("a", 4);
  AddStep("b", 3.5);
  AddStep("c", -1);
  const Judgement judgement = Judge();
  EXPECT_EQ(judgement.verdict.score, 6.5);
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kSuspect);
  EXPECT_THAT(judgement.fields, StartsWith("X-Posthorn-Verdict: suspect; score 6.5; a 4.0"));
}

// Where the points are shown, with one decimal, people add them up.
TEST_F(FilterTest, WeightsAddUpToTheScoreAsTheyAreShown) {
  for (const double weight : {0.14, 0.14, 0.14, -0.04}) AddStep("a", weight);
  const Judgement judgement = Judge();
  EXPECT_EQ(judgement.verdict.score, 0.3);
  EXPECT_THAT(judgement.fields, StartsWith("X-Posthorn-Verdict: normal; score 0.3; a 0.1"));
}

TEST_F(FilterTest, TheClassifierAloneHoldsNoMail) {
  AddStep("looks_like_spam", 8);
  AddStep("reported", 7);
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kSuspect);
  AddStep("no_date", 1);
  filter_->SetRules(rules_);
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kSuspect) << "only the report lifts it over the threshold";
  AddStep("no_from", 1);
  filter_->SetRules(rules_);
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kHeld);
}

TEST_F(FilterTest, StepsThatArePutOffRunFromTheQueue) {
  AddStep("a", 6);
  Judge();
  Arrival arrival{.client_ip = "192.0.2.7", .sender = "a@x.test"};
  EXPECT_EQ(filter_->AtEnvelope(arrival), mail::Class::kNormal);
  rules_.judges_after_commit = true;
  filter_->SetRules(rules_);
  EXPECT_EQ(filter_->AtEnvelope({.client_ip = "192.0.2.7", .is_trusted = true}), mail::Class::kNormal);
  arrival.cls = filter_->AtEnvelope(arrival);
  const auto inspect = [&] {
    const auto inspection = filter_->Inspect(arrival);
    inspection->Add("Subject: s\r\n\r\nbody\r\n");
    return async::RunTask(context_, inspection->End());
  };
  const Judgement first = inspect();
  EXPECT_EQ(first.verdict.cls, mail::Class::kUnjudged);
  EXPECT_EQ(first.fields, "");
  const std::vector<mail::Reason> found = {{.name = "rspamd", .weight = 5}};
  arrival.is_queued = true;
  arrival.found = &found;
  const Judgement second = inspect();
  EXPECT_EQ(second.verdict.cls, mail::Class::kHeld);
  EXPECT_THAT(NamesOf(second), ElementsAre("rspamd", "a"));
  EXPECT_THAT(registry_.Render(), HasSubstr("posthorn_filter_put_off_total 1"));
}

// What a step finds beside reasons.
class FindingStep final : public Step {
 public:
  explicit FindingStep(Findings findings) : findings_(std::move(findings)) {}
  std::string_view name() const override { return "header"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
    findings->Take(Findings(findings_));
    co_return;
  }

 private:
  Findings findings_;
};

TEST_F(FilterTest, MailToManyIsBulkUnlessItsSenderIsKnownOrItIsSpam) {
  rules_.steps = {std::make_shared<FindingStep>(Findings{.is_bulk = true})};
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kBulk);
  rules_.steps.push_back(
      std::make_shared<FindingStep>(Findings{.acquaintances = {Acquaintance{.is_correspondent = true}}}));
  filter_->SetRules(rules_);
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kKnown);
  AddStep("a", 10);
  filter_->SetRules(rules_);
  EXPECT_EQ(Judge().verdict.cls, mail::Class::kSuspect);
}

TEST_F(FilterTest, RefusesWhatADomainWantsRefusedOnlyIfTheOperatorFollowsIt) {
  using sender::Dmarc;
  const auto refusal = [this](Dmarc::State state, Dmarc::Policy policy, bool enforces) {
    rules_.enforces_dmarc = enforces;
    rules_.steps = {std::make_shared<FindingStep>(
        Findings{.dmarc = Dmarc{.state = state, .policy = policy, .domain = "bank.test"}})};
    if (filter_) filter_->SetRules(rules_);
    return Judge().refusal;
  };
  EXPECT_THAT(refusal(Dmarc::State::kFail, Dmarc::Policy::kReject, true), StartsWith("5.7.1 "));
  EXPECT_EQ(refusal(Dmarc::State::kFail, Dmarc::Policy::kReject, false), "");
  EXPECT_EQ(refusal(Dmarc::State::kFail, Dmarc::Policy::kQuarantine, true), "");
  EXPECT_EQ(refusal(Dmarc::State::kPass, Dmarc::Policy::kReject, true), "");
}

// Its client is gone, and believes that the mail has come.
TEST_F(FilterTest, ARuleThatRefusesHoldsWhatIsInTheQueue) {
  class Refusal final : public Step {
   public:
    std::string_view name() const override { return "rules"; }
    Phase phase() const override { return Phase::kContent; }
    async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
      findings->refused_by = "never_again";
      co_return;
    }
  };
  rules_.steps.push_back(std::make_shared<Refusal>());
  EXPECT_THAT(Judge().refusal, HasSubstr("never_again"));
  const auto inspection = filter_->Inspect({.client_ip = "192.0.2.7", .is_queued = true});
  const Judgement judgement = async::RunTask(context_, inspection->End());
  EXPECT_EQ(judgement.refusal, "");
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kHeld);
}

TEST_F(FilterTest, StepsOfALaterPhaseKnowWhatTheEarlierOnesFound) {
  AddStep("last", 1, Step::Phase::kLast);
  AddStep("content", 1);
  AddStep("envelope", 1, Step::Phase::kEnvelope, "x.test");
  const Judgement judgement = Judge();
  EXPECT_THAT(NamesOf(judgement), ElementsAre("content", "envelope", "last"));
  EXPECT_EQ(judgement.verdict.reasons.back().detail, "after content envelope");
}

TEST_F(FilterTest, DnsThatHangsHoldsNoMailUp) {
  dns_.Hang("slow.test", net::DnsType::kTxt);
  AddStep("slow", 9, Step::Phase::kEnvelope, "slow.test");
  AddStep("slower", 9, Step::Phase::kSender, "slow.test");
  AddStep("quick", 1, Step::Phase::kContent, "quick.test");
  EXPECT_THAT(NamesOf(Judge()), ElementsAre("quick"));
  EXPECT_THAT(registry_.Render(), HasSubstr("posthorn_filter_unanswered_total 2"));
}

TEST_F(FilterTest, DroppedInspectionsLeaveNothingBehind) {
  dns_.Hang("slow.test", net::DnsType::kTxt);
  AddStep("slow", 9, Step::Phase::kEnvelope, "slow.test");
  Judge();
  filter_->Inspect({.client_ip = "192.0.2.7"})->Add("Subject");
  async::RunTask(context_, filter_->Stop());
  EXPECT_EQ(resolver_.waiting(), 0);
}

TEST_F(FilterTest, LooksAtNothingWhenItIsOff) {
  Judge();
  rules_.is_on = false;
  filter_->SetRules(rules_);
  EXPECT_EQ(filter_->Inspect({}), nullptr);
}

TEST_F(FilterTest, KeepsOnlyTheBeginOfALargeMail) {
  class SizeStep final : public Step {
   public:
    std::string_view name() const override { return "header"; }
    Phase phase() const override { return Phase::kContent; }
    async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
      findings->Add("size", 0, std::to_string(mail->text.size()) + " of " + std::to_string(mail->size_bytes));
      co_return;
    }
  };
  rules_.steps.push_back(std::make_shared<SizeStep>());
  EXPECT_EQ(Judge(std::string(100'000, 'x')).verdict.reasons.front().detail, "65536 of 100000");
}

TEST_F(FilterTest, SeesAProgramBehindLargePictures) {
  rules_.steps = {std::make_shared<AttachmentStep>()};
  const auto mail_with = [](std::size_t pictures, std::size_t lines, std::string_view last) {
    std::string text = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";
    const std::string part = "--b\r\nContent-Type: image/png; name=a.png\r\nContent-Transfer-Encoding: base64\r\n\r\n";
    for (std::size_t i = 0; i < pictures; ++i) {
      text += part;
      for (std::size_t line = 0; line < lines; ++line) text += std::string(60, 'A') + "\r\n";
    }
    return text + part + std::string(last) + std::string(96, 'A') + "\r\n--b--\r\n";
  };
  constexpr std::string_view kProgram = "TVqQ";  // "MZ".
  EXPECT_THAT(NamesOf(Judge(mail_with(1, 2000, "AAAA"))), ElementsAre());
  // Its part begins before, at and behind the end of the text, and where the first piece that is kept of the rest ends.
  for (const std::size_t lines : {1053, 1054, 1055, 1056, 1120, 1121, 1122, 2000}) {
    EXPECT_THAT(NamesOf(Judge(mail_with(1, lines, kProgram))), ElementsAre("program_attached")) << lines;
  }
  const auto names_for = [this](const std::string& text) {
    const auto at_once = filter_->Inspect({.client_ip = "192.0.2.7"});
    at_once->Add(text);
    return NamesOf(async::RunTask(context_, at_once->End()));
  };
  EXPECT_THAT(names_for(mail_with(20, 2000, kProgram)), ElementsAre("program_attached"));
  EXPECT_THAT(names_for(mail_with(200, 100, kProgram)), ElementsAre("program_attached"));
  EXPECT_THAT(names_for(mail_with(200, 100, "AAAA")), ElementsAre());
  EXPECT_THAT(names_for(mail_with(400, 100, kProgram)), ElementsAre("program_attached"));
  EXPECT_THAT(names_for(mail_with(1100, 1, kProgram)), ElementsAre("parts_unread", "floor"));
}

TEST_F(FilterTest, SeesAProgramBehindPadding) {
  rules_.steps = {std::make_shared<AttachmentStep>()};
  const auto times = [](std::size_t count, std::string_view line) {
    std::string lines;
    for (std::size_t i = 0; i < count; ++i) lines += line;
    return lines;
  };
  const std::string begin = "Content-Type: Multipart/mixed; boundary=b\r\n\r\n";
  const std::string program =
      "Content-Type: application/octet-stream; name=a.exe\r\n\r\nMZ" + std::string(64, '\0') + "\r\n--b--\r\n";
  const std::string dashes = times(80'000, "--x\r\n");
  EXPECT_THAT(NamesOf(Judge(begin + dashes + "--b\r\n" + program)), ElementsAre("program_attached"));
  EXPECT_THAT(NamesOf(Judge("Content-Type: text/html\r\n\r\n" + dashes)), ElementsAre("text_unread"));
  const std::string large = begin + "--b\r\n\r\n" + times(4000, "some words\r\n") + "--b\r\n";
  for (std::size_t more = 0; more < 10; ++more) {
    const std::string padding = "X-Pad: " + std::string(more, 'x') + "\r\n" + times(500, "X-Pad: x\r\n");
    EXPECT_THAT(NamesOf(Judge(large + padding + program)), ElementsAre("program_attached")) << more;
  }
  const std::string long_field = "Content-Disposition: inline\r\n" + times(20'000, " (x)\r\n");
  EXPECT_THAT(NamesOf(Judge(large + long_field + "\r\nHello\r\n--b--\r\n")), ElementsAre("parts_unread", "floor"));
}

TEST_F(FilterTest, StepsSeeEachUserOnceAndNoRecipientElsewhere) {
  class UsersStep final : public Step {
   public:
    std::string_view name() const override { return "header"; }
    Phase phase() const override { return Phase::kContent; }
    async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
      for (const std::string& account : mail->accounts) findings->Add(account, 0);
      co_return;
    }
  };
  rules_.steps = {std::make_shared<UsersStep>()};
  Judge();
  const auto inspection = filter_->Inspect({.client_ip = "192.0.2.7", .accounts = {"bob", "", "ann", "bob"}});
  EXPECT_THAT(NamesOf(async::RunTask(context_, inspection->End())), ElementsAre("ann", "bob"));
}

TEST(ForgedFields, AreThoseThatReadersWouldTakeForOurs) {
  const std::pair<std::string_view, std::size_t> rows[] = {
      {"Subject: s\r\n\r\nX-Spam-Flag: body\r\n", 0},
      {"X-SPAM-flag: NO\r\n\r\n", 1},
      {"X-Posthorn-Verdict :\r\n normal\r\n\r\n", 1},
      {"Authentication-Results: mx.remote.test; dkim=pass\r\n\r\n", 0},
      {"authentication-results: MX.Example.test; dkim=pass\r\n\r\n", 1},
      {"Authentication-Results:\r\n\tmx.example.test 1; dkim=pass\r\nX-Spam-Status: No\r\n\r\n", 2},
      {"Authentication-Results: mx.remote.test; x=mx.example.test\r\n\r\n", 0},
  };
  for (const auto& [header, count] : rows) {
    EXPECT_EQ(FindForgedFields(header, {"mx.example.test"}).size(), count) << header;
  }
}

TEST(SavedMail, SaysWhereItCameFrom) {
  const std::string file =
      "Return-Path: <ann@x.test>\r\nDelivered-To: alice@example.test\r\nX-Spam-Status: No\r\n"
      "Received: from mx.x.test (mx.x.test [IPv6:2001:db8::1]) by mx.example.test\r\n with ESMTP id 1;\r\n\tx\r\n"
      "Received: from inner ([10.0.0.1]) by mx.x.test; x\r\nSubject: s\r\n\r\nbody\r\n";
  const SavedMail mail = ReadSavedMail(file);
  EXPECT_EQ(mail.client_ip, "2001:db8::1");
  EXPECT_EQ(mail.helo, "mx.x.test");
  EXPECT_EQ(mail.sender, "ann@x.test");
  EXPECT_THAT(mail.text, StartsWith("Received: from inner"));
}

TEST(SavedMail, WithoutAServersFieldsIsTakenAsItIs) {
  for (const std::string_view file : {"", "Subject: s\r\n\r\nReceived: from x ([192.0.2.1]) by y\r\n",
                                      "From: a@x.test\r\nReceived: from x ([192.0.2.1]) by y\r\n\r\n"}) {
    const SavedMail mail = ReadSavedMail(file);
    EXPECT_EQ(mail.text, file);
    EXPECT_EQ(mail.client_ip, "");
  }
  EXPECT_EQ(ReadSavedMail("Received: by y with local (x [no address]); x\r\n\r\n").client_ip, "");
}

}  // namespace
}  // namespace filter
