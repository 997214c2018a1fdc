#include "filter/floor.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "filter/impersonation/parties.h"
#include "filter/reputation/known_identity.h"
#include "filter/sender/dns_name.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

using sender::Dmarc;

// The Generic Test for Unsolicited Bulk Email, which SpamAssassin has introduced.
constexpr std::string_view kGtube = "XJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X";
// Rules that cancel all points of a DMARC failure or a program mean to let it pass. Smaller ones only weigh words.
constexpr double kPointsOfExemptingRules = -5;

// By DMARC. Where that has no result, by SPF or DKIM for the same registrable domain, as DMARC would ask by default.
bool IsVerified(std::string_view domain, const Findings& known) {
  if (known.dmarc && known.dmarc->state == Dmarc::State::kPass) return true;
  if (known.dmarc && known.dmarc->state == Dmarc::State::kFail && known.dmarc->domain == domain) return false;
  const std::string owner = OwnedDomainOf(domain);
  const auto vouches = [&owner]<class Check>(const Check& check) {
    return check.state == Check::State::kPass && OwnedDomainOf(sender::CanonicalName(check.domain)) == owner;
  };
  return (known.spf && vouches(*known.spf)) ||
         (known.signatures && std::ranges::any_of(known.signatures->dkim, vouches));
}

std::optional<std::string> FindUnverifiedOwnDomain(const Findings& known) {
  // Neither is checked for the site's own devices, which are in private networks.
  if (!known.spf && !known.dmarc && !known.is_client_masked) return std::nullopt;
  if (known.IsSealed()) return std::nullopt;
  for (const std::string& domain : known.own_author_domains) {
    if (!IsVerified(domain, known))
      return fmt::format("it comes from outside, and nothing proves that {} sent it", domain);
  }
  return std::nullopt;
}

std::string FactOfMissingAnswer(std::string_view sender) {
  return fmt::format("the DNS did not answer, so nothing proves that {} sent it", sender);
}

// A missing DNS answer proves nothing, so the message is only marked where the answer could have put it into Junk.
// Deferring it would stop all mail during an outage, and lose that of a domain whose name servers stay broken.
std::optional<std::string> FindUncheckedSender(const Mail& mail) {
  const Findings& known = mail.known;
  if (known.dmarc && known.dmarc->state == Dmarc::State::kTempError && !IsVerified(known.dmarc->domain, known)) {
    const Dmarc& dmarc = *known.dmarc;
    const bool is_policy_unknown = dmarc.policy_domain.empty();
    // DMARC also stays open if the operator has disabled SPF or DKIM.
    if (is_policy_unknown || (dmarc.policy != Dmarc::Policy::kNone && known.spf && known.signatures))
      return FactOfMissingAnswer(dmarc.domain);
  }
  if (!known.program) return std::nullopt;
  const Identity author = AuthorOf(mail);
  return IsUnchecked(author.domain(), known) ? std::optional(FactOfMissingAnswer(author.domain())) : std::nullopt;
}

// A message that keeps DMARC from checking its author must not fare better than one that fails the check.
std::optional<std::string> FindDisownedAuthor(const Findings& known) {
  if (known.IsSealed()) return std::nullopt;
  if (known.is_header_cut) return "its header is too long to check its author";
  if (!known.dmarc) return std::nullopt;
  if (known.dmarc->state == Dmarc::State::kPermError) return "it has too many authors to check";
  if (known.dmarc->state != Dmarc::State::kFail || known.dmarc->policy == Dmarc::Policy::kNone) return std::nullopt;
  return fmt::format("it fails DMARC, and {} asks to {} such mail", known.dmarc->domain, ToString(known.dmarc->policy));
}

std::optional<std::string> FindStrangersProgram(const Mail& mail) {
  const Findings& known = mail.known;
  if (!known.program) return std::nullopt;
  const Identity author = AuthorOf(mail);
  const bool is_ours = !known.own_author_domains.empty() && (author.is_proven || IsUnchecked(author.domain(), known));
  return is_ours ? std::nullopt : std::optional(fmt::format("a stranger has attached {}", *known.program));
}

}  // namespace

std::vector<Floor> FloorsOf(const Mail& mail) {
  std::vector<Floor> floors;
  const auto add = [&floors](Floor::Level level, std::string_view reason, std::optional<std::string> fact,
                             Floor::Exception exception = Floor::Exception::kNobody) {
    if (fact) floors.push_back({level, std::string(reason), *std::move(fact), exception});
  };
  add(Floor::Level::kWarning, mail::kUnverifiedOwnDomainReason, FindUnverifiedOwnDomain(mail.known));
  if (floors.empty()) add(Floor::Level::kWarning, mail::kUncheckedSenderReason, FindUncheckedSender(mail));
  if (mail.content().text.contains(kGtube)) add(Floor::Level::kJunk, kFloorReason, "it has the test string GTUBE");
  if (mail.known.points_of_rules <= kPointsOfExemptingRules) return floors;
  add(Floor::Level::kJunk, kFloorReason, FindDisownedAuthor(mail.known), Floor::Exception::kWhoKnowsSenderOrRelay);
  add(Floor::Level::kJunk, kFloorReason, FindStrangersProgram(mail), Floor::Exception::kWhoTakesItsPrograms);
  return floors;
}

std::vector<Floor> FloorsFor(const Acquaintance& known, std::vector<Floor> floors) {
  const bool is_relay_unchecked = known.relay && !known.relay->is_proven;
  std::erase_if(floors, [&](const Floor& floor) {
    if (floor.exception == Floor::Exception::kWhoKnowsSenderOrRelay) return known.is_known() || known.relay.has_value();
    if (floor.exception == Floor::Exception::kWhoTakesItsPrograms) return known.may_send_programs;
    return is_relay_unchecked && floor.reason == mail::kUncheckedSenderReason;
  });
  if (is_relay_unchecked && std::ranges::count(floors, mail::kUnverifiedOwnDomainReason, &Floor::reason) == 0) {
    floors.insert(floors.begin(), {.reason = std::string(mail::kUncheckedSenderReason),
                                   .fact = FactOfMissingAnswer("the list or forwarder")});
  }
  return floors;
}

void RaiseToFloor(const Floor& floor, double suspect_from, mail::Verdict* verdict) {
  mail::Reason reason{.name = floor.reason, .weight = 0, .detail = floor.fact};
  switch (floor.level) {
    case Floor::Level::kWarning:
      if (verdict->cls == mail::Class::kKnown) verdict->cls = mail::Class::kNormal;
      break;
    case Floor::Level::kJunk:
      if (mail::IsSpamClass(verdict->cls)) return;
      reason.weight = std::round((suspect_from - verdict->score) * 10) / 10;
      verdict->score = suspect_from;
      verdict->cls = mail::Class::kSuspect;
      break;
  }
  verdict->reasons.push_back(std::move(reason));
}

}  // namespace filter
