// The points of a mail that was sent to a spam trap, or that is like mail which was reported. They are enough for Junk
// whatever else the filter finds, and never hold a mail. Pure functions. docs/reference/filter.md, "Campaigns"
#pragma once

#include <string_view>

#include "filter/learn/classifier.h"
#include "filter/step.h"
#include "mail/envelope/verdict.h"

namespace filter {

inline constexpr std::string_view kReportedReason = "reported";
inline constexpr std::string_view kSpamTrapReason = "spam_trap";  // Only mail with this reason is learned from a trap.

// The detail of kReportedReason.
std::string_view Describe(learn::Reporter reporter);

// Adds kReportedReason if the opinion's reports count against this mail. Returns how surely they do, from 0 to 1.
double AddReported(const learn::Opinion& opinion, const Mail& mail, Findings* findings);

// For a mail of which a spam trap is a recipient, when all steps have run.
void AddSpamTrap(const Mail& mail, Findings* findings);

// Raises the points of a trap or a sure report by what speaks for the mail. What the operator or the recipient has
// chosen keeps its effect: allowlists, correspondents, rules and DNS lists of good senders.
void RaiseCampaignPoints(const Findings& findings, double suspect_from, mail::Verdict* verdict);

// Whether a mail with this verdict would have been suspect, had its campaign been known.
bool WouldBeSuspectAsCampaign(const Findings& findings, double suspect_from, const mail::Verdict& verdict);

// The points of reasons with this name.
double PointsOfReason(const mail::Verdict& verdict, std::string_view name);

}  // namespace filter
