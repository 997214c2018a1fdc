// MailStore::Engine: the store's parts, put together.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/guarded.h"
#include "base/random.h"
#include "mffs/space/turnover.h"
#include "store/cache/account_cache.h"
#include "store/cache/known_mailboxes.h"
#include "store/cache/mailbox_memory.h"
#include "store/cache/mailbox_names.h"
#include "store/cache/quota_ledger.h"
#include "store/cache/recent_mails.h"
#include "store/deleted/holds.h"
#include "store/engine/change_waiters.h"
#include "store/engine/fresh_ids.h"
#include "store/engine/quota_warnings.h"
#include "store/index/index.h"
#include "store/index/queries.h"
#include "store/log/apply_queue.h"
#include "store/log/entries.h"
#include "store/mail_store.h"
#include "store/site_table.h"
#include "store/snapshot/snapshot.h"
#include "store/snapshot/snapshot_marks.h"

namespace store {

struct ReadingMany;

// Messages that one entry changes or removes. Once it is applied the shard takes them over in one go, some microseconds
// each in a mailbox with a million, and others wait meanwhile. Copies are quicker: they come to the end of a mailbox.
inline constexpr std::size_t kChangedAtOnce = 1000;

// More messages are read on the thread for long scans.
inline constexpr std::uint32_t kReadQuickly = 5000;

// Ascending, none twice. Quick for UIDs that are so already.
std::vector<std::uint32_t> SortedOnce(std::vector<std::uint32_t> uids);
// The part of `uids` that goes into one entry, from `at` on.
std::vector<std::uint32_t> OneEntry(const std::vector<std::uint32_t>& uids, std::size_t at);

// Thread: the shard. Owned by MailStore; borrows log and clock.
class MailStore::Engine {
 public:
  Engine(async::Executor executor, replog::Log* log, const base::Clock* clock, MailStoreOptions options,
         std::unique_ptr<Index> index);
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  const async::Executor& executor() const { return executor_; }
  replog::Log& log() { return *log_; }
  const base::Clock& clock() const { return *clock_; }
  const MailStoreOptions& options() const { return options_; }
  AccountCache& accounts() { return accounts_; }
  SnapshotMarks& snapshot_marks() { return snapshot_marks_; }
  QuotaLedger& ledger() { return ledger_; }
  // For entries that bring mail.
  EntryQuota QuotaOfEntry(bool is_enforced) const { return {.is_enforced = is_enforced, .rule = ledger_.rule()}; }
  // Where mail goes that is expected to be removed soon; where other mail goes.
  mffs::Stream StreamOf(MailboxId mailbox) const;
  mffs::Stream StreamOfInboxes(std::span<const AccountId> accounts) const;
  MailboxNames& names() { return names_; }
  ChangeWaiters& waiters() { return waiters_; }
  // For any change of an account's mailboxes or values, by WatchKeyOf().
  ChangeWaiters& account_waiters() { return account_waiters_; }
  void WatchDueWork(std::function<void(AccountId)> watcher) { due_watcher_ = std::move(watcher); }
  std::uint64_t accounts_without_scram_keys() const { return without_scram_keys_.load(std::memory_order_relaxed); }
  ApplyQueue& queue() { return queue_; }
  Index& index() { return *index_; }
  async::TaskGroup& background() { return background_; }
  // For work of a few milliseconds.
  async::WorkerPool& readers() { return readers_; }
  const SiteTable& site_table() const { return site_table_; }
  replog::PartitionId PartitionOfAddress(std::string_view address) const;
  async::Task<base::Result<>> CompactIndex(replog::PartitionId partition);

