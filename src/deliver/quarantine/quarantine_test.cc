// Digests and releases over a real queue and store.
#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/given.h"
#include "base/checked_clock.h"
#include "deliver/quarantine/digests.h"
#include "deliver/quarantine/releases.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "queue/testing.h"
#include "store/testing.h"

namespace deliver::held {
namespace {

using std::chrono::days;
using std::chrono::hours;
using std::chrono::minutes;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

constexpr std::string_view kAlice = "alice@example.test";
constexpr std::string_view kBob = "bob@example.test";

// As the node has it: sub-addresses are the account's, and mail for elsewhere has none.
async::Task<base::Result<std::string>> OwnerOfRecipient(std::string recipient, base::WallTime /*queued_at*/) {
  const mail::Address address = *mail::Address::Parse(recipient);
  co_return address.domain == "example.test" ? address.WithoutDetail('+').CanonicalKey() : "";
}

class HeldMailTest : public ::testing::Test {
 protected:
  HeldMailTest() : node_(Options(&queue_)) {
    node_.AddAccount(std::string(kAlice));
    node_.AddAccount(std::string(kBob));
    Make();
  }
  static store::TestNodeOptions Options(queue::MailQueue** queue) {
    store::TestNodeOptions options;
    options.make_queue = queue::MakeQueueInto(queue);
    return options;
  }
  // What a start makes.
  void Make() {
    digests_.reset();
    key_ = std::make_unique<ReleaseKey>(&node_.store());
    node_.Do(key_->Load());
    releases_ = std::make_unique<Releases>(
        Releases::World{.show =
                            [this](queue::QueueId id) {
                              return async::Given(base::Result<std::optional<queue::QueuedMail>>(queue_->Show(id)));
                            },
                        .release = [this](queue::QueueId id, std::vector<std::uint32_t> recipients,
                                          mail::Class cls) { return queue_->Release(id, std::move(recipients), cls); },
                        .key = key_.get(),
                        .owner_of = OwnerOfRecipient,
                        .before_release = std::bind_front(&HeldMailTest::Hear, this),
                        .withdrawn = [this](const mail::Envelope&) { return withdrawn_; }});
    digests_ = std::make_unique<Digests>(
        Digests::World{
            .queue = queue_,
            .find_account = [this](std::string address) { return node_.store().FindAccount(std::move(address)); },
            .clock = &clock_,
            .key = key_.get(),
            .owner_of = OwnerOfRecipient,
            .check_expiry = [this](const queue::QueuedMail&) { return async::Given(base::Result<>(may_expire_)); },
            .withdrawn = [this](const mail::Envelope&) { return withdrawn_; }},
        rules_);
  }
  async::Task<void> Hear(queue::QueueId id, std::string account) {
    EXPECT_EQ(queue_->Show(id)->recipients.back().state, queue::RecipientState::kHeld);
    wanted_.emplace_back(id, std::move(account));
    co_return;
  }
  void SetRules(DigestRules rules) { digests_->SetRules(rules_ = rules); }
  queue::QueueId Hold(const std::vector<std::string_view>& recipients, std::string subject = "letter",
                      mail::Role role_of_last = mail::Role::kAddressee) {
    mail::Envelope envelope{.id = "0123456789abcdef", .sender = "spammer@remote.test", .cls = mail::Class::kHeld};
    for (const std::string_view one : recipients) envelope.recipients.push_back({.address = std::string(one)});
    envelope.recipients.back().role = role_of_last;
    envelope.fields = mail::MakeVerdictFields(
        {.score = 25, .cls = mail::Class::kHeld, .reasons = {{"program_attached", 25, "\"x.exe\""}}}, 6);
    return node_.Do(
        queue::EnqueueText(queue_, std::move(envelope),
                           "From: Ann <ann@remote.test>\r\nSubject: " + std::move(subject) + "\r\n\r\nhello\r\n"));
  }
  // A day passes, and what is due is done. The mails that this has queued, by recipient.
  std::vector<std::pair<std::string, std::string>> NextDay() {
    node_.clock().Advance(days(1));
    return RunDigests();
  }
  std::vector<std::pair<std::string, std::string>> RunDigests() {
    node_.Do(digests_->Run());
    std::vector<std::pair<std::string, std::string>> digests;
    for (const queue::QueuedMail& mail : queue_->List({}, 1000)) {
      if (mail.cls == mail::Class::kHeld) continue;
      digests.emplace_back(mail.recipients[0].address, node_.Do(queue_->ReadBody(mail.id, 0, 1u << 20)));
      node_.Do(queue_->Remove(mail.id));
    }
    return digests;
  }
  static mail::Address ReleaseAddressIn(const std::string& digest) {
    const std::size_t at = digest.find("mailto:") + 7;
    return *mail::Address::Parse(digest.substr(at, digest.find('?', at) - at));
  }
  std::vector<queue::RecipientState> StatesOf(queue::QueueId id) {
    std::vector<queue::RecipientState> states;
    if (const auto mail = queue_->Show(id)) {
      for (const queue::RecipientStatus& recipient : mail->recipients) states.push_back(recipient.state);
    }
    return states;
  }

