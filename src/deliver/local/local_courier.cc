#include "deliver/local/local_courier.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "accounts/tenure.h"
#include "async/side_by_side.h"
#include "base/slow_thresholds.h"
#include "deliver/local/archive_copies.h"
#include "deliver/local/claimed_invitation.h"
#include "deliver/local/sent_copy.h"
#include "gateway/sharing.h"
#include "mail/address/address_domain.h"
#include "mail/address/archive_shard.h"
#include "mail/delivery_status.h"
#include "mail/header/trace.h"
#include "mail/header/verdict_fields.h"
#include "queue/decision.h"
#include "queue/delivery_log.h"
#include "queue/scheduler.h"

namespace deliver {
namespace {

constexpr std::uint64_t kPieceBytes = replog::BodyWriter::kPartBytes;
// Of an entry's 256 KiB (replog::LogOptions::meta_bytes_max). The rest is for what mailbox partitions are told of
// settled mail.
constexpr std::size_t kTargetBytesMax = 192u << 10;
constexpr std::size_t kTargetIdBytes = 24;  // What a target takes beside its prefix, at most: docs/format/store.md.
constexpr std::uint64_t kCopiesAtOnceMin = 8;
constexpr std::uint64_t kCopiesAtOnceMax = 32;  // Of mails so small that all of them take no more than a piece.
constexpr std::chrono::seconds kRestAfterFailure{1};

// Copies that are made at the same time share the next write to the disk: one after the other each would wait for one
// of its own, and all of them for whatever else is written. Unshared copies of a large mail or of a mail to many would
// take too much of each write. Shared ones are limited by the memory of their scripts and the rows of their entries.
std::size_t CopiesAtOnce(const queue::Claim& claim, const ClaimedBytes& bytes) {
  const auto recipients = static_cast<std::uint32_t>(claim.recipients.size());
  const bool takes_much =
      claim.body.size_bytes > kPieceBytes || queue::Scheduler::IsLarge(recipients, claim.body.size_bytes);
  if (takes_much && !bytes.AreCopiesShared()) return 1;
  const std::uint64_t most = takes_much ? kCopiesAtOnceMin : kCopiesAtOnceMax;
  const std::uint64_t copy_bytes = bytes.BytesPerCopy() + 1;
  if (mail::IsParked(claim.cls)) return std::clamp<std::uint64_t>(base::slow::kBytesInAnyWrite / copy_bytes, 1, most);
  return std::clamp(kPieceBytes / copy_bytes, kCopiesAtOnceMin, most);
}

bool IsMissing(const base::Error& error) {
  return error.code() == base::Errc::kNotFound;
}

// What the sender, or one before him, called the recipient; empty: the recipient's address itself.
std::string OriginalName(const mail::Recipient& recipient) {
  return mail::FromXtext(recipient.original.substr(recipient.original.find(';') + 1));
}

// What the copy of a recipient begins with.
std::string PrefixFor(const queue::Claim& claim, std::uint32_t recipient, const std::string& address) {
  return mail::DeliveryPrefix(claim.envelope.sender, address, mail::SentTo(claim.envelope.recipients[recipient])) +
         mail::FieldsForClass(claim.envelope.fields, claim.cls)
             .append(mail::OwnFieldsOf(claim.envelope.recipients[recipient]));
}

queue::RecipientOutcome OutcomeOfDiscard(const queue::Claim& claim, std::uint32_t recipient) {
  const std::string alias = OriginalName(claim.envelope.recipients[recipient]);
  return queue::RecipientOutcome::Own(recipient, queue::Outcome::kDelivered, "2.0.0",
                                      alias.empty() ? "discarded by an alias" : "discarded by the alias " + alias);
}

async::Task<base::Result<>> InTurn(async::Task<base::Result<>> first, async::Task<base::Result<>> second) {
  CO_RETURN_IF_ERROR(co_await std::move(first));
  co_return co_await std::move(second);
}

// While it lives no other copy goes to that partition.
class OnlyCopy {
 public:
  OnlyCopy(std::set<replog::PartitionId>* tried, replog::PartitionId partition) : tried_(tried), partition_(partition) {
    tried_->insert(partition_);
  }
  ~OnlyCopy() { tried_->erase(partition_); }
  OnlyCopy(const OnlyCopy&) = delete;
  OnlyCopy& operator=(const OnlyCopy&) = delete;

