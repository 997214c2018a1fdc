#include "filter/recipient_judge.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>

#include "filter/evidence.h"
#include "filter/impersonation/person_name.h"
#include "filter/reputation/known_senders.h"
#include "filter/signals/domain_lists.h"
#include "filter/step.h"
#include "mail/address/address_domain.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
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

}  // namespace

// One message from outside. Borrows all.
class RecipientJudge::Examination {
 public:
  Examination(const World& world, const InForce& in_force, const Mail& mail, const Evidence& evidence,
              SignUpShares* shares)
      : world_(world),
        settings_(*in_force.settings),
        lists_(*in_force.lists),
        mail_(mail),
        senders_(evidence.sender.senders),
        shares_(shares) {
    std::ranges::transform(evidence.checks.signers, std::back_inserter(claims_.signers), OwnedDomainOf);
    claims_.authors = ClaimsIn("From");
    claims_.reply_to = ClaimsIn("Reply-To");
    claims_.is_reply = IsReply(mail.header());
    claims_.is_bulk = evidence.is_bulk;
  }

  void For(std::size_t index, const RecipientRecords& records, bool learns, const Decide& decide) {
    if (claims_.authors.empty()) {
      decide(index, std::nullopt, false);
      return;
    }
    const AddresseeHere addressee(world_, settings_, senders_, mail_.accounts[index], records);
    std::optional<Impersonation> impersonation;
    if (settings_.finds_impersonation) impersonation = FindImpersonation(claims_, addressee);
    const bool is_genuine = settings_.finds_impersonation && !impersonation;
    const bool is_watched = records.id != store::AccountId() && MayBeOfFlood(addressee);
    const bool is_spam =
        decide(index, std::move(impersonation), is_watched && IsFlooded(addressee) && IsNewSender(addressee));
    if (is_spam || !learns || records.id == store::AccountId()) return;
    if (is_genuine) LearnAuthor(addressee);
    if (is_watched) CountForFlood(addressee);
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

  bool MayBeOfFlood(const AddresseeHere& addressee) const {
    const ClaimedAddress& author = claims_.authors.front();
    // People write from freemail addresses and in threads, and forms do neither.
    if (claims_.is_reply || author.is_freemail || author.is_ours) return false;
    return !author.is_service && !author.has_good_record && settings_.FloodLimitOf(addressee.account()).senders > 0;
  }

  bool IsFlooded(const AddresseeHere& addressee) const {
    const FloodRecord* const flood = addressee.records().flood.get();
    return flood != nullptr && flood->IsOn(settings_.FloodLimitOf(addressee.account()), world_.clock->WallNow());
  }

  bool IsNewSender(const AddresseeHere& addressee) const {
    const Party& author = claims_.authors.front().party;
    const std::string& domain = author.domain.domain;
    if (addressee.contacts().HasDomain(domain) || addressee.IsCorrespondent(author.address) || addressee.AllowsAuthor())
      return false;
    return !IsFlooded(addressee) ||
           !std::ranges::binary_search(addressee.records().flood->familiar, DigestOfSender(domain));
  }

  void CountForFlood(const AddresseeHere& addressee) {
    const store::AccountId id = addressee.records().id;
    if (!shares_->Add(id.value(), IsFreshSignUp()) || !IsFreshSignUp() || !IsNewSender(addressee)) return;
    world_.store->CountSignUp(id, {DigestOfSender(claims_.authors.front().party.domain.domain), mail_.received},
                              settings_.FloodLimitOf(addressee.account()));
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
  const Identities& senders_;
  SignUpShares* shares_;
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

void RecipientJudge::Examine(const Mail& mail, const Evidence& evidence, std::span<const RecipientRecords> records,
                             bool learns, const Decide& decide) const {
  const InForce in_force = in_force_.With([](const InForce& now) { return now; });
  const bool is_off = !in_force.settings->finds_impersonation && in_force.settings->flood.senders == 0;
  if (is_off || records.empty() || in_force.lists == nullptr) {
    for (std::size_t i = 0; i < records.size(); ++i) decide(i, std::nullopt, false);
    return;
  }
  Examination examination(world_, in_force, mail, evidence, &shares_);
  for (std::size_t i = 0; i < records.size(); ++i) examination.For(i, records[i], learns, decide);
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
