#include "filter/impersonation/impersonation.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "filter/impersonation/person_name.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

constexpr double kPointsOfWarning = 2;
// The author also loses the bonus of a correspondent, and a freemail address in Reply-To is a signal of its own.
constexpr double kPointsOfChangedReplyTo = 1;
constexpr double kImpersonationAboveSuspect = 1;
// Without a known name, shorter labels are too often one typo apart by chance.
constexpr std::size_t kLettersOfLoneTypoMin = 7;
// The prints of the site's own domains are never stored.
constexpr known::HashKey kKeyOfOwnDomains{};

enum class Suspicion : std::uint8_t {
  kNone,
  kSimilar,  // Honest senders look so too.
  kLikely,   // A firm that has moved to another domain looks so too, and then the user answers it.
  kCertain,
};

// How far the recipient knows an address.
enum class Familiarity : std::uint8_t {
  kStranger,
  kAnswered,  // Only replied to, which is just what a fraud is after.
  kTrusted,
};

// A domain that the recipient knows, and what a message has in common with the mail from there.
struct Original {
  Likeness likeness = Likeness::kNone;
  bool has_same_suffix = false;
  bool has_known_name = false;
  bool is_person = true;
  bool is_confirmed = true;       // False: the user may have mistyped it.
  std::string_view own_domain{};  // Empty: it is a correspondent's.
};

struct Resemblance {
  Suspicion suspicion = Suspicion::kNone;
  std::string_view own_domain{};
  bool is_in_host = false;  // The resemblance lies before the registrable domain.

  void Consider(const Original& original, const DomainName& suspect);
};

Suspicion SuspicionOf(const Original& original, const DomainName& suspect) {
  using enum Likeness;
  if (original.likeness == kNone) return Suspicion::kNone;
  if (original.has_known_name) {
    if (!original.is_confirmed || original.likeness == kSibling) return Suspicion::kSimilar;
    if (original.likeness >= kTypo) return Suspicion::kCertain;
    return original.is_person ? Suspicion::kLikely : Suspicion::kSimilar;
  }
  const bool is_close_typo =
      original.likeness == kTypo && original.has_same_suffix && suspect.letters.size() >= kLettersOfLoneTypoMin;
  const bool poses_as_branch = original.likeness == kBusinessWord && !original.own_domain.empty();
  const bool is_similar = original.likeness == kConfusable || is_close_typo || poses_as_branch;
  return is_similar && original.is_confirmed ? Suspicion::kSimilar : Suspicion::kNone;
}

void Resemblance::Consider(const Original& original, const DomainName& suspect) {
  const Suspicion found = SuspicionOf(original, suspect);
  if (found > suspicion) *this = {found, original.own_domain, original.likeness == Likeness::kInFront};
}

Original Compare(DomainProbe* probe, const DomainPrint& known) {
  // With the same label, the typo is in the suffix, and that is the only difference.
  return {.likeness = probe->LikenessTo(known),
          .has_same_suffix = known.suffix == probe->print().suffix || known.label == probe->print().label};
}

Impersonation WarningFor(std::string_view name, std::string detail, double points = kPointsOfWarning) {
  return {.reason = {.name = std::string(name), .weight = points, .detail = std::move(detail)}};
}

// One message as one recipient sees it.
class ImpersonationCheck {
 public:
  ImpersonationCheck(const Claims& claims, const Addressee& addressee)
      : claims_(claims), addressee_(addressee), contacts_(addressee.contacts()) {}

  std::optional<Impersonation> OfAuthor(const ClaimedAddress& author) const {
    if (IsInside(author) || IsSignedByOwnDomain(author.party)) return std::nullopt;
    const Familiarity familiarity = FamiliarityWith(author.party.address);
    if (familiarity == Familiarity::kTrusted) return std::nullopt;
    const Resemblance found = Resemble(author, author.names);
    std::optional<Impersonation> result;
    if (IsJunk(found.suspicion, familiarity, author.names)) {
      result = WarningFor(mail::kImpersonationReason, "a known name at " + Describe(author, found));
      result->is_junk = true;
    } else if (familiarity == Familiarity::kStranger && !RepliesGoToOriginal(author.names)) {
      result = OfStranger(author, found);
    }
    return result && !addressee_.AllowsAuthor() ? result : std::nullopt;
  }