 private:
  std::set<replog::PartitionId>* tried_;
  replog::PartitionId partition_;
};

// A released copy is for today's archive at its address, whoever had that before (Bounces::HoldCopiesOfFormerArchives).
bool MayHaveNewOwner(const store::SiteTable& table, const queue::Claim& claim, std::uint32_t recipient) {
  if (claim.was_released && claim.envelope.recipients[recipient].role == mail::Role::kArchive) return false;
  return table.MayHave(accounts::Tenures::kName);
}

}  // namespace

async::Task<void> LocalCourier::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  ClaimedBytes bytes(&bytes_world_, claim, CountCopies(claim));
  std::unique_ptr<ClaimedInvitation> invitation;
  if (scheduling_ != nullptr) {
    base::Result<std::unique_ptr<ClaimedInvitation>> read =
        co_await ClaimedInvitation::Read(scheduling_, &claim, &bytes);
    if (read) {
      invitation = *std::move(read);
    } else if (ClaimedInvitation::Defers(*scheduling_, claim, read.error())) {
      // A copy might succeed, and the mail would then be filed without its invitation.
      invitation = std::make_unique<ClaimedInvitation>(scheduling_, base::Error(read.error()));
    }
  }
  LocalClaim local{std::move(claim), &bytes, invitation.get()};
  if (recorder_) local.records = recorder_(local.envelope);
  co_await DeliverByClass(std::move(local), outcomes);
}

std::size_t LocalCourier::CountCopies(const queue::Claim& claim) const {
  const std::vector<mail::Recipient>& all = claim.envelope.recipients;
  if (all.size() == claim.recipients.size() || !tables_) return all.size();
  const std::shared_ptr<const routing::AddressBook> book = tables_();
  const auto is_local = [&book](const mail::Recipient& one) { return book->IsOwnDomain(mail::DomainOf(one.address)); };
  return std::max(claim.recipients.size(), static_cast<std::size_t>(std::ranges::count_if(all, is_local)));
}

async::Task<void> LocalCourier::DeliverByClass(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  if (claim.cls != mail::Class::kSuspect || !tables_) return DeliverAlike(std::move(claim), outcomes);
  return DeliverJunk(std::move(claim), outcomes);
}

async::Task<void> LocalCourier::DeliverJunk(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  const auto is_copy = [&claim](std::uint32_t recipient) {
    const mail::Role role = claim.envelope.recipients[recipient].role;
    return mail::IsArchive(role) || role == mail::Role::kPolicyCopy;
  };
  if (std::ranges::any_of(claim.recipients, is_copy) && IsFromBlockedSender(claim.envelope)) {
    LocalClaim for_archives = claim;
    for_archives.cls = mail::Class::kNormal;
    std::erase_if(for_archives.recipients, std::not_fn(is_copy));
    std::erase_if(claim.recipients, is_copy);
    if (!for_archives.recipients.empty()) co_await DeliverAlike(std::move(for_archives), outcomes);
  }
  if (!claim.recipients.empty()) co_await DeliverAlike(std::move(claim), outcomes);
}

