// SiteModel: what a site's training adds to the built-in score. docs/design/filter.md, "The site's model"
//
// It is a snapshot of the SiteLearner, in which features of everyday good mail do not count against a message. Only a
// score beyond one of two thresholds gives points, so mail that resembles nothing that was learned gets none. Mail in
// a language that the site's ham lacks gets none against it, whatever its score.
//
// Thread: any. It does not change once it is shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "filter/learn/site_learner.h"
#include "filter/learn/table.h"

namespace filter::learn {

// For each cell of Weights, the share of everyday good mail that has its feature.
class EverydayFeatures {
 public:
  void Add(const Features& mail);
  float ShareOf(std::size_t cell) const { return mails_ == 0 ? 0 : static_cast<float>(counts_[cell]) / mails_; }

 private:
  std::vector<std::uint16_t> counts_ = std::vector<std::uint16_t>(Weights::kCells);
  float mails_ = 0;
};

struct SiteScore {
  double total = 0;
  double of_body = 0;
  bool is_covered = true;  // The site's ham has the common words of its language.
  bool is_letter = false;  // The message has no links but those that are written out in its text.
};

// Turns a score into points.
struct Thresholds {
  // A stranger's letter may come with a header of which the site has seen only spam, so that adds no more than this.
  static constexpr double kLetterHeaderMax = 2.25;

  double good_below = 0;
  double spam_above = 0;
  double letters_above = 0;  // A letter must exceed this too.

  double PointsOf(const SiteScore& score) const;
  // Whether the mail gets points against it, or nearly.
  bool IsNearSpam(const SiteScore& score) const;
};

class SiteModel {
 public:
  SiteModel(const SiteLearner& learner, const EverydayFeatures& everyday);

  SiteScore ScoreOf(const Features& features) const;
  // The score that a snapshot would give the example if the learner had not learned it.
  static SiteScore HeldOutScore(const SiteLearner::Example& example, const SiteLearner& learner,
                                const EverydayFeatures& everyday);
  double Points(const Features& features) const { return thresholds.PointsOf(ScoreOf(features)); }

  // The vocabulary says which words the site's ham shares with its spam, and which it lacks. A model that an older
  // program has made has none, and covers every message.
  bool has_vocabulary() const { return !vocabulary_.empty(); }
  void TakeVocabulary(const Weights& weights);
  bool Covers(const Features& features) const;

  // docs/format/model.md, "The proven models". Nothing: the bytes make no sense.
  void Write(base::Encoder* out) const;
  static std::optional<SiteModel> Read(base::Decoder* in);
  // The vocabulary and the threshold for letters. False: the bytes make no sense.
  void WriteAppendix(base::Encoder* out) const;
  bool ReadAppendix(base::Decoder* in);

  Thresholds thresholds;
  std::uint32_t number = 0;
  base::WallTime trained_at{};
  std::uint64_t good_count = 0;
  std::uint64_t spam_count = 0;
  // Its points for the labels that it has learned, as if it had not, by HeldOutLabel::id. Not saved, as those are not.
  std::map<std::uint64_t, double> held_out_points;

 private:
  SiteModel() = default;

  // A weight and an emphasis in fixed point, so that all nodes get the same sums. 0: the feature was never seen.
  Table<std::int16_t> cells_ = Table<std::int16_t>(Weights::kCells);
  std::vector<std::uint8_t> vocabulary_;  // By cell.
};

}  // namespace filter::learn
