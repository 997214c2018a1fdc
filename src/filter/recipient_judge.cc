#include "filter/recipient_judge.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "filter/impersonation/person_name.h"
#include "filter/reputation/known_senders.h"
#include "filter/signals/domain_lists.h"
#include "filter/step.h"
#include "mail/address/address_domain.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/warnings.h"
#include "mail/text/text.h"

namespace filter {
namespace {

constexpr std::size_t kClaimedAddressesMax = 4;  // Of From, and of Reply-To.
constexpr std::size_t kNamedRecipientsMax = 30;
// An address such as support@ hears from strangers all day, also on a site that has no history yet.
constexpr std::uint64_t kFloodFactorOfRoles = 20;
// A backlog that comes after an outage, or mail that is fetched from elsewhere, was written earlier than this.
constexpr std::chrono::minutes kSignUpAgeMax{15};

// Borrows all.
class AddresseeHere final : public Addressee {
 public:
  AddresseeHere(const RecipientJudge::World& world, const RecipientJudge::Settings& settings, const Identities& senders,
                const std::string& account, const RecipientRecords& records)
      : world_(world), settings_(settings), senders_(senders), account_(account), records_(records) {
    const auto listed = settings.own_domains.find(mail::DomainOf(account));
    if (listed == settings.own_domains.end()) unlisted_.emplace_back(OwnedDomainOf(mail::DomainOf(account)));
    own_domains_ = unlisted_.empty() ? listed->second : unlisted_;
  }

  std::span<const DomainName> own_domains() const override { return own_domains_; }
  const Contacts& contacts() const override { return records_.contacts ? *records_.contacts : none_; }
  bool HasColleague(std::string_view name_key) const override {
    return world_.store->HasColleague(mail::DomainOf(account_), name_key, settings_.colleague_names_max);
  }
  bool IsCorrespondent(std::string_view address) const override {
    return world_.senders->HasWrittenTo(account_, address) ||
           (address == senders_.front().address && world_.senders->IsSavedContact(account_, senders_.front()));
  }
  // An allowlisted envelope sender can write any From.
  bool AllowsAuthor() const override { return world_.senders->Allows(account_, {senders_.front(), {}}); }

  const std::string& account() const { return account_; }
  const RecipientRecords& records() const { return records_; }

 private:
  const RecipientJudge::World& world_;
  const RecipientJudge::Settings& settings_;
  const Identities& senders_;
  const std::string& account_;
  const RecipientRecords& records_;
  const Contacts none_;
  std::vector<DomainName> unlisted_;
  std::span<const DomainName> own_domains_;
};

// The recipients for whom the same was found.
struct RecipientGroup {
  std::optional<Impersonation> impersonation;
  bool is_set_aside = false;
  std::vector<std::string> accounts{};
};

void AddToGroup(RecipientGroup found, const std::string& account, std::vector<RecipientGroup>* groups) {
  auto group = std::ranges::find_if(*groups, [&found](const RecipientGroup& one) {
    return one.impersonation == found.impersonation && one.is_set_aside == found.is_set_aside;
  });
  if (group == groups->end()) group = groups->insert(group, std::move(found));
  group->accounts.push_back(account);
}

bool IsSpamVerdict(const mail::Verdict& verdict) {
  return verdict.cls == mail::Class::kSuspect || verdict.cls == mail::Class::kHeld;
}

void AddFloodReason(mail::Verdict* verdict) {
  if (IsSpamVerdict(*verdict)) return;
  verdict->reasons.push_back({.name = std::string(mail::kFloodReason),
                              .weight = 0,
                              .detail = "from a new sender during a subscription flood"});
}

}  // namespace

// One message from outside. Borrows all.
class RecipientJudge::Examination {
 public:
  Examination(const World& world, const InForce& in_force, const Mail& mail, const Occasion& occasion,
              SignUpShares* shares)
      : world_(world),
        settings_(*in_force.settings),
        lists_(*in_force.lists),
        mail_(mail),
        occasion_(occasion),
        shares_(shares) {
    const Findings& known = mail.known;
    if (known.signatures) {
      for (const sender::DkimResult& signature : known.signatures->dkim) {
        if (signature.state == sender::DkimResult::State::kPass)
          claims_.signers.push_back(OwnedDomainOf(signature.domain));
      }
    }
    claims_.authors = ClaimsIn("From");
    claims_.reply_to = ClaimsIn("Reply-To");
    claims_.is_reply = IsReply(mail.header());
    claims_.is_bulk = known.is_bulk;
  }

