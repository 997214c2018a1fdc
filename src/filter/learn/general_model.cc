#include "filter/learn/general_model.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"

namespace filter::learn {
namespace {

using base::Errc;
using base::Error;

constexpr std::string_view kMagic = "PHgenml3";
constexpr int kTermBitsMax = 24;
constexpr std::size_t kPassageStepsMax = GeneralFeatures::kLeadWords / GeneralFeatures::kStepWords;
// The worst of many passages scores higher than its message, in good mail too, so it counts by this share at most.
constexpr double kShareOfPassage = 0.75;
// A passage also counts at most this share of its margin over the rest of the text. Padding has to be harmless to
// outweigh spam, whereas the text around a newsletter's advertisement or footer is mildly commercial itself.
constexpr double kShareOfMargin = 0.5;
// A score grows with the root of the number of features, so length alone would bring mild sales talk into Junk.
// Beyond this many, about 200 words, only their mean weight counts against a message.
constexpr double kLeadFeaturesAgainstMax = 800;

constexpr std::size_t kAddedFeatures = 20;

// The weights of some features, added up.
struct WeightTotal {
  // Compares the squares of the scores, because a text has thousands of passages and a root is slow.
  bool ScoresAbove(const WeightTotal& other) const {
    const auto weigh = [](std::int64_t own_sum, std::size_t other_count) {
      return own_sum * std::abs(own_sum) * static_cast<std::int64_t>(other_count + kAddedFeatures);
    };
    return weigh(sum, other.count) > weigh(other.sum, count);
  }

  WeightTotal operator+(const WeightTotal& other) const { return {sum + other.sum, count + other.count}; }
  WeightTotal operator-(const WeightTotal& other) const { return {sum - other.sum, count - other.count}; }

