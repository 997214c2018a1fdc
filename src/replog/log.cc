#include "replog/log.h"

#include <algorithm>

#include "base/check.h"
#include "replog/body_release.h"
#include "replog/chunks/chunk_upkeep.h"
#include "replog/engine.h"
#include "replog/recovery.h"
#include "replog/slot_map.h"
#include "replog/small_body_reader.h"
#include "replog/spare_space.h"
#include "replog/stopwatch.h"

namespace replog {
namespace {

// Leads every partition that has entries, all at once, so that their epochs and first entries share their writes.
async::Task<void> LeadOne(Proposals* proposals, Partition* partition, std::optional<base::Error>* error) {
  const base::Result<> led = co_await proposals->Lead(partition);
  if (!led.has_value()) *error = led.error();
}

async::Task<base::Result<>> LeadUsed(Context* context, Proposals* proposals) {
  async::TaskGroup group(context->executor, "log leads");
  std::optional<base::Error> error;
  for (Partition* partition : context->partitions.All()) {
    if (!partition->never_used() && !context->IsReplicated(partition->id))
      group.Spawn(LeadOne(proposals, partition, &error));
  }
  co_await group.Join();
  co_await group.Stop();
  if (error.has_value()) co_return std::move(*error);
  co_return base::Result<>();
}

async::Task<base::Result<>> PassOverLostIndexes(Context* context, Proposals* proposals) {
  const std::uint32_t count = context->CountIndexesInDoubt();
  // In a cluster that is for who leads.
  if (count == 0 || context->options.replicator != nullptr) co_return base::Result<>();
  for (std::uint32_t n = 0; n < context->options.queue_partitions; ++n) {
    Partition* const partition = context->partitions.Find(PartitionId(kFirstQueuePartition.value() + n));
    CO_RETURN_IF_ERROR(co_await proposals->PassOver(partition, count));
  }
  co_return base::Result<>();
}

}  // namespace

Log::Log(async::Executor executor, mffs::Volume* volume, mffs::BufferPool* pool, Coordinator* coordinator,
         LogOptions options)
    : engine_(std::make_unique<Engine>(executor, volume, pool, coordinator, std::move(options))) {}
Log::~Log() = default;

async::Task<base::Result<>> Log::Recover(StateMachine* mailboxes, StateMachine* queues) {
  Context* context = engine_->context();
  context->mailboxes = mailboxes;
  context->queues = queues;
  {
    Recovery recovery(context);
    CO_RETURN_IF_ERROR(co_await recovery.Run());
  }
  engine_->converter()->Load();
  context->volume->Start(this);
  Stopwatch watch;
  CO_RETURN_IF_ERROR(co_await LeadUsed(context, engine_->proposals()));
  CO_RETURN_IF_ERROR(co_await PassOverLostIndexes(context, engine_->proposals()));
  context->times.lead = watch.Lap();
  CO_RETURN_IF_ERROR(co_await mailboxes->Recovered());
  if (queues != mailboxes) {
    CO_RETURN_IF_ERROR(co_await queues->Recovered());
  }
  CO_RETURN_IF_ERROR(co_await engine_->ends()->Start());
  co_await context->chunks->upkeep().Start();
  context->times.apply = watch.Lap();
  // Not before: a state machine that still repeats releases must not lose them to a newer snapshot.
  engine_->snapshots()->Start();
  engine_->mender()->Start();
  engine_->converter()->Start();
  co_return base::Result<>();
}

const std::vector<PartitionId>& Log::PutBack() const {
  return engine_->context()->put_back;
}

PartitionId Log::MailboxPartitionOf(std::string_view canonical_address) const {
  return MailboxPartitionOfSlot(SlotOf(canonical_address), engine_->context()->partitions.mailbox_count());
}

std::uint32_t Log::mailbox_partition_count() const {
  return engine_->context()->partitions.mailbox_count();
}

std::uint32_t Log::queue_partition_count() const {
  return engine_->context()->options.queue_partitions;
}

PartitionId Log::QueuePartition(std::uint32_t n) const {
  CHECK(n < queue_partition_count());
  return PartitionId(kFirstQueuePartition.value() + n);
}

base::Result<> Log::Admit(mffs::Stream stream, std::uint64_t bytes) const {
  const Context* context = engine_->context();
  if (context->latched.has_value()) return base::Error(*context->latched);
  if (context->options.replicator != nullptr) RETURN_IF_ERROR(context->options.replicator->Admit());
  if (engine_->proposals()->pending_count() >= context->options.proposals_pending_max) {
    return base::Error(base::Errc::kBusy, "too many changes wait for the disk");
  }
  return CheckRoom(stream, bytes);
}

base::Result<> Log::CheckRoom(mffs::Stream stream, std::uint64_t bytes) const {
  RETURN_IF_ERROR(engine_->context()->volume->Admit(stream, bytes));
  return engine_->waiting_copies()->Admit(stream, mffs::Need::kNew);
}

bool Log::Leads(PartitionId partition) const {
  const Context* context = engine_->context();
  if (context->latched.has_value() || context->volume->Status().read_only) return false;
  return context->options.replicator == nullptr || context->options.replicator->Leads(partition);
}

bool Log::AllNodesKnow(PartitionId partition, std::uint8_t type, std::uint8_t version) const {
  const Replicator* const replicator = engine_->context()->options.replicator;
  return replicator == nullptr || replicator->AllNodesKnow(partition, type, version);
}

std::uint64_t Log::BytesOverMargin(std::uint64_t percent) const {
  const Context* const context = engine_->context();
  const mffs::SpaceStatus space = context->volume->Status().space;
  const auto margin = static_cast<std::int64_t>(space.capacity_bytes / 100 * percent);
  const std::uint64_t going = context->tails.releasable_bytes + context->pins->postponed_bytes();
  const std::int64_t room = BytesUntilDeferral(space) + static_cast<std::int64_t>(going);
  return static_cast<std::uint64_t>(std::max<std::int64_t>(margin - room, 0));
}

void Log::WantRoom() {
  engine_->context()->WantRoom();
}

std::uint64_t Log::MailboxBytes() const {
  const auto live = engine_->context()->volume->Status().live_bytes_by_stream;
  std::uint64_t bytes = 0;
  for (const mffs::Stream stream : {mffs::Stream::kMailbox, mffs::Stream::kBrief, mffs::Stream::kCold}) {
    bytes += live[static_cast<std::size_t>(stream)];
  }
  return bytes;
}

async::Task<base::Result<Committed>> Log::Propose(PartitionId partition, Draft draft) {
  return engine_->Propose(partition, std::move(draft), Until::kApplied);
}

async::Task<base::Result<Committed>> Log::ProposeCommitted(PartitionId partition, Draft draft) {
  return engine_->Propose(partition, std::move(draft), Until::kCommitted);
}

async::Task<base::Result<std::string>> Log::ReadBody(BodyRef body, std::uint64_t offset, std::uint64_t size,
                                                     Prefetch prefetch) {
  return engine_->reader()->Read(std::move(body), offset, size, prefetch, std::nullopt);
}

async::Task<base::Result<std::string>> Log::ReadOrMendBody(PartitionId partition, BodyRef body, std::uint64_t offset,
                                                           std::uint64_t size, Prefetch prefetch) {
  return engine_->reader()->Read(std::move(body), offset, size, prefetch, partition);
}

async::Task<base::Result<std::string>> Log::Lend(MailPiece piece) {
  std::optional<BodyRef> body =
      co_await engine_->context()->MachineOf(piece.partition)->FindBody(piece.partition, piece.body);
  if (!body.has_value()) co_return base::Error(base::Errc::kNotFound, "no such mail is kept here");
  co_return co_await ReadBody(*std::move(body), piece.offset, piece.size_bytes);
}

async::Task<void> Log::ReadSmallBodies(async::TaskGroup* readers, async::WorkerPool* workers,
                                       std::vector<SmallBody> bodies,
                                       std::function<void(std::size_t, std::string_view)> visit) {
  return replog::ReadSmallBodies(engine_->context(), readers, workers, std::move(bodies), std::move(visit));
}

ReplicaLog& Log::replicas() {
  return *engine_->replicas();
}

Converter& Log::converter() {
  return *engine_->converter();
}

ChunkStore& Log::chunks() {
  return *engine_->context()->chunks;
}

SharedMessages& Log::shared_messages() {
  return *engine_->shared_messages();
}

ProposalGate& Log::gate() {
  return *engine_->gate();
}

Pins& Log::pins() {
  return *engine_->context()->pins;
}

void Log::ReleaseBody(PartitionId id, const BodyRef& body) {
  if (body.empty()) return;
  Context* context = engine_->context();
  Partition* partition = context->partitions.Find(id);
  CHECK(partition != nullptr);
  if (partition->lost_state.has_value() || pins().PostponeRelease(id, body)) return;
  replog::ReleaseBody(context, partition, body);
}

async::Task<base::Result<>> Log::SnapshotNow(PartitionId id) {
  Partition* partition = engine_->context()->partitions.Find(id);
  if (partition == nullptr) co_return base::Error(base::Errc::kInvalid, "there is no " + NameOf(id));
  co_return co_await engine_->snapshots()->Now(partition);
}

async::Task<base::Result<>> Log::CutLog(PartitionId id) {
  Partition* partition = engine_->context()->partitions.Find(id);
  if (partition == nullptr) co_return base::Error(base::Errc::kInvalid, "there is no " + NameOf(id));
  if (partition->tail.empty()) co_return base::Result<>();
  partition->snapshot_is_urgent = true;
  const base::Result<> cut = co_await engine_->snapshots()->Anew(partition);
  partition->snapshot_is_urgent = false;
  co_return cut;
}

std::map<PartitionId, Index> Log::AppliedIndexes() const {
  std::map<PartitionId, Index> applied;
  for (const Partition* partition : engine_->context()->partitions.All()) {
    if (partition->id != kNotesPartition && !partition->never_used())
      applied.emplace(partition->id, partition->applied);
  }
  return applied;
}

const RecoverTimes& Log::recover_times() const {
  return engine_->context()->times;
}

LogStatus Log::Status() const {
  LogStatus status = engine_->context()->counters;
  status.proposals_pending = engine_->proposals()->pending_count();
  status.tail_entries = engine_->context()->tails.entries;
  status.body_cache_bytes = engine_->context()->cache.bytes();
  return status;
}

async::Task<void> Log::Stop() {
  Context* context = engine_->context();
  context->stopping = true;
  gate().Open();
  pins().Break("the node is stopping");
  co_await engine_->converter()->Stop();
  co_await engine_->shared_messages()->Stop();
  co_await engine_->mender()->Stop();
  co_await engine_->snapshots()->Stop();
  co_await engine_->proposals()->Stop();
  co_await engine_->replicas()->Stop();
  co_await engine_->ends()->Stop();
  co_await context->open_bodies->WaitForWrites();
  co_await context->chunks->upkeep().Stop();
}

async::Task<base::Result<>> Log::Moved(std::vector<Move> moves) {
  return engine_->mover()->Moved(std::move(moves));
}

void Log::Appended(const mffs::RecordView& record) {
  chunks().upkeep().Appended(record);
  converter().Appended(record);
}

async::Task<void> Log::Mend(mffs::RecordKey key, mffs::Location place) {
  return engine_->mender()->Mend(key, place);
}

Log::CheckpointState Log::TakeCheckpointState() {
  converter().Save();
  return engine_->checkpoints()->Take();
}

void Log::CheckpointDurable() {
  engine_->checkpoints()->Durable();
  chunks().upkeep().CheckpointDurable();
  engine_->ends()->NoteSoon();
}

}  // namespace replog
