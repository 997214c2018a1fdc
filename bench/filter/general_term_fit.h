// Fits one term of the general model: a logistic regression over hashed features.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "filter/learn/general_model.h"

namespace bench {

struct TermExample {
  std::span<const std::uint32_t> hashes;
  bool is_spam = false;
  double weight = 0;
};

struct TermOptions {
  int bits = 0;
  std::uint32_t features_to_be_sure = 0;
  double cost = 0;  // Of the loss, against the squared weights.
  // The log-odds of a message without known features. Below 0, spam has to be recognised by what it has, and good
  // mail need not be.
  double intercept = 0;
  double step = 0;
};

// The points of the term are left at 0.
filter::learn::GeneralModel::Term FitTerm(const std::vector<TermExample>& examples, const TermOptions& options);

}  // namespace bench
