#include "filter/reputation/campaign_points.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>

#include "filter/learn/reports.h"

namespace filter {
namespace {

constexpr double kCampaignPoints = 7;
constexpr double kCampaignPointsShownMin = 0.5;
constexpr double kAboveSuspect = 1;  // So a rule with one point for the mail does not outweigh a campaign.
constexpr std::array<std::string_view, 3> kChosenReasons = {"good_sender", "correspondent", "dns_list"};

// 0 or less.
double ChosenPoints(double points_of_rules, const mail::Verdict& verdict) {
  double points = std::min(0.0, points_of_rules);
  for (const mail::Reason& reason : verdict.reasons) {
    if (std::ranges::find(kChosenReasons, reason.name) != kChosenReasons.end()) points += std::min(0.0, reason.weight);
  }
  return points;
}

}  // namespace

std::string_view Describe(learn::Reporter reporter) {
  switch (reporter) {
    case learn::Reporter::kRecipient:
      return "its recipient has marked similar mail as spam";
    case learn::Reporter::kSpamTrap:
      return "mail like it was sent to a spam trap";
    case learn::Reporter::kOthers:
      break;
  }
  return "several users have marked similar mail as spam";
}

double AddReported(const learn::Opinion& opinion, bool is_exempt, std::vector<mail::Reason>* reasons) {
  if (is_exempt && opinion.reporter != learn::Reporter::kRecipient) return 0;
  const double sureness = opinion.reported >= learn::Echo::kSure ? 1 : opinion.reported;
  if (const double points = kCampaignPoints * sureness; points >= kCampaignPointsShownMin) {
    reasons->push_back({std::string(kReportedReason), points, std::string(Describe(opinion.reporter))});
  }
  return sureness;
}

mail::Reason ReasonOfSpamTrap(bool is_sender_trusted, bool has_null_sender) {
  constexpr const char* kIgnored = "spam_trap_ignored";
  if (is_sender_trusted) return {kIgnored, 0, "it was sent to a spam trap, but its sender is trusted"};
  // Spammers forge the trap's address as their sender, and innocent servers answer.
  if (has_null_sender) return {kIgnored, 0, "it was sent to a spam trap, but is a bounce or an automatic reply"};
  return {std::string(kSpamTrapReason), kCampaignPoints, "it was sent to a spam trap"};
}

void RaiseCampaignPoints(double points_of_rules, double suspect_from, mail::Verdict* verdict) {
  const auto sure = std::ranges::find_if(verdict->reasons, [](const mail::Reason& reason) {
    return (reason.name == kReportedReason || reason.name == kSpamTrapReason) && reason.weight >= kCampaignPoints;
  });
  if (sure == verdict->reasons.end()) return;
  const double missing = suspect_from + kAboveSuspect + ChosenPoints(points_of_rules, *verdict) - verdict->score;
  if (missing <= 0) return;
  const auto raised = [missing](double points) { return std::round((points + missing) * 10) / 10; };
  sure->weight = raised(sure->weight);
  verdict->score = raised(verdict->score);
}

bool WouldBeSuspectAsCampaign(double points_of_rules, double suspect_from, const mail::Verdict& verdict) {
  return ChosenPoints(points_of_rules, verdict) >= -kAboveSuspect || verdict.score + kCampaignPoints >= suspect_from;
}

double PointsOfReason(const mail::Verdict& verdict, std::string_view name) {
  double points = 0;
  for (const mail::Reason& reason : verdict.reasons) points += reason.name == name ? reason.weight : 0;
  return points;
}

}  // namespace filter