  RecipientGroup For(const std::string& account, const RecipientRecords& records, const mail::Verdict& verdict) {
    RecipientGroup found;
    if (claims_.authors.empty()) return found;
    const AddresseeHere addressee(world_, settings_, senders_, account, records);
    if (settings_.finds_impersonation) found.impersonation = FindImpersonation(claims_, addressee);
    if (IsSpamVerdict(verdict) || records.id == store::AccountId()) return found;
    if (settings_.finds_impersonation && occasion_.learns && !found.impersonation) LearnAuthor(addressee);
    found.is_set_aside = WatchForFlood(addressee);
    return found;
  }

 private:
  std::vector<ClaimedAddress> ClaimsIn(std::string_view field) const {
    using List = signals::DomainLists::List;
    std::vector<ClaimedAddress> claims;
    for (Party& party : PartiesIn(mail_.header(), field, kClaimedAddressesMax)) {
      ClaimedAddress& claim = claims.emplace_back(std::move(party));
      const std::string_view host = claim.party.host();
      const std::string& domain = claim.party.domain.domain;
      claim.names = claim.party.NameKeys();
      claim.is_ours = settings_.is_served && settings_.is_served(host);
      claim.is_freemail = lists_.Has(List::kFreemail, host);
      claim.has_good_record = world_.senders->HasGoodRecord(claim.party.address);
      claim.is_service = !claim.is_freemail && lists_.Has(List::kNotifier, host);
      claim.is_established =
          !claim.is_freemail && claim.has_good_record && world_.senders->IsEstablishedService(claim.party.address);
      claim.is_proven = std::ranges::count(claims_.signers, domain) > 0 ||
                        std::ranges::any_of(senders_, [&domain](const Identity& sender) {
                          return sender.is_proven && OwnedDomainOf(sender.domain()) == domain;
                        });
    }
    return claims;
  }

  void LearnAuthor(const AddresseeHere& addressee) const {
    const Party& author = claims_.authors.front().party;
    // A contact that is only saved is not learned, because it would go on counting after its card is deleted.
    if (!senders_.front().is_proven || !world_.senders->HasWrittenTo(addressee.account(), author.address)) return;
    // The names in the mail of a list are those of its members.
    Sighting sighting{.address = author.address,
                      .name_key = claims_.is_bulk ? "" : author.NameKey(),
                      .traits = Contact::kHeard,
                      .at = known::MinuteOf(mail_.received)};
    if (!claims_.DivertsReplies()) sighting.traits |= Contact::kOwnReplies;
    if (addressee.contacts().IsNews(sighting))
      world_.store->SaveContacts(addressee.account(), addressee.records().id, {std::move(sighting)});
  }

  // Counts the message, and says whether it is set aside.
  bool WatchForFlood(const AddresseeHere& addressee) {
    const FloodLimit limit = settings_.FloodLimitOf(addressee.account());
    const ClaimedAddress& author = claims_.authors.front();
    // People write from freemail addresses and in threads, and forms do neither.
    if (limit.senders == 0 || claims_.is_reply || author.is_freemail || author.is_ours) return false;
    if (author.is_service || author.has_good_record) return false;
    const FloodRecord* const flood = addressee.records().flood.get();
    const bool is_on = flood != nullptr && flood->IsOn(limit, world_.clock->WallNow());
    const bool counts =
        occasion_.learns && shares_->Add(addressee.records().id.value(), IsFreshSignUp()) && IsFreshSignUp();
    if (!is_on && !counts) return false;
    const std::string& domain = author.party.domain.domain;
    const std::uint32_t digest = DigestOfSender(domain);
    const bool is_known = addressee.contacts().HasDomain(domain) || addressee.IsCorrespondent(author.party.address) ||
                          addressee.AllowsAuthor() || (is_on && std::ranges::binary_search(flood->familiar, digest));
    if (is_known) return false;
    if (counts) world_.store->CountSignUp(addressee.records().id, {digest, mail_.received}, limit);
    return is_on;
  }

  bool IsFreshSignUp() {
    if (!is_fresh_sign_up_) is_fresh_sign_up_ = IsSignUp() && IsFresh();
    return *is_fresh_sign_up_;
  }
  bool IsSignUp() const {
    const learn::MailText& content = mail_.content();
    const bool is_automatic =
        !content.urls.empty() || claims_.is_bulk || IsRoleMailbox(claims_.authors.front().party.mailbox());
    if (!is_automatic) return false;
    const std::string_view subject = mail::FindHeader(mail_.header(), "Subject").value_or("");
    return LooksLikeSignUp(subject.contains("=?") ? mail::DecodeHeaderText(subject) : std::string(subject),
                           content.text);
  }
  bool IsFresh() const {
    const auto date = mail::ParseDate(mail::FindHeader(mail_.header(), "Date").value_or(""));
    return !date || date->time > mail_.received - kSignUpAgeMax;
  }

