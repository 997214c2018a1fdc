#include "filter/learn/proof.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace filter::learn {
namespace {

// The threshold for spam lies above the scores of nearly all of the site's good mail, and far above the median of the
// reference, which stands for good mail that the site has not had yet. Only the bodies of the reference count, because
// its headers are made up. The minimum keeps mail of which nothing is known, with a score of 0, below it.
constexpr double kGoodQuantile = 0.97;
constexpr double kSpamMargin = 0.25;
constexpr double kReferenceQuantile = 0.5;
constexpr double kReferenceMargin = 2.25;
constexpr double kSpamAboveMin = 1;
// Letters resemble spam most, and many sites' ham has none. They get points only beyond nearly all of the reference's.
constexpr double kLetterQuantile = 0.9;
// A tenth of real letters have so many built-in points, whereas made ones get credit for their senders.
constexpr double kLetterPointsMin = 2;
// The share of the reference that an earned threshold may put into Junk.
constexpr double kReferenceBelowUsualMax = 0.01;
// The threshold for good mail lies below the scores of nearly all spam.
constexpr double kSpamQuantile = 0.02;
constexpr double kGoodMargin = 1;
constexpr double kGoodBelowMax = -4;
// A candidate that is worse is tried again with more cautious thresholds.
constexpr int kAttempts = 8;
constexpr double kThresholdStep = 0.25;

constexpr double kDoubtfulShareMax = 0.08;  // Of the good labels.
// With fewer labels of a kind, the threshold that is fitted to them is no bolder than that of the model in use.
constexpr std::size_t kLabelsToRefit = 50;

// A message on which the models are compared.
struct TestCase {
  std::uint64_t id = 0;
  double built_in_points = 0;
  double points_in_use = 0;
  SiteScore score{};  // By the candidate.
};
using TestCases = std::vector<TestCase>;

struct TestSet {
  TestCases good;  // These two ascend by their total score, and the reference by that of the body.
  TestCases spam;
  TestCases reference;
};

ProvenModels TestCandidate(const Training& training, const ProofTerms& terms, ProvenModels proven);
std::shared_ptr<const SiteModel> ProveAgain(std::shared_ptr<const SiteModel> model, const Training& training,
                                            const ProofTerms& terms);
double LowestThreshold(const Reference& reference, const SiteModel* in_use);
TestSet MakeTestSet(const Training& training, const Reference& reference, const SiteModel& candidate,
                    const SiteModel* in_use);
TestCases TestsOfReference(const Reference& reference, const SiteModel& candidate, const SiteModel* in_use);
std::uint32_t DropDoubtful(TestSet* tests);
Thresholds FitThresholds(const TestSet& tests, const SiteModel* in_use);
double FitLetterThreshold(const TestCases& reference);
Errors RaiseUntilHarmless(const TestSet& tests, const Errors& allowed, double junk_from, Thresholds* thresholds);
Errors CountErrors(const TestSet& tests, double junk_from, const std::function<double(const TestCase&)>& points_of);
Outcome OutcomeOf(const Comparison& comparison, const Training& training, const ProvenModels& proven, bool is_first);

}  // namespace

void Reference::Add(Mail mail) {
  if (std::exchange(is_next_a_test, !is_next_a_test)) {
    tests.push_back(std::move(mail));
  } else {
    everyday.Add(mail.features);
  }
}

ProvenModels Prove(const Training& training, const ProofTerms& terms, ProvenModels proven) {
  proven.in_use = ProveAgain(proven.in_use, training, terms);
  proven.previous = ProveAgain(proven.previous, training, terms);
  proven = TestCandidate(training, terms, std::move(proven));
  proven.earned.Earn(LowestThreshold(*terms.reference, proven.in_use.get()));
  return proven;
}