async::Task<void> LocalCourier::DeliverAlike(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  std::map<replog::PartitionId, Stops> stops_of;
  std::vector<async::Task<void>> copies;
  const std::size_t before = outcomes->size();
  for (const std::uint32_t recipient : claim.recipients) {
    const std::string& address = claim.envelope.recipients[recipient].address;
    if (address == routing::kDiscardAddress) {
      outcomes->push_back(OutcomeOfDiscard(claim, recipient));
      continue;
    }
    const bool is_sent_copy = claim.envelope.recipients[recipient].role == mail::Role::kTeamSentCopy;
    Stop stop = is_sent_copy ? Stop{recipient, address, {}}
                             : Stop{recipient, AccountOf(address), PrefixFor(claim, recipient, address)};
    if (const auto record = claim.records.find(recipient); record != claim.records.end()) stop.prefix += record->second;
    if (MayHaveNewOwner(mailboxes_->site_table(), claim, recipient) && !co_await FollowOwner(&claim, &stop, outcomes))
      continue;
    if (is_sent_copy) {
      copies.push_back(FileSentCopy(&claim, std::move(stop), outcomes));
      continue;
    }
    if (const std::string& shard = claim.envelope.recipients[recipient].shard; !shard.empty()) {
      stop.account = shard;
    } else if (tables_ && tables_()->OtherAddressOf(stop.account)) {
      // An account gets one copy only if all its recipients go into one entry, under one address.
      stop.account = (co_await FollowRename(tables_(), mailboxes_, stop.account)).value_or(stop.account);
    }
    stops_of[mailboxes_->PartitionOf(stop.account)].push_back(std::move(stop));
  }
  std::deque<Entry> entries = LineUp(&stops_of);
  ConcurrencyLimit::Place place(workplaces_, [this, &stops_of] {
    return std::ranges::any_of(stops_of, [this](const auto& row) { return mailboxes_->IsHeldUp(row.first); });
  });
  for (std::size_t i = std::min(entries.size(), CopiesAtOnce(claim, *claim.bytes)); i > 0; --i) {
    copies.push_back(DeliverOneByOne(&claim, &entries, &place, outcomes));
  }
  {
    const ConcurrencyLimit::Place::Waiting waiting(&place);
    co_await async::SideBySide(std::move(copies));
  }
  for (std::size_t i = before; i < outcomes->size(); ++i) {
    queue::RecipientOutcome& outcome = (*outcomes)[i];
    outcome.relay = "local";
    const mail::Recipient& recipient = claim.envelope.recipients[outcome.recipient];
    if (queue::LacksSpace(outcome))
      at_limit_.Note({AccountOf(recipient.address), claim.id, outcome.recipient, outcome.answer});
    if (claim.invitation != nullptr && recipient.role != mail::Role::kTeamSentCopy) claim.invitation->Explain(&outcome);
    LogDelivery(claim, outcome, clock_->WallNow());
  }
  if (place.is_away()) co_await place.Return();
}

async::Task<bool> LocalCourier::FollowOwner(const LocalClaim* claim, Stop* stop,
                                            std::vector<queue::RecipientOutcome>* outcomes) {
  const auto found = co_await accounts::FindDeliveryAddress(mailboxes_, clock_, stop->account, claim->queued_at);
  if (!found) {
    outcomes->push_back(OutcomeOfFailure(stop->recipient, found.error()));
    co_return false;
  }
  const std::optional<std::string>& address = *found;
  if (address) {
    stop->account = *address;
  } else {
    outcomes->push_back(queue::RecipientOutcome::Own(stop->recipient, queue::Outcome::kRejected, "5.1.1",
                                                     "the account that this mail was accepted for has been removed"));
  }
  co_return address.has_value();
}

std::deque<LocalCourier::Entry> LocalCourier::LineUp(std::map<replog::PartitionId, Stops>* stops_of) const {
  std::deque<Entry> entries;
  std::vector<Entry> held_up;
  for (auto& [partition, stops] : *stops_of) {
    for (Stops& some : CutToEntries(std::move(stops))) {
      if (mailboxes_->IsHeldUp(partition)) {
        held_up.push_back({partition, std::move(some)});
      } else {
        entries.push_back({partition, std::move(some)});
      }
    }
  }
  std::ranges::move(held_up, std::back_inserter(entries));
  return entries;
}

