#include "general_fit.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>
#include <string>
#include <utility>

#include "general_term_fit.h"

namespace bench {
namespace {

using filter::learn::GeneralModel;
using filter::signals::kSignals;

constexpr TermOptions kWordOptions = {
    .bits = 20, .features_to_be_sure = 100, .cost = 40, .intercept = -1.25, .step = 0.08};
constexpr TermOptions kMarkupOptions = {.bits = 14, .features_to_be_sure = 40, .cost = 3, .intercept = 0, .step = 0.04};

constexpr double kJunkPoints = 6;
// A good message this far below Junk has a quarter of its cost. Counting only those in Junk would let a handful of
// messages decide the scale.
constexpr double kNearJunkPoints = 0.75;
constexpr double kHarmlessTraitPoints = 2;
constexpr double kPriorStiffness = 10;  // About as much as 40 doubtful messages with that signal.
constexpr double kLooseStiffness = 0.1;
constexpr double kMarkupPointsMax = 0.3;
constexpr int kScalings = 5;
constexpr int kSweeps = 20;

// What is calibrated. The signals follow, in the order of kSignals.
enum Column : std::uint8_t { kIntercept, kWordsAgainst, kWordsFor, kMarkupAgainst, kMarkupFor, kFirstSignal };
constexpr std::size_t kColumns = kFirstSignal + std::size(kSignals);
using Numbers = std::array<double, kColumns>;

struct Row {
  Numbers values = {};
  bool is_spam = false;
  TrainingRole role;
};

struct Terms {
  GeneralModel::Term words;
  GeneralModel::Term markup;
};

Terms FitTerms(const std::vector<TrainingMail>& mails, const std::vector<TrainingRole>& roles, int without_fold) {
  std::vector<TermExample> words;
  std::vector<TermExample> markup;
  std::array<double, 2> markup_of_kind = {};
  for (std::size_t i = 0; i < mails.size(); ++i) {
    const TrainingMail& mail = mails[i];
    const double weight = roles[i].content_weight;
    if (weight == 0 || roles[i].fold == without_fold) continue;
    words.push_back({mail.features.lead(), mail.is_spam, weight});
    if (mail.features.markup.empty()) continue;
    markup.push_back({mail.features.markup, mail.is_spam, weight});
    markup_of_kind[mail.is_spam ? 1 : 0] += weight;
  }
  // That a message is HTML at all must say nothing.
  for (TermExample& example : markup) example.weight *= example.is_spam ? markup_of_kind[0] / markup_of_kind[1] : 1;
  return {FitTerm(words, kWordOptions), FitTerm(markup, kMarkupOptions)};
}

Row RowOf(const TrainingMail& mail, const TrainingRole& role, const Terms& terms) {
  const double words = terms.words.Score(mail.features.lead());
  const double markup = terms.markup.Score(mail.features.markup);
  Row row{.values = {1, std::max(words, 0.0), std::min(words, 0.0), std::max(markup, 0.0), std::min(markup, 0.0)},
          .is_spam = mail.is_spam,
          .role = role};
  for (const filter::signals::FoundSignal& found : mail.signals) {
    row.values[kFirstSignal + static_cast<std::size_t>(found.signal - kSignals)] = found.strength;
  }
  return row;
}

std::vector<Row> HeldOutRows(const std::vector<TrainingMail>& mails, const std::vector<TrainingRole>& roles) {
  const auto is_needed = [](const TrainingRole& role) {
    return role.calibration_weight + role.junk_cost + role.wording_cost > 0;
  };
  std::set<int> folds;
  for (const TrainingRole& role : roles) {
    if (is_needed(role)) folds.insert(role.fold);
  }
  std::vector<Row> rows;
  for (const int fold : folds) {
    const Terms terms = FitTerms(mails, roles, fold);
    for (std::size_t i = 0; i < mails.size(); ++i) {
      if (roles[i].fold == fold && is_needed(roles[i])) rows.push_back(RowOf(mails[i], roles[i], terms));
    }
  }
  return rows;
}

// In points.
struct Prior {
  double mean = 0;
  double stiffness = kLooseStiffness;
  double low = 0;
  double high = std::numeric_limits<double>::infinity();
};

Prior PriorOf(std::size_t column) {
  if (column == kIntercept) return {.low = -std::numeric_limits<double>::infinity()};
  // Most good HTML in the training mail is from templates. Plainer markup must not be taken for spam.
  if (column == kMarkupAgainst) return {.high = kMarkupPointsMax};
  if (column < kFirstSignal) return {};
  const filter::signals::Signal& signal = kSignals[column - kFirstSignal];
  // What speaks for a message is left out where the sender is made up, which is in most good mail and in little spam.
  // The fit therefore underrates it.
  if (signal.prior < 0) return {signal.prior, kPriorStiffness, signal.limit, signal.prior};
  return {signal.prior, kPriorStiffness, 0, signal.limit};
}

double SumOf(const Row& row, const Numbers& points, std::size_t begin, std::size_t end) {
  double sum = 0;
  for (std::size_t at = begin; at < end; ++at) sum += points[at] * row.values[at];
  return sum;
}

double ContentPoints(const Row& row, const Numbers& points) {
  return std::clamp(SumOf(row, points, 0, kFirstSignal), GeneralModel::kPointsMin, GeneralModel::kPointsMax);
}

// From 0 to 1, and a half at the threshold.
double NearnessToJunk(double points) {
  return 1 / (1 + std::exp((kJunkPoints - points) / kNearJunkPoints));
}

// The largest value below `high` whose cost is below 1.
double LargestAffordable(double high, auto cost_of) {
  double low = 0;
  for (int step = 0; step < 12; ++step) {
    const double value = (low + high) / 2;
    (cost_of(value) < 1 ? low : high) = value;
  }
  return low;
}

// A logistic regression within the bounds of the priors, by Newton steps along one column at a time.
class Calibration {
 public:
  explicit Calibration(std::vector<Row> rows) : rows_(std::move(rows)), log_odds_(rows_.size()) {}

