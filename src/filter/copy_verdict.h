// JudgeCopy: the verdict for one reader of a message, from the evidence and from what that reader knows. Pure.
// docs/design/filter.md, "A verdict for each recipient"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "filter/evidence.h"
#include "filter/impersonation/impersonation.h"
#include "filter/learn/classifier.h"
#include "filter/learn/earned_threshold.h"
#include "filter/reputation/sender_facts.h"
#include "mail/envelope/verdict.h"

namespace filter {

// This reason's points lift a stranger's score from the earned threshold to the usual one.
inline constexpr std::string_view kEarnedThresholdReason = "earned_threshold";

// What one account knows or has taught about a message. A stranger has no account, and only the site's knowledge.
struct Knowledge {
  std::string_view account{};
  Acquaintance sender{};
  learn::Opinion opinion{};
  std::optional<Impersonation> impersonation{};
  bool is_flooded = false;  // The sender is new to the account, which is in a subscription flood.
};

// The operator's settings that turn points and facts into a class.
struct Thresholds {
  double suspect_from = 0;
  double held_from = 0;
  bool enforces_dmarc = false;
  bool is_refused = false;    // The client gets a refusal. Otherwise a copy that RefusalOf() names is quarantined.
  bool takes_earned = false;  // learn::Opinion::earned_threshold applies.
};

struct CopyVerdict {
  mail::Verdict verdict;
  // False if only a floor or a warning speaks against it, because an honest forwarder meets those too.
  bool teaches_reputation = false;
  bool may_join_campaign = false;  // The copy would have been spam, had its campaign been known.
};

CopyVerdict JudgeCopy(const Evidence& evidence, const Knowledge& knowledge, const Thresholds& thresholds);

// Returns the reply with which the reader's copy would be refused, or an empty string.
std::string RefusalOf(const Evidence& evidence, const Acquaintance& sender, bool enforces_dmarc);

// Returns what the verdict adds to the record of the earned threshold, or nothing if the sender was known.
std::optional<learn::StrangerVerdict> AsStrangerVerdict(const mail::Verdict& verdict);

// Returns a verdict of class normal whose points have one decimal, and add up to its score.
mail::Verdict AddUp(std::vector<mail::Reason> reasons);

}  // namespace filter
