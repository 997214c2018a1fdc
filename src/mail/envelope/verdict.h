// Verdict: what the filter thinks of a mail, and why. It decides how soon the mail goes, never whether it lives.
#pragma once

#include <string>
#include <vector>

#include "mail/envelope/class.h"

namespace mail {

// One thing that speaks for or against a mail.
struct Reason {
  std::string name;    // A fixed word: "spf_fail".
  double weight = 0;   // In points; above 0: like spam.
  std::string detail;  // For people: "example.org does not allow 192.0.2.1". May hold a stranger's bytes.
};

struct Verdict {
  double score = 0;  // The sum of the weights.
  Class cls = Class::kNormal;
  std::vector<Reason> reasons;
};

}  // namespace mail
