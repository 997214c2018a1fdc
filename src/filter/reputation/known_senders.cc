#include "filter/reputation/known_senders.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/checked_clock.h"
#include "filter/client_address.h"
#include "filter/impersonation/parties.h"
#include "filter/impersonation/person_name.h"
#include "filter/known/good_record.h"
#include "filter/known/written_names.h"
#include "filter/reputation/trusted_relay.h"
#include "filter/saved_mail.h"
#include "filter/sender/dns_name.h"
#include "filter/sender/received_from.h"
#include "filter/signals/domain_lists.h"
#include "mail/address/spam_trap.h"
#include "mail/header/header.h"

namespace filter {
namespace {

using known::Opinion;
using known::Origin;

constexpr std::string_view kDnsList = "dns_list";
// What we say ourselves teaches us nothing.
constexpr std::array kOurs{kCorrespondentReason, kGoodSenderReason, kBadSenderReason, kGoodReputationReason,
                           kBadReputationReason};

constexpr double kPointsOfSuspects = 2.5;

constexpr float kWeightOfVerdict = 1;
constexpr float kWeightOfUnknownRecipient = 0.3F;
constexpr float kWeightOfPeople = 5;
// Whom a newsletter goes to is no correspondent of its author.
constexpr std::size_t kRecipientsOfAFriend = 30;

// Of a client in our own network all mail comes from elsewhere.
Origin OriginOf(std::string_view client_ip, std::string_view helo, std::string_view domain) {
  if (!IsPublicAddress(client_ip)) return {.domain = domain};
  return {.client_ip = client_ip, .helo = helo, .domain = domain};
}

bool SpeaksFor(const mail::Verdict& verdict, std::string_view name) {
  return std::ranges::any_of(verdict.reasons,
                             [name](const mail::Reason& reason) { return reason.name == name && reason.weight < 0; });
}

// A domain without a DMARC record often has its envelope sender in a subdomain.
bool MayBeForged(const Mail& mail, const Identities& senders) {
  if (senders.front().is_proven) return false;
  return (mail.known.dmarc && mail.known.dmarc->state == sender::Dmarc::State::kFail) ||
         !sender::IsWithin(senders.back().domain(), senders.front().domain());
}

ReputationPoints PointsOfStanding(const known::Standing& standing) {
  const float all = standing.good + standing.bad;
  return {standing.Points(), all > 0 ? static_cast<std::uint32_t>(std::lround(100 * standing.bad / all)) : 0};
}

}  // namespace

bool IsOfKnownSenders(std::string_view reason) {
  return std::ranges::find(kOurs, reason) != kOurs.end();
}

KnownSenders::KnownSenders(const base::Clock* clock, known::AccountNames names)
    : clock_(clock),
      names_(std::move(names)),
      correspondents_(known::HashKey::Random()),
      reputation_(known::HashKey::Random()),
      habits_(known::HashKey::Random()),
      files_(std::make_shared<SenderFiles>()) {}

// ---- Mail from strangers ----

void KnownSenders::LookAt(const Mail& mail, Findings* findings) const {
  const auto hold = lock_.ToRead();
  const SenderFacts& facts =
      findings->senders.emplace(mail.known.senders ? *mail.known.senders : FactsOf(mail, findings));
  findings->acquaintances.reserve(mail.accounts.size() + 1);
  findings->acquaintances.push_back(AcquaintanceOf({}, facts));
  for (const std::string& account : mail.accounts) findings->acquaintances.push_back(AcquaintanceOf(account, facts));
}

SenderFacts KnownSenders::FactsOf(const Mail& mail, Findings* findings) const {
  SenderFacts facts{.senders = SendersOf(mail)};
  const Identities& senders = facts.senders;
  facts.may_be_forged = MayBeForged(mail, senders);
  AddRelays(mail, &facts, findings);
  facts.is_program_excused = mail.known.program && (senders.front().is_proven || facts.is_sealed ||
                                                    IsUnchecked(senders.front().domain(), mail.known));
  const std::string& domain = findings->proven_domain.emplace(ReputationNameOf(senders));
  const Origin origin =
      IsFromSharedServer(senders.back()) ? Origin{.domain = domain} : OriginOf(mail.client_ip, mail.helo, domain);
  facts.of_origin = PointsOfStanding(reputation_.Of(origin, Now()));
  if (domain.empty()) return facts;
  facts.of_domain = PointsOfStanding(reputation_.Of({.domain = domain}, Now()));
  facts.has_good_record = known::HasGoodRecord(reputation_, domain, Now());
  return facts;
}

Acquaintance KnownSenders::AcquaintanceOf(std::string_view account, const SenderFacts& facts) const {
  const auto& [author, envelope] = facts.senders;
  Acquaintance known{.listed = FindFor(account, facts.senders), .is_correspondent = IsCorrespondent(account, author)};
  known.is_trusted = facts.has_good_record || known.is_known();
  known.may_send_programs = known.is_known();
  if (facts.is_program_excused && !author.is_proven && !known.may_send_programs) {
    const Identity excused{.address = author.address, .is_proven = true};
    known.may_send_programs =
        FindFor(account, {excused, envelope}) == Listed::kGood || IsCorrespondent(account, excused);
  }
  // An allowlisted envelope sender must not cover the forgery of an allowlisted author.
  if (known.listed == Listed::kGood && facts.may_be_forged &&
      FindFor(account, {author, Identity()}) == Listed::kUnproven)
    known.listed = Listed::kUnproven;
  const auto relay = std::ranges::find_if(facts.relays, [&](const Relay& one) {
    const Identity proven{.address = one.address, .is_proven = true};
    return FindFor(account, {proven, Identity()}) == Listed::kGood ||
           (one.is_established_list && IsCorrespondent(account, proven));
  });
  if (relay != facts.relays.end()) known.relay = *relay;
  return known;
}

bool KnownSenders::Trusts(const Identities& senders, std::string_view account) const {
  const auto hold = lock_.ToRead();
  const std::string_view domain = ReputationNameOf(senders);
  const bool has_good_record = !domain.empty() && known::HasGoodRecord(reputation_, domain, Now());
  return AcquaintanceOf(account, {.senders = senders, .has_good_record = has_good_record}).is_trusted;
}

bool KnownSenders::MayHaveBlocklists() const {
  return (may_have_rows_ && may_have_rows_()) || Reading([this] { return lists_.HasEntriesOfUsers(); });
}

bool KnownSenders::BlocksInside(std::string_view account, const std::string& sender) const {
  if (account.empty() || sender == account) return false;
  const auto hold = lock_.ToRead();
  if (lists_.Find(account, sender, listed_rows_) != Opinion::kBad) return false;
  if (lists_.FindExactly(account, sender, listed_rows_) == Opinion::kBad) return true;
  const std::string own_domain(mail::DomainOf(account));
  // The own domain may have been renamed since, and its former name is still served.
  const bool is_colleague = OwnedDomainOf(mail::DomainOf(sender)) == OwnedDomainOf(own_domain) ||
                            (is_served_ && is_served_(mail::DomainOf(sender)));
  return !is_colleague || lists_.Find(account, "@" + own_domain, listed_rows_) != Opinion::kBad;
}

bool KnownSenders::Allows(std::string_view account, const Identities& senders) const {
  const auto hold = lock_.ToRead();
  return FindFor(account, senders) == Listed::kGood;
}

bool KnownSenders::HasWrittenTo(std::string_view account, std::string_view address) const {
  return CorrespondentUntil(account, address) > Now();
}

bool KnownSenders::IsSavedContact(std::string_view account, const Identity& author) const {
  return author.is_proven && is_saved_ && is_saved_(account, author.address);
}

bool KnownSenders::IsCorrespondent(std::string_view account, const Identity& author) const {
  if (account.empty()) return false;
  return (author.is_proven && correspondents_.Knows(names_.Of(account), author.address, Now())) ||
         IsSavedContact(account, author);
}

void KnownSenders::CountReporter(std::string_view message, std::string_view account) {
  const Identities senders = SendersOfKept(message);
  const std::string_view domain = Reading([&] { return ReputationNameOf(senders); });
  if (domain.empty() || account == mail::kSpamTrapAccount) return;
  const known::Report report = Reading([&] { return known::ReportOf(reputation_, domain, names_.Of(account), Now()); });
  for (const std::string& name : report.names) TakeAndEcho(fact::Outcome{{.domain = name}, true, report.weight});
}

void KnownSenders::AddRelays(const Mail& mail, SenderFacts* facts, Findings* findings) const {
  if (!mail.known.dmarc || mail.known.dmarc->state != sender::Dmarc::State::kFail) return;
  const auto points_of = [&mail](std::string_view name) {
    const auto found = std::ranges::find(mail.known.reasons, name, &mail::Reason::name);
    return found == mail.known.reasons.end() ? 0 : found->weight;
  };
  const double of_dmarc = points_of("dmarc_fail");
  if (const std::string sealer = domain_lists_ ? FindVouchingSealer(mail, *domain_lists_) : ""; !sealer.empty()) {
    const double points = of_dmarc + points_of("spf_fail") + points_of("spf_softfail") + points_of("own_domain");
    findings->Add(kTrustedRelayReason, -points, "it passed DMARC at " + sealer);
    facts->is_sealed = true;
  } else if (of_dmarc > 0) {
    facts->points_of_dmarc = of_dmarc;
    facts->relays = FindRelays(mail, facts->senders);
  }
}

// The sender chooses these fields, so a relay counts only for the accounts that know its address. A single answer to a
// stranger must not be enough, which is why a list also needs a good record.
std::vector<Relay> KnownSenders::FindRelays(const Mail& mail, const Identities& senders) const {
  std::vector<Relay> found;
  const std::string list = ListAddressIn(mail.header());
  std::vector<std::string> relays{list, senders.back().address};
  for (Party& party : PartiesIn(mail.header(), "To", 1)) {
    // A service passes on the To field of any of its customers.
    if (!IsShared(party.host())) relays.push_back(std::move(party.address));
  }
  for (const std::string& relay : relays) {
    // Otherwise an allowlisted address would excuse its own forgery from a subdomain.
    if (mail::DomainOf(relay) == senders.front().domain()) continue;
    const bool is_proven = CameThrough(mail, relay);
    if (!is_proven && !IsUnchecked(mail::DomainOf(relay), mail.known)) continue;
    if (HasMailboxesOfMany(mail::DomainOf(relay))) continue;
    const std::string_view name = is_proven ? ReputationNameOf(senders) : ReputationNameOf(relay);
    found.push_back({.address = relay,
                     .is_proven = is_proven,
                     .is_established_list = relay == list && known::HasGoodRecord(reputation_, name, Now())});
  }
  return found;
}

bool KnownSenders::HasMailboxesOfMany(std::string_view domain) const {
  return (domain_lists_ && domain_lists_->Has(signals::DomainLists::List::kFreemail, domain)) ||
         (is_served_ && is_served_(domain));
}

bool KnownSenders::IsShared(std::string_view domain) const {
  return HasMailboxesOfMany(domain) ||
         (domain_lists_ && domain_lists_->Has(signals::DomainLists::List::kNotifier, domain));
}

std::string_view KnownSenders::ReputationNameOf(std::string_view address) const {
  const std::string_view domain = mail::DomainOf(address);
  return IsShared(domain) ? address : domain;
}

std::string_view KnownSenders::ReputationNameOf(const Identities& senders) const {
  const auto* const proven = std::ranges::find_if(senders, &Identity::is_proven);
  return proven == senders.end() ? std::string_view() : ReputationNameOf(proven->address);
}

bool KnownSenders::IsSuspect(const Arrival& arrival) const {
  const auto hold = lock_.ToRead();
  return reputation_.Of(OriginOf(arrival.client_ip, arrival.helo, {}), Now()).Points() >= kPointsOfSuspects;
}

bool KnownSenders::IsGood(const Arrival& arrival) const {
  const auto hold = lock_.ToRead();
  return reputation_.Of(OriginOf(arrival.client_ip, arrival.helo, {}), Now()).Points() <= -kReputationPointsMin;
}

double KnownSenders::PointsOf(std::string_view client_ip) const {
  const auto hold = lock_.ToRead();
  return reputation_.Of(OriginOf(client_ip, {}, {}), Now()).Points();
}

void KnownSenders::Learn(const Mail& mail, const mail::Verdict& verdict, double suspect_from,
                         const std::string& account) {
  double score = verdict.score;
  for (const mail::Reason& reason : verdict.reasons) {
    if (IsOfKnownSenders(reason.name)) score -= reason.weight;
  }
  const bool is_spam = score >= suspect_from;
  if (on_correspondent_ && !is_spam && verdict.cls == mail::Class::kKnown && SpeaksFor(verdict, kCorrespondentReason)) {
    on_correspondent_(mail, verdict, account);
  }
  const bool is_from_known_sender = SpeaksFor(verdict, kCorrespondentReason) || SpeaksFor(verdict, kGoodSenderReason);
  if (!is_spam && !is_from_known_sender && score > suspect_from / 3) return;  // Nobody knows.
  const std::optional<std::string>& found = mail.known.proven_domain;
  const std::string domain = found ? *found : Reading([&] { return std::string(ReputationNameOf(SendersOf(mail))); });
  const bool spares_server = is_spam && Reading([&] { return IsFromSharedServer(EnvelopeSenderOf(mail)); });
  const Origin origin = spares_server ? Origin{.domain = domain} : OriginOf(mail.client_ip, mail.helo, domain);
  // SPF, DKIM and DMARC vouch for nothing: spammers pass them too.
  if (is_spam || is_from_known_sender || SpeaksFor(verdict, kDnsList)) {
    TakeAndEcho(fact::Outcome{origin, is_spam, kWeightOfVerdict});
  } else if (Reading([&] { return known::HasGoodRecord(reputation_, domain, Now()); })) {
    // The domain vouches for its client but not for itself, or its record would never fade.
    TakeAndEcho(fact::Outcome{OriginOf(mail.client_ip, mail.helo, {}), false, kWeightOfVerdict});
    TakeAndEcho(fact::Uncaught{{.domain = domain}});
  } else {
    TakeAndEcho(fact::Uncaught{origin});
  }
}

bool KnownSenders::HasGoodRecord(std::string_view address) const {
  const auto hold = lock_.ToRead();
  return known::HasGoodRecord(reputation_, ReputationNameOf(address), Now());
}

bool KnownSenders::IsEstablishedService(std::string_view address) const {
  return HasGoodRecord(address) && Reading([&] { return known::WritesUnderSeveralNames(reputation_, address, Now()); });
}

void KnownSenders::LearnUnknownRecipient(const Arrival& arrival) {
  if (!IsPublicAddress(arrival.client_ip)) return;
  TakeAndEcho(fact::Outcome{OriginOf(arrival.client_ip, arrival.helo, {}), true, kWeightOfUnknownRecipient});
}

void KnownSenders::LearnLabel(std::string_view message, bool is_spam,
                              const std::function<bool(const std::string& ip)>& is_in_front) {
  LearnDelivered(message, is_spam, kWeightOfPeople, is_in_front);
}

void KnownSenders::LearnKept(std::string_view message, const std::function<bool(const std::string& ip)>& is_in_front) {
  LearnDelivered(message, false, kWeightOfVerdict, is_in_front);
}

void KnownSenders::LearnDelivered(std::string_view message, bool is_spam, float weight,
                                  const std::function<bool(const std::string& ip)>& is_in_front) {
  const SavedMail saved = ReadSavedMail(message);
  sender::ReceivedFrom client{.client_ip = saved.client_ip, .helo = saved.helo};
  if (is_in_front && is_in_front(client.client_ip)) client = sender::FindOutsideClient(saved.text, is_in_front);
  const Identities senders = SendersOfKept(message);
  if (is_spam && Reading([&] { return IsFromSharedServer(senders.back()); })) client = {};
  const std::string_view domain = Reading([&] { return ReputationNameOf(senders); });
  TakeAndEcho(fact::Outcome{OriginOf(client.client_ip, client.helo, domain), is_spam, weight});
  if (!is_spam && senders.front().is_proven) CountWrittenName(saved.text, senders.front().address);
}

void KnownSenders::CountWrittenName(std::string_view text, const std::string& author) {
  const std::vector<Party> parties = PartiesIn(text.substr(0, mail::HeaderSize(text)), "From", 1);
  const std::string key = parties.empty() ? std::string() : KeyOfName(parties.front().name);
  if (key.empty()) return;
  const known::WrittenName written = Reading([&] { return known::WrittenNameOf(reputation_, author, key, Now()); });
  for (const std::string& name : written.names) TakeAndEcho(fact::Outcome{{.domain = name}, false, written.weight});
}

void KnownSenders::Take(const fact::Outcome& outcome) {
  const auto hold = lock_.ToChange();
  // Else one user could wear a good record down by reporting each mail, and anybody by replaying a signed one.
  if (outcome.is_spam && known::HasGoodRecord(reputation_, outcome.origin.domain, Now())) return;
  reputation_.Learn(outcome.origin, outcome.is_spam, outcome.weight, Now());
  Changed(Part::kReputation);
}

void KnownSenders::Take(const fact::Uncaught& uncaught) {
  const auto hold = lock_.ToChange();
  reputation_.LearnUncaught(uncaught.origin, Now());
  Changed(Part::kReputation);
}

// ---- Mail of our users ----

bool KnownSenders::TakeAndSave(const auto& fact) {
  const auto before = HabitOf(fact.account);
  const bool result = TakeAndEcho(fact);
  const auto habit = HabitOf(fact.account);
  if (correspondent_store_ == nullptr || !habit) return result;
  if (!before || before->today != habit->today || before->usual != habit->usual)
    correspondent_store_->SaveHabit(fact.account, *habit);
  return result;
}

std::optional<known::AccountHabits::LongTerm> KnownSenders::HabitOf(std::string_view account) const {
  const auto hold = lock_.ToRead();
  return habits_.LongTermOf(names_.Of(account));
}

async::Task<void> KnownSenders::RecallHabit(std::string account) {
  const auto may_lack_it = [&] {
    const auto hold = lock_.ToRead();
    return habits_.MayHaveForgotten(names_.Of(account));
  };
  if (correspondent_store_ != nullptr && may_lack_it()) co_await correspondent_store_->LoadHabit(std::move(account));
}

// With an echo, because every node judges the account by its own table.
void KnownSenders::RestoreHabit(std::string_view account, const known::AccountHabits::LongTerm& saved) {
  const fact::Habit habit{account, saved};
  if (echo_) echo_(Encode(habit));
  Take(habit);
}

void KnownSenders::Take(const fact::Habit& habit) {
  const auto hold = lock_.ToChange();
  habits_.Restore(names_.Of(habit.account), habit.saved, Now());
}

bool KnownSenders::LearnSent(const Arrival& arrival, float spam, bool is_by_hand) {
  // A stored expiry may be this much too early, which saves most writes for those who are written to often.
  constexpr known::Minute kSavedPrecision = 30 * known::kDay;
  std::map<std::string, known::Minute> before;
  if (correspondent_store_ != nullptr && arrival.recipients.size() <= kRecipientsOfAFriend) {
    for (const std::string_view recipient : arrival.recipients) {
      const std::string address = CanonicalAddress(recipient);
      before[address] = CorrespondentUntil(arrival.account, address);
    }
  }
  const bool is_stopped = TakeAndSave(fact::Sent{arrival.account, arrival.recipients, spam, is_by_hand});
  for (const auto& [address, old] : before) {
    const known::Minute until = CorrespondentUntil(arrival.account, address);
    if (until / kSavedPrecision > old / kSavedPrecision) correspondent_store_->Save(arrival.account, address, until);
  }
  return is_stopped;
}

bool KnownSenders::Take(const fact::Sent& sent) {
  const std::string name = names_.Of(sent.account);
  const auto hold = lock_.ToChange();
  const known::Minute now = Now();
  std::vector<std::string> strangers;
  for (const std::string_view recipient : sent.recipients) {
    std::string address = CanonicalAddress(recipient);
    if (!correspondents_.Knows(name, address, now)) strangers.push_back(std::move(address));
  }
  const bool was_stopped = habits_.IsStopped(name);
  const bool is_stopped = habits_.AddMail(name, strangers.size(), sent.spam, now);
  Changed(Part::kAccounts);
  const bool makes_friends = sent.is_by_hand && sent.recipients.size() <= kRecipientsOfAFriend && sent.spam < 1;
  if (was_stopped || is_stopped || !makes_friends) return is_stopped;
  for (const std::string_view recipient : sent.recipients) {
    correspondents_.AddWrittenTo(name, CanonicalAddress(recipient), now);
  }
  Changed(Part::kCorrespondents);
  return false;
}

bool KnownSenders::LearnUnknownRecipientOf(std::string_view account, bool is_here) {
  return TakeAndSave(fact::UnknownRecipient{account, is_here});
}

bool KnownSenders::Take(const fact::UnknownRecipient& unknown) {
  const auto hold = lock_.ToChange();
  Changed(Part::kAccounts);
  return habits_.AddUnknownRecipient(names_.Of(unknown.account), unknown.is_here, Now());
}

// The other nodes get the whole table, because those of older releases would refuse a new kind of fact.
bool KnownSenders::StopAccount(std::string_view account) {
  {
    const auto hold = lock_.ToChange();
    if (!habits_.Stop(names_.Of(account), Now())) return false;
    Changed(Part::kAccounts);
  }
  if (echo_) echo_(Encode(fact::Table{static_cast<std::uint8_t>(Part::kAccounts), Write(Part::kAccounts)}));
  return true;
}

bool KnownSenders::IsStopped(std::string_view account) const {
  const auto hold = lock_.ToRead();
  return habits_.IsStopped(names_.Of(account));
}

bool KnownSenders::Trust(std::string_view account, std::size_t recipients) {
  return TakeAndSave(fact::Trusted{account, recipients});
}

bool KnownSenders::Take(const fact::Trusted& trusted) {
  const auto hold = lock_.ToChange();
  Changed(Part::kAccounts);
  return habits_.Trust(names_.Of(trusted.account), trusted.recipients, Now());
}

// ---- Correspondents ----

known::Minute KnownSenders::CorrespondentUntil(std::string_view account, std::string_view address) const {
  const auto hold = lock_.ToRead();
  return correspondents_.Until(names_.Of(account), address);
}

bool KnownSenders::MayLackCorrespondents() const {
  const auto hold = lock_.ToRead();
  return correspondent_store_ != nullptr && correspondents_.may_lack_some();
}

async::Task<void> KnownSenders::RecallCorrespondents(std::vector<std::string> accounts,
                                                     std::vector<std::string> addresses) {
  if (!MayLackCorrespondents()) co_return;
  std::erase(addresses, std::string());
  std::erase_if(accounts, [&](const std::string& account) {
    return std::ranges::all_of(addresses, [&](const std::string& one) { return CorrespondentUntil(account, one) > 0; });
  });
  if (!accounts.empty() && !addresses.empty())
    co_await correspondent_store_->Load(std::move(accounts), std::move(addresses));
}

void KnownSenders::RestoreCorrespondent(std::string_view account, std::string_view address, known::Minute until) {
  const auto hold = lock_.ToChange();
  correspondents_.Restore(names_.Of(account), address, until, Now());
}

// ---- Lists ----

// What was there goes with the parameter, outside the lock.
void KnownSenders::SetFiles(std::shared_ptr<const SenderFiles> files) {
  const auto hold = lock_.ToChange();
  files_.swap(files);
}

void KnownSenders::SetDomains(std::shared_ptr<const signals::DomainLists> lists,
                              std::function<bool(std::string_view domain)> is_served) {
  const auto hold = lock_.ToChange();
  domain_lists_.swap(lists);
  is_served_.swap(is_served);
}

void KnownSenders::SetLists(known::SenderLists lists) {
  if (echo_) echo_(Encode(fact::Lists{lists.Write()}));
  Take(std::move(lists));
}

void KnownSenders::Take(known::SenderLists lists) {
  const auto hold = lock_.ToChange();
  std::swap(lists_, lists);
}

// `find(address)` gives an opinion, if there is one.
template <class Find>
Listed KnownSenders::Search(const Identities& senders, Find find) {
  Listed listed = Listed::kNot;
  for (const Identity& sender : senders) {
    const std::optional<Opinion> opinion = find(sender.address);
    if (opinion == Opinion::kBad) return Listed::kBad;
    if (opinion == Opinion::kGood) listed = std::max(listed, sender.is_proven ? Listed::kGood : Listed::kUnproven);
  }
  return listed;
}

// What the user has said, else what was said for all, else what the files say.
Listed KnownSenders::FindFor(std::string_view user, const Identities& senders) const {
  const auto said_by = [this, &senders](std::string_view name) {
    return Search(senders, [&](const std::string& address) { return lists_.Find(name, address, listed_rows_); });
  };
  Listed listed = user.empty() ? Listed::kNot : said_by(user);
  if (listed <= Listed::kUnproven) listed = std::max(listed, said_by({}));
  if (listed > Listed::kUnproven) return listed;
  return std::max(listed, Search(senders, [this](const std::string& address) { return FindInFiles(address); }));
}

// The longer entry is the nearer one.
std::optional<Opinion> KnownSenders::FindInFiles(const std::string& address) const {
  const std::string* const good = known::FindListed(files_->good, address);
  const std::string* const bad = known::FindListed(files_->bad, address);
  if (bad != nullptr && (good == nullptr || bad->size() >= good->size())) return Opinion::kBad;
  return good != nullptr ? std::optional(Opinion::kGood) : std::nullopt;
}

// ---- What is kept ----

std::uint64_t KnownSenders::changes(Part part) const {
  const auto hold = lock_.ToRead();
  return changes_[static_cast<std::size_t>(part)];
}

std::string KnownSenders::Write(Part part) const {
  const known::Minute now = known::MinuteOf(base::EarliestPossibleNow(*clock_));
  const auto hold = lock_.ToRead();
  switch (part) {
    case Part::kCorrespondents:
      return correspondents_.Write(now);
    case Part::kReputation:
      return reputation_.Write(now);
    case Part::kAccounts:
      break;
  }
  return habits_.Write(now);
}

base::Result<> KnownSenders::Read(Part part, std::string_view text) {
  const auto hold = lock_.ToChange();
  switch (part) {
    case Part::kCorrespondents: {
      ASSIGN_OR_RETURN(correspondents_, known::Correspondents::Read(text));
      return {};
    }
    case Part::kReputation: {
      ASSIGN_OR_RETURN(reputation_, known::Reputation::Read(text));
      return {};
    }
    case Part::kAccounts:
      break;
  }
  ASSIGN_OR_RETURN(habits_, known::AccountHabits::Read(text));
  return {};
}

// ---- For other nodes ----

std::vector<std::string> KnownSenders::AllFacts() const {
  std::vector<std::string> facts{Encode(fact::Lists{lists_.Write()})};
  for (const Part part : kParts) facts.push_back(Encode(fact::Table{static_cast<std::uint8_t>(part), Write(part)}));
  return facts;
}

base::Result<std::optional<std::string>> KnownSenders::Repeat(std::string_view bytes) {
  const std::optional<Fact> fact = DecodeFact(bytes);
  const auto* const table = fact ? std::get_if<fact::Table>(&*fact) : nullptr;
  if (!fact || (table != nullptr && table->part >= kParts.size())) {
    return base::Error(base::Errc::kUnsupported, "this is no fact about senders that this version knows");
  }
  std::optional<std::string> stopped;
  if (table != nullptr) {
    RETURN_IF_ERROR(Read(kParts[table->part], table->text));
  } else if (const auto* const outcome = std::get_if<fact::Outcome>(&*fact)) {
    Take(*outcome);
  } else if (const auto* const uncaught = std::get_if<fact::Uncaught>(&*fact)) {
    Take(*uncaught);
  } else if (const auto* const sent = std::get_if<fact::Sent>(&*fact)) {
    if (Take(*sent)) stopped = sent->account;
  } else if (const auto* const unknown = std::get_if<fact::UnknownRecipient>(&*fact)) {
    if (Take(*unknown)) stopped = unknown->account;
  } else if (const auto* const trusted = std::get_if<fact::Trusted>(&*fact)) {
    Take(*trusted);
  } else if (const auto* const habit = std::get_if<fact::Habit>(&*fact)) {
    Take(*habit);
  } else {
    ASSIGN_OR_RETURN(known::SenderLists lists, known::SenderLists::Read(std::get<fact::Lists>(*fact).text));
    Take(std::move(lists));
  }
  return stopped;
}

}  // namespace filter
