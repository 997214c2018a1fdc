// What KnownSenders makes of senders that handle the mail of many: providers, services, lists and forwarders.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "filter/filter.h"
#include "filter/reputation/known_senders.h"
#include "filter/reputation/testing.h"
#include "filter/reputation/trusted_relay.h"
#include "filter/signals/domain_lists.h"
#include "filter/steps/known_step.h"
#include "filter/testing.h"

namespace filter {
namespace {

constexpr std::string_view kListPost = "List-Post: <mailto:Chess@lists.test?subject=x>\r\n";

class SharedSenders : public ::testing::Test {
 protected:
  SharedSenders() {
    senders_.SetDomains(std::make_shared<const signals::DomainLists>(
                            signals::DomainLists::Make("freemail free.test\nsealer uni.test hub.test\n").value()),
                        [](std::string_view domain) { return domain == "example.test"; });
  }
  // SPF passes for the envelope sender.
  static Mail Sent(const std::string& author, const std::string& envelope, std::string_view fields = "") {
    Mail mail = MailOf(fmt::format("From: {}\r\n{}\r\nHello\r\n", author, fields));
    mail.sender = envelope;
    mail.accounts = {"alice@example.test"};
    mail.known.spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = std::string(mail::DomainOf(envelope))};
    return mail;
  }
  static std::string Stored(const std::string& author, const std::string& envelope) {
    return fmt::format(
        "Authentication-Results: mx.test; spf=pass smtp.mailfrom={}\r\n"
        "Received: from mx.remote.test (mx.remote.test [192.0.2.7]) by mx.test; now\r\nFrom: {}\r\n\r\n",
        envelope, author);
  }
  static Mail Relayed(const std::string& envelope, std::string_view fields = kListPost) {
    Mail mail = Sent("tom@strict.test", envelope, fields);
    mail.known.dmarc = sender::Dmarc{
        .state = sender::Dmarc::State::kFail, .policy = sender::Dmarc::Policy::kReject, .domain = "strict.test"};
    mail.known.Add("dmarc_fail", 5);
    return mail;
  }
  double PointsFor(const Mail& mail, std::string_view reason = kTrustedRelayReason) const {
    const SenderFindings findings = SenderFindingsOf(senders_, mail);
    const auto found = std::ranges::find(findings.reasons, reason, &mail::Reason::name);
    return found == findings.reasons.end() ? 0 : found->weight;
  }
  void Keep(const std::string& author, const std::string& envelope, int count = 1) {
    for (int i = 0; i < count; ++i) senders_.LearnKept(Stored(author, envelope));
  }
  void WriteTo(std::string_view address) {
    senders_.LearnSent({.account = "alice@example.test", .recipients = {address}}, 0, true);
  }