  std::optional<Impersonation> OfReplyTo(const ClaimedAddress& reply_to, const ClaimedAddress& author) const {
    if (!IsDiverted(reply_to, author) || IsInside(reply_to)) return std::nullopt;
    const Familiarity familiarity = FamiliarityWith(reply_to.party.address);
    if (familiarity == Familiarity::kTrusted) return std::nullopt;
    const Resemblance found = ResembleAsReplyTo(reply_to, author);
    std::optional<Impersonation> result;
    if (IsJunk(found.suspicion, familiarity, {})) {
      result = WarningFor(mail::kReplyToLookalikeReason, "replies go to " + Describe(reply_to, found));
      result->is_junk = true;
    } else if (familiarity == Familiarity::kStranger && IsChangeInThread(reply_to, author)) {
      result = WarningFor(mail::kReplyToChangedReason,
                          fmt::format("replies go to {}, and no longer to the sender", reply_to.party.address),
                          kPointsOfChangedReplyTo);
    }
    if (result) result->is_of_reply_to = true;
    return result;
  }

  static bool IsDiverted(const ClaimedAddress& reply_to, const ClaimedAddress& author) {
    if (reply_to.party.domain.domain != author.party.domain.domain) return true;
    return author.is_freemail && reply_to.party.address != author.party.address;
  }

 private:
  using Names = std::span<const std::string>;

  // Whether such an address is genuine is for DMARC to say.
  bool IsInside(const ClaimedAddress& claimed) const { return claimed.is_ours || IsOwn(claimed.party.domain.domain); }
  bool IsOwn(std::string_view domain) const {
    return std::ranges::count(addressee_.own_domains(), domain, &DomainName::domain) > 0;
  }

  // A correspondent from before contacts were kept has no entry.
  Familiarity FamiliarityWith(const std::string& address) const {
    const Contact* const contact = contacts_.Find(address);
    if (contact == nullptr) return addressee_.IsCorrespondent(address) ? Familiarity::kTrusted : Familiarity::kStranger;
    return contact->Is(Contact::kChosen) || contact->Is(Contact::kHeard) ? Familiarity::kTrusted
                                                                         : Familiarity::kAnswered;
  }

  bool IsJunk(Suspicion suspicion, Familiarity familiarity, Names names) const {
    if (suspicion != Suspicion::kLikely) return suspicion == Suspicion::kCertain;
    return familiarity == Familiarity::kStranger && !RepliesGoToOriginal(names);
  }

  // As in mail that a list or a mailing service sends for somebody. Whoever forges it gets no answer.
  bool RepliesGoToOriginal(Names names) const {
    return !claims_.reply_to.empty() && std::ranges::all_of(claims_.reply_to, [&](const ClaimedAddress& reply_to) {
      const Contact* const contact = contacts_.Find(reply_to.party.address);
      const bool is_named_contact =
          contact != nullptr && contact->Is(Contact::kHeard) && std::ranges::count(HashesOf(names), contact->name) > 0;
      return is_named_contact || IsOwn(reply_to.party.domain.domain);
    });
  }

  std::optional<Impersonation> OfStranger(const ClaimedAddress& author, const Resemblance& found) const {
    const Party& party = author.party;
    // A record is earned with a few harmless messages, so it excuses a name but no look-alike.
    const bool is_excused = author.is_service || (author.is_established && found.suspicion == Suspicion::kNone);
    if (author.is_proven && is_excused) return std::nullopt;
    if (IsColleagueName(author.names)) {
      return WarningFor(mail::kNameOfColleagueReason,
                        "the name of a colleague at the outside address " + party.address);
    }
    if (IsKnownDomain(author)) return std::nullopt;
    if (found.suspicion != Suspicion::kNone)
      return WarningFor(mail::kLookalikeDomainReason, "it is from " + Describe(author, found));
    const std::vector<std::uint32_t> names = HashesOf(author.names);
    const bool is_name_known = std::ranges::any_of(contacts_.entries, [&names](const Contact& contact) {
      return contact.Is(Contact::kHeard) && !contact.Is(Contact::kRoleMailbox) &&
             std::ranges::count(names, contact.name) > 0;
    });
    if (!is_name_known) return std::nullopt;
    return WarningFor(mail::kNameOfCorrespondentReason,
                      "the name of a correspondent at the new address " + party.address);
  }

  bool IsKnownDomain(const ClaimedAddress& claimed) const {
    if (claimed.is_freemail || contacts_.entries.empty()) return false;
    const std::uint32_t domain = ShortHash(contacts_.key(), claimed.party.domain.domain);
    return std::ranges::any_of(contacts_.entries, [domain](const Contact& contact) {
      return contact.domain.domain == domain && (contact.Is(Contact::kChosen) || contact.Is(Contact::kHeard));
    });
  }

