#include "filter/reputation/sender_facts.h"

#include <cmath>
#include <utility>

#include <fmt/format.h>

namespace filter {
namespace {

constexpr double kPointsOfFriends = -4;
constexpr double kPointsOfGood = -20;
// More than what may speak for a bad sender: the filter's `looks_good`, and a good reputation.
constexpr double kPointsOfBadAboveSuspect = 6;

// Anybody who sends through the same provider can spoil the reputation of its servers.
ReputationPoints ReputationFor(const SenderFacts& facts, const Acquaintance& known) {
  if (!known.is_trusted) return facts.of_origin;
  const ReputationPoints better = facts.of_domain.points < facts.of_origin.points ? facts.of_domain : facts.of_origin;
  return better.points > 0 ? ReputationPoints() : better;
}

}  // namespace

void AddSenderReasons(const SenderFacts& facts, const Acquaintance& known, double suspect_from,
                      std::vector<mail::Reason>* reasons) {
  const auto add = [reasons](std::string_view name, double weight, std::string detail) {
    reasons->push_back({.name = std::string(name), .weight = weight, .detail = std::move(detail)});
  };
  const std::string& author = facts.senders.front().address;
  const std::string& name = author.empty() ? facts.senders.back().address : author;
  if (known.listed == Listed::kBad) reasons->push_back(ReasonOfBlock(name, suspect_from));
  if (known.listed == Listed::kGood) add(kGoodSenderReason, kPointsOfGood, name + " is on the allowlist");
  if (known.listed == Listed::kUnproven)
    add("good_sender_unproven", 0, "it is on the allowlist, but neither SPF nor DKIM proves that it is " + name);
  if (known.is_correspondent)
    add(kCorrespondentReason, kPointsOfFriends, "the recipient has written to or saved " + author);
  if (known.relay) add(kTrustedRelayReason, -facts.points_of_dmarc, "it came through " + known.relay->address);
  const ReputationPoints reputation = ReputationFor(facts, known);
  if (std::abs(reputation.points) < kReputationPointsMin) return;
  add(reputation.points > 0 ? kBadReputationReason : kGoodReputationReason, reputation.points,
      fmt::format("{} % of recent mail from there was spam", reputation.spam_percent));
}

mail::Reason ReasonOfBlock(const std::string& sender, double suspect_from) {
  return {.name = std::string(kBadSenderReason),
          .weight = suspect_from + kPointsOfBadAboveSuspect,
          .detail = sender + " is on the blocklist"};
}

}  // namespace filter
