#include "filter/learn/site_model.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <span>

#include "filter/learn/kept_cells.h"

namespace filter::learn {
namespace {

// A feature counts against a message only as far as its share of the site's spam exceeds so much of its share of
// everyday good mail.
constexpr float kEverydayFactor = 0.6;
// Most of a header is written by mail programs and by the servers on the way, which carry good mail too.
constexpr double kTransportShare = 0.6;

constexpr double kSpamPointsPerScore = 4.5;
constexpr double kSpamPointsMax = 12;
constexpr double kGoodPointsPerScore = 1;
constexpr double kGoodPointsMax = 4;
constexpr double kNearSpamWithin = 1;

// A cell has the emphasis in its lowest bits and the weight above them.
constexpr int kEmphasisBits = 5;
constexpr int kEmphasisMask = (1 << kEmphasisBits) - 1;
constexpr int kWeightStepsMax = (1 << (15 - kEmphasisBits)) - 1;
constexpr float kEmphasisStep = 0.5;
constexpr float kWeightStep = 1.0 / 128;

// A word is shared if it is in this share of the ham, and not much more common in the spam. A word that is much more
// common in the spam, and in twice this share of it, is lacking. All other words are too rare to tell.
constexpr float kCommonWordShare = 0.01;
constexpr float kSpamPerHamMax = 8;
enum WordKind : std::uint8_t { kRareWord, kSharedWord, kLackingWord };  // Stored: never renumber.
// Any two languages share some names, numbers and short words.
constexpr std::size_t kSharedByChance = 4;
constexpr std::size_t kWordsPerSharedByChance = 10;

std::uint8_t KindOfWord(const Weights& weights, Weights::Cell cell) {
  const float in_good = weights.ShareOfGood(cell);
  const float in_spam = weights.ShareOfSpam(cell);
  if (in_spam <= kSpamPerHamMax * in_good) return in_good >= kCommonWordShare ? kSharedWord : kRareWord;
  return in_spam >= 2 * kCommonWordShare ? kLackingWord : kRareWord;
}

// Spam in the ham's language has many lacking words too, but more shared ones. `kind_of` takes a cell.
template <class KindOf>
bool HasSharedWords(const Features& features, KindOf kind_of) {
  const std::span<const std::uint32_t> words = features.Of(kLowerWords);
  std::array<std::size_t, kLackingWord + 1> counts = {};
  for (const std::uint32_t hash : words) counts[kind_of(Weights::CellOf(hash))] += 1;
  return counts[kSharedWord] >= counts[kLackingWord] + kSharedByChance + words.size() / kWordsPerSharedByChance;
}

// Adds up the cells of one group of features.
class CellSum {
 public:
  void Add(std::int16_t cell) {
    weight_ += cell >> kEmphasisBits;
    emphasis_ += cell & kEmphasisMask;
    unseen_ += cell == 0 ? 1 : 0;
  }
  Weights::Sum Total() const {
    const double unseen = Weights::kUnseen * static_cast<double>(unseen_);
    return {.weight = kWeightStep * static_cast<double>(weight_),
            .emphasis = kEmphasisStep * static_cast<double>(emphasis_) + unseen,
            .unseen = unseen};
  }

