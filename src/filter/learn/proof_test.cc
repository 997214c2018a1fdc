#include "filter/learn/proof.h"

#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "filter/learn/packed_model.h"
#include "filter/learn/testing.h"

namespace filter::learn {
namespace {

class ProofTest : public testing::Test {
 protected:
  // Mails of a topic share a vocabulary, and with other topics only their language.
  std::string MailAbout(const std::string& topic, const std::string& more = "") {
    std::string mail = "From: " + topic + "@" + topic + ".test\r\nSubject: " + topic + "\r\n\r\n" + more;
    for (int word = 0; word < 25; ++word) {
      mail += topic + static_cast<char>('a' + random_.Below(8)) + static_cast<char>('a' + random_.Below(5)) + ' ';
    }
    return mail + WordsOfLanguage(language_, 50, &random_);
  }
  // Returns what the last release would have stored of the models.
  ProvenModels AsReleased() const {
    PackedModel packed = Unpack(classifier_.proven().Write(7)).value();
    packed.appendix.clear();
    return ProvenModels::Read(Pack(packed), 7).value();
  }
  void TeachForeignSpam() {
    TeachBoth(100);
    language_ = "foreign";
    Teach(40, "pills", true);
  }
  void GiveFlawlessRecord() {
    ProvenModels proven = classifier_.proven();
    for (std::uint32_t i = 0; i < EarnedThreshold::kGoodMin; ++i) {
      proven.earned.Count({.score = 0}, false);
      proven.earned.Count({.score = 5 + i % 2 * 0.5}, true);
    }
    classifier_.Use(proven);
  }
  std::optional<double> ThresholdFor(const std::string& mail) const {
    return classifier_.Judge({.message = mail, .user = {}}).earned_threshold;
  }
  void Teach(int count, const std::string& topic, bool is_spam, const std::string& more = "") {
    for (int i = 0; i < count; ++i) classifier_.Learn({.message = MailAbout(topic, more), .user = {}}, is_spam);
  }
  void TeachBoth(int count, const std::string& spam_topic = "pills") {
    for (int i = 0; i < count; ++i) {
      Teach(1, spam_topic, true);
      Teach(1, "boats", false);
    }
  }
  double PointsOf(const std::string& mail) const { return classifier_.Judge({.message = mail, .user = {}}).points; }
  Outcome Prove() { return ProveAndUse(&classifier_).outcome; }