  // Asks the index on a reader: `query` gets a view that has every entry of the partition committed before this call,
  // and does not wait for those of others. It must be a plain function object with its values, not a coroutine.
  template <class Query>
  auto Read(replog::PartitionId partition, Query query) -> async::Task<std::invoke_result_t<Query, const ReadView&>> {
    return ReadOn(&readers_, partition, std::move(query));
  }
  // The same for what may look at every message of a mailbox: on a thread of its own, so that no login waits for it.
  template <class Query>
  auto Scan(replog::PartitionId partition, Query query) -> async::Task<std::invoke_result_t<Query, const ReadView&>> {
    return ReadOn(&scanner_, partition, std::move(query));
  }
  // For what is mostly little: `query` is told how many messages it may look at too, and gives kLimit when there are
  // more. Then it is asked once more, as a scan.
  template <class Query>
  auto ReadOrScan(replog::PartitionId partition, Query query)
      -> async::Task<std::invoke_result_t<Query, const ReadView&, std::size_t>> {
    auto found = co_await Read(partition, [query](const ReadView& view) { return query(view, kReadQuickly); });
    if (found.has_value() || found.error().code() != base::Errc::kLimit) co_return found;
    co_return co_await Scan(partition, [query](const ReadView& view) { return query(view, SIZE_MAX); });
  }
  // The same for what looks at all partitions.
  template <class Query>
  auto ScanAll(Query query) -> async::Task<std::invoke_result_t<Query, const ReadView&>> {
    return ReadOn(&scanner_, std::nullopt, std::move(query));
  }

  // ---- Mailboxes in memory (engine_mailboxes.cc) ----
  // With every entry committed before this call. Null: it is not in memory. Valid until the shard does anything else.
  async::Task<LiveMailbox*> FindLive(MailboxId mailbox);
  // The same without waiting; null also while entries wait for their apply.
  LiveMailbox* LiveAtHand(MailboxId mailbox);
  const KnownMailboxes& known_mailboxes() const { return known_mailboxes_; }
  // `name` is canonical. Errors: kNotFound.
  async::Task<base::Result<Mailbox>> FindMailbox(AccountId account, std::string name);
  async::Task<base::Result<MailboxListing>> Open(AccountId account, std::string name);
  // Those of `among` (of all when empty) that have \Deleted.
  async::Task<base::Result<std::vector<std::uint32_t>>> FindDeleted(MailboxId mailbox,
                                                                    std::vector<std::uint32_t> among);
  void KeepListFields(MailboxId mailbox, std::uint32_t uid, const std::string& fields) {
    memory_.KeepListFields(mailbox, uid, fields);
  }
  RecentMails& recent_mails() { return recent_mails_; }
  // Of those of `reading` at these positions, which are in no memory (mail_store_reading.cc).
  async::Task<base::Result<>> ReadStored(ReadingMany* reading, std::vector<std::size_t> wanted);
  // As replog::Log::ReadSmallBodies.
  async::Task<void> ReadSmallBodies(std::vector<replog::SmallBody> bodies,
                                    std::function<void(std::size_t, std::string_view)> visit) {
    return log_->ReadSmallBodies(&background_, &readers_, std::move(bodies), std::move(visit));
  }
  // In the index, by UID, for the time after the next start.
  void LeaveListFields(MailboxId mailbox, std::vector<std::pair<std::uint32_t, std::string>> listed);
  std::uint64_t mailbox_memory_bytes() const { return memory_.bytes() + recent_mails_.bytes(); }

  async::Task<base::Result<std::string>> ReadPiece(SnapshotRows* rows);

  // Proposes an entry of the store; the text is what its apply decided.
  template <class Entry>
  async::Task<base::Result<std::string>> Propose(replog::PartitionId partition, EntryType type, const Entry& entry);
  async::Task<base::Result<std::string>> ProposeDraft(replog::PartitionId partition, replog::Draft draft);

  // The account with its usage, from the index; both caches learn it.
  async::Task<base::Result<FoundAccount>> FindAccount(std::string address);
  // The account's id, from the cache or the index.
  async::Task<base::Result<AccountId>> LookUp(std::string address);
  // What this moment makes new. For entries, which carry it.
  FreshIds IdsOfNow() const { return FreshIdsAt(clock_->WallNow(), base::SecureRandom64()); }
  // Copies or moves messages of any number, in as many entries as they need.
  async::Task<base::Result<Copied>> Copy(CopyEntry all, replog::PartitionId from, replog::PartitionId to);
  // Moves all messages of one mailbox into another, in steps.
  async::Task<base::Result<>> MoveAll(MailboxId from, MailboxId to);