std::vector<LocalCourier::Stops> LocalCourier::CutToEntries(Stops stops) {
  std::vector<Stops> entries(1);
  std::map<std::string, std::size_t> entry_of;  // By account.
  std::size_t bytes = 0;                        // Of the last entry's targets.
  for (Stop& stop : stops) {
    const auto [known, is_new] = entry_of.try_emplace(stop.account, entries.size() - 1);
    if (is_new) {
      const std::size_t more = stop.prefix.size() + kTargetIdBytes;
      if (bytes > 0 && bytes + more > kTargetBytesMax) {
        known->second = entries.size();
        entries.emplace_back();
        bytes = 0;
      }
      bytes += more;
    }
    entries[known->second].push_back(std::move(stop));
  }
  return entries;
}

// One that refuses at once would else cost each mail an attempt, and with it the delay of a retry.
bool LocalCourier::MayTry(replog::PartitionId partition) const {
  const auto failed = failed_at_.find(partition);
  const bool rests = failed != failed_at_.end() && clock_->SteadyNow() < failed->second + kRestAfterFailure;
  return !rests && !tried_.contains(partition);
}

async::Task<void> LocalCourier::DeliverOneByOne(const LocalClaim* claim, std::deque<Entry>* entries,
                                                ConcurrencyLimit::Place* place,
                                                std::vector<queue::RecipientOutcome>* outcomes) {
  while (!entries->empty()) {
    Entry entry = std::move(entries->front());
    entries->pop_front();
    std::optional<OnlyCopy> only;
    if (mailboxes_->IsHeldUp(entry.partition)) {
      if (!MayTry(entry.partition)) continue;
      only.emplace(&tried_, entry.partition);
      place->Go();
    }
    co_await DeliverToPartition(claim, std::move(entry.stops), outcomes);
  }
}

async::Task<void> LocalCourier::DeliverToPartition(const LocalClaim* claim, Stops stops,
                                                   std::vector<queue::RecipientOutcome>* outcomes) {
  const replog::PartitionId partition = mailboxes_->PartitionOf(stops.front().account);
  base::Result<std::vector<std::size_t>> delivered = co_await DeliverWithScripts(claim, &stops, outcomes);
  // Accounts can go at any moment, so asking for each of them beforehand would not do.
  while (!delivered && IsMissing(delivered.error())) {
    const Stops before = stops;
    for (Stop& stop : stops) {
      if (!tables_) break;
      const auto current = co_await FollowRename(tables_(), mailboxes_, stop.account);
      if (current && mailboxes_->PartitionOf(*current) == partition) stop.account = *current;
    }
    co_await ServeMissing(claim, &stops, outcomes);
    if (stops.empty()) co_return;
    // Made again meanwhile, or the mail is gone.
    if (std::ranges::equal(stops, before, {}, &Stop::account, &Stop::account)) break;
    delivered = co_await DeliverWithScripts(claim, &stops, outcomes);
  }
  if (!delivered) failed_at_[mailboxes_->PartitionOf(stops.front().account)] = clock_->SteadyNow();
  const Stops full = AddOutcomes(*claim, stops, delivered, outcomes);
  for (const Stop& stop : full) outcomes->push_back(co_await OutcomeOfFull(claim, stop));
}

async::Task<base::Result<std::vector<std::size_t>>> LocalCourier::DeliverWithScripts(
    const LocalClaim* claim, Stops* stops, std::vector<queue::RecipientOutcome>* outcomes) {
  // An invitation is applied before the store could say that there is a script, which may file it into Junk.
  for (bool trusts_cache = claim->invitation == nullptr;; trusts_cache = false) {
    if (scripts_ != nullptr) co_await ServeScripts(claim, stops, trusts_cache, outcomes);
    if (stops->empty()) co_return std::vector<std::size_t>();
    auto delivered = co_await DeliverTogether(claim, *stops);
    const bool has_met_script = !delivered && delivered.error().code() == base::Errc::kDenied;
    if (!has_met_script || !trusts_cache) co_return delivered;
  }
}

