#include "store/engine/engine.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "store/log/results.h"

namespace store {

namespace {

constexpr std::size_t kReaderThreads = 2;
constexpr std::size_t kWatchedMailboxesMax = 100'000;
constexpr std::size_t kNamesMax = 100'000;
constexpr std::uint64_t kShareOfMails = 8;  // Of the memory for mailboxes, so much goes to mails that were read last.

std::uint64_t IdIn(replog::PartitionId partition, std::uint32_t number) {
  return std::uint64_t{partition.value()} << 32 | number;
}

std::uint64_t OwnerOfInbox(AccountId account) {
  return account.value() | std::uint64_t{1} << 63;
}

// A change of an account's values shows in its quota row.
std::vector<AccountId> WatchedAccountsIn(const Effects& effects, const ChangeWaiters& waiters) {
  if (waiters.empty()) return {};
  std::vector<AccountId> accounts = effects.news.names;
  for (const MailboxNews::Row& changed : effects.news.rows)
    accounts.push_back(MakeId<AccountId>(PartitionOf(changed.mailbox), changed.row.account));
  for (const Effects::QuotaChange& changed : effects.quotas)
    accounts.push_back(MakeId<AccountId>(changed.partition, changed.account));
  std::erase_if(accounts, [&waiters](AccountId account) { return !waiters.IsWatched(WatchKeyOf(account)); });
  return accounts;
}

}  // namespace

MailStore::Engine::Engine(async::Executor executor, replog::Log* log, const base::Clock* clock,
                          MailStoreOptions options, std::unique_ptr<Index> index)
    : executor_(executor),
      log_(log),
      clock_(clock),
      options_(std::move(options)),
      index_(std::move(index)),
      accounts_(options_.account_cache_max),
      ledger_(options_.account_cache_max),
      waiters_(executor, kWatchedMailboxesMax),
      account_waiters_(executor, kWatchedMailboxesMax),
      memory_(options_.mailbox_memory_bytes - options_.mailbox_memory_bytes / kShareOfMails),
      recent_mails_(options_.mailbox_memory_bytes / kShareOfMails),
      names_(kNamesMax),
      background_(executor, "store purge"),
      queue_(executor, index_.get(), &gate_, {.backlog_bytes_max = options_.apply_backlog_bytes_max},
             [this](Effects effects) {
               const std::vector<AccountId> watched = WatchedAccountsIn(effects, account_waiters_);
               // First: who is woken by the rest asks them.
               VisibleMailboxes(std::move(effects.news), effects.garbage);
               Visible(effects);
               for (const AccountId account : watched) account_waiters_.Changed(WatchKeyOf(account));
             }),
      readers_({.name = "store-read", .threads = kReaderThreads, .jobs_max = options_.jobs_max}),
      scanner_({.name = "store-scan", .threads = 1, .jobs_max = options_.jobs_max}) {
  ledger_.SetRule(options_.quota);
}

MailStore::Engine::~Engine() {
  gate_.Hold(false);
}

void MailStore::Engine::Visible(const Effects& effects) {
  for (const Effects::AccountChange& change : effects.accounts) {
    if (change.account == 0) {
      accounts_.Remove(change.address);
    } else {
      accounts_.Put(change.address, AccountId(std::uint64_t{change.partition.value()} << 32 | change.account));
    }
  }
  // At replay the rows themselves are counted at the end. A negative number wraps, and so does the sum.
  if (recovered_) {
    without_scram_keys_.fetch_add(static_cast<std::uint64_t>(effects.without_scram_keys), std::memory_order_relaxed);
  }
  VisibleQuotas(effects);
  for (const Effects::Release& release : effects.releases) log_->ReleaseBody(release.partition, release.body);
  for (const Effects::Removal& removal : effects.removals) Learn(removal);
  for (const Effects::MailboxName& mailbox : effects.changed) {
    const auto id = MakeId<MailboxId>(mailbox.partition, mailbox.mailbox);
    waiters_.Changed(id);
    if (text_index_ != nullptr) text_index_->Changed(id);
  }
  if (due_watcher_) std::ranges::for_each(effects.due_changed, due_watcher_);
  // A session that idles in a shared mailbox finds out at once that it may no longer.
  for (const replog::PartitionId partition : effects.rights_changed) waiters_.AllChanged(partition);
  for (const Effects::MailboxName& mailbox : effects.garbage) {
    // Else the index itself is asked at the end of the replay, or when this node begins to lead: a purge may follow in
    // the log.
    if (recovered_ && log_->Leads(mailbox.partition)) StartPurging(MailboxId(IdIn(mailbox.partition, mailbox.mailbox)));
  }
}

void MailStore::Engine::VisibleQuotas(const Effects& effects) {
  for (const Effects::QuotaChange& change : effects.quotas) ledger_.Applied(change);
  // What has arrived is counted by now.
  for (const Effects::Arrival& arrival : effects.arrivals) ledger_.Arrived(arrival);
  for (const Effects::Warning& warning : effects.warnings) {
    // As with garbage.
    if (recovered_ && log_->Leads(warning.partition))
      warnings_.Start(AccountId(IdIn(warning.partition, warning.account)));
  }
}

void MailStore::Engine::Learn(const Effects::Removal& removal) {
  std::optional<std::uint64_t> owner;
  if (removal.mailbox != 0) owner = IdIn(removal.partition, removal.mailbox);
  if (removal.inbox_of != 0) owner = OwnerOfInbox(AccountId(IdIn(removal.partition, removal.inbox_of)));
  const mffs::Turnover::Live live{.owner_bytes = removal.mailbox_bytes, .all_bytes = log_->MailboxBytes()};
  turnover_.With([&](mffs::Turnover& turnover) {
    turnover.Released(owner, {.records = removal.messages, .bytes = removal.bytes}, live);
  });
}

mffs::Stream MailStore::Engine::StreamOf(MailboxId mailbox) const {
  const bool is_brief =
      turnover_.With([mailbox](const mffs::Turnover& turnover) { return turnover.IsBrief(mailbox.value()); });
  return is_brief ? mffs::Stream::kBrief : mffs::Stream::kMailbox;
}

mffs::Stream MailStore::Engine::StreamOfInboxes(std::span<const AccountId> accounts) const {
  const auto is_brief = [this](AccountId account) {
    return turnover_.With([account](const mffs::Turnover& t) { return t.IsBrief(OwnerOfInbox(account)); });
  };
  // The copies share one body, which lives as long as the last of them.
  return !accounts.empty() && std::ranges::all_of(accounts, is_brief) ? mffs::Stream::kBrief : mffs::Stream::kMailbox;
}

async::Task<base::Result<std::string>> MailStore::Engine::ReadPiece(SnapshotRows* rows) {
  auto piece = co_await scanner_.Run([this, rows] {
    gate_.Pass();
    return rows->NextPiece();
  });
  if (!piece.has_value()) co_return std::move(piece).error();
  co_return *std::move(piece);
}

async::Task<base::Result<std::string>> MailStore::Engine::ProposeDraft(replog::PartitionId partition,
                                                                       replog::Draft draft) {
  CO_RETURN_IF_ERROR(co_await queue_.Room());
  ASSIGN_OR_CO_RETURN(replog::Committed committed, co_await log_->Propose(partition, std::move(draft)));
  co_return std::move(committed.applied);
}

replog::PartitionId MailStore::Engine::PartitionOfAddress(std::string_view address) const {
  const std::optional<AccountId> placed = site_table_.FindPlacement(address);
  return placed ? store::PartitionOf(*placed) : log_->MailboxPartitionOf(address);
}

async::Task<base::Result<>> MailStore::Engine::CompactIndex(replog::PartitionId partition) {
  CO_RETURN_IF_ERROR(co_await queue_.Applied());
  ASSIGN_OR_CO_RETURN(base::Result<> compacted,
                      co_await scanner_.Run([this, partition] { return index_->Compact(partition); }));
  co_return compacted;
}

async::Task<base::Result<FoundAccount>> MailStore::Engine::FindAccount(std::string address) {
  const replog::PartitionId partition = PartitionOfAddress(address);
  const std::uint64_t removals = accounts_.removals();
  const std::uint64_t evictions = ledger_.evictions();
  ASSIGN_OR_CO_RETURN(FoundAccount found, co_await Read(partition, [partition, address](const ReadView& view) {
                        return QueryAccount(view, partition, address);
                      }));
  const AccountId id(IdIn(partition, found.number));
  accounts_.Keep(address, id, removals);
  // One that was removed meanwhile is forgotten with its address.
  if (accounts_.removals() == removals) ledger_.Keep(id, found.quota, found.index, evictions);
  co_return found;
}

async::Task<base::Result<AccountId>> MailStore::Engine::LookUp(std::string address) {
  if (const auto known = accounts_.Find(address); known.has_value()) co_return *known;
  ASSIGN_OR_CO_RETURN(const FoundAccount found, co_await FindAccount(address));
  co_return AccountId(IdIn(PartitionOfAddress(address), found.number));
}

// ---- Purging ----

void MailStore::Engine::StartPurging(MailboxId mailbox) {
  garbage_.push_back(mailbox);
  if (is_purging_ || background_.stopping()) return;
  is_purging_ = true;
  background_.Spawn(PurgeAll());
}

async::Task<void> MailStore::Engine::PurgeAll() {
  while (!garbage_.empty()) {
    const MailboxId mailbox = garbage_.back();
    garbage_.pop_back();
    const auto purged = co_await Purge(mailbox);
    // Else its next leader goes on with it.
    if (!purged.has_value() && log_->Leads(store::PartitionOf(mailbox))) {
      base::LogWarning("mailbox_purge_failed", {{"mailbox", mailbox.value()},
                                                {"error", purged.error().message()},
                                                {"note", "its space is freed after the next start"}});
    }
  }
  is_purging_ = false;
}

async::Task<base::Result<>> MailStore::Engine::Purge(MailboxId mailbox) {
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::string left,
                        co_await Propose(store::PartitionOf(mailbox), EntryType::kPurge,
                                         PurgeEntry{.mailbox = static_cast<std::uint32_t>(mailbox.value())}));
    if (left.empty()) co_return base::Result<>();
  }
}