  // The colleagues to whom the recipient writes count in a domain of any size.
  bool IsColleagueName(Names names) const {
    if (std::ranges::any_of(names, [this](const std::string& name) { return addressee_.HasColleague(name); }))
      return true;
    if (names.empty() || contacts_.entries.empty() || addressee_.own_domains().empty()) return false;
    const std::vector<std::uint32_t> hashes = HashesOf(names);
    const std::uint32_t domain = ShortHash(contacts_.key(), addressee_.own_domains().front().domain);
    return std::ranges::any_of(contacts_.entries, [&](const Contact& contact) {
      return contact.domain.domain == domain && !contact.Is(Contact::kRoleMailbox) &&
             std::ranges::count(hashes, contact.name) > 0;
    });
  }

  std::vector<std::uint32_t> HashesOf(Names names) const {
    std::vector<std::uint32_t> hashes;
    for (const std::string& name : names) hashes.push_back(ShortHash(contacts_.key(), name));
    return hashes;
  }

  // The big providers resemble each other, as gmail.com and ymail.com do.
  Resemblance Resemble(const ClaimedAddress& suspect, Names names) const {
    Resemblance found;
    if (suspect.is_freemail) return found;
    CompareWithOwnDomains(suspect.party, names, &found);
    if (!contacts_.entries.empty()) CompareWithContacts(suspect, names, &found);
    if (MayBeSecondDomain(suspect, found.suspicion)) found.suspicion = Suspicion::kSimilar;
    return found;
  }

  // Honest firms have several domains. For a typo, only the user's own exchange of mail with it is proof enough.
  bool MayBeSecondDomain(const ClaimedAddress& suspect, Suspicion suspicion) const {
    if (suspicion == Suspicion::kLikely)
      return IsKnownDomain(suspect) || (suspect.is_proven && (suspect.is_service || suspect.has_good_record));
    if (suspicion != Suspicion::kCertain) return false;
    const std::uint32_t domain = ShortHash(contacts_.key(), suspect.party.domain.domain);
    return std::ranges::any_of(contacts_.entries, [domain](const Contact& contact) {
      return contact.domain.domain == domain && contact.Is(Contact::kChosen) && contact.Is(Contact::kHeard);
    });
  }

  void CompareWithOwnDomains(const Party& suspect, Names names, Resemblance* found) const {
    DomainProbe probe(&suspect.domain, kKeyOfOwnDomains, suspect.host());
    for (const DomainName& own : addressee_.own_domains()) {
      Original original = Compare(&probe, own.Print(kKeyOfOwnDomains));
      if (original.likeness == Likeness::kNone) continue;
      original.own_domain = own.domain;
      original.has_known_name = IsColleagueName(names);
      original.is_person = !IsNewsletter(suspect);
      found->Consider(original, suspect.domain);
    }
  }

  void CompareWithContacts(const ClaimedAddress& claimed, Names names, Resemblance* found) const {
    const Party& suspect = claimed.party;
    DomainProbe probe(&suspect.domain, contacts_.key(), suspect.host());
    const std::vector<std::uint32_t> hashes = HashesOf(names);
    const std::vector<std::uint32_t> signers = HashesOf(claims_.signers);
    const std::uint32_t mailbox = ShortHash(contacts_.key(), suspect.mailbox());
    for (const Contact& contact : contacts_.entries) {
      Original original = Compare(&probe, contact.domain);
      if (original.likeness == Likeness::kNone) continue;
      if (IsAuthor(suspect) && std::ranges::count(signers, contact.domain.domain) > 0) continue;
      // Each firm has an info@, and many have a peter@.
      const bool is_same_mailbox = contact.mailbox == mailbox && (original.likeness == Likeness::kConfusable ||
                                                                  !MakeParty({}, suspect.address).NameKey().empty());
      original.has_known_name = is_same_mailbox || std::ranges::count(hashes, contact.name) > 0;
      original.is_person = !contact.Is(Contact::kRoleMailbox) && !IsNewsletter(suspect);
      original.is_confirmed = contact.Is(Contact::kHeard);
      found->Consider(original, suspect.domain);
    }
  }

  // Firms keep a second domain for their support, so only the author's own mailbox there is a sign of fraud.
  Resemblance ResembleAsReplyTo(const ClaimedAddress& reply_to, const ClaimedAddress& author) const {
    std::vector<std::string> names = reply_to.names;
    names.insert(names.end(), author.names.begin(), author.names.end());
    Resemblance found = Resemble(reply_to, names);
    const bool is_author_known =
        IsOwn(author.party.domain.domain) || FamiliarityWith(author.party.address) != Familiarity::kStranger;
    if (is_author_known && !reply_to.is_freemail) {
      DomainProbe probe(&reply_to.party.domain, kKeyOfOwnDomains, reply_to.party.host());
      Original original = Compare(&probe, author.party.domain.Print(kKeyOfOwnDomains));
      original.has_known_name = true;
      found.Consider(original, reply_to.party.domain);
    }
    const bool is_same_person =
        reply_to.party.mailbox() == author.party.mailbox() && !IsRoleMailbox(author.party.mailbox());
    if ((found.suspicion == Suspicion::kLikely && !is_same_person) || MayBeSecondDomain(reply_to, found.suspicion))
      found.suspicion = Suspicion::kSimilar;
    return found;
  }