  queue::MailQueue* queue_ = nullptr;  // The node's.
  store::TestNode node_;
  base::CheckedClock clock_{&node_.clock()};
  DigestRules rules_{.at = minutes(7 * 60)};
  base::Result<> may_expire_;
  std::vector<std::uint32_t> withdrawn_;
  std::unique_ptr<ReleaseKey> key_;
  std::unique_ptr<Releases> releases_;
  std::unique_ptr<Digests> digests_;
  std::vector<std::pair<queue::QueueId, std::string>> wanted_;  // What a filter would learn from.
};

TEST_F(HeldMailTest, AWithdrawnMailIsInNoDigestAndAnEarlierDigestDoesNotReleaseIt) {
  const queue::QueueId id = Hold({kAlice, kBob});
  withdrawn_ = {0};
  const auto digests = NextDay();
  ASSERT_THAT(digests, ElementsAre(testing::Key(kBob)));
  withdrawn_ = {0, 1};
  EXPECT_FALSE(node_.Run(releases_->Release(ReleaseAddressIn(digests[0].second))));
  EXPECT_THAT(StatesOf(id), testing::Each(queue::RecipientState::kHeld));
  withdrawn_ = {};
  EXPECT_THAT(NextDay(), ElementsAre(testing::Key(kAlice)));
}

TEST_F(HeldMailTest, OnlyWhatTheFilterHoldsOfIncomingMailIsInQuarantineWhateverItsClass) {
  queue::QueuedMail mail = queue_->Show(Hold({kAlice, kBob})).value();
  for (const mail::Class cls : {mail::Class::kHeld, mail::Class::kNormal}) {
    for (const std::string_view name : queue::kHoldNames) {
      mail.cls = cls;
      mail.recipients[0].last.hold = queue::ParseHold(name);
      EXPECT_THAT(QuarantinedRecipientsOf(mail, nullptr), SizeIs(name == "quarantine" ? 2 : 1)) << name;
    }
  }
}

TEST_F(HeldMailTest, EachUserIsToldOnceWhatIsNew) {
  Hold({kAlice, "alice+x@example.test", kBob}, "first");
  Hold({kAlice}, "second");
  Hold({"nobody@example.test", "carol@remote.test"}, "third");
  EXPECT_THAT(RunDigests(), IsEmpty());  // The time of day has not come.
  const auto digests = NextDay();
  ASSERT_THAT(digests, SizeIs(2));
  EXPECT_EQ(digests[0].first, kAlice);
  EXPECT_THAT(digests[0].second, HasSubstr("Subject: 2 mails for you are in quarantine\r\n"));
  EXPECT_THAT(digests[0].second, HasSubstr("1. first\r\n   From:  Ann <ann@"));
  EXPECT_THAT(digests[0].second, HasSubstr("2. second\r\n"));
  EXPECT_THAT(digests[0].second, HasSubstr("Why:   A program is attached.\r\n"));
  EXPECT_EQ(digests[1].first, kBob);
  EXPECT_THAT(digests[1].second, Not(HasSubstr("second")));
  EXPECT_THAT(NextDay(), IsEmpty());
  Hold({kBob}, "fourth");
  const auto more = NextDay();
  ASSERT_THAT(more, SizeIs(1));
  EXPECT_THAT(more[0].second, Not(HasSubstr("first")));
}

TEST_F(HeldMailTest, ANodeThatWasDownSendsItLaterAndACrashSendsNoneTwice) {
  Hold({kAlice, kBob});
  node_.clock().Advance(days(3));
  node_.Restart();
  Make();
  node_.Do(digests_->Run());
  EXPECT_EQ(queue_->Status().mails, 3u);
  node_.Crash(1);
  Make();
  node_.Do(digests_->Run());
  EXPECT_EQ(queue_->Status().mails, 3u);
  // The secret is the same one, so that addresses of before the crash are good.
  std::optional<mail::Address> address;
  for (const queue::QueuedMail& mail : queue_->List({}, 10)) {
    if (mail.cls != mail::Class::kHeld) address = ReleaseAddressIn(node_.Do(queue_->ReadBody(mail.id, 0, 1u << 20)));
  }
  EXPECT_TRUE(node_.Run(releases_->Check(*address)).has_value());
}

TEST_F(HeldMailTest, AMailToTheAddressReleasesItForThatUserAlone) {
  const queue::QueueId id = Hold({kBob, "alice+x@example.test", kAlice});
  const auto digests = NextDay();
  ASSERT_THAT(digests, SizeIs(2));
  mail::Address address = ReleaseAddressIn(digests[0].second);
  EXPECT_THAT(digests[0].second, HasSubstr("Reply-To: <" + address.ToString() + ">"));
  node_.Do(releases_->Release(address));
  using enum queue::RecipientState;
  EXPECT_THAT(StatesOf(id), ElementsAre(kHeld, kWaiting, kWaiting));
  // A repeated one says so, and one for which a digit is wrong.
  EXPECT_EQ(node_.Run(releases_->Release(address)).error().code(), base::Errc::kNotFound);
  mail::Address forged = ReleaseAddressIn(digests[1].second);
  EXPECT_TRUE(node_.Run(releases_->Check(forged)).has_value());
  forged.local.back() = forged.local.back() == 'a' ? 'b' : 'a';
  EXPECT_EQ(node_.Run(releases_->Check(forged)).error().code(), base::Errc::kDenied);
  EXPECT_EQ(node_.Run(releases_->Release(forged)).error().code(), base::Errc::kDenied);
  EXPECT_THAT(StatesOf(id), ElementsAre(kHeld, kWaiting, kWaiting));
  EXPECT_THAT(wanted_, ElementsAre(::testing::Pair(id, kAlice)));
  // What an operator stops after that, its user does not release.
  node_.Do(queue_->Hold(id));
  EXPECT_EQ(node_.Run(releases_->Check(address)).error().code(), base::Errc::kNotFound);
  node_.Do(queue_->Remove(id));
  EXPECT_EQ(node_.Run(releases_->Check(address)).error().code(), base::Errc::kNotFound);
}

TEST_F(HeldMailTest, WhatHasAVirusOrIsOfOurOwnAccountsIsAnOperatorsAffair) {
  mail::Envelope envelope{
      .id = "0123456789abcdef", .recipients = {{.address = std::string(kAlice)}}, .cls = mail::Class::kHeld};
  envelope.auth_account = kBob;
  node_.Do(queue::EnqueueText(queue_, envelope, "Subject: mine\r\n\r\n"));
  envelope.auth_account.clear();
  envelope.fields =
      mail::MakeVerdictFields({.score = 20, .cls = mail::Class::kHeld, .reasons = {{"virus_found", 20, "Eicar"}}}, 6);
  const queue::QueueId sick = node_.Do(queue::EnqueueText(queue_, envelope, "Subject: sick\r\n\r\n"));
  EXPECT_THAT(NextDay(), IsEmpty());
  node_.Do(key_->Ensure());
  ReleaseName name{.mail = sick, .recipient = 0, .proof = {}};
  name.proof = ProofOf(key_->bytes(), name, envelope.id, kAlice);
  EXPECT_EQ(node_.Run(releases_->Check({name.ToString(), "example.test"})).error().code(), base::Errc::kDenied);
}

TEST_F(HeldMailTest, IsKeptForEverUnlessADigestHasNamedItsEnd) {
  const queue::QueueId old = Hold({kAlice}, "old");
  EXPECT_THAT(NextDay()[0].second, Not(HasSubstr("Kept:")));
  node_.clock().Advance(days(100));
  EXPECT_THAT(RunDigests(), IsEmpty());
  SetRules({.at = rules_.at, .keep = days(30)});
  const queue::QueueId elsewhere = Hold({"carol@remote.test"}, "elsewhere");
  const queue::QueueId shared = Hold({kAlice, kBob}, "shared");
  // Too old already, but its user was told that it has no end.
  const auto again = RunDigests();
  ASSERT_THAT(again, SizeIs(1));
  EXPECT_THAT(again[0].second, HasSubstr("1. old\r\n"));
  EXPECT_THAT(again[0].second, HasSubstr("Kept:  until "));
  EXPECT_THAT(StatesOf(old), SizeIs(1));
  EXPECT_THAT(NextDay(), SizeIs(2));  // Of the shared one.
  node_.clock().Advance(days(1));
  RunDigests();
  EXPECT_THAT(StatesOf(old), IsEmpty());
  EXPECT_THAT(StatesOf(shared), SizeIs(2));
  node_.clock().Advance(days(31));
  RunDigests();
  EXPECT_THAT(StatesOf(shared), IsEmpty());
  EXPECT_THAT(StatesOf(elsewhere), SizeIs(1));
}

TEST_F(HeldMailTest, MailUnderALegalHoldExpiresOnlyAfterThatIsLifted) {
  SetRules({.at = rules_.at, .keep = days(1)});
  may_expire_ = base::Error(base::Errc::kDenied, "under a legal hold");
  const queue::QueueId id = Hold({kAlice});
  for (int day = 0; day < 5; ++day) NextDay();
  EXPECT_THAT(StatesOf(id), SizeIs(1));
  may_expire_ = {};
  NextDay();
  EXPECT_THAT(StatesOf(id), IsEmpty());
}

TEST_F(HeldMailTest, AJumpOfTheClockDoesNotShortenItsTime) {
  SetRules({.at = rules_.at, .keep = days(30)});
  const queue::QueueId id = Hold({kAlice});
  EXPECT_THAT(NextDay(), SizeIs(1));
  node_.clock().JumpWall(days(400));
  RunDigests();
  node_.clock().Advance(days(27));
  NextDay();
  EXPECT_THAT(StatesOf(id), SizeIs(1));
  NextDay();
  EXPECT_THAT(StatesOf(id), IsEmpty());
}

TEST_F(HeldMailTest, MailWhoseSenderWasToldOfADelayIsNamedBeforeItGoes) {
  SetRules({.at = rules_.at, .keep = days(1)});
  for (const bool is_held_during_attempt : {false, true}) {
    SCOPED_TRACE(is_held_during_attempt);
    const queue::QueueId id = node_.Do(
        queue::EnqueueText(queue_, {.recipients = {{.address = std::string(kAlice)}}}, "Subject: late\r\n\r\n"));
    queue::Claim claim = node_.Run(queue_->NextClaim());
    std::vector<queue::Decision> decisions = queue_->Decide(claim, {{0, queue::Outcome::kRetryLater, "452 full"}});
    decisions[0].told = true;
    replog::BodyWriter writer = queue_->NewNoticeBody();
    node_.Do(writer.Write("Subject: delayed\r\n\r\n"));
    queue::Notice notice{{.recipients = {{.address = "sender@remote.test"}}}, node_.Do(writer.Finish())};
    if (is_held_during_attempt) node_.Do(queue_->Reclass(id, mail::Class::kHeld));
    node_.Do(queue_->Record(std::move(claim), std::move(decisions), std::move(notice)));
    if (!is_held_during_attempt) node_.Do(queue_->Reclass(id, mail::Class::kHeld));
    node_.clock().Advance(days(1));
    EXPECT_THAT(NextDay(), ::testing::Contains(::testing::Pair(kAlice, HasSubstr("1. late\r\n"))));
    ASSERT_THAT(StatesOf(id), SizeIs(1));
    node_.Do(queue_->Remove(id));
  }
}

TEST_F(HeldMailTest, WhoHasManyGetsSeveralDigests) {
  for (std::size_t i = 0; i < Digests::kItemsMax + 1; ++i) Hold({kAlice});
  const auto digests = NextDay();
  ASSERT_THAT(digests, SizeIs(2));
  EXPECT_THAT(digests[0].second, HasSubstr("Subject: 50 mails"));
  EXPECT_THAT(digests[1].second, HasSubstr("Subject: A mail"));
}

TEST_F(HeldMailTest, NobodyIsToldWhenDigestsAreOff) {
  SetRules({});
  Hold({kAlice});
  EXPECT_THAT(NextDay(), IsEmpty());
  SetRules({.at = minutes(0)});
  EXPECT_THAT(RunDigests(), SizeIs(1));
}

TEST_F(HeldMailTest, AnArchiveIsNotToldOfItsCopyAndGetsItWhenTheMailExpires) {
  SetRules({.at = minutes(7 * 60), .keep = days(1)});
  const queue::QueueId id = Hold({kAlice, kBob}, "letter", mail::Role::kArchive);
  EXPECT_FALSE(node_.Run(releases_->FindDeletable(id, std::string(kBob))));
  EXPECT_THAT(NextDay(), ElementsAre(testing::Key(kAlice)));
  node_.clock().Advance(days(3));
  node_.Do(digests_->Run());
  EXPECT_THAT(StatesOf(id), ElementsAre(queue::RecipientState::kBounced, queue::RecipientState::kWaiting));
}

}  // namespace
}  // namespace deliver::held
