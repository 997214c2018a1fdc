// MailStore::Engine: when removed mail is kept for undelete, and the entries that remove and restore it.
#include <set>
#include <utility>

#include "store/deleted/deleted_queries.h"
#include "store/engine/engine.h"
#include "store/index/query_rows.h"
#include "store/index/quota_rows.h"
#include "store/log/results.h"

namespace store {
namespace {

base::Result<AccountId> QueryOwner(const ReadView& view, std::variant<AccountId, MailboxId> owner) {
  const MailboxId* const mailbox = std::get_if<MailboxId>(&owner);
  if (mailbox == nullptr) return std::get<AccountId>(owner);
  ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, *mailbox));
  return MakeId<AccountId>(PartitionOf(*mailbox), row.account);
}

base::Result<bool> QueryIsHeld(const ReadView& view, const Holds* holds, std::variant<AccountId, MailboxId> owner) {
  ASSIGN_OR_RETURN(const AccountId account, QueryOwner(view, owner));
  return HoldFilter{.holds = holds, .wants_held = true}.Selects(view, account);
}

}  // namespace

std::optional<EntryKeep> MailStore::Engine::KeepOfNow(replog::PartitionId partition) const {
  const bool keeps =
      options_.keeps_deleted && log_->AllNodesKnow(partition, static_cast<std::uint8_t>(EntryType::kForget));
  if (!keeps) return std::nullopt;
  return EntryKeep{.time_us = base::MicrosOf(clock_->WallNow())};
}

async::Task<std::optional<EntryKeep>> MailStore::Engine::KeepIfHeld(std::variant<AccountId, MailboxId> owner) {
  const replog::PartitionId partition = std::visit([](auto id) { return store::PartitionOf(id); }, owner);
  if (holds_ == nullptr || !log_->AllNodesKnow(partition, static_cast<std::uint8_t>(EntryType::kForget)))
    co_return std::nullopt;
  if (co_await holds_->AwaitCurrent()) {
    if (!holds_->MayHoldAny()) co_return std::nullopt;
    const base::Result<bool> is_held = co_await Read(
        partition, [holds = holds_, owner](const ReadView& view) { return QueryIsHeld(view, holds, owner); });
    if (!is_held.value_or(true)) co_return std::nullopt;
  }
  co_return EntryKeep{.time_us = base::MicrosOf(clock_->WallNow())};
}

async::Task<base::Result<>> MailStore::Engine::CheckTakesUploads(std::variant<AccountId, MailboxId> owner) {
  const std::set<AccountId> full = ledger_.treated_as_full();
  if (full.empty()) co_return base::Result<>();
  const replog::PartitionId partition = std::visit([](auto id) { return store::PartitionOf(id); }, owner);
  ASSIGN_OR_CO_RETURN(const AccountId account,
                      co_await Read(partition, [owner](const ReadView& view) { return QueryOwner(view, owner); }));
  if (full.contains(account)) co_return OverQuota();
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<std::uint32_t>>> MailStore::Engine::Expunge(replog::PartitionId partition,
                                                                                 ExpungeEntry all) {
  const std::vector<std::uint32_t> uids = std::exchange(all.uids, {});
  std::vector<std::uint32_t> gone;
  for (std::size_t at = 0; at < uids.size(); at += kChangedAtOnce) {
    all.uids = OneEntry(uids, at);
    ASSIGN_OR_CO_RETURN(const std::string applied, co_await Propose(partition, EntryType::kExpunge, all));
    ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> part, DecodeUidsResult(applied));
    gone.insert(gone.end(), part.begin(), part.end());
  }
  co_return gone;
}

async::Task<base::Result<Copied>> MailStore::Engine::Restore(replog::PartitionId partition, RestoreEntry entry) {
  entry.time_us = base::MicrosOf(clock_->WallNow());
  entry.quota = QuotaOfEntry(true);
  // How much it is, only the apply sees.
  const QuotaLedger::Passage passage(&ledger_, partition, std::nullopt);
  ASSIGN_OR_CO_RETURN(const std::string applied, co_await Propose(partition, EntryType::kRestore, entry));
  co_return DecodeCopied(applied);
}

}  // namespace store