  const World& world_;
  const Settings& settings_;
  const signals::DomainLists& lists_;
  const Mail& mail_;
  const Occasion& occasion_;
  SignUpShares* shares_;
  const Identities senders_ = SendersOf(mail_);
  Claims claims_;
  std::optional<bool> is_fresh_sign_up_;
};

FloodLimit RecipientJudge::Settings::FloodLimitOf(std::string_view account) const {
  if (flood_exempt.contains(account) || flood_exempt.contains(mail::DomainOf(account))) return {0, flood.window};
  const std::uint64_t factor = IsRoleMailbox(account.substr(0, account.rfind('@'))) ? kFloodFactorOfRoles : 1;
  return {std::min<std::uint64_t>(factor * flood.senders, FloodRecord::kRecentMax), flood.window};
}

void RecipientJudge::SetSettings(Settings settings) {
  auto shared = std::make_shared<const Settings>(std::move(settings));
  in_force_.With([&shared](InForce& in_force) { in_force.settings.swap(shared); });
}

void RecipientJudge::SetDomainLists(std::shared_ptr<const signals::DomainLists> lists) {
  in_force_.With([&lists](InForce& in_force) { in_force.lists.swap(lists); });
}

std::shared_ptr<const RecipientJudge::Settings> RecipientJudge::settings() const {
  return in_force_.With([](const InForce& in_force) { return in_force.settings; });
}

async::Task<std::vector<RecipientRecords>> RecipientJudge::Load(std::vector<std::string> accounts) const {
  return world_.store->Load(std::move(accounts));
}

RecipientJudge::Outcome RecipientJudge::Judge(const Mail& mail, std::span<const RecipientRecords> records,
                                              const Occasion& occasion, mail::Verdict* verdict) const {
  const InForce in_force = in_force_.With([](const InForce& now) { return now; });
  const bool is_off = !in_force.settings->finds_impersonation && in_force.settings->flood.senders == 0;
  if (is_off || records.empty() || in_force.lists == nullptr) return {};
  Examination examination(world_, in_force, mail, occasion, &shares_);
  std::vector<RecipientGroup> groups;
  for (std::size_t i = 0; i < records.size(); ++i) {
    RecipientGroup found = examination.For(mail.accounts[i], records[i], *verdict);
    if (found.impersonation || found.is_set_aside) AddToGroup(std::move(found), mail.accounts[i], &groups);
  }
  Outcome outcome;
  for (const RecipientGroup& group : groups) {
    // A flood is never part of the common verdict, which the copy for an archive has too.
    const bool is_common =
        group.accounts.size() == mail.recipients.size() && (!group.is_set_aside || occasion.is_trial);
    mail::Verdict own = *verdict;
    if (group.impersonation)
      AddImpersonation(*group.impersonation, occasion.suspect_from, mail.known.points_of_rules, &own);
    if (group.is_set_aside) AddFloodReason(&own);
    outcome.has_impersonation = outcome.has_impersonation || group.impersonation;
    if (is_common) {
      *verdict = std::move(own);
    } else {
      outcome.personal_fields += mail::MakePersonalField(occasion.mail_id, group.accounts, own, occasion.suspect_from);
    }
  }
  return outcome;
}

async::Task<void> RecipientJudge::LearnSent(std::string account, std::string header,
                                            std::vector<std::string> recipients) const {
  if (!settings()->finds_impersonation) co_return;
  const RecipientRecords records = (co_await world_.store->Load({account})).front();
  for (const Party& author : PartiesIn(header, "From", 1)) {
    const bool is_own = author.host() == mail::DomainOf(account) && !IsRoleMailbox(author.mailbox());
    if (is_own && records.id != store::AccountId()) world_.store->SeeOwnName(records.id, KeyOfName(author.name));
  }
  if (recipients.size() > kNamedRecipientsMax) co_return;
  std::vector<Party> named = PartiesIn(header, "To", kNamedRecipientsMax);
  std::ranges::move(PartiesIn(header, "Cc", kNamedRecipientsMax), std::back_inserter(named));
  const std::uint8_t traits = IsReply(header) ? 0 : Contact::kChosen;
  std::vector<Sighting> news;
  for (std::string& address : recipients) {
    if (!world_.senders->HasWrittenTo(account, address)) continue;
    const auto party = std::ranges::find(named, address, &Party::address);
    Sighting sighting{.address = std::move(address),
                      .name_key = party == named.end() ? "" : party->NameKey(),
                      .traits = traits,
                      .at = known::MinuteOf(world_.clock->WallNow())};
    if (records.contacts == nullptr || records.contacts->IsNews(sighting)) news.push_back(std::move(sighting));
  }
  if (!news.empty()) world_.store->SaveContacts(account, records.id, std::move(news));
}

}  // namespace filter