 private:
  int weight_ = 0;
  int emphasis_ = 0;
  int unseen_ = 0;
};

std::int16_t SnapshotCell(const Weights& weights, Weights::Cell cell, float everyday_share) {
  if (cell.good + cell.spam == 0) return 0;
  const float emphasis = weights.EmphasisOf(cell);
  float weight = cell.weight * emphasis;
  if (weight > 0) {
    const float in_spam = weights.ShareOfSpam(cell);
    const float in_good = kEverydayFactor * everyday_share;
    weight = in_spam > in_good ? weight * (in_spam - in_good) / (in_spam + in_good) : 0;
  }
  const auto steps = [](float value, float low, float high) {
    return static_cast<int>(std::lrint(std::clamp(value, low, high)));
  };
  return static_cast<std::int16_t>(steps(weight / kWeightStep, -kWeightStepsMax, kWeightStepsMax) << kEmphasisBits |
                                   steps(emphasis / kEmphasisStep, 1, kEmphasisMask));
}

double ExcessOverSpamThreshold(const Thresholds& thresholds, const SiteScore& score) {
  const double excess = score.total - thresholds.spam_above;
  if (!score.is_letter) return excess;
  return std::min(excess,
                  std::min(score.total, score.of_body + Thresholds::kLetterHeaderMax) - thresholds.letters_above);
}

bool IsOfTransport(std::size_t group) {
  return group == kRouteWords || group == kFieldWords || group == kFieldNames || group == kFieldShapes;
}

SiteScore ScoreOfSums(const SiteLearner::Sums& sums, const Features& features, bool is_covered) {
  const SiteLearner::Reading reading = SiteLearner::Normalize(sums);
  SiteScore score{.of_body = reading.scores[static_cast<std::size_t>(Side::kBody)],
                  .is_covered = is_covered,
                  .is_letter = features.Of(kLinkWords).empty()};
  for (std::size_t group = 0; group < kGroups; ++group) {
    score.total += (IsOfTransport(group) ? kTransportShare : 1) * reading.scales[group] * sums[group].weight;
  }
  return score;
}

}  // namespace

void EverydayFeatures::Add(const Features& mail) {
  for (const std::uint32_t hash : mail.hashes) counts_[Weights::CellOf(hash)] += 1;
  mails_ += 1;
}

double Thresholds::PointsOf(const SiteScore& score) const {
  const double excess = score.is_covered ? ExcessOverSpamThreshold(*this, score) : 0;
  return std::clamp(kSpamPointsPerScore * excess, 0.0, kSpamPointsMax) -
         std::clamp(kGoodPointsPerScore * (good_below - score.total), 0.0, kGoodPointsMax);
}

bool Thresholds::IsNearSpam(const SiteScore& score) const {
  return score.is_covered && ExcessOverSpamThreshold(*this, score) > -kNearSpamWithin;
}

SiteModel::SiteModel(const SiteLearner& learner, const EverydayFeatures& everyday) {
  const Weights& weights = learner.weights();
  for (std::size_t at = 0; at < cells_.size(); ++at) {
    cells_[at] = SnapshotCell(weights, weights.At(at), everyday.ShareOf(at));
  }
  TakeVocabulary(weights);
}

SiteScore SiteModel::ScoreOf(const Features& features) const {
  SiteLearner::Sums sums;
  for (std::size_t group = 0; group < kGroups; ++group) {
    CellSum sum;
    for (const std::uint32_t hash : features.Of(group)) sum.Add(cells_[Weights::CellOf(hash)]);
    sums[group] = sum.Total();
  }
  return ScoreOfSums(sums, features, Covers(features));
}

SiteScore SiteModel::HeldOutScore(const SiteLearner::Example& example, const SiteLearner& learner,
                                  const EverydayFeatures& everyday) {
  SiteLearner::Sums sums;
  for (std::size_t group = 0; group < kGroups; ++group) {
    CellSum sum;
    for (const std::uint32_t hash : example.features.Of(group)) {
      const std::size_t at = Weights::CellOf(hash);
      const Weights::Cell cell = example.TakenOutOf(learner.weights().At(at), group);
      sum.Add(SnapshotCell(learner.weights(), cell, everyday.ShareOf(at)));
    }
    sums[group] = sum.Total();
  }
  const auto kind_of = [&](std::size_t at) {
    return KindOfWord(learner.weights(), example.TakenOutOf(learner.weights().At(at), kLowerWords));
  };
  return ScoreOfSums(sums, example.features, HasSharedWords(example.features, kind_of));
}

void SiteModel::TakeVocabulary(const Weights& weights) {
  vocabulary_.assign(Weights::kCells, kRareWord);
  for (std::size_t at = 0; at < vocabulary_.size(); ++at) {
    if (cells_[at] != 0) vocabulary_[at] = KindOfWord(weights, weights.At(at));
  }
}

bool SiteModel::Covers(const Features& features) const {
  return !has_vocabulary() || HasSharedWords(features, [this](std::size_t at) { return vocabulary_[at]; });
}

void SiteModel::Write(base::Encoder* out) const {
  out->U32(number);
  out->I64(base::MicrosOf(trained_at));
  out->U64(good_count);
  out->U64(spam_count);
  for (const double value : {thresholds.good_below, thresholds.spam_above}) {
    out->U64(std::bit_cast<std::uint64_t>(value));
  }
  WriteCells(cells_.size(), nullptr, [this](std::size_t at) { return static_cast<std::uint16_t>(cells_[at]); }, out);
}

std::optional<SiteModel> SiteModel::Read(base::Decoder* in) {
  SiteModel model;
  model.number = in->U32();
  model.trained_at = base::WallTimeOf(in->I64());
  model.good_count = in->U64();
  model.spam_count = in->U64();
  for (double* const value : {&model.thresholds.good_below, &model.thresholds.spam_above}) {
    *value = std::bit_cast<double>(in->U64());
    if (!std::isfinite(*value)) return std::nullopt;
  }
  const auto restore = [&model](std::size_t at, std::uint16_t kept) {
    model.cells_[at] = static_cast<std::int16_t>(kept);
    return true;
  };
  if (!ReadCells<std::uint16_t>(in, model.cells_.size(), restore)) return std::nullopt;
  return model;
}

void SiteModel::WriteAppendix(base::Encoder* out) const {
  out->U8(has_vocabulary() ? 1 : 0);
  if (!has_vocabulary()) return;
  out->U64(std::bit_cast<std::uint64_t>(thresholds.letters_above));
  WriteCells(vocabulary_.size(), nullptr, [this](std::size_t at) { return vocabulary_[at]; }, out);
}

bool SiteModel::ReadAppendix(base::Decoder* in) {
  if (in->U8() == 0) return in->ok();
  thresholds.letters_above = std::bit_cast<double>(in->U64());
  vocabulary_.assign(Weights::kCells, kRareWord);
  const auto restore = [this](std::size_t at, std::uint8_t kind) {
    vocabulary_[at] = kind;
    return kind <= kLackingWord;
  };
  return std::isfinite(thresholds.letters_above) && ReadCells<std::uint8_t>(in, vocabulary_.size(), restore);
}

}  // namespace filter::learn
