#include "filter/copy_verdict.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "filter/external/reasons.h"
#include "filter/floor.h"
#include "filter/reputation/campaign_points.h"
#include "filter/signals/signals.h"
#include "filter/steps/learn_step.h"
#include "mail/address/address_domain.h"
#include "mail/address/registrable_domain.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

constexpr double kContentPointsMin = 0.5;
// An enquiry through the site's contact form reads like a sales letter, so its wording alone stays below Junk.
constexpr double kOwnDomainWordingPointsMax = 5;

double ToTenths(double points) {
  return std::round(points * 10) / 10 + 0.0;  // Not -0.
}

bool IsTrusted(const Evidence& evidence, const Knowledge& knowledge) {
  return evidence.is_of_user || knowledge.sender.is_trusted;
}

// Whether the author's domain is verified, and is that of the reader.
bool IsOfOwnDomain(const Evidence& evidence, const Knowledge& knowledge) {
  const Identity& author = evidence.sender.senders.front();
  if (!author.is_proven || knowledge.account.empty()) return false;
  const std::string owner = mail::RegistrableDomain(author.domain());
  return !owner.empty() && owner == mail::RegistrableDomain(mail::DomainOf(knowledge.account));
}

bool IsExemptFromCampaigns(const Evidence& evidence, const Knowledge& knowledge) {
  return IsTrusted(evidence, knowledge) || evidence.is_bounce;
}

void AddContentReasons(const Evidence& evidence, const Knowledge& knowledge, std::vector<mail::Reason>* reasons) {
  const learn::Opinion& opinion = knowledge.opinion;
  const double reported = AddReported(opinion, IsExemptFromCampaigns(evidence, knowledge), reasons);
  // What spam traps and other users have taught may speak for a trusted sender, and never against one.
  double points = IsTrusted(evidence, knowledge) ? opinion.points_if_trusted : opinion.points;
  // What people have said of such mail goes before what it looks like.
  if (points < 0) points *= 1 - reported;
  if (points > kOwnDomainWordingPointsMax && !opinion.is_by_site && IsOfOwnDomain(evidence, knowledge))
    points = kOwnDomainWordingPointsMax;
  if (std::abs(points) < kContentPointsMin) return;
  if (points < 0 && !opinion.is_by_site && evidence.is_marked_by_operator) return;
  reasons->push_back(
      {.name = std::string(points > 0 ? kLikeSpamReason : kLooksGoodReason),
       .weight = points,
       .detail = opinion.is_by_site ? "by this site's training" : "by its words, with the built-in model"});
}

// The contact form of the reader's own domain passes on its visitor's name and address.
void WithdrawThirdPartySignals(std::vector<mail::Reason>* reasons) {
  std::erase_if(*reasons, [](const mail::Reason& reason) {
    const signals::Signal* const signal = signals::SignalNamed(reason.name);
    return signal != nullptr && signal->cause == signals::Cause::kThirdParty;
  });
}

mail::Verdict Score(const Evidence& evidence, const Knowledge& knowledge, double suspect_from) {
  constexpr std::size_t kUsualFurtherReasons = 4;
  std::vector<mail::Reason> reasons;
  reasons.reserve(evidence.reasons.size() + evidence.of_guests.size() + kUsualFurtherReasons);
  reasons.assign(evidence.reasons.begin(), evidence.reasons.end());
  AddSenderReasons(evidence.sender, knowledge.sender, suspect_from, &reasons);
  AddContentReasons(evidence, knowledge, &reasons);
  if (evidence.is_for_spam_trap)
    reasons.push_back(ReasonOfSpamTrap(IsTrusted(evidence, knowledge), evidence.has_null_sender));
  if (knowledge.sender.listed == Listed::kBad) signals::WithdrawCreditOfBadSender(true, &reasons);
  if (IsOfOwnDomain(evidence, knowledge)) WithdrawThirdPartySignals(&reasons);
  reasons.insert(reasons.end(), evidence.of_guests.begin(), evidence.of_guests.end());
  mail::Verdict verdict = AddUp(std::move(reasons));
  RaiseCampaignPoints(evidence.points_of_rules, suspect_from, &verdict);
  guests::EnforceSpamMark(suspect_from, &verdict);
  return verdict;
}

// What mails look like is never enough to quarantine one, however low the threshold is.
bool IsHeldByScore(const mail::Verdict& verdict, double held_from) {
  const auto speaks_for_itself = [](const mail::Reason& reason) {
    return reason.weight > 0 && !IsOfClassifier(reason.name);
  };
  if (verdict.score < held_from || std::ranges::none_of(verdict.reasons, speaks_for_itself)) return false;
  const double of_campaign = PointsOfReason(verdict, kReportedReason) + PointsOfReason(verdict, kSpamTrapReason);
  return ToTenths(verdict.score - of_campaign) >= held_from;
}