async::Task<void> LocalCourier::ServeScripts(const LocalClaim* claim, Stops* stops, bool trusts_cache,
                                             std::vector<queue::RecipientOutcome>* outcomes) {
  // An account gets a mail once, however many of its recipients lead there. The first that settles it counts for the
  // rest.
  std::map<std::string, std::optional<queue::RecipientOutcome>> outcome_of;
  for (Stop& stop : std::exchange(*stops, {})) {
    std::optional<queue::RecipientOutcome> outcome;
    if (const auto settled = outcome_of.find(stop.account); settled != outcome_of.end()) {
      outcome = settled->second;
    } else if (!trusts_cache ||
               MayHaveScripts(*claim, stop.account, claim->envelope.recipients[stop.recipient].address)) {
      bool has_copy = false;
      outcome = co_await RunScripts(claim, stop, trusts_cache, &has_copy);
      if (has_copy || !outcome || outcome->outcome == queue::Outcome::kRetryLater) outcome_of[stop.account] = outcome;
    }
    if (outcome) {
      outcomes->emplace_back(*std::move(outcome)).recipient = stop.recipient;
    } else {
      stops->push_back(std::move(stop));
    }
  }
}

async::Task<std::optional<queue::RecipientOutcome>> LocalCourier::RunScripts(const LocalClaim* claim, Stop stop,
                                                                             bool trusts_cache, bool* has_copy) {
  const auto file = [&](CopyGroup group, store::Filing filing) {
    *has_copy = *has_copy || !filing.copies.empty();
    // A copy in a shared folder changes no calendar of that folder's owner.
    const bool applies = claim->invitation != nullptr && group.owner == stop.account && !filing.copies.empty();
    std::vector<store::Filing::Copy> copies = applies ? filing.copies : std::vector<store::Filing::Copy>();
    auto filed = File(claim, {stop.recipient, std::move(group.owner), stop.prefix, group.number, group.header},
                      std::move(filing));
    if (!applies) return filed;
    return InTurn(claim->invitation->Apply(claim, stop.recipient, stop.account, std::move(copies)), std::move(filed));
  };
  auto outcome = co_await scripts_->Deliver({.claim = claim,
                                             .recipient = stop.recipient,
                                             .account = stop.account,
                                             .prefix = stop.prefix,
                                             .trusts_cache = trusts_cache,
                                             .file = file,
                                             .bytes = claim->bytes});
  if (outcome) co_return *std::move(outcome);
  const bool is_full = outcome.error().code() == base::Errc::kOverQuota;
  if (is_full) co_return co_await OutcomeOfFull(claim, stop);
  if (outcome.error().code() == base::Errc::kLimit)
    at_limit_.Note({stop.account, claim->id, stop.recipient, outcome.error().message()});
  failed_at_[mailboxes_->PartitionOf(stop.account)] = clock_->SteadyNow();
  co_return OutcomeOfFailure(stop.recipient, outcome.error());
}

bool LocalCourier::MayHaveScripts(const queue::Claim& claim, const std::string& account,
                                  const std::string& address) const {
  if (scripts_ == nullptr) return false;
  const std::optional<store::Recipient> known = mailboxes_->FindKnownRecipient(account);
  return (known && known->script_revision != 0) || scripts_->SiteAppliesTo(claim, account, address);
}

LocalCourier::Stops LocalCourier::AddOutcomes(const queue::Claim& claim, const Stops& stops,
                                              const base::Result<std::vector<std::size_t>>& full,
                                              std::vector<queue::RecipientOutcome>* outcomes) {
  Stops without_room;
  for (std::size_t i = 0; i < stops.size(); ++i) {
    const std::uint32_t recipient = stops[i].recipient;
    if (!full) {
      outcomes->push_back(OutcomeOfFailure(recipient, full.error()));
    } else if (std::ranges::find(*full, i) != full->end()) {
      without_room.push_back(stops[i]);
    } else {
      const std::string& account = stops[i].account;
      const bool is_other = account != claim.envelope.recipients[recipient].address && !mail::IsShardAddress(account);
      outcomes->push_back(queue::OutcomeOfMailbox(recipient, claim.cls, is_other ? account : std::string()));
    }
  }
  return without_room;
}

