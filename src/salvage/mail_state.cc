#include "salvage/mail_state.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "salvage/entry_reader.h"
#include "salvage/held_states.h"

namespace salvage {
namespace {

constexpr std::uint64_t kEntriesBetweenFlushes = 2'000;

// The disk that the tool itself writes to has failed: nothing can go on.
bool IsOfTheTool(const base::Error& error) {
  return error.code() == base::Errc::kIo || error.code() == base::Errc::kNoSpace;
}

}  // namespace

async::Task<base::Result<std::unique_ptr<MailState>>> MailState::Load(const mffs::RecordReader* reader,
                                                                      const LogRecords* records,
                                                                      MailStateOptions options,
                                                                      mffs::Findings* findings) {
  std::unique_ptr<MailState> state(new MailState(reader, records, std::move(options), findings));
  ASSIGN_OR_CO_RETURN(state->mailboxes_,
                      store::SalvagedIndex::Open(state->options_.index_folder, state->options_.index_memory_bytes));
  CO_RETURN_IF_ERROR(co_await state->LoadAll());
  co_return state;
}

std::vector<replog::PartitionId> MailState::Partitions() const {
  const auto known = PartitionsOf(*records_, options_.owner_state.value_or(replog::OwnerState()));
  std::vector<replog::PartitionId> partitions;
  for (const auto& saved : known) partitions.push_back(saved.partition);
  std::ranges::sort(partitions);
  return partitions;
}

async::Task<base::Result<>> MailState::LoadAll() {
  for (const replog::PartitionId partition : Partitions()) {
    CO_RETURN_IF_ERROR(co_await LoadPartition(partition));
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> MailState::LoadPartition(replog::PartitionId partition) {
  CO_RETURN_IF_ERROR(co_await LoadSnapshot(partition));
  CO_RETURN_IF_ERROR(co_await ReplayEntries(partition));
  CO_RETURN_IF_ERROR(TakeNews(partition));
  co_return base::Result<>();
}

// ---- Snapshots ----

async::Task<base::Result<>> MailState::LoadSnapshot(replog::PartitionId partition) {
  std::vector<SnapshotPlace> candidates = records_->SnapshotsOf(partition);
  if (options_.owner_state.has_value()) {
    candidates.clear();
    for (const auto& saved : options_.owner_state->partitions) {
      if (saved.partition != partition || saved.snapshot_reached == replog::Index()) continue;
      candidates.push_back({.partition = partition,
                            .reached = saved.snapshot_reached,
                            .epoch = saved.snapshot_epoch,
                            .place = saved.snapshot_end});
    }
  }
  for (const SnapshotPlace& candidate : candidates) {
    ASSIGN_OR_CO_RETURN(const std::uint64_t bad_pieces, co_await TrySnapshot(candidate));
    if (bad_pieces == 0) co_return base::Result<>();
  }
  if (candidates.empty()) co_return base::Result<>();
  // None is whole: what the newest one still tells is the best that there is.
  ASSIGN_OR_CO_RETURN(const std::uint64_t bad_pieces, co_await TrySnapshot(candidates.front()));
  ReportSnapshot(partition, fmt::format("{} pieces of its snapshot at entry {} cannot be read", bad_pieces,
                                        candidates.front().reached.value()));
  // Of an end that cannot be read nothing was loaded: the replay begins at the first entry, and finds gaps itself.
  if (replayed_[partition].reached != replog::Index()) MarkGap(partition, replog::Index());
  co_return base::Result<>();
}

base::Result<> MailState::BeginSnapshot(replog::PartitionId partition) {
  if (!IsQueue(partition)) return mailboxes_->BeginSnapshot(partition);
  queues_.BeginSnapshot(partition);
  return {};
}

async::Task<base::Result<std::uint64_t>> MailState::TrySnapshot(SnapshotPlace snapshot) {
  const replog::PartitionId partition = snapshot.partition;
  CO_RETURN_IF_ERROR(BeginSnapshot(partition));
  replayed_[partition] = {};
  kept_in_parts_[partition].clear();
  const auto record = co_await reader_->Read(records_->moved().Resolve(snapshot.place));
  if (!record.has_value()) co_return 1;
  const auto end = replog::SnapshotEnd::Decode(record->head, record->body);
  if (!end.has_value()) co_return 1;
  std::uint64_t bad_pieces = 0;
  for (const replog::PiecePlace& piece : end->pieces) {
    const mffs::Location place = records_->moved().Resolve(piece.location);
    if (piece.kind == replog::PieceKind::kPartBodies) co_await LoadPartBodies(partition, place);
    if (piece.kind != replog::PieceKind::kStateMachine) continue;
    ASSIGN_OR_CO_RETURN(const bool is_loaded, co_await LoadPiece(partition, place));
    if (!is_loaded) ++bad_pieces;
  }
  if (!IsQueue(partition)) {
    CO_RETURN_IF_ERROR(mailboxes_->EndSnapshot());
  }
  replayed_[partition] = {.reached = end->reached, .epoch = end->epoch};
  co_return bad_pieces;
}

async::Task<base::Result<bool>> MailState::LoadPiece(replog::PartitionId partition, mffs::Location place) {
  const auto record = co_await reader_->Read(place);
  if (!record.has_value()) co_return false;
  const bool is_piece = record->key.type == static_cast<std::uint8_t>(replog::RecordType::kSnapshotPiece) &&
                        record->key.partition == partition.value();
  if (!is_piece) co_return false;
  const std::uint64_t left_out = mailboxes_->rows_left_out();
  const base::Result<> loaded =
      IsQueue(partition) ? queues_.LoadPiece(partition, record->body) : mailboxes_->LoadPiece(record->body);
  if (!loaded.has_value() && IsOfTheTool(loaded.error())) co_return base::Error(loaded.error());
  co_return loaded.has_value() && left_out == mailboxes_->rows_left_out();
}

async::Task<void> MailState::LoadPartBodies(replog::PartitionId partition, mffs::Location place) {
  const auto record = co_await reader_->Read(place);
  if (!record.has_value()) co_return;
  base::Decoder in(record->body);
  while (in.remaining() > 0 && in.ok()) kept_in_parts_[partition].emplace(in.U64());
}

// ---- Entries ----

async::Task<base::Result<>> MailState::ReplayEntries(replog::PartitionId partition) {
  Replayed& replayed = replayed_[partition];
  replog::Index committed = std::max(records_->CommittedOf(partition), replayed.reached);
  if (options_.owner_state.has_value()) {
    for (const auto& saved : options_.owner_state->partitions) {
      if (saved.partition == partition) committed = std::max(committed, saved.committed);
    }
  }
  const std::span<const EntryPlace> entries = records_->EntriesOf(partition);
  EntryReader reader(reader_, entries);
  for (std::size_t at = 0; at < entries.size(); ++at) {
    const EntryPlace& entry = entries[at];
    // The first of an index is the one of the highest epoch, at its best place.
    if (!entry.is_live || entry.index <= replayed.reached) continue;
    const bool is_gap = entry.index != replayed.reached.Next() || entry.epoch < replayed.epoch;
    if (is_gap) {
      // Behind a gap nothing was acknowledged, unless the log says so.
      if (replayed.reached.Next() > committed) break;
      if (entry.index == replayed.reached.Next()) continue;
      CO_RETURN_IF_ERROR(PassOver(replayed.reached.Next(), entry));
    } else if (entry.type == 0 && entry.epoch == replayed.epoch && !records_->is_of_cluster()) {
      CO_RETURN_IF_ERROR(SkipFilling(entry));
    }
    if (entry.type != 0) {
      base::Result<mffs::Record> record = co_await reader.Read(at);
      CO_RETURN_IF_ERROR(Replay(entry, std::move(record)));
    }
    replayed.reached = entry.index;
    replayed.epoch = std::max(entry.epoch, replayed.epoch);
    if (++entries_replayed_ % kEntriesBetweenFlushes == 0) {
      CO_RETURN_IF_ERROR(TakeNews(partition));
    }
    if (options_.progress) options_.progress(entries_replayed_, records_->entries().size());
  }
  if (replayed.reached < committed) ReportMissing(partition, replayed.reached.Next(), committed);
  ReportGap(partition);
  co_return base::Result<>();
}

// Entries from `first` to the one before `next` are lost.
base::Result<> MailState::PassOver(replog::Index first, const EntryPlace& next) {
  const replog::Index last(next.index.value() - 1);
  ReportMissing(next.partition, first, last);
  // Every epoch begins with an empty entry: if the next one is not that, the one before it was.
  const bool was_empty = first == last && next.epoch > replayed_[next.partition].epoch && next.type != 0;
  return was_empty ? base::Result<>() : BeginGap(next.partition, last);
}

// An empty entry within an epoch stands in the place of a lost one: a repair has put it there, or a start. In a mailbox
// partition only those of older versions did so without a snapshot that shows what the entry changed. Not so in a
// cluster, whose groups write such entries themselves.
base::Result<> MailState::SkipFilling(const EntryPlace& entry) {
  if (IsQueue(entry.partition)) return BeginGap(entry.partition, entry.index);
  if (entry.index <= mailboxes_->AppliedUpTo(entry.partition)) return {};
  Report(
      entry.partition, entry.index,
      fmt::format("{}: entry {} was lost, and a repair has put an empty one in its place: what it changed is not known",
                  NameOf(entry.partition), entry.index.value()),
      "entry");
  return BeginGap(entry.partition, entry.index);
}

base::Result<> MailState::Replay(const EntryPlace& entry, base::Result<mffs::Record> record) {
  const LoadedEntry loaded = LoadEntry(entry, std::move(record));
  const base::Result<> applied = ApplyEntry(entry, loaded);
  if (applied.has_value()) return base::Result<>();
  if (IsOfTheTool(applied.error())) return base::Error(applied.error());
  Report(entry.partition, entry.index,
         fmt::format("entry {} of {} cannot be used: {}; what it changed is not known", entry.index.value(),
                     NameOf(entry.partition), applied.error().message()));
  return BeginGap(entry.partition, entry.index);
}

base::Result<> MailState::ApplyEntry(const EntryPlace& entry, const LoadedEntry& loaded) {
  const replog::EntryView view{.partition = entry.partition,
                               .epoch = entry.epoch,
                               .index = entry.index,
                               .type = entry.type,
                               .cls = entry.cls,
                               .meta = loaded.meta,
                               .body = loaded.body,
                               .is_replay = true};
  if (loaded.meta.empty()) return base::Error(base::Errc::kCorrupt, "it is damaged");
  return IsQueue(entry.partition) ? queues_.Apply(view) : mailboxes_->Apply(view);
}

// As much of the entry as can be read: all of it, or its head. Without a meta nothing can be done with it.
MailState::LoadedEntry MailState::LoadEntry(const EntryPlace& entry, base::Result<mffs::Record> record) const {
  LoadedEntry loaded;
  loaded.body.id = entry.body;
  loaded.body.size_bytes = entry.mail_bytes;
  std::string head_bytes;
  std::string body_bytes;
  if (record.has_value()) {
    head_bytes = std::move(record->head);
    body_bytes = std::move(record->body);
  } else {
    head_bytes = std::string(records_->HeadOf(entry).value_or(""));
  }
  const auto head = replog::EntryHead::Decode(head_bytes);
  if (!head.has_value()) return loaded;
  loaded.meta = records_->MetaOf(entry, *head, body_bytes);
  if (head->has_mail() && !head->mail_in_parts()) {
    loaded.body.extents.push_back(entry.place);
    loaded.body.extent_bytes.push_back(static_cast<std::uint32_t>(head->mail_bytes));
  }
  if (!head->mail_in_parts()) return loaded;
  const auto extents = replog::DecodeExtents(body_bytes, head->parts);
  if (extents.has_value()) {
    for (const replog::Extent& extent : *extents) {
      loaded.body.extents.push_back(extent.location);
      loaded.body.extent_bytes.push_back(extent.bytes);
    }
    return loaded;
  }
  // The table of the parts is lost; the parts name themselves. A part that was moved or packed has several records.
  std::optional<std::uint32_t> last;
  for (const PartPlace& part : records_->PartsOf(entry.body)) {
    if (std::exchange(last, part.part) == part.part) continue;
    loaded.body.extents.push_back(part.place);
    loaded.body.extent_bytes.push_back(part.bytes);
  }
  return loaded;
}

base::Result<> MailState::TakeNews(replog::PartitionId partition) {
  for (const auto& [of, body] : queues_.TakeReleased()) fates_[KeyOfBody(of, body)] = store::BodyFate::kGivenUp;
  const auto of_mailboxes = mailboxes_->Flush();
  if (!of_mailboxes.has_value()) {
    if (IsOfTheTool(of_mailboxes.error())) return base::Error(of_mailboxes.error());
    Report(partition, std::nullopt,
           fmt::format("{}: some of its latest entries cannot be used: {}", NameOf(partition),
                       of_mailboxes.error().message()));
    if (!IsQueue(partition)) MarkGap(partition, mailboxes_->AppliedUpTo(partition));
    return {};
  }
  // The first word counts: what some recipient lacks is not given up by the others.
  for (const store::BodyNews& news : *of_mailboxes) fates_.try_emplace(KeyOfBody(news.partition, news.body), news.fate);
  return {};
}

base::Result<> MailState::BeginGap(replog::PartitionId partition, replog::Index last) {
  if (!IsQueue(partition) && last <= mailboxes_->AppliedUpTo(partition)) return {};
  RETURN_IF_ERROR(TakeNews(partition));
  // Of a mailbox partition: what came before an entry that failed may have been lost with it.
  MarkGap(partition, IsQueue(partition) ? replayed_[partition].reached : mailboxes_->AppliedUpTo(partition));
  return {};
}

void MailState::MarkGap(replog::PartitionId partition, replog::Index whole_up_to) {
  std::optional<replog::Index>& known = replayed_[partition].whole_up_to;
  if (known.has_value()) return;
  known = whole_up_to;
  if (!IsQueue(partition)) mailboxes_->BeginGap(partition);
}

// ---- What it knows ----

bool MailState::IsWholeUpTo(const EntryPlace& entry) const {
  const auto found = replayed_.find(entry.partition);
  return found != replayed_.end() && entry.index <= found->second.whole_up_to.value_or(found->second.reached);
}

std::optional<store::BodyFate> MailState::FateOf(replog::PartitionId partition, replog::BodyId body) const {
  const auto found = fates_.find(KeyOfBody(partition, body));
  if (found == fates_.end()) return std::nullopt;
  return found->second;
}

bool MailState::IsKeptInParts(replog::BodyId body) const {
  return std::ranges::any_of(kept_in_parts_, [body](const auto& kept) { return kept.second.contains(body); });
}

base::Result<SalvagedValues> MailState::ValuesOf(store::AccountId account) const {
  ASSIGN_OR_RETURN(std::vector<store::AccountValue> values, mailboxes_->ValuesOf(account));
  SalvagedValues salvaged;
  for (store::AccountValue& value : values) {
    if (store::IsSecretName(value.name) && !IsComplete(store::PartitionOf(account))) {
      salvaged.withheld.push_back(std::move(value.name));
    } else {
      salvaged.values.push_back(std::move(value));
    }
  }
  return salvaged;
}

void MailState::ReportMissing(replog::PartitionId partition, replog::Index first, replog::Index last) {
  const std::string which = first == last ? fmt::format("entry {}", first.value())
                                          : fmt::format("entries {} to {}", first.value(), last.value());
  Report(
      partition, first,
      fmt::format("{} lacks {}, acknowledged but nowhere on the volume: restore the volume from a copy, or save what "
                  "is left with `posthorn mffs rescue`",
                  NameOf(partition), which));
}

void MailState::ReportGap(replog::PartitionId partition) {
  const std::uint64_t left_out = mailboxes_->EntriesLeftOut(partition);
  if (left_out == 0) return;
  Report(
      partition, std::nullopt,
      fmt::format("{}: {} entries behind what it lacks are left out, since they name accounts, mailboxes or UIDs that "
                  "a lost one may have given: mail may be where it was before they moved or deleted it",
                  NameOf(partition), left_out),
      "entry");  // The gap itself, where it keeps a node from starting, is told as one of the log.
}

void MailState::ReportSnapshot(replog::PartitionId partition, std::string_view what) {
  Report(partition, std::nullopt,
         fmt::format("{}: {}; places and flags of its older mail are known in part only: save it with `posthorn mffs "
                     "rescue`",
                     NameOf(partition), what));
}

void MailState::Report(replog::PartitionId partition, std::optional<replog::Index> index, std::string sentence,
                       std::string kind) {
  incomplete_.insert(partition);
  if (records_->IsErased(partition)) return;
  mffs::Finding finding{.severity = mffs::Severity::kDamage, .kind = std::move(kind), .sentence = std::move(sentence)};
  finding.partition = partition.value();
  if (index.has_value()) finding.index = index->value();
  findings_->Add(std::move(finding));
}

}  // namespace salvage
