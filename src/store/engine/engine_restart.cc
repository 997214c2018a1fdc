// How the index and the log agree at a restart. docs/format/store.md "Restart".
#include <algorithm>
#include <memory>
#include <utility>

#include "base/log.h"
#include "replog/chunks/chunk_store.h"
#include "store/engine/engine.h"
#include "store/index/account_values.h"
#include "store/log/results.h"

namespace store {

namespace {

// Each earlier raise has put the ids a step ahead of the clock. Unless the clock's ids get the same lead, only the step
// counts, and it gives the same ids each time that one backup is restored. The partition's next number has taken the
// same steps.
FreshIds AboveEarlierRaises(FreshIds ids, const PartitionRow& state) {
  constexpr std::uint32_t kStep = Raised(0, 0);
  constexpr std::uint32_t kRaisesCountedMax = 1000;  // The result must stay within the limits of the entry.
  const std::uint32_t raises = std::min(state.id_next / kStep, kRaisesCountedMax);
  ids.uid_next += raises * kStep;
  // UIDVALIDITYs begin at the clock, so for twelve days even the first step is ahead of it.
  ids.uid_validity = static_cast<std::uint32_t>(std::min<std::uint64_t>(
      std::uint64_t{ids.uid_validity} + std::uint64_t{raises + 1} * kStep, kImportedUidValidityMax));
  return ids;
}

// Returns the first MODSEQ of a partition's next era. The clock gives the same era for minutes, so each one is noted
// outside the volume, for a restore that undoes this one.
base::Result<std::uint64_t> ChooseEra(const ReadView& view, replog::PartitionId partition,
                                      const MailStoreOptions& options, std::uint64_t least) {
  ASSIGN_OR_RETURN(const std::uint64_t highest, QueryHighestModseq(view, partition));
  const std::uint64_t modseq =
      std::min(RaisedModseq(std::max(highest, options.replaced_modseq), least), kRaisedModseqMax);
  if (options.note_modseq) RETURN_IF_ERROR(options.note_modseq(modseq));
  return modseq;
}

// The bodies in the release journal of a partition above `snapshot`.
base::Result<std::vector<replog::BodyRef>> QueryJournal(const ReadView& view, replog::PartitionId partition,
                                                        replog::Index snapshot) {
  std::vector<replog::BodyRef> bodies;
  const RowKey prefix(partition, RowKind::kRelease);
  const auto rows = view.Iterate();
  rows->Seek(RowKey(prefix).U64(snapshot.value() + 1).text());
  for (; rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
    base::Decoder in(rows->value().ToStringView());
    const std::uint64_t count = in.Varint();
    for (std::uint64_t i = 0; i < count && in.ok(); ++i) bodies.push_back(replog::BodyRef::DecodeFrom(in));
    if (!in.AtEnd()) return ReadView::UnreadableRow();
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return bodies;
}

void DropJournal(Changeset& changes, replog::PartitionId partition, replog::Index up_to) {
  changes.DeleteBetween(RowKey(partition, RowKind::kRelease).U64(0),
                        RowKey(partition, RowKind::kRelease).U64(up_to.value() + 1));
}

}  // namespace

base::Result<> MailStore::Engine::LoadHeld() {
  const ReadView view(&index_->db());
  ASSIGN_OR_RETURN(const auto partitions, QueryPartitions(view));
  for (const replog::PartitionId partition : partitions) {
    Held& held = held_[partition];
    auto row = view.GetRow<PartitionRow>(RowKey(partition, RowKind::kPartition));
    // Without its row: a snapshot was being loaded when the process ended. As good as nothing applied.
    if (row.has_value()) {
      held.row = *row;
    } else if (row.error().code() != base::Errc::kNotFound) {
      return base::Error(row.error());
    }
  }
  return {};
}

void MailStore::Engine::Forget(replog::PartitionId partition) {
  held_[partition].row = {};
  queue_.AddWork(
      [this, partition](Changeset& changes) {
        loader_.Begin(changes, partition);
        return base::Result<std::string>();
      },
      0, nullptr);
}

replog::StateMachine::Held MailStore::Engine::HeldOf(replog::PartitionId partition) const {
  const auto held = held_.find(partition);
  if (held == held_.end()) return {};
  return {.index = replog::Index(held->second.row.index), .epoch = replog::Epoch(held->second.row.epoch)};
}

void MailStore::Engine::BeginReplay(replog::PartitionId partition, replog::Index last) {
  Held& held = held_[partition];
  held.in_log = true;
  // Moves are no entries, so even rows that end where their log does may name places that the volume never had.
  const bool may_have_later_moves = held.row.index > 0 && log_->chunks().WasVolumeRolledBack();
  if (held.row.index <= last.value() && !may_have_later_moves) return;
  forgotten_ += 1;
  Forget(partition);
}

bool MailStore::Engine::BeginSnapshot(replog::PartitionId partition, replog::Index reached) {
  Held& held = held_[partition];
  held.snapshot = reached;
  snapshot_marks_.Forget(partition);
  // The mark, not the applied index: moves of bodies that came between this index and the snapshot are in the snapshot
  // and no longer in the log. The index has them if it has the mark, which was written after them.
  if (held.row.snapshot_index >= reached.value()) return false;
  Forget(partition);
  return true;
}

base::Result<> MailStore::Engine::LoadPiece(std::string_view piece) {
  if (queue_.failure().has_value()) return base::Error(*queue_.failure());
  auto load = [this, text = std::string(piece)](Changeset& changes) -> base::Result<std::string> {
    const auto loaded = loader_.Load(changes, text);
    if (!loaded.has_value()) changes.Fail(loaded.error());
    return std::string();
  };
  queue_.AddWork(std::move(load), piece.size(), nullptr);
  queue_.BlockUntilRoom();
  return {};
}

async::Task<base::Result<>> MailStore::Engine::EndSnapshot(replog::PartitionId partition) {
  const bool has_new_table = recovered_ && partition == store::PartitionOf(kSiteTableAccount);
  auto end = [this, has_new_table](Changeset& changes) -> base::Result<std::string> {
    const auto ended = loader_.End(changes);
    if (!ended.has_value()) return base::Error(ended.error());
    if (has_new_table) return MirrorSiteTable(changes);
    return std::string();
  };
  CO_RETURN_IF_ERROR(co_await queue_.Run(std::move(end)));
  if (recovered_) ClearMemoryOf(partition);
  co_return base::Result<>();
}

base::Result<std::string> MailStore::Engine::MirrorSiteTable(Changeset& changes) {
  RETURN_IF_ERROR(changes.Flush());
  RETURN_IF_ERROR(LoadSiteTable(ReadView(&index_->db()), &site_table_));
  changes.SetSiteTable(&site_table_);
  return std::string();
}

async::Task<base::Result<>> MailStore::Engine::Erase(replog::PartitionId partition) {
  snapshot_marks_.Forget(partition);
  CO_RETURN_IF_ERROR(co_await queue_.Run([partition](Changeset& changes) -> base::Result<std::string> {
    changes.DeletePrefix(RowKey(partition));
    changes.ForgetPartition(partition);
    RETURN_IF_ERROR(changes.Flush());
    return std::string();
  }));
  ClearMemoryOf(partition);
  // The index has no log of its own. After a crash the old rows would pass for those of the partition's next copy here.
  co_return co_await FlushIndex();
}

async::Task<base::Result<>> MailStore::Engine::FlushMoves(replog::PartitionId partition) {
  if (last_moves_[partition] <= moves_flushed_) co_return base::Result<>();
  const std::uint64_t noted = moves_noted_;
  CO_RETURN_IF_ERROR(co_await queue_.Applied());
  CO_RETURN_IF_ERROR(co_await FlushIndex());
  moves_flushed_ = std::max(moves_flushed_, noted);
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::Engine::FlushIndex() {
  ASSIGN_OR_CO_RETURN(const rocksdb::Status flushed,
                      co_await scanner_.Run([this] { return index_->db().Flush(rocksdb::FlushOptions()); }));
  if (!flushed.ok()) co_return ToError(flushed, "write the index");
  co_return base::Result<>();
}

// While the node runs a copy has got another state, or none: no apply has told memory what is otherwise now.
void MailStore::Engine::ClearMemoryOf(replog::PartitionId partition) {
  must_recount_ = true;
  held_.clear();
  accounts_.Clear();
  ledger_.Forget(partition);
  names_.Clear();
  memory_.Clear();
  if (text_index_ != nullptr) text_index_->Reset(partition);
  if (due_watcher_) due_watcher_(MakeId<AccountId>(partition, 0));
}

void MailStore::Engine::CheckReplayed(const replog::EntryView& entry) {
  const auto held = held_.find(entry.partition);
  if (held == held_.end() || entry.index.value() != held->second.row.index) return;
  if (entry.epoch.value() != held->second.row.epoch) held->second.is_foreign = true;
}

async::Task<base::Result<>> MailStore::Engine::Recovered() {
  for (const auto& [partition, held] : held_) {
    if (held.is_foreign) {
      co_return base::Error(base::Errc::kCorrupt, "the index in " + options_.index_folder +
                                                      " belongs to another log (partition " +
                                                      std::to_string(partition.value()) +
                                                      "): delete that folder and start again, it is rebuilt");
    }
    if (held.in_log || held.row.index == 0) continue;
    forgotten_ += 1;
    Forget(partition);
  }
  if (forgotten_ > 0) {
    base::LogWarning("index_dropped", {{"partitions", forgotten_},
                                       {"reason", "the log does not know the state that the index holds"},
                                       {"note", "they are rebuilt from the log"}});
  }
  CO_RETURN_IF_ERROR(co_await queue_.Applied());
  // After a crash the dropped rows would be back, and nothing would tell any more that they do not fit.
  if (forgotten_ > 0) CO_RETURN_IF_ERROR(co_await FlushIndex());
  std::vector<std::pair<replog::PartitionId, replog::Index>> partitions;
  for (const auto& [partition, held] : held_) partitions.emplace_back(partition, held.snapshot);
  held_.clear();
  for (const auto& [partition, snapshot] : partitions) {
    CO_RETURN_IF_ERROR(co_await RepeatReleases(partition, snapshot));
  }
  CO_RETURN_IF_ERROR(co_await queue_.Run([this](Changeset& changes) { return MirrorSiteTable(changes); }));
  // Nothing is proposed before the log has recovered: what is counted here is what the applies to come add to.
  CO_RETURN_IF_ERROR(co_await CountWithoutScramKeys());
  recovered_ = true;
  queue_.WaitForSpace();
  CO_RETURN_IF_ERROR(co_await RaiseIdsPutBack());
  co_return co_await StartDueWork();
}

async::Task<base::Result<>> MailStore::Engine::TakeUpWork() {
  // It reads all accounts, for which a failover has no time.
  if (std::exchange(must_recount_, false)) {
    const base::Result<> counted = co_await CountWithoutScramKeys();
    must_recount_ = must_recount_ || !counted;
    CO_RETURN_IF_ERROR(counted);
  }
  co_return co_await StartDueWork();
}

async::Task<base::Result<>> MailStore::Engine::CountWithoutScramKeys() {
  ASSIGN_OR_CO_RETURN(const std::uint64_t without_scram_keys,
                      co_await ScanAll([](const ReadView& view) { return QueryAccountsWithoutScramKeys(view); }));
  without_scram_keys_.store(without_scram_keys, std::memory_order_relaxed);
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::Engine::StartDueWork() {
  ASSIGN_OR_CO_RETURN(const std::vector<MailboxId> garbage,
                      co_await ScanAll([](const ReadView& view) { return QueryGarbage(view); }));
  for (const MailboxId mailbox : garbage) {
    if (log_->Leads(store::PartitionOf(mailbox))) StartPurging(mailbox);
  }
  ASSIGN_OR_CO_RETURN(const std::vector<AccountId> warned,
                      co_await ScanAll([](const ReadView& view) { return QueryDueWarnings(view); }));
  for (const AccountId account : warned) warnings_.Start(account);
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::Engine::RaiseIdsPutBack() {
  const std::vector<replog::PartitionId>& partitions = log_->PutBack();
  if (partitions.empty()) co_return base::Result<>();
  base::LogWarning(
      "ids_raised",
      {{"partitions", partitions.size()},
       {"reason", "the volume is not as this node left it: it was restored from a copy, or it comes from elsewhere"},
       {"note",
        "new mail gets ids that nobody has seen; clients keep the mail that is still "
        "here, and read its flags again"}});
  for (const replog::PartitionId partition : partitions) CO_RETURN_IF_ERROR(co_await RaiseIds(partition));
  // A partition that is empty in the copy has no log to tell by, but may have got accounts since.
  for (std::uint32_t number = 0; number < log_->mailbox_partition_count(); ++number) {
    const replog::PartitionId partition(number);
    const base::Result<PartitionRow> state = co_await Read(partition, [partition](const ReadView& view) {
      return view.GetRow<PartitionRow>(RowKey(partition, RowKind::kPartition));
    });
    if (!state && state.error().code() != base::Errc::kNotFound) co_return base::Error(state.error());
    if (!state) CO_RETURN_IF_ERROR(co_await RaiseIds(partition));
  }
  co_return base::Result<>();
}

// Cut short, it begins anew with the next start: the log still counts as put back.
async::Task<base::Result<>> MailStore::Engine::RaiseIds(replog::PartitionId partition) {
  if (text_index_ != nullptr) text_index_->Reset(partition);
  const base::Result<PartitionRow> state = co_await Read(partition, [partition](const ReadView& view) {
    return view.GetRow<PartitionRow>(RowKey(partition, RowKind::kPartition));
  });
  if (!state && state.error().code() != base::Errc::kNotFound) co_return base::Error(state.error());
  const FreshIds ids = AboveEarlierRaises(IdsOfNow(), state.value_or(PartitionRow()));
  ASSIGN_OR_CO_RETURN(const std::uint64_t modseq,
                      co_await Scan(partition, [this, partition, ids](const ReadView& view) {
                        return ChooseEra(view, partition, options_, ids.modseq);
                      }));
  RaiseIdsEntry entry{.uid_validity = ids.uid_validity, .uid_next = ids.uid_next, .modseq = modseq};
  do {
    ASSIGN_OR_CO_RETURN(const std::string next, co_await Propose(partition, EntryType::kRaiseIds, entry));
    ASSIGN_OR_CO_RETURN(entry.mailbox, DecodeNextMailbox(next));
  } while (entry.mailbox != 0);
  co_return base::Result<>();
}

async::Task<base::Result<>> MailStore::Engine::RepeatReleases(replog::PartitionId partition, replog::Index snapshot) {
  // Entries that the index has already are not applied again, so what they released is repeated from the journal.
  ASSIGN_OR_CO_RETURN(const std::vector<replog::BodyRef> bodies,
                      co_await Read(partition, [partition, snapshot](const ReadView& view) {
                        return QueryJournal(view, partition, snapshot);
                      }));
  for (const replog::BodyRef& body : bodies) log_->ReleaseBody(partition, body);
  SnapshotInForce(partition, snapshot);
  co_return base::Result<>();
}

void MailStore::Engine::SnapshotInForce(replog::PartitionId partition, replog::Index reached) {
  if (reached.value() == 0) return;
  queue_.AddWork(
      [partition, reached](Changeset& changes) {
        DropJournal(changes, partition, reached);
        return base::Result<std::string>();
      },
      0, nullptr);
}

}  // namespace store
