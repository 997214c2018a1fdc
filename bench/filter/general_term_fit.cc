#include "general_term_fit.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "base/random.h"

namespace bench {
namespace {

using Term = filter::learn::GeneralModel::Term;

constexpr int kMailsOfFeatureMin = 4;  // A rarer feature says nothing, and would take space in the program.
constexpr int kPasses = 8;

struct Cell {
  float weight = 0;
  float freedom = 0;  // The variance of its prior.
};

// A feature may move as far as it is one-sided, which brings in what naive Bayes knows. Words that are common in both
// kinds of mail then cannot add up to a verdict.
std::vector<Cell> MakeCells(const std::vector<TermExample>& examples, const Term& term) {
  struct Counts {
    float good = 1;
    float spam = 1;
    int mails = 0;
  };
  std::vector<Counts> counts(term.weights.size());
  double all_good = 1;
  double all_spam = 1;
  for (const TermExample& example : examples) {
    (example.is_spam ? all_spam : all_good) += example.weight * static_cast<double>(example.hashes.size());
    for (const std::uint32_t hash : example.hashes) {
      Counts& of_cell = counts[term.CellOf(hash)];
      (example.is_spam ? of_cell.spam : of_cell.good) += static_cast<float>(example.weight);
      of_cell.mails += 1;
    }
  }
  std::vector<Cell> cells(counts.size());
  for (std::size_t at = 0; at < cells.size(); ++at) {
    if (counts[at].mails < kMailsOfFeatureMin) continue;
    cells[at].freedom = static_cast<float>(std::abs(std::log(counts[at].spam / all_spam * all_good / counts[at].good)));
  }
  return cells;
}

// The x in (0, limit) for which x = limit / (1 + exp(margin + x * square)).
double SolveShare(double limit, double margin, double square) {
  double low = 0;
  double high = limit;
  for (int step = 0; step < 16; ++step) {
    const double x = (low + high) / 2;
    (x < limit / (1 + std::exp(margin + x * square)) ? low : high) = x;
  }
  return low;
}

// Gives the example the share in the weights that is best while all others stay.
void Refit(const TermExample& example, const Term& term, const TermOptions& options, double* share,
           std::vector<Cell>* cells) {
  float sum = 0;
  float freedom = 0;
  for (const std::uint32_t hash : example.hashes) {
    const Cell& cell = (*cells)[term.CellOf(hash)];
    sum += cell.weight;
    freedom += cell.freedom;
  }
  const double sign = example.is_spam ? 1 : -1;
  const double scale = Term::ScaleOf(example.hashes.size());
  const double square = scale * scale * freedom;
  const double margin = sign * (scale * sum + options.intercept) - *share * square;
  const double best = SolveShare(options.cost * example.weight, margin, square);
  const auto change = static_cast<float>((best - std::exchange(*share, best)) * sign * scale);
  for (const std::uint32_t hash : example.hashes) {
    Cell& cell = (*cells)[term.CellOf(hash)];
    cell.weight += change * cell.freedom;
  }
}

}  // namespace

// By coordinate descent on the dual problem, which has no learning rate to tune.
Term FitTerm(const std::vector<TermExample>& examples, const TermOptions& options) {
  Term term{.bits = options.bits, .features_to_be_sure = options.features_to_be_sure, .step = options.step};
  term.weights.resize(std::size_t{1} << options.bits);
  std::vector<Cell> cells = MakeCells(examples, term);
  std::vector<double> shares(examples.size());
  std::vector<std::size_t> order(examples.size());
  std::iota(order.begin(), order.end(), 0);
  base::Random random(1);
  for (int pass = 0; pass < kPasses; ++pass) {
    for (std::size_t i = order.size(); i > 1; --i) std::swap(order[i - 1], order[random.Below(i)]);
    for (const std::size_t i : order) Refit(examples[i], term, options, &shares[i], &cells);
  }
  std::ranges::transform(cells, term.weights.begin(), [&options](const Cell& cell) {
    return static_cast<std::int8_t>(std::clamp(std::round(cell.weight / options.step), -127.0, 127.0));
  });
  return term;
}

}  // namespace bench
