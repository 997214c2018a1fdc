#include "filter/reputation/campaign_points.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>

#include "filter/learn/reports.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace filter {
namespace {

constexpr double kCampaignPoints = 7;
constexpr double kCampaignPointsShownMin = 0.5;
constexpr double kAboveSuspect = 1;  // So a rule with one point for the mail does not outweigh a campaign.
constexpr std::array<std::string_view, 3> kChosenReasons = {"good_sender", "correspondent", "dns_list"};

// The bounces of one mail server all read the same, whether they answer spam in our name or a user's own mail.
bool IsBounce(const Mail& mail) {
  if (!mail.sender.empty()) return false;
  const std::string type = mail::LowerAscii(mail::FindHeader(mail.header(), "Content-Type").value_or(""));
  const std::string from = mail::LowerAscii(mail::FindHeader(mail.header(), "From").value_or(""));
  return type.contains("multipart/report") || from.contains("mailer-daemon") || from.contains("postmaster@");
}

// 0 or less.
double ChosenPoints(const Findings& findings, const mail::Verdict& verdict) {
  double points = std::min(0.0, findings.points_of_rules);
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

double AddReported(const learn::Opinion& opinion, const Mail& mail, Findings* findings) {
  const bool is_exempt = mail.known.is_sender_trusted || IsBounce(mail);
  if (!is_exempt) findings->sketch = opinion.sketch;
  if (is_exempt && opinion.reporter != learn::Reporter::kRecipient) return 0;
  const double sureness = opinion.reported >= learn::Echo::kSure ? 1 : opinion.reported;
  if (const double points = kCampaignPoints * sureness; points >= kCampaignPointsShownMin) {
    findings->Add(kReportedReason, points, std::string(Describe(opinion.reporter)));
  }
  return sureness;
}

void AddSpamTrap(const Mail& mail, Findings* findings) {
  constexpr std::string_view kIgnored = "spam_trap_ignored";
  if (findings->is_sender_trusted) {
    findings->Add(kIgnored, 0, "it was sent to a spam trap, but its sender is trusted");
  } else if (mail.sender.empty()) {
    // Spammers forge the trap's address as their sender, and innocent servers answer.
    findings->Add(kIgnored, 0, "it was sent to a spam trap, but is a bounce or an automatic reply");
  } else {
    findings->Add(kSpamTrapReason, kCampaignPoints, "it was sent to a spam trap");
  }
}

void RaiseCampaignPoints(const Findings& findings, double suspect_from, mail::Verdict* verdict) {
  const auto sure = std::ranges::find_if(verdict->reasons, [](const mail::Reason& reason) {
    return (reason.name == kReportedReason || reason.name == kSpamTrapReason) && reason.weight >= kCampaignPoints;
  });
  if (sure == verdict->reasons.end()) return;
  const double missing = suspect_from + kAboveSuspect + ChosenPoints(findings, *verdict) - verdict->score;
  if (missing <= 0) return;
  const auto raised = [missing](double points) { return std::round((points + missing) * 10) / 10; };
  sure->weight = raised(sure->weight);
  verdict->score = raised(verdict->score);
}

bool WouldBeSuspectAsCampaign(const Findings& findings, double suspect_from, const mail::Verdict& verdict) {
  return ChosenPoints(findings, verdict) >= -kAboveSuspect || verdict.score + kCampaignPoints >= suspect_from;
}

double PointsOfReason(const mail::Verdict& verdict, std::string_view name) {
  double points = 0;
  for (const mail::Reason& reason : verdict.reasons) points += reason.name == name ? reason.weight : 0;
  return points;
}

}  // namespace filter