  // ---- Grants that follow mailboxes (engine_grants.cc). Both return nothing if the entry needs no EntryGrants. ----
  // For an entry that gives a mailbox this canonical name.
  async::Task<base::Result<std::optional<EntryGrants>>> GrantsForName(AccountId account, std::string name);
  // For an entry that gives the mailbox this UIDVALIDITY.
  async::Task<base::Result<std::optional<EntryGrants>>> GrantsForUidValidity(MailboxId mailbox,
                                                                             std::uint32_t uid_validity);

  // ---- Deleted and staged mail (engine_deleted.cc) ----
  void SetKeepsDeleted(bool keeps) { options_.keeps_deleted = keeps; }
  void SetHolds(const Holds* holds) { holds_ = holds; }
  // Null: no account is held.
  const Holds* holds() const { return holds_; }
  // For an entry that removes mail. Nothing: it is not kept.
  std::optional<EntryKeep> KeepOfNow(replog::PartitionId partition) const;
  // For one that KeepOfNow() would not keep. The mail is kept if its account is held, or if that cannot be known.
  async::Task<std::optional<EntryKeep>> KeepIfHeld(std::variant<AccountId, MailboxId> owner);
  // Called before an upload is proposed. The apply cannot decide this, because older replicas would decide otherwise.
  // Errors: kOverQuota (DeletedMail::TreatAsFull), kNotFound.
  async::Task<base::Result<>> CheckTakesUploads(std::variant<AccountId, MailboxId> owner);
  // Any number of messages, in as many entries as they need. Their UIDs ascend.
  async::Task<base::Result<std::vector<std::uint32_t>>> Expunge(replog::PartitionId partition, ExpungeEntry all);
  async::Task<base::Result<Copied>> Restore(replog::PartitionId partition, RestoreEntry entry);

  // Null: there is none.
  TextIndex* text_index() const { return text_index_; }
  void SetTextIndex(TextIndex* index) { text_index_ = index; }

  // ---- Restart (engine_restart.cc) ----
  // Reads what the index holds. Before anything else, on the thread that opens the store.
  base::Result<> LoadHeld();
  replog::StateMachine::Held HeldOf(replog::PartitionId partition) const;
  void BeginReplay(replog::PartitionId partition, replog::Index last);
  bool BeginSnapshot(replog::PartitionId partition, replog::Index reached);
  base::Result<> LoadPiece(std::string_view piece);
  async::Task<base::Result<>> EndSnapshot(replog::PartitionId partition);
  async::Task<base::Result<>> Erase(replog::PartitionId partition);
  // Moves of the partition's bodies have been given to the apply queue.
  void NoteMoves(replog::PartitionId partition) { last_moves_[partition] = ++moves_noted_; }
  // Makes sure that the index has those after a crash too.
  async::Task<base::Result<>> FlushMoves(replog::PartitionId partition);
  // Notes an entry that the log hands out at replay.
  void CheckReplayed(const replog::EntryView& entry);
  async::Task<base::Result<>> Recovered();
  async::Task<base::Result<>> TakeUpWork();
  async::Task<base::Result<>> RaiseIds(replog::PartitionId partition);
  void SnapshotInForce(replog::PartitionId partition, replog::Index reached);

  void HoldWorkers(bool hold) { gate_.Hold(hold); }

 private:
  // What the index held of a partition when it was opened, and what the log says of it.
  struct Held {
    PartitionRow row;
    replog::Index snapshot;  // Of the log.
    bool in_log = false;
    bool is_foreign = false;  // The log has another entry at the applied index.
  };

  // Without a partition: of all.
  template <class Query>
  auto ReadOn(async::WorkerPool* pool, std::optional<replog::PartitionId> partition, Query query)
      -> async::Task<std::invoke_result_t<Query, const ReadView&>>;
  async::Task<void> ReadFromKeptPlaces(ReadingMany* reading, const std::vector<std::size_t>* wanted);
  async::Task<base::Result<>> ReadByIndex(ReadingMany* reading, const std::vector<std::size_t>* wanted);
  void Visible(const Effects& effects);
  void VisibleMailboxes(MailboxNews news, const std::vector<Effects::MailboxName>& deleted);
  async::WorkerPool* ReaderOf(const Mailbox& mailbox);
  async::Task<void> BringIn(const Mailbox* mailbox);
  void Learn(const Effects::Removal& removal);
  void VisibleQuotas(const Effects& effects);
  async::Task<base::Result<>> Warn(AccountId account);
  void Forget(replog::PartitionId partition);
  async::Task<base::Result<>> FlushIndex();
  async::Task<base::Result<>> RepeatReleases(replog::PartitionId partition, replog::Index snapshot);
  async::Task<base::Result<>> RaiseIdsPutBack();
  void ClearMemoryOf(replog::PartitionId partition);
  // On the apply thread, which keeps the table current from then on.
  base::Result<std::string> MirrorSiteTable(Changeset& changes);
  async::Task<base::Result<>> CountWithoutScramKeys();
  async::Task<base::Result<>> StartDueWork();
  void StartPurging(MailboxId mailbox);
  async::Task<void> PurgeAll();
  async::Task<base::Result<>> Purge(MailboxId mailbox);

