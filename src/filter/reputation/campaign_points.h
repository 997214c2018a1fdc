// The points of a mail that was sent to a spam trap, or that is like mail which was reported. They are enough for Junk
// whatever else the filter finds, and never hold a mail. Pure functions. docs/reference/filter.md, "Campaigns"
#pragma once

#include <string_view>
#include <vector>

#include "filter/learn/classifier.h"
#include "mail/envelope/verdict.h"

namespace filter {

inline constexpr std::string_view kReportedReason = "reported";
inline constexpr std::string_view kSpamTrapReason = "spam_trap";  // Only mail with this reason is learned from a trap.

// The detail of kReportedReason.
std::string_view Describe(learn::Reporter reporter);

// Adds kReportedReason if the opinion's reports count against this mail. Returns how surely they do, from 0 to 1.
// Against an exempt mail only the reader's own reports count.
double AddReported(const learn::Opinion& opinion, bool is_exempt, std::vector<mail::Reason>* reasons);

// Returns the reason for a mail of which a spam trap is a recipient.
mail::Reason ReasonOfSpamTrap(bool is_sender_trusted, bool has_null_sender);

// Raises the points of a trap or a sure report by what speaks for the mail. What the operator or the recipient has
// chosen keeps its effect: allowlists, correspondents, rules and DNS lists of good senders.
void RaiseCampaignPoints(double points_of_rules, double suspect_from, mail::Verdict* verdict);

// Whether a mail with this verdict would have been suspect, had its campaign been known.
bool WouldBeSuspectAsCampaign(double points_of_rules, double suspect_from, const mail::Verdict& verdict);

// The points of reasons with this name.
double PointsOfReason(const mail::Verdict& verdict, std::string_view name);

}  // namespace filter