  base::Random random_{1};
  std::string language_ = "own";
  Classifier classifier_{7, Classifier::Start::kEmpty};
};

TEST_F(ProofTest, TrainingCountsOnlyAfterTheProof) {
  TeachBoth(40);
  EXPECT_EQ(PointsOf(MailAbout("pills")), 0);
  const Comparison comparison = ProveAndUse(&classifier_);
  EXPECT_EQ(comparison.outcome, Outcome::kTookOver);
  EXPECT_EQ(comparison.in_use, (Errors{.spam_missed = 40}));
  EXPECT_EQ(comparison.candidate, Errors());
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
  EXPECT_LE(PointsOf(MailAbout("boats")), 0);
  TeachBoth(40, "loans");
  EXPECT_LT(PointsOf(MailAbout("loans")), 1) << "the model in use does not change";
  EXPECT_EQ(Prove(), Outcome::kTookOver);
  EXPECT_GE(PointsOf(MailAbout("loans")), 6);
  EXPECT_EQ(Prove(), Outcome::kNothingNew);
}

TEST_F(ProofTest, UnfamiliarMailGetsNoPoints) {
  for (int i = 0; i < 200; ++i) Teach(1, i % 20 == 0 ? "boats" : "pills", i % 20 != 0);
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  EXPECT_EQ(PointsOf(MailAbout("train")), 0);
}

TEST_F(ProofTest, ALanguageThatOnlyTheSpamHasGetsNoPoints) {
  TeachForeignSpam();
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  EXPECT_EQ(PointsOf(MailAbout("train")), 0);
  Teach(1, "boats", false);
  Prove();
  EXPECT_EQ(PointsOf(MailAbout("train")), 0) << "one good mail is not the language";
  Teach(30, "boats", false);
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  EXPECT_LT(PointsOf(MailAbout("train")), 1);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6) << "now that the ham has its language";
}

TEST_F(ProofTest, AReleasedModelIsProvedAgainWithoutItsLabels) {
  TeachForeignSpam();
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  ProvenModels released = AsReleased();
  released.previous = released.in_use;
  released.is_paused = true;
  classifier_ = Classifier::Read(classifier_.Write(), Classifier::Start::kEmpty).value();
  classifier_.Use(released);
  const std::string foreign = MailAbout("train");
  ASSERT_GT(PointsOf(foreign), 0);
  ASSERT_TRUE(classifier_.proven().NeedsNewProof());
  Prove();
  EXPECT_FALSE(classifier_.proven().NeedsNewProof());
  EXPECT_TRUE(classifier_.proven().is_paused);
  EXPECT_EQ(PointsOf(foreign), 0);
  language_ = "own";
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
  classifier_.Use(classifier_.proven().RolledBack());
  EXPECT_EQ(PointsOf(foreign), 0);
}

// The reference has its own header, as the built-in one has, and so its letters alone would score low.
TEST_F(ProofTest, LettersGetNoPointsForAHeaderThatOnlyTheSpamHas) {
  TeachBoth(60);
  const auto letter = [this] {
    const std::string text = MailAbout("train");
    return "From: pills@pills.test\r\nSubject: pills" + text.substr(text.find("\r\n\r\n"));
  };
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  const double unguarded = PointsOf(letter());
  ASSERT_GT(unguarded, 2) << "without a reference";
  std::vector<std::string> reference;
  for (int i = 0; i < 40; ++i) reference.push_back(MailAbout("hotel"));
  classifier_.Use(AsReleased());
  ProveAndUse(&classifier_, reference);
  EXPECT_GT(classifier_.proven().in_use->thresholds.letters_above, 2);
  EXPECT_LT(PointsOf(letter()), unguarded - 2);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
}

TEST_F(ProofTest, AnEarnedThresholdHoldsInCopiesAndOnlyNearSpamInTheHamsLanguage) {
  TeachBoth(40);
  GiveFlawlessRecord();
  EXPECT_EQ(ThresholdFor(MailAbout("pills")), std::nullopt) << "before the proof";
  Prove();
  classifier_ = Classifier::Read(classifier_.WriteCopy(), Classifier::Start::kEmpty).value();
  EXPECT_EQ(ThresholdFor(MailAbout("pills")), 5);
  EXPECT_EQ(ThresholdFor(MailAbout("boats")), std::nullopt);
  language_ = "foreign";
  EXPECT_EQ(ThresholdFor(MailAbout("pills")), std::nullopt);
  classifier_.Use(classifier_.proven().RolledBack());
  Prove();
  EXPECT_EQ(classifier_.proven().earned.points(), std::nullopt) << "without a model of the site";
}

TEST_F(ProofTest, TheReferenceLimitsTheEarnedThreshold) {
  TeachBoth(40);
  GiveFlawlessRecord();
  Reference reference;
  for (int i = 0; i < 20; ++i) {
    reference.Add({.features = FindFeatures(ReadMail(MailAbout("hotel")), 7).all, .built_in_points = 5});
  }
  EXPECT_EQ(learn::Prove(classifier_.training(), {.reference = &reference}, classifier_.proven()).earned.points(), 5.5);
}

TEST_F(ProofTest, WhatEverydayMailHasDoesNotCountAgainstIt) {
  std::string footer = WordsOfLanguage(language_, 150, &random_);
  for (int word = 0; word < 40; ++word) footer += "footer" + std::to_string(word) + ' ';
  for (int i = 0; i < 40; ++i) {
    Teach(1, "pills", true, footer);
    Teach(1, "boats", false);
  }
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  ASSERT_GT(PointsOf(MailAbout("train", footer)), 0) << "without a reference";
  TeachBoth(1);
  std::vector<std::string> reference;
  for (int i = 0; i < 40; ++i) reference.push_back(MailAbout("hotel", footer));
  ASSERT_EQ(ProveAndUse(&classifier_, reference).outcome, Outcome::kTookOver);
  EXPECT_EQ(PointsOf(MailAbout("train", footer)), 0);
}

TEST_F(ProofTest, ALabelIsScoredAsIfItHadNotBeenLearned) {
  for (int i = 0; i < 60; ++i) {
    std::string words;
    for (int word = 0; word < 25; ++word) words += std::to_string(random_.Below(900'000) + 100'000) + ' ';
    classifier_.Learn({.message = "Subject: x\r\n\r\n" + words, .user = {}}, i % 2 == 0);
  }
  const Comparison comparison = ProveAndUse(&classifier_);
  EXPECT_EQ(comparison.candidate.spam_missed, 30u) << "there is nothing to learn from these";
}

TEST_F(ProofTest, GoodMailThatWasLabelledAsSpamDoesNotReplaceAGoodModel) {
  TeachBoth(40);
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  Teach(60, "boats", true);
  EXPECT_EQ(Prove(), Outcome::kWorse);
  EXPECT_LE(PointsOf(MailAbout("boats")), 0);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
}

TEST_F(ProofTest, AFewWrongLabelsAreLeftOut) {
  TeachBoth(60);
  Teach(3, "pills", false);
  const Comparison comparison = ProveAndUse(&classifier_);
  EXPECT_EQ(comparison.outcome, Outcome::kTookOver);
  EXPECT_EQ(comparison.doubtful, 3u);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
}

TEST_F(ProofTest, AGoodLabelThatTheModelContradictsOnlyCancelsThePointsOfTheContent) {
  TeachBoth(60);
  ASSERT_EQ(Prove(), Outcome::kTookOver);
  const std::string like_spam = MailAbout("pills");
  const std::string unfamiliar = MailAbout("train");
  ASSERT_GE(PointsOf(like_spam), 6);
  classifier_.Teach({.message = like_spam, .user = {}}, false);
  classifier_.Teach({.message = unfamiliar, .user = {}}, false);
  EXPECT_EQ(PointsOf(like_spam), 0);
  EXPECT_EQ(PointsOf(unfamiliar), -4);
  EXPECT_EQ(classifier_.Judge({.message = like_spam, .user = {}}).points_if_trusted, -4);
  classifier_.Teach({.message = like_spam, .user = "alice"}, false);
  EXPECT_EQ(classifier_.Judge({.message = like_spam, .user = "alice"}).points, -4) << "the user's own label";
}

TEST(Comparison, AllowsMoreMissedSpamOnlyForLessGoodMailInJunk) {
  const struct {
    Errors candidate;
    bool is_no_worse;
  } rows[] = {{{1, 10, 1}, true}, {{2, 0, 1}, false}, {{1, 0, 2}, false},  {{1, 11, 1}, false},
              {{0, 20, 1}, true}, {{1, 20, 0}, true}, {{0, 21, 0}, false}, {{0, 0, 2}, false}};
  for (const auto& [candidate, is_no_worse] : rows) {
    const Comparison comparison{.built_in = {0, 20, 0}, .in_use = {1, 10, 1}, .candidate = candidate};
    EXPECT_EQ(comparison.IsNoWorse(), is_no_worse)
        << candidate.good_in_junk << ' ' << candidate.spam_missed << ' ' << candidate.reference_in_junk;
  }
}

TEST_F(ProofTest, ARollbackGoesToThePreviousModelAndPausesTakeovers) {
  TeachBoth(40);
  Prove();
  TeachBoth(40, "loans");
  Prove();
  classifier_.Use(classifier_.proven().RolledBack());
  EXPECT_EQ(Prove(), Outcome::kPaused);
  EXPECT_LT(PointsOf(MailAbout("loans")), 1);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
  classifier_.Use(classifier_.proven().RolledBack());
  EXPECT_EQ(PointsOf(MailAbout("pills")), 0);
}

TEST_F(ProofTest, ACopyScoresExactlyAlikeAndNeedsNewLabelsToReplaceItsModel) {
  TeachBoth(40);
  Prove();
  const std::string mail = MailAbout("pills", "boatsaa boatsab boatsac boatsad ");
  const double points = PointsOf(mail);
  classifier_ = Classifier::Read(classifier_.WriteCopy(), Classifier::Start::kEmpty).value();
  EXPECT_EQ(PointsOf(mail), points);
  Teach(20, "boats", true);
  EXPECT_EQ(Prove(), Outcome::kTooFewHeldOut);
  classifier_ = Classifier::Read(classifier_.WriteCopy(), Classifier::Start::kEmpty).value();
  Teach(20, "pills", false);
  EXPECT_EQ(Prove(), Outcome::kTooFewHeldOut) << "nothing would show that it misses more spam";
}

TEST_F(ProofTest, TrainingDataWithoutAModelIsTestedOnTheReferenceAlone) {
  TeachBoth(40);
  // Older programs append the range of their good mail.
  PackedModel older = Unpack(classifier_.Write()).value();
  older.appendix = std::string(24, '\0');
  classifier_ = Classifier::Read(Pack(older), Classifier::Start::kEmpty).value();
  const Comparison comparison = ProveAndUse(&classifier_, {MailAbout("hotel"), MailAbout("train")});
  EXPECT_EQ(comparison.outcome, Outcome::kTookOver);
  EXPECT_EQ(comparison.reference, 1u);
  EXPECT_GE(PointsOf(MailAbout("pills")), 6);
}

TEST_F(ProofTest, ARefusedFirstModelNeedsNewLabelsToo) {
  TeachBoth(40);
  classifier_ = Classifier::Read(classifier_.Write(), Classifier::Start::kEmpty).value();
  classifier_.Use({.latest = {.outcome = Outcome::kWorse}});
  EXPECT_EQ(Prove(), Outcome::kTooFewHeldOut);
  EXPECT_EQ(Prove(), Outcome::kTooFewHeldOut);
  TeachBoth(20);
  EXPECT_EQ(Prove(), Outcome::kTookOver);
}

TEST_F(ProofTest, DamagedModelsAndThoseOfAnotherSeedAreRefused) {
  TeachBoth(10);
  Prove();
  const std::string bytes = classifier_.proven().Write(7);
  EXPECT_EQ(ProvenModels::Read(bytes, 7)->Write(7), bytes);
  EXPECT_FALSE(ProvenModels::Read(bytes, 8).has_value());
  EXPECT_FALSE(ProvenModels::Read(classifier_.Write(), 7).has_value());
  const PackedModel whole = Unpack(bytes).value();
  for (std::size_t size = 1; size < whole.appendix.size(); size += 1 + size / 4) {
    const PackedModel cut{.kind = whole.kind, .content = whole.content, .appendix = whole.appendix.substr(0, size)};
    EXPECT_FALSE(ProvenModels::Read(Pack(cut), 7)) << size;
  }
  for (std::size_t size = 0; size < whole.content.size(); size += 1 + size / 4) {
    EXPECT_FALSE(ProvenModels::Read(Pack({.kind = whole.kind, .content = whole.content.substr(0, size)}), 7)) << size;
  }
}

// With the seed 7: a model of ten mails about pills and ten about boats, and a second that has also learned loans.
TEST(ProvenModels, TheGoldenOnesAreRead) {
  std::ifstream file("test/golden/model-3.proven", std::ios::binary);
  const auto proven = ProvenModels::Read(std::string(std::istreambuf_iterator<char>(file), {}), 7);
  ASSERT_TRUE(proven.has_value()) << proven.error().message();
  EXPECT_TRUE(proven->is_paused);
  EXPECT_EQ(proven->latest.spam, 20u);
  EXPECT_EQ(proven->in_use->number, 2u);
  const Features loans = FindFeatures(ReadMail("Subject: loans\r\n\r\ncheap loans"), 7).all;
  EXPECT_GT(proven->in_use->Points(loans), 6);
  EXPECT_LT(proven->previous->ScoreOf(loans).total, proven->in_use->ScoreOf(loans).total);
}

}  // namespace
}  // namespace filter::learn