  async::Executor executor_;
  replog::Log* log_;
  const base::Clock* clock_;
  MailStoreOptions options_;
  std::unique_ptr<Index> index_;
  SiteTable site_table_;
  Gate gate_;
  AccountCache accounts_;
  QuotaLedger ledger_;
  // Owners: mailboxes by their id, and INBOXes by their account, since deliveries name no mailbox. Learned anew after a
  // start.
  mutable base::Guarded<mffs::Turnover> turnover_;  // Sessions ask it too.
  ChangeWaiters waiters_;
  ChangeWaiters account_waiters_;
  std::function<void(AccountId)> due_watcher_;  // May be null.
  MailboxMemory memory_;
  RecentMails recent_mails_;
  MailboxNames names_;
  SnapshotLoader loader_;  // The apply worker's.
  TextIndex* text_index_ = nullptr;
  const Holds* holds_ = nullptr;
  bool recovered_ = false;
  // Counted by one reading of the rows at the start, and kept by what is applied after.
  std::atomic<std::uint64_t> without_scram_keys_ = 0;
  bool must_recount_ = false;  // A replica was replaced or erased since.
  SnapshotMarks snapshot_marks_;
  // Calls of NoteMoves() are numbered: the last one, the last one that is in the index's files, and each partition's.
  std::uint64_t moves_noted_ = 0;
  std::uint64_t moves_flushed_ = 0;
  std::unordered_map<replog::PartitionId, std::uint64_t> last_moves_;
  std::unordered_map<replog::PartitionId, Held> held_;  // Until Recovered().
  std::uint32_t forgotten_ = 0;     // Partitions that are rebuilt because the log does not know their state.
  std::uint32_t reads_ = 0;         // Waiting or running.
  std::vector<MailboxId> garbage_;  // To be purged.
  bool is_purging_ = false;
  async::TaskGroup background_;
  QuotaWarnings warnings_{&background_, [this](AccountId account) { return Warn(account); }};
  ApplyQueue queue_;
  KnownMailboxes known_mailboxes_{{.applies = &queue_, .names = &names_, .memory = &memory_, .mails = &recent_mails_},
                                  options_.mailbox_name_bytes_max};
  // These last: their threads use the others.
  async::WorkerPool readers_;
  async::WorkerPool scanner_;
};

template <class Query>
auto MailStore::Engine::ReadOn(async::WorkerPool* pool, std::optional<replog::PartitionId> partition, Query query)
    -> async::Task<std::invoke_result_t<Query, const ReadView&>> {
  if (reads_ >= options_.jobs_max) co_return base::Error(base::Errc::kBusy, "too many reads are waiting for the index");
  struct Count {
    std::uint32_t* reads;
    explicit Count(std::uint32_t* r) : reads(r) { *reads += 1; }
    ~Count() { *reads -= 1; }
  };
  const Count count(&reads_);
  CO_RETURN_IF_ERROR(co_await (partition.has_value() ? queue_.Applied(*partition) : queue_.Applied()));
  auto result = co_await pool->Run([this, &query] {
    gate_.Pass();
    return query(ReadView(&index_->db()));
  });
  if (!result.has_value()) co_return std::move(result).error();
  co_return *std::move(result);
}

template <class Entry>
async::Task<base::Result<std::string>> MailStore::Engine::Propose(replog::PartitionId partition, EntryType type,
                                                                  const Entry& entry) {
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(type);
  draft.meta = EncodeEntry(entry);
  return ProposeDraft(partition, std::move(draft));
}

}  // namespace store