mail::Class ClassOf(const mail::Verdict& verdict, const Evidence& evidence, const Acquaintance& sender,
                    const Thresholds& thresholds) {
  const bool is_refused_too_late =
      !thresholds.is_refused && !RefusalOf(evidence, sender, thresholds.enforces_dmarc).empty();
  if (evidence.is_held_by_guest || is_refused_too_late || IsHeldByScore(verdict, thresholds.held_from))
    return mail::Class::kHeld;
  if (verdict.score >= std::min(thresholds.suspect_from, thresholds.held_from)) return mail::Class::kSuspect;
  if (sender.is_known()) return mail::Class::kKnown;
  return evidence.is_bulk ? mail::Class::kBulk : mail::Class::kNormal;
}

bool HasKnownSender(const mail::Verdict& verdict) {
  return std::ranges::any_of(verdict.reasons, [](const mail::Reason& reason) {
    return reason.name == kCorrespondentReason || reason.name == kGoodSenderReason ||
           reason.name == kGoodReputationReason || reason.name == kTrustedRelayReason;
  });
}

// The points of a signal or a DNSBL are chosen so that it is not enough for Junk by itself.
bool RestsOnOneFinding(const mail::Verdict& verdict) {
  const auto is_against = [](const mail::Reason& reason) { return reason.weight > 0; };
  return std::ranges::count_if(verdict.reasons, is_against) == 1 && PointsOfReason(verdict, kLikeSpamReason) == 0;
}

// The score is lifted as by a floor, so that scripts and mail programs find all Junk at the usual threshold.
void ApplyEarnedThreshold(const Evidence& evidence, const Knowledge& knowledge, double suspect_from,
                          CopyVerdict* copy) {
  const std::optional<double> earned = knowledge.opinion.earned_threshold;
  if (!earned || copy->verdict.score < *earned || mail::IsSpamClass(copy->verdict.cls)) return;
  if (IsTrusted(evidence, knowledge) || HasKnownSender(copy->verdict) || RestsOnOneFinding(copy->verdict)) return;
  if (IsOfOwnDomain(evidence, knowledge)) return;
  RaiseToFloor({.level = Floor::Level::kJunk,
                .reason = std::string(kEarnedThresholdReason),
                .fact = fmt::format("at this site, mail from strangers is spam from {:.1f} points", *earned)},
               suspect_from, &copy->verdict);
  copy->teaches_reputation = false;
}

}  // namespace

CopyVerdict JudgeCopy(const Evidence& evidence, const Knowledge& knowledge, const Thresholds& thresholds) {
  const double suspect_from = thresholds.suspect_from;
  CopyVerdict copy{.verdict = Score(evidence, knowledge, suspect_from)};
  mail::Verdict& verdict = copy.verdict;
  verdict.cls = ClassOf(verdict, evidence, knowledge.sender, thresholds);
  const std::vector<Floor> floors = FloorsFor(knowledge.sender, evidence.floors);
  copy.teaches_reputation = mail::IsSpamClass(verdict.cls) || (floors.empty() && !knowledge.impersonation);
  for (const Floor& floor : floors) RaiseToFloor(floor, suspect_from, &verdict);
  if (knowledge.impersonation)
    AddImpersonation(*knowledge.impersonation, suspect_from, evidence.points_of_rules, &verdict);
  if (thresholds.takes_earned) ApplyEarnedThreshold(evidence, knowledge, suspect_from, &copy);
  if (mail::IsSpamClass(verdict.cls)) return copy;
  if (knowledge.is_flooded) {
    verdict.reasons.push_back({.name = std::string(mail::kFloodReason),
                               .weight = 0,
                               .detail = "from a new sender during a subscription flood"});
  }
  copy.may_join_campaign = evidence.content && !IsExemptFromCampaigns(evidence, knowledge) &&
                           WouldBeSuspectAsCampaign(evidence.points_of_rules, suspect_from, verdict);
  return copy;
}

// The reply names the rule or the domain, so that whoever is refused by mistake can say what to mend.
std::string RefusalOf(const Evidence& evidence, const Acquaintance& sender, bool enforces_dmarc) {
  if (!evidence.refused_by.empty()) return "5.7.1 This server refuses such mail, by its rule " + evidence.refused_by;
  if (!enforces_dmarc || evidence.rejecting_domain.empty() || sender.relay) return {};
  return fmt::format(
      "5.7.1 Neither SPF nor DKIM proves that this is from {}, whose policy is to reject such mail (DMARC)",
      evidence.rejecting_domain);
}

std::optional<learn::StrangerVerdict> AsStrangerVerdict(const mail::Verdict& verdict) {
  if (HasKnownSender(verdict) || verdict.cls == mail::Class::kUnjudged) return std::nullopt;
  return learn::StrangerVerdict{.score = verdict.score,
                                .is_by_earned_threshold = PointsOfReason(verdict, kEarnedThresholdReason) > 0};
}

mail::Verdict AddUp(std::vector<mail::Reason> reasons) {
  mail::Verdict verdict{.reasons = std::move(reasons)};
  for (mail::Reason& reason : verdict.reasons) {
    reason.weight = ToTenths(reason.weight);
    verdict.score += reason.weight;
  }
  verdict.score = ToTenths(verdict.score);
  return verdict;
}

}  // namespace filter
