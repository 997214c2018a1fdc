// MailStore::Deliver: mail into INBOXes, and junk beside them.
#include <algorithm>
#include <utility>

#include "store/engine/engine.h"
#include "store/flags.h"
#include "store/log/results.h"
#include "store/mail_store.h"
#include "store/sharing/shared_mail.h"
#include "store/special_use.h"

namespace store {

namespace {

// Room for each target of a delivery that surely has it, until its entry is applied.
class RoomSetAside {
 public:
  explicit RoomSetAside(QuotaLedger* ledger) : ledger_(ledger) {}
  ~RoomSetAside() { GiveBack(); }
  RoomSetAside(const RoomSetAside&) = delete;
  RoomSetAside& operator=(const RoomSetAside&) = delete;

  // False: one of the targets may have no room or has a script, and nothing is set aside.
  bool Take(const std::vector<AccountId>& accounts, const DeliverEntry& entry, std::uint64_t body_bytes) {
    for (std::size_t i = 0; i < accounts.size(); ++i) {
      const Usage more{.bytes = body_bytes + entry.targets[i].prefix.size(), .mails = 1};
      if (!ledger_->SurelyTakes(accounts[i], more)) {
        GiveBack();
        return false;
      }
      ledger_->SetAside(accounts[i], more);
      taken_.emplace_back(accounts[i], more);
    }
    return true;
  }
  // The apply gives it back.
  void Release() { taken_.clear(); }

 private:
  void GiveBack() {
    for (const auto& [account, more] : taken_) ledger_->GiveBack(account, more);
    taken_.clear();
  }

  QuotaLedger* ledger_;
  std::vector<std::pair<AccountId, Usage>> taken_;
};

void AddSettled(const std::vector<Settled>& settled, DeliverEntry* entry) {
  for (const Settled& one : settled) {
    DeliverEntry::Settled& mark = entry->settled.emplace_back();
    mark.queue_partition = one.queue_partition.value();
    mark.mark.below = one.below.value();
    for (const replog::Index index : one.except) mark.mark.except.push_back(index.value());
  }
}

std::string Encode(DeliverEntry entry, const std::optional<DeliveryOrigin>& origin) {
  if (!origin.has_value()) return EncodeEntry(entry);
  return EncodeEntry(DeliverDirectEntry{.delivery = std::move(entry),
                                        .mail_id = origin->mail_id,
                                        .client_ip = origin->client_ip,
                                        .helo = origin->helo,
                                        .auth_account = origin->auth_account,
                                        .protocol = origin->protocol,
                                        .aliases = {origin->aliases.begin(), origin->aliases.end()},
                                        .mark = origin->mark});
}

// As the client called it (mail::DeliveryPrefix).
std::string_view RecipientIn(std::string_view prefix) {
  constexpr std::string_view kField = "Delivered-To: ";
  const std::size_t at = prefix.find(kField);
  if (at == std::string_view::npos) return {};
  prefix.remove_prefix(at + kField.size());
  return prefix.substr(0, prefix.find('\r'));
}

// Another name of an account that has its target already: who asks for it later is to find the mail.
void AddAlias(std::string_view address, DeliveryOrigin* origin) {
  if (address.empty() || std::ranges::find(origin->aliases, address) != origin->aliases.end()) return;
  origin->aliases.emplace_back(address);
}

// Positions in the delivery, of all targets of the accounts that the apply has refused.
std::vector<std::size_t> RefusedTargets(const std::vector<std::uint32_t>& refused,
                                        const std::vector<std::size_t>& entry_target_of) {
  std::vector<std::size_t> targets;
  for (std::size_t i = 0; i < entry_target_of.size(); ++i) {
    if (std::ranges::find(refused, entry_target_of[i]) != refused.end()) targets.push_back(i);
  }
  return targets;
}

// The number of the account's mailbox for junk, which is made if there is none; 0: it may have no further mailbox.
async::Task<base::Result<std::uint32_t>> JunkOf(MailStore* store, MailboxNames* known, AccountId account) {
  if (const std::optional<MailboxId> junk = known->FindJunk(account)) co_return NumberOf(*junk);
  base::Result<> made;
  for (const bool is_last : {false, true}) {
    const std::uint64_t changes = known->changes();
    ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> mailboxes, co_await store->ListMailboxes(account));
    auto junk = std::ranges::find(mailboxes, SpecialUse::kJunk, &Mailbox::use);
    std::string name;
    if (junk == mailboxes.end()) {
      // One that is called so, or the name of a new one.
      const std::vector<SpecialName> names = ChooseSpecialNames(mailboxes);
      name = std::ranges::find(names, SpecialUse::kJunk, &SpecialName::first)->second;
      junk = std::ranges::find(mailboxes, name, &Mailbox::name);
    }
    if (junk != mailboxes.end() && junk->exists) {
      known->KeepJunk(account, junk->id, changes);
      co_return NumberOf(junk->id);
    }
    if (is_last) break;
    const MailboxChange create{.action = MailboxChange::Action::kCreateRestricted, .name = name};
    made = co_await store->shared()->Change(account, {}, create);
  }
  // As many names as it may have: then junk goes to the INBOX.
  if (!made && made.error().code() != base::Errc::kLimit && made.error().code() != base::Errc::kExists) {
    co_return std::move(made).error();
  }
  co_return 0;
}

async::Task<base::Result<>> CheckNoScripts(MailStore* store, const std::vector<DeliveryTarget>* targets) {
  for (const DeliveryTarget& target : *targets) {
    ASSIGN_OR_CO_RETURN(const Recipient recipient, co_await store->FindRecipient(target.address));
    if (recipient.script_revision != 0) {
      co_return base::Error(base::Errc::kDenied, "the account " + target.address + " has a Sieve script");
    }
  }
  co_return base::Result<>();
}

replog::Draft DraftOf(EntryType type, std::string meta, mffs::Stream stream, Delivery* delivery) {
  return {.type = static_cast<std::uint8_t>(type),
          .cls = delivery->cls,
          .stream = stream,
          .need = delivery->need,
          .meta = std::move(meta),
          .body = std::move(delivery->body)};
}

// Makes the flags of the copies fit for an entry. Errors: kInvalid.
base::Result<> CheckCopies(AccountId account, std::vector<Filing::Copy>* copies) {
  if (copies->size() > kFiledCopiesMax) return base::Error(base::Errc::kInvalid, "a mail is filed too many times");
  for (Filing::Copy& copy : *copies) {
    if (copy.mailbox != MailboxId() && PartitionOf(copy.mailbox) != PartitionOf(account)) {
      return base::Error(base::Errc::kInvalid, "a mail is filed into a mailbox of another account");
    }
    ASSIGN_OR_RETURN(copy.flags, NormalizeFlags(std::move(copy.flags)));
  }
  return {};
}

}  // namespace