namespace {

ProvenModels TestCandidate(const Training& training, const ProofTerms& terms, ProvenModels proven) {
  auto candidate = std::make_shared<SiteModel>(*training.learner, terms.reference->everyday);
  const TestSet all = MakeTestSet(training, *terms.reference, *candidate, proven.in_use.get());
  TestSet tests = all;
  const bool is_first = proven.in_use == nullptr && proven.latest.outcome == Outcome::kTooFewLabels;
  Comparison& comparison = proven.latest = {.time = terms.now, .doubtful = DropDoubtful(&tests)};
  comparison.good = static_cast<std::uint32_t>(tests.good.size());
  comparison.spam = static_cast<std::uint32_t>(tests.spam.size());
  comparison.reference = static_cast<std::uint32_t>(tests.reference.size());
  comparison.built_in = CountErrors(tests, terms.junk_from, [](const TestCase&) { return 0.0; });
  comparison.in_use = CountErrors(tests, terms.junk_from, &TestCase::points_in_use);

  candidate->thresholds = FitThresholds(tests, proven.in_use.get());
  comparison.candidate = RaiseUntilHarmless(tests, comparison.in_use, terms.junk_from, &candidate->thresholds);
  comparison.outcome = OutcomeOf(comparison, training, proven, is_first);
  if (comparison.outcome != Outcome::kTookOver) return proven;

  candidate->number = ++proven.takeovers;
  candidate->trained_at = terms.now;
  candidate->good_count = training.good_count;
  candidate->spam_count = training.spam_count;
  for (const TestCases* const cases : {&all.good, &all.spam}) {
    for (const TestCase& test : *cases)
      candidate->held_out_points[test.id] = candidate->thresholds.PointsOf(test.score);
  }
  proven.previous = std::exchange(proven.in_use, std::move(candidate));
  return proven;
}

// The model keeps its weights, because the training data may have labels that an operator has rolled back. Its own
// labels are gone, so the reference alone tests it. Returns null if it fails.
std::shared_ptr<const SiteModel> ProveAgain(std::shared_ptr<const SiteModel> model, const Training& training,
                                            const ProofTerms& terms) {
  if (model == nullptr || model->has_vocabulary()) return model;
  auto again = std::make_shared<SiteModel>(*model);
  again->TakeVocabulary(training.learner->weights());
  const TestSet tests{.good = {}, .spam = {}, .reference = TestsOfReference(*terms.reference, *again, nullptr)};
  again->thresholds.letters_above = FitLetterThreshold(tests.reference);
  const Errors built_in = CountErrors(tests, terms.junk_from, &TestCase::points_in_use);
  const Errors errors = RaiseUntilHarmless(tests, built_in, terms.junk_from, &again->thresholds);
  return errors.reference_in_junk <= built_in.reference_in_junk ? again : nullptr;
}

// The site's record has only the kinds of good mail that the site has had, so the reference limits the threshold too.
double LowestThreshold(const Reference& reference, const SiteModel* in_use) {
  if (in_use == nullptr) return EarnedThreshold::kUsual;
  std::vector<double> scores;
  for (const TestCase& test : TestsOfReference(reference, *in_use, nullptr)) {
    const double score = test.built_in_points + in_use->thresholds.PointsOf(test.score);
    if (test.score.is_covered && score < EarnedThreshold::kUsual) scores.push_back(score);
  }
  std::ranges::sort(scores, std::greater());
  const auto allowed = static_cast<std::size_t>(kReferenceBelowUsualMax * static_cast<double>(scores.size()));
  return scores.empty() ? EarnedThreshold::kLowest : std::nextafter(scores[allowed], EarnedThreshold::kUsual);
}

double PointsInUse(const SiteModel* in_use, std::uint64_t id, const Features& features) {
  if (in_use == nullptr) return 0;
  const auto learned = in_use->held_out_points.find(id);
  return learned == in_use->held_out_points.end() ? in_use->Points(features) : learned->second;
}

TestSet MakeTestSet(const Training& training, const Reference& reference, const SiteModel& candidate,
                    const SiteModel* in_use) {
  const auto test_of = [&](const HeldOutLabel& label) {
    return TestCase{.id = label.id,
                    .built_in_points = label.built_in_points,
                    .points_in_use = PointsInUse(in_use, label.id, label.example->features),
                    .score = SiteModel::HeldOutScore(*label.example, *training.learner, reference.everyday)};
  };
  TestSet tests;
  std::ranges::transform(training.labels->good(), std::back_inserter(tests.good), test_of);
  std::ranges::transform(training.labels->spam(), std::back_inserter(tests.spam), test_of);
  tests.reference = TestsOfReference(reference, candidate, in_use);
  const auto total = [](const TestCase& test) { return test.score.total; };
  std::ranges::sort(tests.good, {}, total);
  std::ranges::sort(tests.spam, {}, total);
  return tests;
}

// A letter is scored with the worst header that it could have.
SiteScore ScoreOfReference(const SiteModel& model, const Features& features) {
  SiteScore score = model.ScoreOf(features);
  if (score.is_letter) score.total = std::max(score.total, score.of_body + Thresholds::kLetterHeaderMax);
  return score;
}

TestCases TestsOfReference(const Reference& reference, const SiteModel& candidate, const SiteModel* in_use) {
  TestCases tests;
  for (const Reference::Mail& mail : reference.tests) {
    TestCase& test = tests.emplace_back();
    test.score = ScoreOfReference(candidate, mail.features);
    test.built_in_points =
        test.score.is_letter ? std::max(mail.built_in_points, kLetterPointsMin) : mail.built_in_points;
    if (in_use != nullptr) test.points_in_use = in_use->thresholds.PointsOf(ScoreOfReference(*in_use, mail.features));
  }
  std::ranges::sort(tests, {}, [](const TestCase& test) { return test.score.of_body; });
  return tests;
}

SiteScore ScoreAt(const TestCases& cases, double quantile) {
  return cases[static_cast<std::size_t>(quantile * static_cast<double>(cases.size()))].score;
}

// Users keep some spam, and click the wrong button. Such labels would count as errors of every model that catches more.
std::uint32_t DropDoubtful(TestSet* tests) {
  if (tests->spam.size() < kLabelsMin) return 0;
  const double like_spam = std::max(kSpamAboveMin, ScoreAt(tests->spam, 0.25).total);
  const auto dropped_max = static_cast<std::uint32_t>(kDoubtfulShareMax * static_cast<double>(tests->good.size()));
  std::uint32_t dropped = 0;
  for (; dropped < dropped_max && tests->good.back().score.total > like_spam; ++dropped) tests->good.pop_back();
  return dropped;
}

Thresholds FitThresholds(const TestSet& tests, const SiteModel* in_use) {
  Thresholds fitted{
      .good_below = kGoodBelowMax, .spam_above = kSpamAboveMin, .letters_above = FitLetterThreshold(tests.reference)};
  if (!tests.good.empty()) {
    fitted.spam_above = std::max(fitted.spam_above, ScoreAt(tests.good, kGoodQuantile).total + kSpamMargin);
  }
  TestCases with_links = tests.reference;
  std::erase_if(with_links, [](const TestCase& test) { return test.score.is_letter; });
  if (!with_links.empty()) {
    fitted.spam_above = std::max(fitted.spam_above, ScoreAt(with_links, kReferenceQuantile).of_body + kReferenceMargin);
  }
  if (!tests.spam.empty()) {
    fitted.good_below = std::min(fitted.good_below, ScoreAt(tests.spam, kSpamQuantile).total - kGoodMargin);
  }
  if (in_use == nullptr) return fitted;
  if (tests.good.size() < std::min<std::uint64_t>(kLabelsToRefit, in_use->good_count)) {
    fitted.spam_above = std::max(fitted.spam_above, in_use->thresholds.spam_above);
  }
  if (tests.spam.size() < std::min<std::uint64_t>(kLabelsToRefit, in_use->spam_count)) {
    fitted.good_below = std::min(fitted.good_below, in_use->thresholds.good_below);
  }
  return fitted;
}

double FitLetterThreshold(const TestCases& reference) {
  TestCases letters;
  std::ranges::copy_if(reference, std::back_inserter(letters),
                       [](const TestCase& test) { return test.score.is_letter && test.score.is_covered; });
  return letters.empty() ? 0 : ScoreAt(letters, kLetterQuantile).of_body + Thresholds::kLetterHeaderMax;
}

// Returns the errors with the last thresholds that it has tried.
Errors RaiseUntilHarmless(const TestSet& tests, const Errors& allowed, double junk_from, Thresholds* thresholds) {
  const auto points_of = [thresholds](const TestCase& test) { return thresholds->PointsOf(test.score); };
  for (int attempt = 1;; ++attempt) {
    const Errors errors = CountErrors(tests, junk_from, points_of);
    const bool junks_more =
        errors.good_in_junk > allowed.good_in_junk || errors.reference_in_junk > allowed.reference_in_junk;
    if (!junks_more || attempt == kAttempts) return errors;
    thresholds->spam_above += kThresholdStep;
    thresholds->letters_above += kThresholdStep;
  }
}

Errors CountErrors(const TestSet& tests, double junk_from, const std::function<double(const TestCase&)>& points_of) {
  const auto in_junk = [&](const TestCases& cases) {
    return static_cast<std::uint32_t>(std::ranges::count_if(
        cases, [&](const TestCase& test) { return test.built_in_points + points_of(test) >= junk_from; }));
  };
  return {.good_in_junk = in_junk(tests.good),
          .spam_missed = static_cast<std::uint32_t>(tests.spam.size()) - in_junk(tests.spam),
          .reference_in_junk = in_junk(tests.reference)};
}

Outcome OutcomeOf(const Comparison& comparison, const Training& training, const ProvenModels& proven, bool is_first) {
  const SiteModel* const in_use = proven.in_use.get();
  if (in_use != nullptr && in_use->good_count == training.good_count && in_use->spam_count == training.spam_count) {
    return Outcome::kNothingNew;
  }
  // What an older version has learned has no held-out labels. Any later candidate may have failed on the lost ones.
  if (!is_first && comparison.good < kLabelsMin) return Outcome::kTooFewHeldOut;
  // Nothing would show that the candidate misses more spam.
  if (in_use != nullptr && comparison.spam < kLabelsMin) return Outcome::kTooFewHeldOut;
  if (!comparison.IsNoWorse()) return Outcome::kWorse;
  return proven.is_paused ? Outcome::kPaused : Outcome::kTookOver;
}

}  // namespace
}  // namespace filter::learn
