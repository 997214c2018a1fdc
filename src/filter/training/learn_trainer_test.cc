#include "filter/training/learn_trainer.h"

#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "filter/learn/packed_model.h"
#include "filter/learn/testing.h"
#include "filter/training/learn_sample.h"
#include "mail/header/verdict_fields.h"
#include "service/runner.h"
#include "store/full_volume_testing.h"
#include "store/testing.h"

namespace filter {
namespace {

using namespace std::chrono_literals;

const std::string kAlice = "alice@example.test";

std::string Campaign(int copy) {
  const std::string number = std::to_string(copy * 7919);
  return "Received: from shop.test (shop.test [192.0.2.1]) by mx.example.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
         "From: offer" +
         number + "@shop.test\r\nSubject: your parcel " + number +
         "\r\n\r\nDear customer, the parcel with your new garden chairs waits at our depot since Monday because nobody "
         "has paid the small customs fee yet. Please confirm address and card within two days. Your number is " +
         number + ".\r\n";
}

std::string_view Sent(const std::string& kept) {
  return ReadKeptMail(kept).text;
}

// A node with a teacher, which is made anew with it.
class School {
 public:
  explicit School(Trainer::Pace pace = {}) : pace_(pace) {
    account_ = node_.AddAccount(kAlice).id;
    Open();
  }
  ~School() { node_.Run(runner_->Stop()); }

  void Restart() {
    node_.Run(runner_->Stop());
    node_.Restart();
    Open();
  }
  // As after `kill -9`: what is done at a proper end was not done.
  void Kill() {
    mffs::SimImage image(node_.device().Snapshot());
    std::string notes = node_.Notes();
    node_.Run(runner_->Stop());
    node_.SetNotes(std::move(notes));
    node_.RestartOn(std::move(image));
    Open();
  }
  // The UIDs of the INBOX, with one mail more.
  LabelledMails Deliver(const std::string& text, Label label) {
    node_.Deliver(kAlice, text);
    const store::Mailbox inbox = node_.Do(node_.store().FindMailbox(account_, "INBOX"));
    return {.account = kAlice, .mailbox = inbox.id, .uids = {inbox.uid_next - 1}, .label = label};
  }
  // Returns when it is learned, or was not worth it.
  void Say(LabelledMails mails) {
    teacher_->Add(std::move(mails));
    const std::uint64_t before = counted();
    for (int i = 0; i < 5000 && (teacher_->waiting() > 0 || counted() == before); ++i) node_.Run(async::Sleep(1ms));
  }
  learn::Opinion Judge(const std::string& kept, const std::string& user = kAlice) const {
    return classifier_->Judge({.message = Sent(kept), .user = user});
  }
  double Score(const std::string& kept) const { return classifier().Score({.message = Sent(kept), .user = kAlice}); }
  std::uint64_t saved_bytes() const { return saved_bytes_.value(); }
  std::uint64_t counted() const { return spam_.value() + good_.value() + missed_.value(); }

  store::TestNode& node() { return node_; }
  Trainer& teacher() { return *teacher_; }
  const learn::Classifier& classifier() const { return classifier_->ForTeacher(); }
  // The teacher does not hear of it.
  void TeachAside(const learn::Sample& sample, bool is_spam) {
    classifier_->With([&](learn::Classifier& classifier) { classifier.Teach(sample, is_spam); });
  }
  std::uint64_t spam() const { return spam_.value(); }
  std::uint64_t good() const { return good_.value(); }
  // The copies for other nodes, since the last start.
  const std::vector<std::string>& published() const { return published_; }

 private:
  void Open() {
    published_.clear();
    classifier_ = std::make_unique<SharedClassifier>(learn::Classifier(1));
    teacher_ = std::make_unique<Trainer>(
        Trainer::World{
            .executor = node_.executor(),
            .store = &node_.store(),
            .read = [this](store::MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                           std::uint64_t size) { return node_.store().ReadMessage(mailbox, uid, offset, size); },
            .clock = &node_.clock(),
            .worker = &worker_,
            .classifier = classifier_.get(),
            .on_model = [this](std::string copy) { published_.push_back(std::move(copy)); },
            .has_followers = [] { return true; },
            .metrics = {.spam = &spam_, .good = &good_, .missed = &missed_, .saved_bytes = &saved_bytes_}},
        pace_);
    node_.Run(teacher_->Load());
    runner_ = std::make_unique<service::Runner>(
        service::Runner::World{.executor = node_.executor(), .clock = &node_.clock()});
    runner_->Add(service::Phase::kDelivery, teacher_.get());
    runner_->Start();
  }

