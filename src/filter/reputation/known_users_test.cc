#include "filter/reputation/known_users.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "filter/reputation/testing.h"

namespace filter {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr std::string_view kAlice = "alice@example.test";

// A mail with "spam" in it has ten points.
class ContentJudge final : public Judge {
 public:
  mail::Class AtEnvelope(const Arrival&) override { return mail::Class::kSuspect; }
  std::unique_ptr<Inspection> Inspect(const Arrival& arrival) override {
    EXPECT_THAT(arrival.recipients, IsEmpty());
    class Look final : public Inspection {
     public:
      void Add(std::string_view bytes) override { text_ += bytes; }
      async::Task<Judgement> End() override {
        co_return Judgement{.verdict = {.score = text_.contains("spam") ? 10.0 : 1.0}, .fields = "X: y\r\n"};
      }

     private:
      std::string text_;
    };
    return std::make_unique<Look>();
  }
};

class UserJudgeTest : public ::testing::Test {
 protected:
  Judgement Send(const std::string& text, int recipients, std::string_view account = kAlice) {
    std::vector<std::string> names;
    for (int i = 0; i < recipients; ++i) names.push_back(fmt::format("victim{}@far.test", next_++));
    const Arrival arrival{.account = account, .recipients = {names.begin(), names.end()}};
    const auto inspection = judge_.Inspect(arrival);
    names.clear();
    inspection->Add("Subject: s\r\n");
    inspection->Add("\r\n" + text);
    return async::RunTask(context_, inspection->End());
  }
  // So that it is known what the account always does.
  void PassAMonth() {
    Send("hello", 1);
    clock_.Advance(std::chrono::hours(24 * 30));
  }

  asio::io_context context_{1};
  base::SimClock clock_;
  KnownSenders senders_{&clock_};
  ContentJudge content_;
  std::vector<std::string> stopped_;
  UserJudge judge_{{.senders = &senders_,
                    .strangers = &content_,
                    .content = &content_,
                    .on_stopped = [this](const std::string& account) { stopped_.push_back(account); }}};
  int next_ = 0;
};

TEST_F(UserJudgeTest, MailOfUsersIsNormalAndUnchangedEvenIfOneLooksLikeSpam) {
  PassAMonth();
  for (const std::string& text : {std::string("hello"), std::string("spam")}) {
    const Judgement judgement = Send(text, 20);
    EXPECT_EQ(judgement.verdict.cls, mail::Class::kNormal);
    EXPECT_EQ(judgement.fields, "");
    EXPECT_THAT(judgement.verdict.reasons, IsEmpty());
  }
  EXPECT_THAT(stopped_, IsEmpty());
}

TEST_F(UserJudgeTest, AnAccountThatSuddenlySendsSpamIsStoppedAndToldOnce) {
  PassAMonth();
  EXPECT_EQ(judge_.AtEnvelope({.account = kAlice}), mail::Class::kNormal);
  Judgement judgement;
  for (int i = 0; i < 10; ++i) judgement = Send("spam", 5);
  EXPECT_EQ(judgement.verdict.cls, mail::Class::kHeld);
  EXPECT_THAT(judgement.fields, HasSubstr("account_sends_spam 20.0"));
  EXPECT_THAT(stopped_, ElementsAre(kAlice));
  EXPECT_EQ(judge_.AtEnvelope({.account = kAlice}), mail::Class::kHeld);
  EXPECT_EQ(Send("hello", 1).verdict.cls, mail::Class::kHeld);
  EXPECT_EQ(Send("hello", 1, "bob@example.test").verdict.cls, mail::Class::kNormal);

  EXPECT_TRUE(senders_.Trust(kAlice, 5));
  EXPECT_EQ(Send("hello", 1).verdict.cls, mail::Class::kNormal);
}

TEST_F(UserJudgeTest, HoldsNothingWhenItIsOff) {
  while (stopped_.empty()) judge_.SeeUnknownRecipient({.account = kAlice});
  judge_.SetOn(false);
  EXPECT_EQ(judge_.AtEnvelope({.account = kAlice}), mail::Class::kNormal);
  EXPECT_EQ(judge_.Inspect({.account = kAlice}), nullptr);
  for (int i = 0; i < 1000; ++i) judge_.SeeUnknownRecipient({.account = "bob@example.test"});
  EXPECT_THAT(stopped_, ElementsAre(kAlice));
}

TEST_F(UserJudgeTest, SpamToPeopleWhoAreKnownStopsNobody) {
  PassAMonth();
  const Arrival friends{.account = kAlice, .recipients = {"ann@far.test"}};
  for (int i = 0; i < 100; ++i) {
    const auto inspection = judge_.Inspect(friends);
    inspection->Add(i == 0 ? "Subject: s\r\n\r\nhello" : "Subject: s\r\n\r\nspam");
    async::RunTask(context_, inspection->End());
  }
  EXPECT_THAT(stopped_, IsEmpty());
}

TEST_F(UserJudgeTest, StrangersAreLeftToTheFilter) {
  EXPECT_EQ(judge_.AtEnvelope({.client_ip = "192.0.2.7"}), mail::Class::kSuspect);
  const auto inspection = judge_.Inspect({.client_ip = "192.0.2.7"});
  inspection->Add("spam");
  EXPECT_EQ(async::RunTask(context_, inspection->End()).verdict.score, 10);
}

TEST_F(UserJudgeTest, ProgramsThatAnswerMakeNoFriends) {
  const std::pair<std::string, bool> rows[] = {{"Subject: s\r\n", true},
                                               {"Auto-Submitted: no\r\n", true},
                                               {"Auto-Submitted: auto-replied\r\n", false},
                                               {"Content-Type: multipart/report; report-type=x\r\n", false}};
  for (const auto& [fields, expected] : rows) {
    const std::string to = fmt::format("ann{}@far.test", next_++);
    const auto inspection = judge_.Inspect({.account = kAlice, .recipients = {to}});
    inspection->Add(fields + "\r\nhello");
    async::RunTask(context_, inspection->End());
    Mail answer{.accounts = {std::string(kAlice)}};
    answer.text = "From: " + to + "\r\n\r\n";
    answer.header_bytes = answer.text.size();
    answer.known.spf = sender::Spf{.state = sender::Spf::State::kPass, .domain = "far.test"};
    const SenderFindings findings = SenderFindingsOf(senders_, answer);
    EXPECT_EQ(findings.is_sender_known, expected) << fields;
  }
}

}  // namespace
}  // namespace filter
