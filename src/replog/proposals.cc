#include "replog/proposals.h"

#include <utility>

#include "async/task_group.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/log.h"
#include "mail/header/header.h"
#include "replog/body_state.h"

namespace replog {
namespace {

constexpr std::uint32_t kAppendsPerFloor = 256;
// Cleaning and snapshots make room within milliseconds, or there is none to be made.
constexpr std::chrono::milliseconds kRoomWait{250};
constexpr int kRoomWaitsMax = 8;

// The extents of a body that nobody has read yet, with their bytes.
void FillExtents(const OpenBody& open, BodyRef* body) {
  body->extents.reserve(open.extents.size());
  body->extent_bytes.reserve(open.extents.size());
  for (const Extent& extent : open.extents) {
    body->extents.push_back(extent.location);
    body->extent_bytes.push_back(extent.bytes);
  }
}

// Most headers end in the first buffer. Of the others the body's start is copied too.
std::string CopyHeader(const BodyPieces& pieces) {
  const std::string_view first = pieces.views().front().substr(0, BodyPieces::kHeadBytes);
  const std::size_t size = mail::HeaderSize(first);
  return size < first.size() ? std::string(first.substr(0, size)) : pieces.CopyHead();
}

std::string CopyHeader(const SharedMessage& message) {
  const std::string_view head = std::string_view(message.start()).substr(0, BodyPieces::kHeadBytes);
  return std::string(head.substr(0, mail::HeaderSize(head)));
}

bool LacksRoom(const base::Result<>& checked) {
  return !checked.has_value() && checked.error().code() == base::Errc::kNoSpace;
}

}  // namespace

Proposals::Proposals(Context* context) : context_(context), changed_(context->executor) {}

async::Task<base::Result<Committed>> Proposals::Propose(PartitionId id, Draft draft, Until until) {
  CHECK(draft.type != 0);
  Partition* partition = context_->partitions.Find(id);
  if (partition == nullptr) {
    co_return base::Error(base::Errc::kInvalid, "there is no partition " + std::to_string(id.value()));
  }
  if (partition->leading != Leading::kYes) {
    CO_RETURN_IF_ERROR(co_await Lead(partition));
  }
  co_return co_await Run(partition, std::move(draft), until);
}

async::Task<base::Result<>> Proposals::Lead(Partition* partition) {
  while (partition->leading == Leading::kTaking) co_await changed_.Wait();
  if (partition->leading == Leading::kYes) co_return base::Result<>();
  co_return co_await TakeLead(partition);
}

async::Task<base::Result<>> Proposals::TakeLead(Partition* partition) {
  // Also when the taker is cancelled: the next proposer tries again.
  struct Taking {
    Partition* partition;
    async::Notifier* changed;
    explicit Taking(Partition* p, async::Notifier* n) : partition(p), changed(n) { p->leading = Leading::kTaking; }
    ~Taking() {
      if (partition->leading == Leading::kTaking) partition->leading = Leading::kNo;
      changed->NotifyAll();
    }
  };
  const Taking taking(partition, &changed_);
  Epoch epoch = partition->reserved;
  if (epoch <= partition->epoch) {
    ASSIGN_OR_CO_RETURN(epoch, co_await context_->coordinator->TakeEpoch(partition->id, partition->epoch));
  }
  if (epoch <= partition->epoch) {
    co_return base::Error(base::Errc::kInvalid, "the coordinator gave an epoch that partition " +
                                                    std::to_string(partition->id.value()) + " has used already");
  }
  partition->epoch = epoch;
  // The leader serves nothing before its first entry is committed: with it all earlier ones are.
  CO_RETURN_IF_ERROR(co_await CommitEmpty(partition));
  partition->leading = Leading::kYes;
  co_return base::Result<>();
}

async::Task<base::Result<>> Proposals::PassOver(Partition* partition, std::uint32_t count) {
  CO_RETURN_IF_ERROR(co_await Lead(partition));
  base::Result<> result;
  async::TaskGroup group(context_->executor, "log indexes");
  for (std::uint32_t i = 0; i < count; ++i) group.Spawn(PassOne(partition, &result));
  co_await group.Join();
  co_await group.Stop();
  co_return result;
}

async::Task<void> Proposals::PassOne(Partition* partition, base::Result<>* result) {
  base::Result<> passed = co_await CommitEmpty(partition);
  if (!passed.has_value()) *result = std::move(passed);
}

async::Task<base::Result<>> Proposals::CommitEmpty(Partition* partition) {
  // Cleaning goes first: starts in a row would take the segments that it needs. But without these entries a node does
  // not start, and nothing can be removed: then they may have the room of notes of moves.
  base::Result<Committed> committed = Committed();
  for (const mffs::Need need : {mffs::Need::kAccepted, mffs::Need::kNew}) {
    Draft empty;
    empty.stream = mffs::Stream::kMeta;
    empty.need = need;
    committed = co_await Run(partition, std::move(empty), Until::kCommitted);
    if (committed.has_value() || committed.error().code() != base::Errc::kNoSpace) break;
  }
  CO_RETURN_IF_ERROR(committed);
  co_return base::Result<>();
}

async::Task<void> Proposals::Stop() {
  context_->stopping = true;
  while (pending_count_ > 0) co_await changed_.Wait();
}

async::Task<base::Result<Committed>> Proposals::Run(Partition* partition, Draft draft, Until until) {
  base::Result<> checked = Check(partition->id, &draft);
  if (LacksRoom(checked)) checked = co_await Admit(partition->id, &draft);
  CO_RETURN_IF_ERROR(checked);
  if (context_->IsReplicated(partition->id)) {
    co_return base::Error(base::Errc::kBusy, "this node has just joined a cluster: try again");
  }
  Pending* const pending = Start(partition, std::move(draft), until);
  base::Result<Committed> result = co_await pending->waiter->Wait();
  pool_.GiveBack(pending);
  co_return result;
}

async::Task<base::Result<>> Proposals::Admit(PartitionId partition, Draft* draft) {
  base::Result<> checked = Check(partition, draft);
  const bool may_wait = draft->body.size_bytes() == 0;
  for (int waits = 0; may_wait && waits < kRoomWaitsMax && LacksRoom(checked); ++waits) {
    co_await context_->volume->AwaitRoom(kRoomWait);
    checked = Check(partition, draft);
  }
  co_return checked;
}

base::Result<> Proposals::Check(PartitionId partition, Draft* draft) {
  if (context_->latched.has_value()) return base::Error(*context_->latched);
  if (context_->stopping) return base::Error(base::Errc::kClosed, "the log is being closed");
  if (pending_count_ >= context_->options.proposals_pending_max) {
    return base::Error(base::Errc::kBusy, "too many changes wait for the disk");
  }
  const Body::State* body = draft->body.state_.get();
  const std::size_t table =
      body != nullptr && body->open != nullptr ? body->open->extents.size() * Extent::kEncodedSize : 0;
  if (draft->meta.size() > context_->options.meta_bytes_max || draft->meta.size() + table > mffs::kBodyBytesMax) {
    return base::Error(base::Errc::kInvalid, "the change is larger than the log takes");
  }
  std::uint64_t in_record = table != 0 ? table : draft->body.size_bytes();
  if (body != nullptr && body->packed != nullptr) {
    in_record = body->packed->record_bytes();
  }
  return AdmitToVolume(partition, draft, EntryHead::kFixedBytes + draft->meta.size() + in_record);
}

base::Result<> Proposals::AdmitToVolume(PartitionId partition, Draft* draft, std::uint64_t bytes) {
  base::Result<> admitted = context_->volume->Admit(draft->stream, bytes, draft->need);
  if (!LacksRoom(admitted)) return admitted;
  // What the log itself could give up is given up soon.
  context_->WantRoom();
  if (draft->body.size_bytes() > 0) return admitted;
  // An entry without a mail is how mail leaves a full volume: it may use the room that is kept for the log's own
  // records.
  // Noted in the draft, which may be checked again: in meta, a need for something new is that of notes of moves.
  draft->stream = mffs::Stream::kMeta;
  draft->need = IsRemoval(partition, *draft) ? mffs::Need::kRemoval : mffs::Need::kAccepted;
  return context_->volume->Admit(draft->stream, bytes, draft->need);
}

bool Proposals::IsRemoval(PartitionId partition, const Draft& draft) const {
  if (draft.type == 0) return false;
  // Without its notes a node of a cluster neither votes nor takes a snapshot, so no mail would go.
  if (partition == kNotesPartition) return context_->options.replicator != nullptr;
  return context_->MachineOf(partition)->IsRemoval(draft.type, draft.meta);
}

Pending* Proposals::Start(Partition* partition, Draft draft, Until until) {
  if (appends_since_floor_++ % kAppendsPerFloor == 0) context_->RefreshLsnFloor();
  Pending* pending = pool_.Take();
  pending->partition = partition;
  pending->epoch = partition->epoch;
  pending->index = partition->next;
  partition->next = partition->next.Next();
  if (draft.type == 0) {  // Each epoch begins with one.
    Replica& replica = context_->replicas[partition->id];
    replica.terms.push_back({pending->index, pending->epoch});
    replica.own.push_back({pending->index, {}});
  }
  pending->draft = std::move(draft);
  pending->until = until;
  pending->waiter.emplace();
  pending_count_ += 1;
  partition->pending.PushBack(pending);

  Encode(pending);
  PrepareAppend(pending);
  TailEntry in_tail;
  in_tail.head_bytes = static_cast<std::uint32_t>(pending->head.size());
  in_tail.after = context_->lsn_floor;
  partition->tail.Append(pending->index, in_tail);
  context_->volume->Append(&pending->request);
  return pending;
}

void Proposals::Encode(Pending* pending) {
  const Draft& draft = pending->draft;
  EntryHead head;
  head.type = draft.type;
  head.cls = draft.cls;
  head.meta_bytes = static_cast<std::uint32_t>(draft.meta.size());
  head.committed = std::max(pending->partition->committed, pending->committed);
  if (pending->term != Epoch()) {
    head.term_lag = static_cast<std::uint32_t>(pending->epoch.value() - pending->term.value());
  }
  pending->extent_table.clear();
  pending->mail_header.clear();
  if (Body::State* body = draft.body.state_.get(); body != nullptr && body->size_bytes > 0) {
    body->is_in_log = true;
    head.flags |= EntryHead::kHasMail;
    head.mail_bytes = body->size_bytes;
    head.mail_digest = draft.body.Digest();
    const OpenBody* open = body->open.get();
    CHECK((open != nullptr) == draft.body.has_parts());
    pending->mail_header =
        body->shared != nullptr ? CopyHeader(*body->shared) : CopyHeader(open != nullptr ? open->head : body->pieces);
    if (open != nullptr) {
      head.flags |= EntryHead::kMailInParts;
      head.parts = static_cast<std::uint32_t>(open->extents.size());
      pending->body.id = open->id;
      EncodeExtents(open->extents, pending->extent_table);
      FillExtents(*open, &pending->body);
      context_->part_bodies.Put(open->id, {pending->partition->id, pending->index});
      pending->parts = body->TakeParts();
    } else {
      pending->body.id = BodyId(pending->index.value());
      if (body->packed != nullptr) head.packing = body->packed->packing();
    }
    pending->body.size_bytes = body->size_bytes;
    head.body = pending->body.id;
  }
  head.meta = draft.meta;
  head.PlaceMeta();
  pending->is_meta_in_body = head.meta_in_body();
  head.checksum = head.Checksum(draft.meta);
  pending->head.clear();
  head.EncodeTo(pending->head);
}

void Proposals::PrepareAppend(Pending* pending) {
  const Draft& draft = pending->draft;
  mffs::AppendRequest& request = pending->request;
  request.stream = draft.stream;
  request.patient = draft.stream == mffs::Stream::kParked;
  request.key = {.type = static_cast<std::uint8_t>(RecordType::kEntry),
                 .partition = pending->partition->id.value(),
                 .epoch = pending->epoch.value(),
                 .index = pending->index.value()};
  request.head = pending->head;
  const BodyPieces::Views mail = draft.body.in_memory();
  request.body = {mail[0], mail[1], mail[2], {}};
  if (!pending->extent_table.empty()) request.body[0] = pending->extent_table;
  if (const Body::State* body = draft.body.state_.get(); body != nullptr && body->packed != nullptr) {
    request.body = {body->packed->stored, {}, {}, {}};
  }
  if (pending->is_meta_in_body) request.body[3] = draft.meta;
  // Set once: a pooled request may be used again while the call of its last `done` returns.
  if (!request.done) {
    request.done = [this, pending](base::Result<mffs::Location> result) { AppendDone(pending, std::move(result)); };
  }
}

void Proposals::AppendDone(Pending* pending, base::Result<mffs::Location> result) {
  if (!result.has_value() && !context_->latched.has_value()) Latch(result.error());
  if (context_->latched.has_value()) {
    Complete(pending, base::Error(*context_->latched));
    CompleteWaiting();
    return;
  }
  pending->durable = true;
  if (pending->body.id.value() != 0 && !IsInParts(pending->body.id)) {
    pending->body.extents.push_back(*result);
    pending->body.extent_bytes.push_back(static_cast<std::uint32_t>(pending->body.size_bytes));
  }
  pending->partition->tail.Find(pending->index)->location = *result;
  CommitReady(pending->partition);
  CompleteWaiting();
}

void Proposals::CommitReady(Partition* partition) {
  busy_ = true;
  Pending* durable = nullptr;
  for (Pending* pending = partition->pending.first; pending != nullptr && pending->durable; pending = pending->next) {
    durable = pending;
  }
  if (durable != nullptr) {
    partition->commit.Durable(kSelf, durable->index);
    partition->committed = partition->commit.Committed();
  }
  PendingList& waiting = partition->pending;
  while (!waiting.empty() && waiting.first->durable && waiting.first->index <= partition->committed) {
    Apply(waiting.PopFront());
  }
  busy_ = false;
}

void Proposals::Apply(Pending* pending) {
  Partition* partition = pending->partition;
  for (mffs::Location& place : pending->body.extents) place = context_->moved.Resolve(place);
  const bool mail_in_record = !pending->body.empty() && !IsInParts(pending->body.id);
  if (mail_in_record && PartitionTable::IsQueue(partition->id)) {
    KeepInMemory(pending);
  }
  partition->applied = pending->index;
  partition->applied_epoch = pending->epoch;
  const Draft& draft = pending->draft;
  const std::uint32_t rows = draft.type != 0 ? context_->MachineOf(partition->id)->RowsOf(draft.type, draft.meta) : 0;
  partition->tail.MarkApplied(pending->index, mail_in_record, rows);
  context_->counters.entries_committed += 1;
  context_->snapshot_wanted(partition);

  if (pending->draft.type != 0) partition->last_told = pending->index;
  if (pending->draft.type == 0) {
    Complete(pending, Committed{pending->epoch, pending->index, {}, {}});
    return;
  }
  const std::string mail_header = std::move(pending->mail_header);
  EntryView entry{.partition = partition->id,
                  .epoch = pending->epoch,
                  .index = pending->index,
                  .type = pending->draft.type,
                  .cls = pending->draft.cls,
                  .meta = pending->draft.meta,
                  .body = {},
                  .mail_header = mail_header};
  StateMachine* machine = context_->MachineOf(partition->id);
  if (pending->until == Until::kApplied) {
    entry.body = pending->body;
    machine->Apply(entry, [this, pending](base::Result<std::string> result) { ApplyDone(pending, std::move(result)); });
    return;
  }
  entry.body = std::move(pending->body);
  machine->Apply(entry, [](const base::Result<std::string>&) {});
  Complete(pending, Committed{pending->epoch, pending->index, std::move(entry.body), {}});
}

// deliverd asks for it soon.
void Proposals::KeepInMemory(Pending* pending) {
  if (pending->draft.body.state_->shared != nullptr) return;
  context_->cache.Put(pending->body.extents.front(), pending->draft.stream,
                      pending->draft.body.state_->pieces.TakeJoined(context_->pool));
}

void Proposals::ApplyDone(Pending* pending, base::Result<std::string> result) {
  if (result.has_value()) {
    Complete(pending, Committed{pending->epoch, pending->index, std::move(pending->body), *std::move(result)});
  } else {
    Complete(pending, std::move(result).error());
  }
  CompleteWaiting();
}

void Proposals::Complete(Pending* pending, base::Result<Committed> result) {
  pending->result.emplace(std::move(result));
  if (pending->parts != nullptr) context_->open_bodies->Adopt(std::exchange(pending->parts, nullptr).get());
  // The mail's memory is needed no longer, even if the proposer is slow to look.
  pending->draft.body = Body();
  completed_.PushBack(pending);
}

void Proposals::CompleteWaiting() {
  if (busy_) return;
  while (!completed_.empty()) {
    Pending* pending = completed_.PopFront();
    pending_count_ -= 1;
    if (pending_count_ == 0 && context_->stopping) changed_.NotifyAll();
    // Resumes the proposer here and now: it may propose again, which only appends.
    pending->waiter->Set(*std::move(pending->result));
  }
}

void Proposals::Latch(const base::Error& error) {
  // Also for want of a segment: who hears of no space goes on, and tries again.
  context_->latched = base::Error(base::Errc::kReadOnly, "the log stopped writing: " + error.message());
  base::LogError("log_stopped", {{"error", error.message()}, {"do", "check the disk, then restart the node"}});
  busy_ = true;
  // Those in flight end with their own completion; those that only waited for an earlier one end now.
  for (Partition* partition : context_->partitions.All()) {
    while (!partition->pending.empty()) {
      Pending* pending = partition->pending.PopFront();
      if (pending->durable) Complete(pending, base::Error(*context_->latched));
    }
  }
  busy_ = false;
}

void Proposals::Adopt(Context* context, Body* body) {
  if (body->state_ == nullptr) return;
  if (const std::shared_ptr<OpenBody> parts = body->state_->TakeParts()) context->open_bodies->Adopt(parts.get());
}

BodyRef Proposals::PlacesOf(const Body& body) {
  BodyRef places;
  if (body.state_ == nullptr || body.state_->open == nullptr) return places;
  places.id = body.state_->open->id;
  places.size_bytes = body.state_->size_bytes;
  FillExtents(*body.state_->open, &places);
  return places;
}

}  // namespace replog
