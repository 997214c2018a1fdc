#include "replog/replica_log.h"

#include <algorithm>
#include <functional>

#include "async/deadline.h"
#include "base/check.h"
#include "replog/body_state.h"
#include "replog/chunks/chunk_store.h"
#include "replog/chunks/chunk_upkeep.h"
#include "replog/following_read.h"
#include "replog/found_records.h"
#include "replog/pack_message.h"
#include "replog/spare_space.h"

namespace replog {
namespace {

constexpr std::uint32_t kAppendsPerFloor = 256;

bool IsInRecord(const BodyRef& body) {
  return !body.empty() && !IsInParts(body.id);
}

// Where a mail that is read back would have been written.
mffs::Stream StreamOf(PartitionId partition, const EntryHead& head) {
  if (!head.has_mail()) return mffs::Stream::kMeta;
  if (!PartitionTable::IsQueue(partition)) return mffs::Stream::kMailbox;
  return mail::IsParked(head.cls) ? mffs::Stream::kParked : mffs::Stream::kTransit;
}

}  // namespace

bool ReplicaLog::SetMailboxPartitions(std::uint32_t count) {
  CHECK(context_->options.replicator == nullptr);
  return context_->partitions.SetMailboxCount(count);
}

async::Task<void> ReplicaLog::Begin(Replicator* replicator) {
  CHECK(context_->options.replicator == nullptr);
  context_->options.replicator = replicator;
  context_->partitions.AddNotes();
  const auto is_taken = [](const Partition* partition) { return partition->leading == Leading::kTaking; };
  while (proposals_->pending_count() > 0 || std::ranges::any_of(context_->partitions.All(), is_taken)) {
    co_await async::Sleep(std::chrono::milliseconds(1));
  }
}

void ReplicaLog::SkipTo(PartitionId id, Index index) {
  Partition* const partition = context_->partitions.Find(id);
  CHECK(partition->next == partition->applied.Next() && index >= partition->applied);
  // Not `committed`: a checkpoint that came before the snapshot would tell of entries that are missing.
  partition->applied = index;
  partition->next = index.Next();
}

bool ReplicaLog::HasRecords(PartitionId partition) const {
  return !context_->partitions.Find(partition)->never_used() || context_->HasLostEntries(partition);
}

std::vector<FoundReplica> ReplicaLog::TakeFound() {
  std::vector<FoundReplica> all;
  for (const Partition* partition : context_->partitions.All()) {
    if (!context_->IsReplicated(partition->id) || !HasRecords(partition->id)) continue;
    Replica& replica = context_->replicas[partition->id];
    all.push_back({.partition = partition->id,
                   .epoch = partition->epoch,
                   .snapshot = partition->in_force.reached,
                   .committed = partition->applied,
                   .last = Index(partition->next.value() - 1),
                   .terms = std::move(replica.terms),
                   .own = std::move(replica.own),
                   .is_damaged = replica.is_damaged || partition->lost_state.has_value()});
  }
  return all;
}

std::uint64_t ReplicaLog::MeasureRoom(mffs::Need need) {
  const mffs::VolumeStatus status = context_->volume->Status();
  if (status.read_only || context_->latched.has_value()) return 0;
  const auto admits = [&](std::uint64_t bytes) {
    return context_->volume->Admit(mffs::Stream::kMailbox, bytes, need).has_value();
  };
  // An entry that a quorum cannot store blocks its partition. So the last segments are promised to nobody: snapshots,
  // cleaning and other leaders take some before the promised mail is here.
  const std::uint64_t headroom = status.space.capacity_bytes / status.space.segments;
  const std::uint64_t spare = BytesInSpareSegments(status.space, need);
  if (spare > headroom && admits(mffs::kBodyBytesMax)) {
    // The volume judges as of one record, which takes one segment at most. Half is left for what else is written.
    std::uint64_t bytes = (spare - headroom) / 2;
    while (!admits(bytes)) bytes /= 2;
    return std::max<std::uint64_t>(bytes, mffs::kBodyBytesMax);
  }
  // The leader will send nothing that the volume could refuse.
  context_->WantRoom();
  return 0;
}

bool ReplicaLog::IsNearlyFull() const {
  return context_->volume->Status().space_level == mffs::SpaceLevel::kNewRefused;
}

// --- Writing ---

void ReplicaLog::Write(PartitionId id, Batch batch, std::function<void(base::Result<>)> done) {
  Partition* const partition = context_->partitions.Find(id);
  CHECK(partition != nullptr && !batch.entries.empty());
  CHECK(batch.first > partition->applied && batch.first <= partition->next);
  if (context_->latched.has_value()) {
    asio::post(context_->executor, [error = *context_->latched, done = std::move(done)] { done(base::Error(error)); });
    return;
  }
  const auto writing = std::make_shared<Writing>();
  writing->left = batch.entries.size();
  writing->replaced = TakeFrom(partition, batch.first);
  writing->done = std::move(done);
  partition->epoch = std::max(partition->epoch, batch.epoch);
  const std::deque<ReplicaEntryPtr>& open = context_->replicas[id].open;
  const bool begins_epoch = partition->epoch > (open.empty() ? partition->applied_epoch : open.back()->pending.epoch);
  for (const ReplicaEntryPtr& entry : batch.entries) {
    // No more than those that must be there for this one to count.
    entry->pending.committed = std::min(batch.committed, Index(partition->next.value() - 1));
    Append(partition, entry, writing);
    // Streams reach the disk in any order. A start that found a later record of the epoch without the first one would
    // take it to go on with the entries that it replaces.
    if (begins_epoch && entry != batch.entries.front()) {
      writing->held.push_back(entry);
    } else {
      Submit(entry.get());
    }
  }
}

std::vector<ReplicaEntryPtr> ReplicaLog::TakeFrom(Partition* partition, Index first) {
  std::vector<ReplicaEntryPtr> taken;
  std::deque<ReplicaEntryPtr>& open = context_->replicas[partition->id].open;
  while (partition->next > first) {
    partition->next = Index(partition->next.value() - 1);
    taken.push_back(std::move(open.back()));
    taken.back()->place = partition->tail.Find(partition->next)->location;
    partition->tail.DropLast();
    open.pop_back();
  }
  return taken;
}

void ReplicaLog::Append(Partition* partition, const ReplicaEntryPtr& entry, const std::shared_ptr<Writing>& writing) {
  if (appends_since_floor_++ % kAppendsPerFloor == 0) context_->RefreshLsnFloor();
  Pending& pending = entry->pending;
  pending.partition = partition;
  pending.epoch = partition->epoch;
  pending.index = partition->next;
  partition->next = partition->next.Next();
  context_->replicas[partition->id].open.push_back(entry);

  // The entry lives while it is open, and it is that until all of its batch is durable.
  pending.request.done = [this, raw = entry.get(), writing](base::Result<mffs::Location> result) {
    AppendDone(raw, writing, std::move(result));
  };
  proposals_->Encode(&pending);
  proposals_->PrepareAppend(&pending);
  partition->tail.Append(
      pending.index,
      {.location = {}, .head_bytes = static_cast<std::uint32_t>(pending.head.size()), .after = context_->lsn_floor});
}

void ReplicaLog::Submit(ReplicaEntry* entry) {
  writes_ += 1;
  context_->volume->Append(&entry->pending.request);
}

void ReplicaLog::AppendDone(ReplicaEntry* entry, const std::shared_ptr<Writing>& writing,
                            base::Result<mffs::Location> result) {
  for (const ReplicaEntryPtr& next : std::exchange(writing->held, {})) {
    if (result.has_value()) Submit(next.get());
  }
  writes_ -= 1;
  if (writes_ == 0) ended_.NotifyAll();
  Pending& pending = entry->pending;
  if (!result.has_value()) {
    if (!context_->latched.has_value()) proposals_->Latch(result.error());
    if (auto done = std::exchange(writing->done, nullptr)) done(std::move(result).error());
    return;
  }
  pending.durable = true;
  if (pending.parts != nullptr) {
    context_->open_bodies->Adopt(std::exchange(pending.parts, nullptr).get());
  } else if (pending.body.size_bytes > 0) {
    pending.body.extents.push_back(*result);
    pending.body.extent_bytes.push_back(static_cast<std::uint32_t>(pending.body.size_bytes));
  }
  pending.partition->tail.Find(pending.index)->location = *result;
  writing->left -= 1;
  if (writing->left > 0 || !writing->done) return;
  // Only now: until the new entries are there the old ones are this node's log.
  for (const ReplicaEntryPtr& old : std::exchange(writing->replaced, {})) {
    Release(*old);
    Answer(context_->executor, old,
           base::Error(base::Errc::kBusy, "another node is the leader now, and does not have this change"));
  }
  std::exchange(writing->done, nullptr)(base::Result<>());
}

void ReplicaLog::Release(const ReplicaEntry& entry) {
  const Pending& pending = entry.pending;
  for (const mffs::Location& place : pending.body.extents) context_->volume->Release(context_->moved.Resolve(place));
  if (IsInParts(pending.body.id)) context_->part_bodies.Erase(pending.body.id);
  context_->volume->Release(context_->moved.Resolve(entry.place));
}

bool ReplicaLog::IsWriting(PartitionId id) {
  return std::ranges::any_of(context_->replicas[id].open, [](const auto& entry) { return !entry->pending.durable; });
}

void ReplicaLog::DropUnapplied(PartitionId id) {
  Partition* const partition = context_->partitions.Find(id);
  if (partition->lost_state.has_value()) return;  // Committed ones are among them. They go when it is erased.
  for (const ReplicaEntryPtr& entry : TakeFrom(partition, partition->applied.Next())) Release(*entry);
}

async::Task<void> ReplicaLog::Stop() {
  while (writes_ > 0) co_await ended_.Wait();
}

// --- Applying ---

void ReplicaLog::Apply(PartitionId id, Index upto) {
  Partition* const partition = context_->partitions.Find(id);
  std::deque<ReplicaEntryPtr>& open = context_->replicas[id].open;
  while (partition->applied < upto) {
    CHECK(!open.empty() && open.front()->pending.durable);
    const ReplicaEntryPtr entry = std::move(open.front());
    open.pop_front();
    ApplyOne(partition, entry);
  }
}

void ReplicaLog::ApplyOne(Partition* partition, const ReplicaEntryPtr& entry) {
  Pending& pending = entry->pending;
  for (mffs::Location& place : pending.body.extents) place = context_->moved.Resolve(place);
  const bool mail_in_record = IsInRecord(pending.body);
  const bool is_in_memory = pending.draft.body.size_bytes() > 0 && entry->senders == 0;
  if (mail_in_record && is_in_memory && PartitionTable::IsQueue(partition->id)) proposals_->KeepInMemory(&pending);
  partition->commit.Durable(kSelf, pending.index);
  partition->committed = pending.index;
  partition->applied = pending.index;
  partition->applied_epoch = pending.epoch;
  const Draft& draft = pending.draft;
  StateMachine* const machine = context_->MachineOf(partition->id);
  partition->tail.MarkApplied(pending.index, mail_in_record,
                              draft.type != 0 ? machine->RowsOf(draft.type, draft.meta) : 0);
  context_->counters.entries_committed += 1;
  context_->snapshot_wanted(partition);

  const async::Executor executor = context_->executor;
  Committed committed{.epoch = pending.epoch, .index = pending.index, .body = {}, .applied = {}};
  if (pending.waiter.has_value()) committed.body = pending.body;
  if (draft.type == 0) return Answer(executor, entry, std::move(committed));
  partition->last_told = pending.index;
  const std::string mail_header = std::move(pending.mail_header);
  const EntryView view{.partition = partition->id,
                       .epoch = pending.epoch,
                       .index = pending.index,
                       .type = draft.type,
                       .cls = draft.cls,
                       .meta = draft.meta,
                       .body = pending.body,
                       .is_copy = !pending.waiter.has_value(),
                       .mail_header = mail_header};
  const std::uint64_t counted = PartitionTable::IsQueue(partition->id) ? 0 : 1;
  entries_given_ += counted;
  if (!pending.waiter.has_value() || pending.until == Until::kCommitted) {
    machine->Apply(view, [this, counted](const base::Result<std::string>&) { entries_applied_ += counted; });
    return Answer(executor, entry, std::move(committed));
  }
  machine->Apply(view, [this, counted, executor, entry, committed](base::Result<std::string> result) mutable {
    entries_applied_ += counted;
    if (!result.has_value()) return Answer(executor, entry, std::move(result).error());
    committed.applied = *std::move(result);
    Answer(executor, entry, std::move(committed));
  });
}

void ReplicaLog::Answer(const async::Executor& executor, const ReplicaEntryPtr& entry, base::Result<Committed> result) {
  Pending& pending = entry->pending;
  if (!pending.waiter.has_value() || pending.result.has_value()) return;
  pending.result.emplace(std::move(result));
  asio::post(executor, [entry] { entry->pending.waiter->Set(*std::move(entry->pending.result)); });
}

// --- Reading ---

ReplicaEntryPtr ReplicaLog::Find(PartitionId id, Index index) {
  const Partition* const partition = context_->partitions.Find(id);
  const std::deque<ReplicaEntryPtr>& open = context_->replicas[id].open;
  if (partition == nullptr || index <= partition->applied) return nullptr;
  const std::uint64_t at = index.value() - partition->applied.value() - 1;
  return at < open.size() ? open[at] : nullptr;
}

async::Task<base::Result<StoredEntry>> ReplicaLog::Read(PartitionId id, Index index) {
  const auto place_now = [this, id, index]() -> mffs::Location {
    Partition* const partition = context_->partitions.Find(id);
    const TailEntry* const entry = partition == nullptr ? nullptr : partition->tail.Find(index);
    return entry == nullptr ? mffs::Location() : context_->moved.Resolve(entry->location);
  };
  if (place_now().IsNowhere()) co_return base::Error(base::Errc::kNotFound, "the entry is no longer in the log");
  base::Result<mffs::Record> record = co_await ReadFollowing(context_->volume, place_now);
  CO_RETURN_IF_ERROR(NoteDamage(id, {.place = place_now(), .entry = index}, record));
  ASSIGN_OR_CO_RETURN(const EntryHead head, EntryHead::Decode(record->head));
  const std::string_view bytes = record->body;
  if (bytes.size() != head.meta_offset() + (head.meta_in_body() ? head.meta_bytes : 0)) {
    co_return base::Error(base::Errc::kCorrupt, "an entry of " + NameOf(id) + " has the wrong size");
  }
  StoredEntry stored{.term = Epoch(record->key.epoch - head.term_lag),
                     .type = head.type,
                     .cls = head.cls,
                     .stream = StreamOf(id, head),
                     .meta = std::string(head.meta_in_body() ? bytes.substr(head.meta_offset()) : head.meta),
                     .body = {.id = head.body, .size_bytes = head.mail_bytes, .extents = {}, .extent_bytes = {}},
                     .mail_digest = head.mail_digest,
                     .mail = {},
                     .parts = {}};
  if (head.Checksum(stored.meta) != head.checksum) {
    co_return base::Error(base::Errc::kCorrupt, "an entry of " + NameOf(id) + " is damaged");
  }
  if (!head.has_mail()) co_return stored;
  if (!head.mail_in_parts()) {
    const auto mail_bytes = static_cast<std::uint32_t>(head.mail_bytes);
    ASSIGN_OR_CO_RETURN(stored.mail, StoredExtentOf(*std::move(record), head.body, mail_bytes));
    co_return stored;
  }
  ASSIGN_OR_CO_RETURN(stored.parts, DecodeExtents(bytes, head.parts));
  for (Extent& part : stored.parts) {
    part.location = context_->moved.Resolve(part.location);
    stored.body.extents.push_back(part.location);
    stored.body.extent_bytes.push_back(part.bytes);
  }
  co_return stored;
}

bool ReplicaLog::IsPacked(const BodyRef& body) const {
  for (std::size_t i = 0; i < body.extents.size(); ++i) {
    if (context_->moved.Resolve(body.extents[i]).size < body.extent_bytes[i]) return true;
  }
  return false;
}

async::Task<base::Result<StoredExtent>> ReplicaLog::ReadExtent(BodyId id, mffs::Location place, std::uint32_t bytes) {
  const auto place_now = [this, place] { return context_->moved.Resolve(place); };
  ASSIGN_OR_CO_RETURN(mffs::Record record, co_await ReadFollowing(context_->volume, place_now));
  co_return StoredExtentOf(std::move(record), id, bytes);
}

async::Task<base::Result<mffs::Record>> ReplicaLog::ReadChunk(ChunkDigest digest) {
  base::Result<mffs::Record> record = co_await context_->chunks->ReadRecord(digest);
  if (!record.has_value()) context_->chunk_damage_found(digest);
  co_return record;
}

async::Task<base::Result<std::string>> ReplicaLog::Unpack(const PackedExtent* extent) {
  return UnpackPinnedExtent(context_, extent);
}

std::vector<mffs::Location> ReplicaLog::StateOf(PartitionId id) const {
  std::vector<mffs::Location> places;
  const Partition* const partition = context_->partitions.Find(id);
  if (partition == nullptr) return places;
  for (const PiecePlace& piece : partition->in_force.pieces) {
    if (piece.kind == PieceKind::kStateMachine) places.push_back(piece.location);
  }
  return places;
}

async::Task<base::Result<std::string>> ReplicaLog::ReadPiece(PartitionId id, mffs::Location place) {
  const auto place_now = [this, place] { return context_->moved.Resolve(place); };
  base::Result<mffs::Record> record = co_await ReadFollowing(context_->volume, place_now);
  CO_RETURN_IF_ERROR(NoteDamage(id, {.place = place_now()}, record));
  co_return std::move(record->body);
}

// The member that wants it asks again, and then gets the state of a new snapshot.
base::Result<> ReplicaLog::NoteDamage(PartitionId id, const DamagedRecord& damaged,
                                      const base::Result<mffs::Record>& record) {
  if (record.has_value()) return {};
  if (record.error().code() == base::Errc::kCorrupt) context_->damage_found(id, damaged);
  return base::Error(record.error());
}

bool ReplicaLog::HasMail(const BodyRef& body) const {
  return std::ranges::all_of(body.extents, [this](const mffs::Location& place) {
    return context_->volume->IsLive(context_->moved.Resolve(place));
  });
}

Body ReplicaLog::WithoutBytes(BodyId id, std::uint64_t size_bytes, std::vector<Extent> parts) {
  Body body;
  body.state_ = std::make_shared<Body::State>();
  body.state_->size_bytes = size_bytes;
  body.state_->open = context_->open_bodies->Open(id);
  for (Extent& part : parts) part.location = {};
  body.state_->open->extents = std::move(parts);
  body.state_->registry = context_->open_bodies;
  return body;
}

}  // namespace replog
