// Trains the general model (src/filter/learn/general_model.h). tools/train_model.py calls it, with what it needs to
// know.
//
// Usage: general_model_trainer < LIST
// A line of LIST is "train|test good|spam SOURCE PATH"; SOURCE names the list or the sender's domain, a word without
// spaces. Prints "score SCORE" for each mail to test in their order, then "model BASE64".
#include <algorithm>
#include <cmath>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "base/base64.h"
#include "base/random.h"
#include "filter/learn/general_model.h"

namespace {

using filter::learn::GeneralFeatures;
using filter::learn::GeneralModel;

constexpr int kShift = 32 - GeneralModel::kBits;
constexpr std::size_t kCells = std::size_t{1} << GeneralModel::kBits;
// A feature of fewer sources is one of theirs, not of mail.
constexpr std::size_t kSourcesMin = 4;
constexpr int kPasses = 30;
constexpr double kRate = 4;
constexpr double kDecay = 0.02;  // Of all weights, in each pass.
// The labels are taken as wrong so often, which keeps the model from being surer than mail of other years allows.
constexpr double kDoubt = 0.02;

struct Mail {
  bool is_test = false;
  bool is_spam = false;
  std::string source;
  GeneralFeatures features;
  double weight = 1;
};

std::vector<Mail> ReadList() {
  std::vector<Mail> mails;
  std::string use;
  std::string label;
  std::string source;
  std::string path;
  while (std::cin >> use >> label >> source && std::getline(std::cin >> std::ws, path)) {
    std::ifstream file(path, std::ios::binary);
    if (!file) {
      std::cerr << "general_model_trainer: cannot read " << path << '\n';
      std::exit(1);
    }
    const std::string message(std::istreambuf_iterator<char>(file), {});
    mails.push_back({.is_test = use == "test",
                     .is_spam = label == "spam",
                     .source = source,
                     .features = filter::learn::FindGeneralFeatures(filter::learn::ReadMail(message))});
  }
  return mails;
}

// Each source counts as the root of its mails, so that one busy list does not decide what good mail is; and good mail
// counts as much as spam.
void Weigh(std::vector<Mail>* mails) {
  std::map<std::string, double> sizes;
  for (const Mail& mail : *mails) sizes[mail.source] += mail.is_test ? 0 : 1;
  double sums[2] = {0, 0};
  for (Mail& mail : *mails) {
    if (mail.is_test) continue;
    mail.weight = 1 / std::sqrt(sizes[mail.source]);
    sums[mail.is_spam ? 1 : 0] += mail.weight;
  }
  for (Mail& mail : *mails) mail.weight *= static_cast<double>(mails->size()) / 2 / sums[mail.is_spam ? 1 : 0];
}

// Which cells stand for features of enough sources.
std::vector<bool> FindGeneralCells(const std::vector<Mail>& mails) {
  std::vector<std::set<std::string>> sources(kCells);
  for (const Mail& mail : mails) {
    if (mail.is_test) continue;
    for (const std::uint32_t hash : mail.features.hashes) {
      auto& seen = sources[hash >> kShift];
      if (seen.size() < kSourcesMin) seen.insert(mail.source);
    }
  }
  std::vector<bool> general(kCells);
  for (std::size_t cell = 0; cell < kCells; ++cell) general[cell] = sources[cell].size() >= kSourcesMin;
  return general;
}

struct Fit {
  std::vector<float> weights = std::vector<float>(kCells);
  double offset = 0;
};

Fit Train(const std::vector<Mail>& mails) {
  const std::vector<bool> general = FindGeneralCells(mails);
  std::vector<const Mail*> order;
  for (const Mail& mail : mails) {
    if (!mail.is_test) order.push_back(&mail);
  }
  base::Random random(1);
  Fit fit;
  for (int pass = 0; pass < kPasses; ++pass) {
    for (std::size_t i = order.size(); i > 1; --i) std::swap(order[i - 1], order[random.Below(i)]);
    const double rate = kRate / (1 + pass);
    for (const Mail* mail : order) {
      const auto& hashes = mail->features.hashes;
      const double length = 1 / std::sqrt(static_cast<double>(hashes.size() + 1));
      double score = 0;
      for (const std::uint32_t hash : hashes) score += fit.weights[hash >> kShift];
      const double probability = 1 / (1 + std::exp(-(score * length + fit.offset)));
      const double label = mail->is_spam ? 1 - kDoubt : kDoubt;
      const double step = rate * std::min(mail->weight, 5.0) * (label - probability);
      fit.offset += step * 0.01;
      for (const std::uint32_t hash : hashes) {
        if (general[hash >> kShift]) fit.weights[hash >> kShift] += static_cast<float>(step * length);
      }
    }
    for (float& weight : fit.weights) weight *= static_cast<float>(1 - kDecay);
  }
  return fit;
}

GeneralModel Pack(const Fit& fit) {
  std::vector<float> sizes;
  for (const float weight : fit.weights) {
    if (weight != 0) sizes.push_back(std::abs(weight));
  }
  std::ranges::sort(sizes);
  // The few greatest are cut, so that the steps of the others are fine enough.
  const double step = sizes.empty() ? 1 : sizes[sizes.size() * 999 / 1000] / 127;
  std::vector<std::int8_t> packed(kCells);
  std::ranges::transform(fit.weights, packed.begin(), [step](float weight) {
    return static_cast<std::int8_t>(std::clamp(std::round(weight / step), -127.0, 127.0));
  });
  return {std::move(packed), step, fit.offset};
}

}  // namespace

int main() {
  std::vector<Mail> mails = ReadList();
  Weigh(&mails);
  const GeneralModel model = Pack(Train(mails));
  for (const Mail& mail : mails) {
    if (mail.is_test) std::cout << "score " << model.Score(mail.features) + model.offset() << '\n';
  }
  std::cout << "model " << base::EncodeBase64(model.Write()) << '\n';
}