  int sum = 0;
  std::size_t count = 0;
};

// The weights of one message's words, added up by part.
struct TextTotals {
  WeightTotal subject;
  WeightTotal lead;                // With the subject.
  WeightTotal whole;               // With the subject, and without quotations behind the lead.
  std::vector<WeightTotal> steps;  // Element i sums the first i steps that are not quoted.
};

const unsigned char kBuiltInModel[] = {
#embed "general_model.bin"
};

TextTotals AddUpText(const GeneralModel::Term& term, const GeneralFeatures& features);
std::optional<WeightTotal> FindWorstPassage(const TextTotals& totals, std::size_t features_min);
void WriteTerm(const GeneralModel::Term& term, base::Encoder* out);
std::optional<GeneralModel::Term> ReadTerm(base::Decoder* in);

}  // namespace

const GeneralModel& GeneralModel::BuiltIn() {
  static const GeneralModel model = [] {
    auto read = Read({reinterpret_cast<const char*>(kBuiltInModel), sizeof kBuiltInModel});
    CHECK(read.has_value());
    return *std::move(read);
  }();
  return model;
}

GeneralModel::GeneralModel(Term words, Term markup, SignalPoints signals)
    : words_(std::move(words)), markup_(std::move(markup)), signals_(std::move(signals)) {
  CHECK(words_.weights.size() == std::size_t{1} << words_.bits);
  CHECK(markup_.weights.size() == std::size_t{1} << markup_.bits);
}

double GeneralModel::Term::ScaleOf(std::size_t feature_count) {
  return 1 / std::sqrt(static_cast<double>(feature_count + kAddedFeatures));
}

int GeneralModel::Term::SumOf(std::span<const std::uint32_t> hashes) const {
  int sum = 0;
  for (const std::uint32_t hash : hashes) sum += weights[CellOf(hash)];
  return sum;
}

double GeneralModel::Term::ScoreOfSum(int sum, std::size_t feature_count) const {
  // Spam of one line is common, and so are good notes of one line that happen to have a word of it.
  const double sureness = std::min(1.0, static_cast<double>(feature_count) / features_to_be_sure);
  return step * sum * ScaleOf(feature_count) * sureness;
}

double GeneralModel::Term::ScoreOfText(const GeneralFeatures& features) const {
  const auto score_of = [this](const WeightTotal& total) { return ScoreOfSum(total.sum, total.count); };
  const TextTotals totals = AddUpText(*this, features);
  double of_lead = score_of(totals.lead);
  const auto lead_count = static_cast<double>(totals.lead.count);
  if (of_lead > 0 && lead_count > kLeadFeaturesAgainstMax) of_lead *= std::sqrt(kLeadFeaturesAgainstMax / lead_count);
  const std::optional<WeightTotal> worst = FindWorstPassage(totals, features_to_be_sure);
  if (!worst) return of_lead;
  const double of_passage = score_of(*worst);
  const double margin = of_passage - score_of(totals.whole - *worst);
  return std::max(of_lead, std::min(kShareOfPassage * of_passage, kShareOfMargin * margin));
}

double GeneralModel::Points(const GeneralFeatures& features) const {
  const double points = words_.Points(words_.ScoreOfText(features)) + markup_.Points(markup_.Score(features.markup));
  return std::clamp(points, kPointsMin, kPointsMax);
}

std::optional<double> GeneralModel::PointsOfSignal(std::string_view name) const {
  const auto found = signals_.find(name);
  return found == signals_.end() ? std::nullopt : std::optional(found->second);
}

std::string GeneralModel::Write() const {
  std::string bytes(kMagic);
  base::Encoder out(bytes);
  WriteTerm(words_, &out);
  WriteTerm(markup_, &out);
  for (const auto& [name, points] : signals_) {
    out.Text(name);
    out.U64(std::bit_cast<std::uint64_t>(points));
  }
  out.U32(base::Crc32c(base::AsBytes(bytes)));
  return bytes;
}

base::Result<GeneralModel> GeneralModel::Read(std::string_view bytes) {
  if (!bytes.starts_with(kMagic)) return Error(Errc::kCorrupt, "this is no general model");
  const std::size_t body = bytes.size() - sizeof(std::uint32_t);
  if (body < kMagic.size() ||
      base::Crc32c(base::AsBytes(bytes.substr(0, body))) != base::LoadLe<std::uint32_t>(bytes.data() + body)) {
    return Error(Errc::kCorrupt, "the general model is damaged: its checksum is another");
  }
  base::Decoder in(bytes.substr(kMagic.size(), body - kMagic.size()));
  std::optional<Term> words = ReadTerm(&in);
  std::optional<Term> markup = ReadTerm(&in);
  if (!words || !markup) return Error(Errc::kCorrupt, "the general model is damaged: its weights are invalid");
  SignalPoints signals;
  while (!in.AtEnd()) {
    const std::string name(in.Text());
    signals[name] = std::bit_cast<double>(in.U64());
    if (!in.ok() || !std::isfinite(signals[name])) {
      return Error(Errc::kCorrupt, "the general model is damaged: the points of a signal are invalid");
    }
  }
  return GeneralModel(*std::move(words), *std::move(markup), std::move(signals));
}

namespace {

// The lead is summed from its steps, so that its weights are not looked up twice.
TextTotals AddUpText(const GeneralModel::Term& term, const GeneralFeatures& features) {
  const auto total_of = [&](std::size_t begin, std::size_t end) {
    return WeightTotal{term.SumOf(std::span(features.words).subspan(begin, end - begin)), end - begin};
  };
  const WeightTotal subject = total_of(0, features.subject_end);
  TextTotals totals{.subject = subject, .lead = subject, .whole = subject, .steps = {}};
  totals.steps.reserve(features.steps.size() + 1);
  totals.steps.emplace_back();
  std::size_t end = features.subject_end;
  for (const GeneralFeatures::Step& step : features.steps) {
    const std::size_t begin = std::exchange(end, step.end);
    const bool is_in_lead = end <= features.lead_end;
    if (step.is_quoted && !is_in_lead) continue;
    const WeightTotal of_step = total_of(begin, end);
    totals.whole = totals.whole + of_step;
    if (is_in_lead) totals.lead = totals.whole;
    if (!step.is_quoted) totals.steps.push_back(totals.steps.back() + of_step);
  }
  // The lead may end inside a step.
  totals.lead = totals.lead + total_of(totals.lead.count, features.lead_end);
  return totals;
}

// A passage is the subject with any run of steps that has enough features. Quotations are left out.
std::optional<WeightTotal> FindWorstPassage(const TextTotals& totals, std::size_t features_min) {
  const std::vector<WeightTotal>& steps = totals.steps;
  std::optional<WeightTotal> worst;
  for (std::size_t first = 0; first < steps.size(); ++first) {
    // A passage would be worse without a harmless first step.
    if (first > 0 && first + 1 < steps.size() && steps[first + 1].sum <= steps[first].sum) continue;
    for (std::size_t end = first + 1; end < std::min(steps.size(), first + kPassageStepsMax + 1); ++end) {
      const WeightTotal passage = totals.subject + steps[end] - steps[first];
      if (passage.count >= features_min && (!worst || passage.ScoresAbove(*worst))) worst = passage;
    }
  }
  return worst;
}

void WriteTerm(const GeneralModel::Term& term, base::Encoder* out) {
  out->U8(static_cast<std::uint8_t>(term.bits));
  out->U32(term.features_to_be_sure);
  for (const double number : {term.step, term.points_against, term.points_for}) {
    out->U64(std::bit_cast<std::uint64_t>(number));
  }
  out->Varint(term.weights.size() - static_cast<std::size_t>(std::ranges::count(term.weights, 0)));
  std::size_t expected = 0;
  for (std::size_t at = 0; at < term.weights.size(); ++at) {
    if (term.weights[at] == 0) continue;
    out->Varint(at - expected);
    out->U8(static_cast<std::uint8_t>(term.weights[at]));
    expected = at + 1;
  }
}

std::optional<GeneralModel::Term> ReadTerm(base::Decoder* in) {
  GeneralModel::Term term{.bits = in->U8(), .features_to_be_sure = in->U32()};
  if (term.features_to_be_sure == 0 || term.bits < 1 || term.bits > kTermBitsMax) return std::nullopt;
  for (double* number : {&term.step, &term.points_against, &term.points_for}) {
    *number = std::bit_cast<double>(in->U64());
    if (!std::isfinite(*number)) return std::nullopt;
  }
  term.weights.resize(std::size_t{1} << term.bits);
  std::size_t at = 0;
  for (std::uint64_t left = in->Varint(); left > 0; --left) {
    const std::uint64_t gap = in->Varint();
    if (!in->ok() || gap >= term.weights.size() - at) return std::nullopt;
    at += gap;
    term.weights[at++] = static_cast<std::int8_t>(in->U8());
  }
  return in->ok() ? std::optional(std::move(term)) : std::nullopt;
}

}  // namespace
}  // namespace filter::learn
