// Fits the general model (src/filter/learn/general_model.h). docs/design/filter.md, "Calibration"
//
// The weights of words and markup are fitted first. What their scores and the signals count for is then fitted on
// scores from models that have not seen the message's source: on its own training mail a model of words is always
// right, and would leave nothing to the signals.
#pragma once

#include <vector>

#include "filter/learn/general_model.h"
#include "filter/signals/signals.h"

namespace bench {

struct TrainingMail {
  bool is_spam = false;
  filter::learn::GeneralFeatures features;
  std::vector<filter::signals::FoundSignal> signals;
};

// How a message is used. All 0: not at all.
struct TrainingRole {
  int fold = 0;  // The messages of a fold are held out together.
  double content_weight = 0;
  double calibration_weight = 0;
  // Of a good message. Points are scaled so that the costs of those that reach Junk add up to 1.
  double junk_cost = 0;
  // Of a real message from a firm. The words are scaled down until the costs of those that their content alone brings
  // within one harmless trait of Junk add up to 1.
  double wording_cost = 0;
};

// There is one role for each message. Deterministic.
filter::learn::GeneralModel FitGeneralModel(const std::vector<TrainingMail>& mails,
                                            const std::vector<TrainingRole>& roles);

}  // namespace bench
