#include "filter/learn/own_learner.h"

#include <cmath>

#include "filter/learn/kept_cells.h"

namespace filter::learn {
namespace {

constexpr double kRate = 4;
// A label changes what is thought of the mail at once: in so many steps at most, up to this many log-odds.
constexpr int kStepsMax = 8;
constexpr double kSureEnough = 2;
// With each label. All cells have faded after some 65,000.
constexpr std::size_t kCellsToFade = 4;

double UnitLength(std::span<const std::uint32_t> words) {
  return 1 / std::sqrt(static_cast<double>(words.size() + 1));
}

}  // namespace

double OwnLearner::Score(std::span<const std::uint32_t> words) const {
  double sum = 0;
  for (const std::uint32_t word : words) sum += weights_[word >> (32 - kBits)];
  return sum * UnitLength(words);
}

void OwnLearner::Learn(std::span<const std::uint32_t> words, double others, bool is_spam) {
  const double sign = is_spam ? 1 : -1;
  for (int step = 0; step < kStepsMax; ++step) {
    const double right = sign * (others + Score(words));
    if (right >= kSureEnough) break;
    const auto change = static_cast<float>(sign * kRate * UnitLength(words) / (1 + std::exp(right)));
    for (const std::uint32_t word : words) {
      weights_[word >> (32 - kBits)] += change;
      changed_.Mark(word >> (32 - kBits));
    }
    is_taught_ = true;
  }
  Fade();
}

// What is never seen again makes room in the end.
void OwnLearner::Fade() {
  for (std::size_t i = 0; i < kCellsToFade; ++i) {
    if (weights_[next_to_fade_] != 0) changed_.Mark(next_to_fade_);
    weights_[next_to_fade_] /= 2;
    next_to_fade_ = (next_to_fade_ + 1) % kCells;
  }
}

void OwnLearner::Write(base::Encoder* out, Written which) const {
  out->Varint(next_to_fade_);
  WriteCells(kCells, changed_.For(which), [this](std::size_t at) { return KeptOf(weights_[at]); }, out);
}

bool OwnLearner::Read(base::Decoder* in) {
  next_to_fade_ = in->Varint();
  return next_to_fade_ < kCells && ReadCells<std::uint16_t>(
                                       in, kCells,
                                       [this](std::size_t at, std::uint16_t kept) {
                                         is_taught_ = true;
                                         return Restore(kept, &weights_[at]);
                                       });
}

}  // namespace filter::learn