  base::SimClock clock_;
  KnownSenders senders_{&clock_};
};

TEST_F(SharedSenders, SpamCountsOnlyAgainstItsOwnMailbox) {
  for (const std::string domain : {"free.test", "example.test", "zendesk.com"}) {
    const std::string spammer = "sam@" + domain;
    for (int i = 0; i < 10; ++i) senders_.Learn(Sent(spammer, spammer), {.score = 9}, 6);
    senders_.LearnLabel(Stored(spammer, spammer), true);
    EXPECT_GT(PointsFor(Sent(spammer, spammer), "bad_reputation"), 2) << domain;
    EXPECT_EQ(PointsFor(Sent("dana@" + domain, "dana@" + domain), "bad_reputation"), 0) << domain;
  }
  EXPECT_EQ(senders_.PointsOf("192.0.2.7"), 0);
}

TEST_F(SharedSenders, GoodMailVouchesForNoOtherMailbox) {
  Keep("dana@free.test", "dana@free.test", 9);
  EXPECT_TRUE(senders_.HasGoodRecord("dana@free.test"));
  EXPECT_FALSE(senders_.Trusts(SendersOf(Sent("sam@free.test", "sam@free.test")), {}));
  EXPECT_EQ(PointsFor(Sent("sam@free.test", "sam@free.test"), "good_reputation"), 0);
}

TEST_F(SharedSenders, AClientThatReplaysAProvidersSignatureIsNotSpared) {
  Mail replayed = Sent("sam@free.test", "x@bot.test");
  replayed.known.dmarc = sender::Dmarc{.state = sender::Dmarc::State::kPass, .domain = "free.test"};
  for (int i = 0; i < 10; ++i) senders_.Learn(replayed, {.score = 9}, 6);
  EXPECT_GT(senders_.PointsOf("192.0.2.7"), 2);
}

TEST_F(SharedSenders, AServiceIsAnAddressThatWritesUnderThreeNames) {
  Keep("Ann Lee <desk+1@help.test>", "b@help.test", 9);
  Keep("\"Lee, Ann (mobile)\" <desk+2@help.test>", "b@help.test");
  Keep("Bob Ray <desk+3@help.test>", "b@help.test", 9);
  Keep("Cora Fox <desk@help.test>", "b@forger.test");
  EXPECT_FALSE(senders_.IsEstablishedService("desk@help.test"));
  Keep("Cora Fox <desk+4@help.test>", "b@help.test");
  EXPECT_TRUE(senders_.IsEstablishedService("desk+5@help.test"));
  EXPECT_FALSE(senders_.IsEstablishedService("notifications@help.test"));
  senders_.CountReporter(Stored("desk@help.test", "b@help.test"), "");
  EXPECT_FALSE(senders_.IsEstablishedService("desk@help.test"));
}

TEST_F(SharedSenders, AListOutweighsDmarcIfItWasWrittenToAndHasAGoodRecord) {
  WriteTo("chess@lists.test");
  EXPECT_EQ(PointsFor(Relayed("bounces@lists.test")), 0);
  for (const char* const envelope : {"bounces@lists.test", "b@bot.test"}) Keep("jo@member.test", envelope, 4);
  EXPECT_EQ(PointsFor(Relayed("bounces@lists.test")), -5);
  EXPECT_EQ(PointsFor(Relayed("b@bot.test")), 0) << "it only claims to be the list";
  EXPECT_EQ(PointsFor(Relayed("bounces@lists.test", "List-Post: <mailto:other@lists.test>\r\n")), 0);
}

TEST_F(SharedSenders, AnAllowlistedForwarderOutweighsDmarcUnlessAnybodyCanUseIt) {
  senders_.SetFiles(std::make_shared<SenderFiles>(SenderFiles{.good = {"alice@alumni.test", "dana@free.test"}}));
  EXPECT_EQ(PointsFor(Relayed("srs@alumni.test", "To: alice@alumni.test\r\n")), -5);
  EXPECT_EQ(PointsFor(Relayed("srs@bot.test", "To: alice@alumni.test\r\n")), 0);
  EXPECT_EQ(PointsFor(Relayed("sam@free.test", "To: dana@free.test\r\n")), 0);
}

TEST_F(SharedSenders, AnAllowlistedAddressExcusesNeitherItsOwnForgeryNorOtherCustomersOfItsService) {
  senders_.SetFiles(std::make_shared<SenderFiles>(SenderFiles{.good = {"tom@strict.test", "help@a.zendesk.com"}}));
  EXPECT_EQ(PointsFor(Relayed("x@guest.strict.test", "To: tom@strict.test\r\n")), 0);
  EXPECT_EQ(PointsFor(Relayed("x@b.zendesk.com", "To: help@a.zendesk.com\r\n")), 0);
}

TEST_F(SharedSenders, ASealerOutweighsDmarcIfItAndAllLaterOnesAreTrusted) {
  const std::string passed = "mx.test 1; dmarc=pass header.from=strict.test";
  const std::string failed = "mx.test; dmarc=fail header.from=strict.test";
  const std::pair<std::vector<sender::ArcSet>, double> rows[] = {
      {{{"uni.test", passed}}, -8},
      {{{"bot.test", failed}, {"uni.test", passed}, {"Hub.test", failed}}, -8},
      {{{"uni.test", failed}}, 0},
      {{{"uni.test", "mx.test; dmarc=pass header.from=other.test"}}, 0},
      {{{"bot.test", passed}, {"uni.test", failed}}, 0},
      {{{"uni.test", passed}, {"bot.test", passed}}, 0}};
  for (const auto& [sets, points] : rows) {
    Mail mail = Relayed("b@elsewhere.test", "");
    mail.known.Add("spf_fail", 3);
    mail.known.signatures.emplace().arc = {.state = sender::ArcResult::State::kPass, .sets = sets, .detail = {}};
    EXPECT_EQ(PointsFor(mail), points) << sets.front().domain << sets.size();
  }
}

// Finds what the steps about the sender have found in the given mail.
class RepeatingStep final : public Step {
 public:
  explicit RepeatingStep(Findings found) : found_(std::move(found)) {}
  std::string_view name() const override { return "dmarc"; }
  Phase phase() const override { return Phase::kSender; }
  async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
    *findings = found_;
    co_return;
  }

 private:
  Findings found_;
};

TEST_F(SharedSenders, WhatOutweighsDmarcIsNotRefusedForIt) {
  senders_.SetFiles(std::make_shared<SenderFiles>(SenderFiles{.good = {"chess@lists.test"}}));
  for (const std::string envelope : {"bounces@lists.test", "b@bot.test"}) {
    const Mail mail = Relayed(envelope);
    asio::io_context context{1};
    Filter filter({.executor = context.get_executor(), .clock = &clock_},
                  {.steps = {std::make_shared<RepeatingStep>(mail.known), std::make_shared<KnownStep>(&senders_)},
                   .enforces_dmarc = true});
    const auto inspection = filter.Inspect({.sender = envelope, .recipients = {"a@x.test"}, .accounts = {"a@x.test"}});
    inspection->Add(mail.text);
    EXPECT_EQ(async::RunTask(context, inspection->End()).refusal.empty(), envelope == "bounces@lists.test");
    async::RunTask(context, filter.Stop());
  }
}

TEST(ListAddress, IsTheFirstMailtoUrl) {
  const std::pair<std::string, std::string> rows[] = {{"<MAILTO:A@b.test> (moderated)", "a@b.test"},
                                                      {"(post)\r\n <mailto:a@b.test?subject=x>", "a@b.test"},
                                                      {"NO (posting not allowed)", ""},
                                                      {"<https://b.test/>", ""},
                                                      {"<mailto:", ""},
                                                      {"", ""}};
  for (const auto& [body, address] : rows) EXPECT_EQ(ListAddressIn("List-Post: " + body + "\r\n\r\n"), address) << body;
}

}  // namespace
}  // namespace filter