  Trainer::Pace pace_;
  store::TestNode node_;
  async::WorkerPool worker_{{.name = "test-teacher"}};
  base::Counter spam_;
  base::Counter good_;
  base::Counter missed_;
  base::Counter saved_bytes_;
  store::AccountId account_;
  std::vector<std::string> published_;
  std::unique_ptr<SharedClassifier> classifier_;
  std::unique_ptr<Trainer> teacher_;
  std::unique_ptr<service::Runner> runner_;
};

TEST(KeptMail, IsWhatItsClientSentWithWhatWasFound) {
  const std::string sent = "Received: from a by b\r\nFrom: a@x.test\r\n\r\nHello\r\n";
  const mail::Verdict verdict{
      .score = 7,
      .cls = mail::Class::kSuspect,
      .reasons = {{"no_date", 1, ""}, {"looks_like_spam", 5, "97 % of mail"}, {"reported", 1, ""}}};
  const std::string kept =
      "Return-Path: <a@x.test>\r\nDelivered-To: alice@example.test\r\n"
      "Authentication-Results: mx.example.test; spf=pass smtp.mailfrom=a@x.test\r\n" +
      mail::MakeVerdictFields(verdict, 6) + "Received: from x.test (x.test [192.0.2.1]) by mx.example.test; now\r\n" +
      sent;
  const KeptMail mail = ReadKeptMail(kept);
  EXPECT_EQ(mail.text, sent);
  EXPECT_THAT(mail.facts, testing::ElementsAre("no_date", "spf_pass"));
  EXPECT_TRUE(mail.was_suspect);
  EXPECT_THAT(ReadKeptMail("From: a@x.test\r\n\r\nA draft\r\n").facts, testing::IsEmpty());
}

TEST(KeptMail, IsTaggedAsSpamByAVerdictFieldOrInItsSubject) {
  for (const std::string tag : {"X-Spam-Flag: YES", "X-Spam: Yes", "X-Spam-Status: Yes, score=7",
                                "Subject: *** SPAM *** Hi", "Subject: [SPAM] Hi"}) {
    EXPECT_TRUE(IsTaggedAsSpam("From: a@x.test\r\n" + tag + "\r\n\r\n")) << tag;
  }
  for (const std::string other :
       {"X-Spam-Flag: NO", "Subject: SPAM is a problem", "Subject: Yes", "Subject: ***", "\r\nX-Spam: Yes"}) {
    EXPECT_FALSE(IsTaggedAsSpam("From: a@x.test\r\n" + other + "\r\n\r\n")) << other;
  }
}

TEST(Trainer, TheNextMailOfACampaignIsJudgedByWhatAUserSaid) {
  School school;
  EXPECT_EQ(school.Judge(Campaign(2)).reported, 0);
  const double before = school.Score(Campaign(2));
  LabelledMails mails = school.Deliver(Campaign(1), Label::kSpam);
  school.Say(mails);
  EXPECT_GT(school.Judge(Campaign(2)).reported, 0.9);
  EXPECT_GT(school.Score(Campaign(2)), before);
  EXPECT_EQ(school.spam(), 1);
}

TEST(Trainer, TakesALabelBack) {
  School school;
  LabelledMails mails = school.Deliver(Campaign(1), Label::kSpam);
  school.Say(mails);
  mails.label = Label::kGood;
  school.Say(mails);
  EXPECT_EQ(school.Judge(Campaign(2)).reported, 0);
  EXPECT_LT(school.Score(Campaign(1)), 0);
  EXPECT_EQ(school.good(), 1);
}

// Thunderbird sets NonJunk on all mail that it has looked at.
TEST(Trainer, TakesAMarkOfProgramsForAWordOnlyAgainstAnother) {
  School school;
  LabelledMails mails = school.Deliver(Campaign(1), Label::kNotSpam);
  const std::string bytes = Campaign(1);
  EXPECT_FALSE(school.node().Run(school.teacher().Learn(bytes, Label::kNotSpam, kAlice)).is_new);
  EXPECT_TRUE(school.node().Run(school.teacher().Learn(bytes, Label::kSpam, kAlice)).is_new);
  EXPECT_FALSE(school.node().Run(school.teacher().Learn(bytes, Label::kSpam, kAlice)).is_new) << "the second time";
  EXPECT_TRUE(school.node().Run(school.teacher().Learn(bytes, Label::kNotSpam, kAlice)).is_new);
  EXPECT_EQ(school.spam() + school.good(), 2);
}

TEST(Trainer, CountsMailThatIsGone) {
  School school;
  LabelledMails mails = school.Deliver(Campaign(1), Label::kSpam);
  mails.uids = {77, 78};
  school.Say(mails);
  EXPECT_EQ(school.counted(), 2);
  EXPECT_EQ(school.spam(), 0);
}

TEST(Trainer, WhatWasLearnedSurvivesARestart) {
  School school;
  school.Say(school.Deliver(Campaign(1), Label::kSpam));
  const std::string learned = school.classifier().Write();
  EXPECT_EQ(school.saved_bytes(), 0) << "not at each click";
  school.Restart();
  EXPECT_EQ(school.classifier().Write(), learned);
}

TEST(Trainer, KeepsByItselfWhatWasLearned) {
  School school({.quiet = 0s});
  school.Say(school.Deliver(Campaign(1), Label::kSpam));
  for (int i = 0; i < 5000 && school.saved_bytes() == 0; ++i) school.node().Run(async::Sleep(1ms));
  EXPECT_GT(school.saved_bytes(), 0);
}

TEST(Trainer, AKilledNodeHasLostOnlyWhatWasNotKept) {
  School school;
  for (int i = 0; i < 3; ++i) {
    school.Say(school.Deliver(Campaign(i), Label::kSpam));
    ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  }
  const std::string kept = school.classifier().Write();
  school.Say(school.Deliver("Subject: late\r\n\r\nThis comes too late to be kept.\r\n", Label::kSpam));
  ASSERT_NE(school.classifier().Write(), kept);
  school.Kill();
  EXPECT_EQ(school.classifier().Write(), kept);
}

TEST(Trainer, AClickCostsALittleAndNotTheWholeModel) {
  School school;
  base::Random random(1);
  // A model of some size.
  for (int i = 0; i < 300; ++i) {
    std::string text = "Subject: " + std::to_string(random.Next()) + "\r\n\r\n";
    for (int word = 0; word < 300; ++word) text += "w" + std::to_string(random.Below(1'000'000)) + " ";
    school.TeachAside({.message = text, .user = "bob"}, i % 2 == 0);
  }
  school.Say(school.Deliver(Campaign(0), Label::kSpam));
  ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  const std::uint64_t whole = school.saved_bytes();
  EXPECT_GT(whole, 200u << 10);
  constexpr int kClicks = 40;
  for (int i = 1; i <= kClicks; ++i) {
    school.node().Run(school.teacher().Learn(Campaign(i), i % 2 == 0 ? Label::kSpam : Label::kGood, kAlice));
    ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  }
  EXPECT_LT((school.saved_bytes() - whole) / kClicks, 50u << 10);
  // Old parts do not stay for ever.
  EXPECT_LT(school.node().Do(school.node().store().ListSiteValues("filter/")).size(), 80);
}

// Enough labels for a model, and no proof yet: all that an older version stores, or sends to another node.
learn::Classifier TrainedByOlderVersion() {
  learn::Classifier classifier(7);
  for (int i = 0; i < 30; ++i) {
    classifier.Learn({.message = Campaign(i), .user = {}}, true);
    classifier.Learn({.message = "Subject: boats\r\n\r\nWe sail from pier " + std::to_string(i), .user = {}}, false);
  }
  return classifier;
}

TEST(Trainer, MakesAModelOfWhatAnOlderVersionHasStored) {
  School school;
  school.node().Do(school.node().store().PutSiteValue("filter/learned", TrainedByOlderVersion().Write()));
  school.Restart();
  EXPECT_NE(school.classifier().proven().in_use, nullptr);
}

TEST(Trainer, ProvesAReleasedModelAgainBeforeTheFirstMail) {
  learn::Classifier trained = TrainedByOlderVersion();
  learn::ProveAndUse(&trained);
  learn::PackedModel released = learn::Unpack(trained.proven().Write(trained.seed())).value();
  released.appendix.clear();
  School school;
  school.node().Do(school.node().store().PutSiteValue("filter/learned", trained.Write()));
  school.node().Do(school.node().store().PutSiteValue("filter/proven", learn::Pack(released)));
  school.Restart();
  ASSERT_NE(school.classifier().proven().in_use, nullptr);
  EXPECT_FALSE(school.classifier().proven().NeedsNewProof());
}

// Returns the mail as it lies in a mailbox.
std::string WithVerdict(const std::string& sent, double score, const std::string& reason = "no_date") {
  const mail::Verdict verdict{
      .score = score, .cls = score < 6 ? mail::Class::kNormal : mail::Class::kSuspect, .reasons = {{reason, 1, ""}}};
  return mail::MakeVerdictFields(verdict, 6) +
         "Received: from x.test (x.test [192.0.2.1]) by mx.example.test; now\r\n" + sent;
}

class TrainerThreshold : public testing::Test {
 protected:
  std::string NewLetter() { return "Subject: boats\r\n\r\nWe sail from pier " + std::to_string(++mails_); }
  void Teach(const std::string& kept, Label label) { school_.node().Run(school_.teacher().Learn(kept, label, kAlice)); }
  void TeachRecord(std::uint32_t good_count) {
    for (int i = 0; i < 20; ++i) Teach(WithVerdict(Campaign(++mails_), 5.5), Label::kSpam);
    for (std::uint32_t i = 0; i < good_count; ++i) Teach(WithVerdict(NewLetter(), 0), Label::kGood);
  }
  bool ProveAndSave() { return school_.node().Run(school_.teacher().ProveAndSave()).has_value(); }
  void Earn() {
    TeachRecord(learn::EarnedThreshold::kGoodMin);
    ASSERT_TRUE(ProveAndSave());
    ASSERT_EQ(points(), 5.5);
  }
  void Rescue() { Teach(WithVerdict(NewLetter(), 6, "earned_threshold"), Label::kGood); }
  std::optional<double> points() const { return school_.classifier().proven().earned.points(); }
  std::uint32_t good_in_record() const { return school_.classifier().proven().earned.EvidenceFor(5.5).good; }

