// GeneralModel: what spam looks like anywhere, learned from public mail; part of the program.
//
// One additive model in the points of a verdict: a term for the words, one for the HTML markup, and one for each signal
// (filter/signals). It has no constant term, so a message of which it knows nothing gets no points, in whatever
// language. docs/design/filter.md, "Calibration"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/learn/text/general_features.h"

namespace filter::learn {

// An immutable value. Thread: any.
class GeneralModel {
 public:
  static constexpr double kPointsPerLogOdds = 1.5;  // Roughly; each training finds its own scale.
  // Of the content. A spammer can add harmless words at no cost, so they must not outweigh much other evidence.
  static constexpr double kPointsMin = -3;
  // Phishing copies the wording of firms. One signal that speaks for the sender keeps content alone out of Junk.
  static constexpr double kPointsMax = 7;

  // A linear score over hashed features, and what it counts for.
  struct Term {
    // What each of a message's features counts for. A few are weaker evidence than a whole message.
    static double ScaleOf(std::size_t feature_count);
    std::size_t CellOf(std::uint32_t hash) const { return hash >> (32 - bits); }
    // Log-odds, as they would be among the training mail.
    double Score(std::span<const std::uint32_t> hashes) const { return ScoreOfSum(SumOf(hashes), hashes.size()); }
    // Returns the score of the beginning of a message, or of its worst passage if that counts for more.
    // docs/design/filter.md, "Passages"
    double ScoreOfText(const GeneralFeatures& features) const;
    int SumOf(std::span<const std::uint32_t> hashes) const;
    double ScoreOfSum(int sum, std::size_t feature_count) const;
    double Points(double score) const { return score * (score > 0 ? points_against : points_for); }

    int bits = 1;
    std::uint32_t features_to_be_sure = 1;  // With fewer, the score shrinks in proportion.
    double step = 0;                        // The log-odds that a weight of 1 stands for.
    std::vector<std::int8_t> weights{};     // 2^bits
    // For each unit of a score above 0, and below it.
    double points_against = 0;
    double points_for = 0;
  };
  using SignalPoints = std::map<std::string, double, std::less<>>;

  // The one of the program; general_model.bin, which `make model` writes.
  static const GeneralModel& BuiltIn();

  GeneralModel(Term words, Term markup, SignalPoints signals);

  // Log-odds that the mail is spam, by its words alone.
  double Score(const GeneralFeatures& features) const { return words_.Score(features.lead()); }
  // What the content counts for in a verdict, beside the signals.
  double Points(const GeneralFeatures& features) const;
  // Nothing: the model was trained before that signal existed.
  std::optional<double> PointsOfSignal(std::string_view name) const;

  // docs/format/model.md, "The general model". Errors: kCorrupt.
  std::string Write() const;
  static base::Result<GeneralModel> Read(std::string_view bytes);

 private:
  Term words_;
  Term markup_;
  SignalPoints signals_;
};

}  // namespace filter::learn