async::Task<base::Result<>> MailStore::File(Filing filing) {
  Delivery& delivery = filing.delivery;
  if (delivery.targets.size() != 1) co_return base::Error(base::Errc::kInvalid, "a mail is filed for one account");
  const DeliveryTarget& target = delivery.targets.front();
  ASSIGN_OR_CO_RETURN(const Recipient account, co_await FindRecipient(target.address));
  if (account.script_revision != filing.script_revision) {
    co_return base::Error(base::Errc::kExists, "the account's Sieve script has changed meanwhile");
  }
  CO_RETURN_IF_ERROR(CheckCopies(account.id, &filing.copies));
  const replog::PartitionId partition = store::PartitionOf(account.id);
  FileEntry entry{.delivery = {.date_us = base::MicrosOf(delivery.internal_date),
                               .ids_kept_hours = engine_->options().direct_ids_kept_hours,
                               .targets = {{NumberOf(account.id), target.delivery_id, target.prefix}},
                               .settled = {}},
                  .copies = {},
                  .keeps_discarded = filing.copies.empty() && engine_->KeepOfNow(partition).has_value(),
                  .quota = engine_->QuotaOfEntry(true)};
  if (filing.copies.empty() && !entry.keeps_discarded)
    entry.keeps_discarded = (co_await engine_->KeepIfHeld(account.id)).has_value();
  AddSettled(delivery.settled, &entry.delivery);
  for (const Filing::Copy& copy : filing.copies) {
    entry.copies.push_back({NumberOf(copy.mailbox), FlagsOfEntry(copy.flags)});
    if (copy.mailbox == MailboxId() && delivery.cls == mail::Class::kSuspect) {
      ASSIGN_OR_CO_RETURN(entry.copies.back().mailbox, co_await JunkOf(this, &engine_->names(), account.id));
    }
  }
  const std::uint64_t copies = entry.copies.size();
  const QuotaLedger::Passage passage(
      &engine_->ledger(), partition,
      Usage{.bytes = copies * (delivery.body.size_bytes() + target.prefix.size()), .mails = copies});
  const mffs::Stream stream = engine_->StreamOfInboxes(std::span(&account.id, 1));
  CO_RETURN_IF_ERROR(
      co_await engine_->ProposeDraft(partition, DraftOf(EntryType::kFile, EncodeEntry(entry), stream, &delivery)));
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<std::size_t>>> MailStore::Deliver(Delivery delivery) {
  ASSIGN_OR_CO_RETURN(Delivered delivered, co_await DeliverAs(std::move(delivery), std::nullopt));
  co_return std::move(delivered.refused);
}

async::Task<base::Result<Delivered>> MailStore::DeliverDirectly(Delivery delivery, DeliveryOrigin origin) {
  return DeliverAs(std::move(delivery), std::move(origin));
}

async::Task<base::Result<Delivered>> MailStore::DeliverAs(Delivery delivery, std::optional<DeliveryOrigin> origin) {
  if (delivery.targets.empty()) co_return base::Error(base::Errc::kInvalid, "a delivery without a target");
  const replog::PartitionId partition = PartitionOf(delivery.targets.front().address);
  DeliverEntry entry;
  entry.date_us = delivery.internal_date.time_since_epoch().count();
  entry.ids_kept_hours = engine_->options().direct_ids_kept_hours;
  entry.targets.reserve(delivery.targets.size());
  std::vector<AccountId> accounts;
  std::vector<std::size_t> entry_target_of;  // Of each target of the delivery.
  const bool is_junk = delivery.cls == mail::Class::kSuspect;
  for (const DeliveryTarget& target : delivery.targets) {
    std::optional<AccountId> account = engine_->accounts().Find(target.address);
    if (!account.has_value()) {
      ASSIGN_OR_CO_RETURN(account, co_await engine_->LookUp(target.address));
    }
    if (store::PartitionOf(*account) != partition) {
      co_return base::Error(base::Errc::kInvalid, "the targets of a delivery lie in several partitions");
    }
    const auto same = std::ranges::find(accounts, *account);
    entry_target_of.push_back(static_cast<std::size_t>(same - accounts.begin()));
    if (same != accounts.end()) {
      if (origin.has_value()) AddAlias(RecipientIn(target.prefix), &*origin);
      continue;
    }
    std::uint32_t mailbox = 0;
    if (is_junk) {
      ASSIGN_OR_CO_RETURN(mailbox, co_await JunkOf(this, &engine_->names(), *account));
    }
    entry.targets.push_back({.account = NumberOf(*account),
                             .delivery_id = origin.has_value() ? mail::DeliveryId::None() : target.delivery_id,
                             .prefix = target.prefix,
                             .mailbox = mailbox});
    accounts.push_back(*account);
  }
  AddSettled(delivery.settled, &entry);
  if (!engine_->queue().has_room()) {
    CO_RETURN_IF_ERROR(co_await engine_->queue().Room());
  }
  if (engine_->queue().failure().has_value()) co_return base::Error(*engine_->queue().failure());
  RoomSetAside room(&engine_->ledger());
  const bool is_sure = room.Take(accounts, entry, delivery.body.size_bytes());
  // A mail from its client has one answer for all targets: those who had got it would get it again with the next
  // attempt.
  if (!is_sure && origin.has_value()) {
    co_return base::Error(base::Errc::kMayBeFull,
                          "a mailbox may have become full, or has a script: nobody got the mail");
  }
  if (!is_sure) CO_RETURN_IF_ERROR(co_await CheckNoScripts(this, &delivery.targets));
  entry.quota = engine_->QuotaOfEntry(!is_sure);
  replog::Draft draft = DraftOf(origin.has_value() ? EntryType::kDeliverDirect : EntryType::kDeliver,
                                Encode(std::move(entry), origin), engine_->StreamOfInboxes(accounts), &delivery);
  if (is_sure) {
    ASSIGN_OR_CO_RETURN(const replog::Committed committed,
                        co_await engine_->log().ProposeCommitted(partition, std::move(draft)));
    room.Release();
    co_return Delivered{.entry = committed.index, .refused = {}};
  }
  ASSIGN_OR_CO_RETURN(const replog::Committed committed, co_await engine_->log().Propose(partition, std::move(draft)));
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> refused, DecodeRefused(committed.applied));
  co_return Delivered{.entry = committed.index, .refused = RefusedTargets(refused, entry_target_of)};
}

}  // namespace store
