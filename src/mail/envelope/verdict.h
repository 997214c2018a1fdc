// Verdict: what the filter thinks of a mail, and why. It decides how soon the mail goes, never whether it lives.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "mail/envelope/class.h"

namespace mail {

// One thing that speaks for or against a mail.
struct Reason {
  std::string name;    // A fixed word: "spf_fail".
  double weight = 0;   // In points; above 0: like spam.
  std::string detail;  // For people: "example.org does not allow 192.0.2.1". May hold a stranger's bytes.

  friend bool operator==(const Reason&, const Reason&) = default;
  friend auto Fields(base::Of<Reason> auto& v) { return std::tie(v.name, v.weight, v.detail); }
};

struct Verdict {
  double score = 0;  // The sum of the weights.
  Class cls = Class::kNormal;
  std::vector<Reason> reasons;

  friend bool operator==(const Verdict&, const Verdict&) = default;
};

// The verdict of one reader's copy.
struct OwnVerdict {
  Verdict verdict;
  double spam_from = 0;  // The score from which a message is suspect.
};

// The verdicts of all copies of one message. docs/design/filter.md, "A verdict for each recipient"
struct CopyVerdicts {
  // The accounts that have the same verdict.
  struct Group {
    Verdict verdict{};
    std::string fields{};                 // The result of MakeVerdictFields().
    std::vector<std::string> accounts{};  // Canonical and sorted.
  };

  Verdict common{};      // That of a stranger, which uses no account's data.
  double spam_from = 0;  // The score from which a message is suspect.
  std::vector<Group> groups{};
  // The encoded filter::Evidence, by which further accounts get their verdicts. Empty: the filter has not judged.
  std::string evidence{};

  // Returns null if the account has not been judged.
  const Group* Find(std::string_view account) const {
    const auto has_it = [account](const Group& group) { return std::ranges::binary_search(group.accounts, account); };
    const auto found = std::ranges::find_if(groups, has_it);
    return found == groups.end() ? nullptr : &*found;
  }
};

}  // namespace mail