async::Task<queue::RecipientOutcome> LocalCourier::OutcomeOfFull(const queue::Claim* claim, Stop stop) const {
  const std::uint32_t recipient = stop.recipient;
  if (co_await mailboxes_->AskIsTooLarge(stop.account, claim->body.size_bytes + stop.prefix.size())) {
    co_return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRejected, "5.2.3",
                                           "the mail is larger than the mailbox's whole quota");
  }
  if (options_.when_full == store::WhenFull::kReject) {
    co_return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRejected, "5.2.2", "the mailbox is full");
  }
  co_return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRetryLater, "4.2.2", "the mailbox is full");
}

async::Task<void> LocalCourier::ServeMissing(const LocalClaim* claim, Stops* stops,
                                             std::vector<queue::RecipientOutcome>* outcomes) {
  for (auto stop = stops->begin(); stop != stops->end();) {
    const auto found = co_await mailboxes_->FindAccount(stop->account);
    if (found || !IsMissing(found.error())) {
      ++stop;
      continue;
    }
    const Rerouter::Copy copy{.claim = claim,
                              .recipient = stop->recipient,
                              .bytes = claim->bytes,
                              .may_have_scripts =
                                  [this, claim](const routing::Destination& to) {
                                    return MayHaveScripts(*claim, to.account, to.address.ToString());
                                  },
                              .deliver = std::bind_front(&LocalCourier::DeliverRerouted, this, claim, stop->recipient)};
    outcomes->push_back(co_await rerouter_.Reroute(&copy, tables_ ? tables_() : nullptr));
    stop = stops->erase(stop);
  }
}

async::Task<std::vector<queue::RecipientOutcome>> LocalCourier::DeliverRerouted(
    const LocalClaim* claim, std::uint32_t recipient, std::vector<routing::Destination> destinations) {
  std::map<replog::PartitionId, Stops> stops_of;
  for (const routing::Destination& destination : destinations) {
    stops_of[mailboxes_->PartitionOf(destination.account)].push_back(
        {recipient, destination.account, PrefixFor(*claim, recipient, destination.address.ToString())});
  }
  std::vector<queue::RecipientOutcome> outcomes;
  for (auto& [partition, stops] : stops_of) {
    std::vector<Stops> entries = CutToEntries(std::move(stops));
    for (Stops& entry : entries) {
      const auto delivered = co_await DeliverTogether(claim, entry);
      const Stops full = AddOutcomes(*claim, entry, delivered, &outcomes);
      for (const Stop& stop : full) outcomes.push_back(co_await OutcomeOfFull(claim, stop));
    }
  }
  co_return outcomes;
}

void LocalCourier::SetOptions(LocalCourierOptions options) {
  for (const std::string& domain : options.domains) {
    const bool is_new = std::ranges::find(options_.domains, domain) == options_.domains.end();
    if (is_new) rerouter_.NoteNewDomain(domain);
  }
  options_ = std::move(options);
}

std::string LocalCourier::AccountOf(const std::string& recipient) const {
  const auto address = mail::Address::Parse(recipient, mail::kStoredAddress);
  if (!address) return recipient;
  if (address->IsPostmaster() && !options_.postmaster.empty()) return options_.postmaster;
  return address->WithoutDetail(options_.recipient_delimiter).CanonicalKey();
}