  // A list puts its own address there, and then the message has come through the list's server.
  bool IsChangeInThread(const ClaimedAddress& reply_to, const ClaimedAddress& author) const {
    const Contact* const contact = contacts_.Find(author.party.address);
    if (!claims_.is_reply || contact == nullptr || !contact->Is(Contact::kOwnReplies)) return false;
    const bool is_list = claims_.is_bulk && reply_to.is_proven && !reply_to.is_freemail;
    return !is_list && !reply_to.is_service && !reply_to.is_established && !IsKnownDomain(reply_to);
  }

  // The original's signature vouches for an author, but not for a Reply-To: its mailbox may have been taken over.
  bool IsSignedByOwnDomain(const Party& party) const {
    return IsAuthor(party) &&
           std::ranges::any_of(claims_.signers, [this](const std::string& one) { return IsOwn(one); });
  }
  bool IsAuthor(const Party& party) const { return &party == &claims_.authors.front().party; }
  bool IsNewsletter(const Party& party) const { return claims_.is_bulk && IsRoleMailbox(party.mailbox()); }

  static std::string Describe(const ClaimedAddress& suspect, const Resemblance& found) {
    return fmt::format("{}, which looks like {}",
                       found.is_in_host ? suspect.party.host() : std::string_view(suspect.party.domain.domain),
                       found.own_domain.empty() ? "the domain of a correspondent" : found.own_domain);
  }

  const Claims& claims_;
  const Addressee& addressee_;
  const Contacts& contacts_;
};

double RoundPoints(double points) {
  return std::round(points * 10) / 10;
}

// What was earned by the author's address says nothing about a message that may not be the author's.
void RemoveSenderBonus(const Impersonation& found, mail::Verdict* verdict) {
  std::erase_if(verdict->reasons, [&](const mail::Reason& reason) {
    const bool is_bonus = reason.name == "correspondent" || reason.name == "good_reputation" ||
                          (reason.name == "good_sender" && found.is_junk);
    if (is_bonus) verdict->score = RoundPoints(verdict->score - reason.weight);
    return is_bonus;
  });
}

}  // namespace

bool Claims::DivertsReplies() const {
  return std::ranges::any_of(
      reply_to, [this](const ClaimedAddress& one) { return ImpersonationCheck::IsDiverted(one, authors.front()); });
}

std::optional<Impersonation> FindImpersonation(const Claims& claims, const Addressee& addressee) {
  if (claims.authors.empty()) return std::nullopt;
  const ImpersonationCheck check(claims, addressee);
  std::optional<Impersonation> gravest;
  const auto consider = [&gravest](std::optional<Impersonation> found) {
    if (found && (!gravest || (found->is_junk && !gravest->is_junk))) gravest = std::move(found);
  };
  for (const ClaimedAddress& author : claims.authors) consider(check.OfAuthor(author));
  for (const ClaimedAddress& reply_to : claims.reply_to) consider(check.OfReplyTo(reply_to, claims.authors.front()));
  return gravest;
}

void AddImpersonation(const Impersonation& found, double suspect_from, double points_of_rules, mail::Verdict* verdict) {
  if (found.is_junk || found.is_of_reply_to) RemoveSenderBonus(found, verdict);
  const double by_rules = std::min(0.0, points_of_rules);
  mail::Reason reason = found.reason;
  if (found.is_junk) {
    const double missing = suspect_from + kImpersonationAboveSuspect + by_rules - verdict->score;
    reason.weight = std::max(reason.weight, RoundPoints(missing));
  } else if (const double bonus = RoundPoints(by_rules - verdict->score); bonus > 0) {
    // A fraud of this kind is a friendly, ordinary letter.
    verdict->reasons.push_back({.name = "bonus_cancelled", .weight = bonus, .detail = "nothing offsets a warning"});
    verdict->score += bonus;
  }
  verdict->score = RoundPoints(verdict->score + reason.weight);
  verdict->reasons.push_back(std::move(reason));
  if (verdict->cls == mail::Class::kKnown) verdict->cls = mail::Class::kNormal;
  if (verdict->cls != mail::Class::kHeld && verdict->score >= suspect_from) verdict->cls = mail::Class::kSuspect;
}

}  // namespace filter
