// The proof that a newly trained model has to pass before it judges mail.
// docs/design/filter.md, "A new model proves itself". Pure, and tens of milliseconds long.
#pragma once

#include <cstdint>
#include <vector>

#include "base/clock.h"
#include "filter/learn/held_out_labels.h"
#include "filter/learn/proven_models.h"
#include "filter/learn/site_model.h"

namespace filter::learn {

// Everyday good mail, as the features of one classifier. A candidate is built with one half and tested on the other.
struct Reference {
  struct Mail {
    Features features;
    double built_in_points = 0;
  };
  void Add(Mail mail);

  std::uint64_t seed = 0;  // Of the features.
  EverydayFeatures everyday;
  std::vector<Mail> tests;
  bool is_next_a_test = false;
};

struct ProofTerms {
  const Reference* reference = nullptr;
  double junk_from = 6;  // Points.
  base::WallTime now{};
};

// All borrowed.
struct Training {
  const SiteLearner* learner = nullptr;
  const HeldOutLabels* labels = nullptr;
  std::uint64_t good_count = 0;
  std::uint64_t spam_count = 0;
};

// Makes a candidate of the training and compares it with the model in use. Returns `proven` with that comparison,
// with the candidate in use if it has passed, and with the threshold that the site has earned. The models of an older
// program are first tested again, and given up if they fail.
ProvenModels Prove(const Training& training, const ProofTerms& terms, ProvenModels proven);

}  // namespace filter::learn