async::Task<base::Result<std::vector<std::size_t>>> LocalCourier::DeliverTogether(const LocalClaim* claim,
                                                                                  Stops stops) {
  const replog::PartitionId partition = mailboxes_->PartitionOf(stops.front().account);
  for (std::size_t i = 0; claim->invitation != nullptr && i < stops.size(); ++i)
    CO_RETURN_IF_ERROR(co_await claim->invitation->Apply(claim, stops[i].recipient, stops[i].account));
  ASSIGN_OR_CO_RETURN(store::Delivery delivery, co_await MakeDelivery(claim, std::move(stops)));
  const std::vector<store::Settled> news = delivery.settled;
  ASSIGN_OR_CO_RETURN(std::vector<std::size_t> full, co_await mailboxes_->Deliver(std::move(delivery)));
  for (const store::Settled& told : news) settled_.Told(partition, told);
  co_return full;
}

async::Task<base::Result<>> LocalCourier::File(const LocalClaim* claim, Stop stop, store::Filing filing) {
  const replog::PartitionId partition = mailboxes_->PartitionOf(stop.account);
  ASSIGN_OR_CO_RETURN(filing.delivery, co_await MakeDelivery(claim, Stops(1, stop)));
  const std::vector<store::Settled> news = filing.delivery.settled;
  CO_RETURN_IF_ERROR(co_await mailboxes_->File(std::move(filing)));
  for (const store::Settled& told : news) settled_.Told(partition, told);
  co_return base::Result<>();
}

async::Task<void> LocalCourier::FileSentCopy(const LocalClaim* claim, Stop stop,
                                             std::vector<queue::RecipientOutcome>* outcomes) {
  auto filing = co_await FilingOfSentCopy(mailboxes_, stop.account, claim->envelope.auth_account);
  if (!filing && IsMissing(filing.error()) && tables_) {
    // The team may have been renamed. A catch-all or an alias of its name must not get its Sent copy.
    const auto found = co_await FollowRename(tables_(), mailboxes_, stop.account);
    if (!found) co_return outcomes->push_back(OutcomeOfFailure(stop.recipient, found.error()));
    stop.account = *found;
    filing = co_await FilingOfSentCopy(mailboxes_, stop.account, claim->envelope.auth_account);
  }
  if (!filing) {
    outcomes->push_back(IsMissing(filing.error()) ? rerouter_.OutcomeOfNobody(*claim, stop.recipient)
                                                  : OutcomeOfFailure(stop.recipient, filing.error()));
    co_return;
  }
  const base::Result<> filed = co_await File(claim, stop, *std::move(filing));
  if (filed) {
    outcomes->push_back(queue::RecipientOutcome::Own(stop.recipient, queue::Outcome::kDelivered, "2.0.0",
                                                     "filed in the team's Sent folder"));
  } else if (filed.error().code() == base::Errc::kOverQuota) {
    outcomes->push_back(co_await OutcomeOfFull(claim, stop));
  } else {
    outcomes->push_back(OutcomeOfFailure(stop.recipient, filed.error()));
  }
}

async::Task<base::Result<store::Delivery>> LocalCourier::MakeDelivery(const LocalClaim* claim, Stops stops) {
  store::Delivery delivery;
  delivery.cls = claim->cls;
  delivery.need = mffs::Need::kAccepted;
  delivery.internal_date = clock_->WallNow();
  std::vector<std::string> accounts;
  for (const Stop& stop : stops) {
    accounts.push_back(stop.account);
    const std::uint32_t number = stop.recipient + stop.group * CopyGroup::kIdsEach;
    delivery.targets.push_back(
        {.address = stop.account, .delivery_id = claim->DeliveryIdOf(number), .prefix = stop.prefix});
  }
  replog::BodyWriter writer = mailboxes_->NewBody(mffs::Need::kAccepted, mailboxes_->StreamOfDelivery(accounts));
  ASSIGN_OR_CO_RETURN(delivery.body, co_await claim->bytes->Copy(claim->cls, std::move(writer), stops.front().header));
  const replog::PartitionId partition = mailboxes_->PartitionOf(stops.front().account);
  const std::optional<store::Settled> news = settled_.News(partition, claim->id.partition);
  if (news.has_value()) delivery.settled.push_back(*news);
  co_return delivery;
}

}  // namespace deliver