  School school_{{.proof_after_many = 3600s}};
  int mails_ = 0;
};

TEST_F(TrainerThreshold, IsEarnedFromStrangersAndKeptUntilARescue) {
  TeachRecord(learn::EarnedThreshold::kGoodMin - 1);
  Teach(WithVerdict(NewLetter(), 0, "correspondent"), Label::kGood);
  ASSERT_TRUE(ProveAndSave());
  EXPECT_EQ(points(), std::nullopt) << "a known sender's mail is no evidence";
  Teach(WithVerdict(NewLetter(), 0), Label::kGood);
  school_.Restart();
  ASSERT_TRUE(ProveAndSave());
  school_.Kill();
  ASSERT_EQ(points(), 5.5);

  Rescue();
  EXPECT_EQ(points(), std::nullopt);
  for (int i = 0; i < 60'000 && school_.published().empty(); ++i) school_.node().Run(async::Sleep(1ms));
  ASSERT_EQ(school_.published().size(), 1u);
  EXPECT_EQ(learn::Classifier::Read(school_.published().back())->proven().earned.points(), std::nullopt);
  ASSERT_TRUE(school_.node().Run(school_.teacher().Save()).has_value());
  school_.Kill();
  EXPECT_EQ(points(), std::nullopt);
}

TEST_F(TrainerThreshold, StaysEndedAfterACrashRightAfterTheRescueAndCanBeEarnedAgain) {
  ASSERT_NO_FATAL_FAILURE(Earn());
  Rescue();
  school_.Kill();
  EXPECT_EQ(points(), std::nullopt);
  EXPECT_EQ(good_in_record(), 0u);

  ASSERT_NO_FATAL_FAILURE(Earn());
  school_.Kill();
  EXPECT_EQ(points(), 5.5);
}

TEST_F(TrainerThreshold, StaysEndedAfterARescueOnAFullVolume) {
  ASSERT_NO_FATAL_FAILURE(Earn());
  ASSERT_NO_FATAL_FAILURE(store::FillReserves(school_.node()));
  Rescue();
  school_.Restart();
  EXPECT_EQ(points(), std::nullopt);
  EXPECT_EQ(good_in_record(), 0u);
}

TEST_F(TrainerThreshold, KeepsItsRecordIfItRisesOnAFullVolume) {
  ASSERT_NO_FATAL_FAILURE(Earn());
  ASSERT_NO_FATAL_FAILURE(store::FillReserves(school_.node()));
  for (int i = 0; i < 2; ++i) Teach(WithVerdict(NewLetter(), 7), Label::kGood);
  school_.Restart();
  EXPECT_EQ(points(), std::nullopt);
  EXPECT_EQ(good_in_record(), learn::EarnedThreshold::kGoodMin + 2);
}

// The record would earn the threshold again with the next model.
TEST_F(TrainerThreshold, LosesItsRecordToARescueWhileItIsNotInForce) {
  ASSERT_NO_FATAL_FAILURE(Earn());
  ASSERT_TRUE(school_.node().Run(school_.teacher().RollBack()).has_value());
  ASSERT_EQ(points(), std::nullopt);
  Rescue();
  school_.Kill();
  EXPECT_EQ(good_in_record(), 0u);
}

TEST(Trainer, ACrashBeforeTheFirstProofPutsNoUntestedModelInUse) {
  School school({.proof_after_many = 3600s});
  ASSERT_TRUE(school.node().Run(school.teacher().Adopt(TrainedByOlderVersion().WriteCopy())).has_value());
  school.node().Run(school.teacher().Learn(Campaign(100), Label::kSpam));
  ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  school.Kill();
  ASSERT_TRUE(school.classifier().HasEnoughLabels());
  ASSERT_TRUE(school.node().Run(school.teacher().ProveAndSave()).has_value());
  EXPECT_EQ(school.classifier().proven().in_use, nullptr);
  EXPECT_EQ(school.classifier().proven().latest.outcome, learn::Outcome::kTooFewHeldOut);
}

TEST(Trainer, MakesAndStoresNoModelOfItsOwnFromACopy) {
  School school;
  const learn::Classifier trained = TrainedByOlderVersion();
  ASSERT_TRUE(school.node().Run(school.teacher().Adopt(trained.WriteCopy())).has_value());
  EXPECT_EQ(school.classifier().proven().in_use, nullptr);
  ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  EXPECT_EQ(school.saved_bytes(), 0) << "only the coordinator stores models";
}

TEST(Trainer, ADamagedOrNewerModelDoesNotStopIt) {
  School school;
  school.Say(school.Deliver(Campaign(1), Label::kSpam));
  ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  const std::string general = learn::Classifier(1).Write();
  const std::string whole = school.node().Do(school.node().store().GetSiteValue("filter/learned"));
  std::string newer = whole;
  newer[7] += 1;
  for (const std::string& bytes : {whole.substr(0, whole.size() / 2), newer, std::string("nonsense"), std::string()}) {
    school.node().Do(school.node().store().PutSiteValue("filter/learned", bytes));
    school.Restart();
    EXPECT_EQ(school.classifier().Write(), general);
    EXPECT_TRUE(school.node().Run(school.teacher().Learn(Campaign(1), Label::kSpam, kAlice)).is_new);
    ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  }
}

TEST(Trainer, ADamagedPartCostsWhatCameAfterIt) {
  School school;
  std::vector<std::string> states;
  for (int i = 0; i < 4; ++i) {
    school.Say(school.Deliver(Campaign(i), Label::kSpam));
    ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
    states.push_back(school.classifier().Write());
  }
  const auto parts = school.node().Do(school.node().store().ListSiteValues("filter/learned/"));
  ASSERT_EQ(parts.size(), 3);
  school.node().Do(school.node().store().PutSiteValue(parts[1].name, "nonsense"));
  school.Restart();
  EXPECT_EQ(school.classifier().Write(), states[1]);
  school.Say(school.Deliver(Campaign(9), Label::kSpam));
  ASSERT_TRUE(school.node().Run(school.teacher().Save()).has_value());
  const std::string now = school.classifier().Write();
  school.Restart();
  EXPECT_EQ(school.classifier().Write(), now) << "what is kept next does not hang on the damaged part";
}

}  // namespace
}  // namespace filter