async::Task<base::Result<Copied>> MailStore::Engine::Copy(CopyEntry all, replog::PartitionId from,
                                                          replog::PartitionId to) {
  if (from != to) co_return base::Error(base::Errc::kInvalid, "messages are copied within one account only");
  all.quota = QuotaOfEntry(true);
  all.keep = KeepOfNow(to);
  if (!all.move) {
    // Clients that do not move delete with a copy into the trash, which a full account must be able to do.
    const MailboxId target(IdIn(to, all.to));
    ASSIGN_OR_CO_RETURN(const Mailbox mailbox,
                        co_await Read(to, [target](const ReadView& view) { return QueryMailbox(view, target); }));
    all.quota->is_doubled = mailbox.use == SpecialUse::kTrash;
  }
  // How much it is, only the apply sees.
  const QuotaLedger::Passage passage(&ledger_, to, all.move ? std::optional(Usage()) : std::nullopt);
  const std::vector<std::uint32_t> uids = std::exchange(all.uids, {});
  Copied copied;
  // An empty list too asks once: for the errors and the UIDVALIDITY.
  const std::size_t at_once = all.move ? kChangedAtOnce : kUidsPerEntryMax;
  for (std::size_t at = 0; at == 0 || at < uids.size(); at += at_once) {
    const std::size_t end = std::min(uids.size(), at + at_once);
    all.uids.assign(uids.begin() + static_cast<std::ptrdiff_t>(at), uids.begin() + static_cast<std::ptrdiff_t>(end));
    ASSIGN_OR_CO_RETURN(const std::string applied, co_await Propose(to, EntryType::kCopy, all));
    ASSIGN_OR_CO_RETURN(Copied part, DecodeCopied(applied));
    copied.uid_validity = part.uid_validity;
    copied.uids.insert(copied.uids.end(), part.uids.begin(), part.uids.end());
  }
  co_return copied;
}

async::Task<base::Result<>> MailStore::Engine::MoveAll(MailboxId from, MailboxId to) {
  ASSIGN_OR_CO_RETURN(
      std::vector<std::uint32_t> uids,
      co_await Scan(store::PartitionOf(from), [from](const ReadView& view) { return QueryUids(view, from); }));
  if (uids.empty()) co_return base::Result<>();
  CopyEntry entry{.from = static_cast<std::uint32_t>(from.value()),
                  .to = static_cast<std::uint32_t>(to.value()),
                  .move = true,
                  .uids = std::move(uids)};
  CO_RETURN_IF_ERROR(co_await Copy(std::move(entry), store::PartitionOf(from), store::PartitionOf(to)));
  co_return base::Result<>();
}

}  // namespace store