  // The priors are in points, and the points for a unit of log-odds follow from the fit: so the two take turns.
  Numbers FitPoints() {
    for (int scaling = 0; scaling < kScalings; ++scaling) {
      for (std::size_t step = 0; step < kSweeps * kColumns; ++step) Improve(step % kColumns);
      scale_ = LargestAffordable(kJunkPoints, [this](double scale) { return JunkCostOf(PointsAt(scale)); });
    }
    // The regression has mostly list mail and made mail, which words tell from spam more easily than a firm's.
    Numbers points = PointsAt(scale_);
    points[kWordsAgainst] = LargestAffordable(points[kWordsAgainst], [this, points](double words) mutable {
      points[kWordsAgainst] = words;
      return WordingCostOf(points);
    });
    return points;
  }

 private:
  void Improve(std::size_t column) {
    const Prior prior = PriorOf(column);
    double& weight = weights_[column];
    double slope = prior.stiffness * (weight - prior.mean / scale_);
    double curvature = prior.stiffness;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const double value = rows_[i].values[column];
      if (value == 0) continue;
      const double spam = 1 / (1 + std::exp(-log_odds_[i]));
      slope += rows_[i].role.calibration_weight * value * (spam - (rows_[i].is_spam ? 1 : 0));
      curvature += rows_[i].role.calibration_weight * value * value * spam * (1 - spam);
    }
    const double best =
        std::clamp(weight - std::clamp(slope / curvature, -1.0, 1.0), prior.low / scale_, prior.high / scale_);
    const double change = best - std::exchange(weight, best);
    for (std::size_t i = 0; i < rows_.size(); ++i) log_odds_[i] += change * rows_[i].values[column];
  }

  Numbers PointsAt(double scale) const {
    Numbers points = {};
    for (std::size_t column = kWordsAgainst; column < kColumns; ++column) {
      points[column] = std::clamp(weights_[column] * scale, PriorOf(column).low, PriorOf(column).high);
    }
    return points;
  }

  double JunkCostOf(const Numbers& points) const {
    double cost = 0;
    for (const Row& row : rows_) {
      if (row.role.junk_cost == 0) continue;
      const double signals = SumOf(row, points, kFirstSignal, kColumns);
      cost += row.role.junk_cost * NearnessToJunk(signals + ContentPoints(row, points));
    }
    return cost;
  }

  double WordingCostOf(const Numbers& points) const {
    double cost = 0;
    for (const Row& row : rows_) {
      cost += row.role.wording_cost * NearnessToJunk(kHarmlessTraitPoints + ContentPoints(row, points));
    }
    return cost;
  }

  std::vector<Row> rows_;
  std::vector<double> log_odds_;
  Numbers weights_ = {};  // In log-odds.
  double scale_ = GeneralModel::kPointsPerLogOdds;
};

}  // namespace

GeneralModel FitGeneralModel(const std::vector<TrainingMail>& mails, const std::vector<TrainingRole>& roles) {
  const Numbers points = Calibration(HeldOutRows(mails, roles)).FitPoints();
  Terms terms = FitTerms(mails, roles, -1);
  terms.words.points_against = points[kWordsAgainst];
  terms.words.points_for = points[kWordsFor];
  terms.markup.points_against = points[kMarkupAgainst];
  terms.markup.points_for = points[kMarkupFor];
  GeneralModel::SignalPoints signals;
  for (std::size_t at = 0; at < std::size(kSignals); ++at) {
    signals[std::string(kSignals[at].name)] = std::round(10 * points[kFirstSignal + at]) / 10;
  }
  return {std::move(terms.words), std::move(terms.markup), std::move(signals)};
}

}  // namespace bench
