// Points: what the scores of the general model and of the site's learner count for in a verdict, on the scale on which
// 6 is Junk. docs/design/filter.md, "Calibration". Pure functions.
#pragma once

#include <cstdint>

#include "filter/learn/good_range.h"

namespace filter::learn {

inline constexpr double kPointsMin = -4;
inline constexpr double kPointsMax = 8;

// What is known of a mail.
struct Evidence {
  double general_score = 0;  // Log-odds.
  bool has_layout = false;   // See GeneralFeatures.
  double site_score = 0;
  std::uint64_t labels = 0;  // Of the rarer kind. 0: the site's learner is not heard.
};

// What the general model adds to the site's score, in log-odds.
double GeneralShare(double general_score);

// By the general model alone: -2 to 6.
double UntaughtPoints(const Evidence& evidence);
// With what the site has learned.
double TaughtPoints(const Evidence& evidence, const GoodRange& good);

}  // namespace filter::learn
