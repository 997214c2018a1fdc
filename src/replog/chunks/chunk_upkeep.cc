#include "replog/chunks/chunk_upkeep.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "replog/context.h"

namespace replog {
namespace {

constexpr std::chrono::milliseconds kUpkeepPause{1000};
constexpr std::size_t kUnwrittenRowsToSave = 8192;
// With less free space every round of the loop sweeps.
constexpr std::uint64_t kSweepAlwaysBelowFreePercent = 20;

bool IsShortOfSpace(const mffs::VolumeStatus& status) {
  return status.space_level != mffs::SpaceLevel::kAllWelcome ||
         status.space.FreeBytes() < status.space.capacity_bytes / 100 * kSweepAlwaysBelowFreePercent;
}

void MarkInTail(Context* context, const mffs::RecordKey& referrer) {
  if (referrer.type != static_cast<std::uint8_t>(RecordType::kEntry)) return;
  Partition* const partition = context->partitions.Find(PartitionId(referrer.partition));
  TailEntry* const entry = partition == nullptr ? nullptr : partition->tail.Find(Index(referrer.index));
  if (entry != nullptr) entry->has_chunks = true;
}

}  // namespace

ChunkUpkeep::ChunkUpkeep(Context* context, ChunkCatalog* catalog, const ChunkPins* pins)
    : context_(context),
      catalog_(catalog),
      sweeper_(context, catalog, pins),
      wanted_(context->executor),
      swept_(context->executor),
      task_(context->executor, "chunk upkeep") {}

void ChunkUpkeep::Recovered(const OwnerState& state) {
  durable_.packs = state.packs;
  // After a fallback to an older checkpoint there may be chunks that its state does not tell of.
  packs_ = state.packs || catalog_->totals().chunks > 0 || catalog_->totals().references > 0;
  if (const std::uint64_t count = catalog_->totals().unidentified_records; count > 0) {
    base::LogWarning("chunks_not_freed",
                     {{"records", count},
                      {"note", "these damaged records may refer to any shared chunk, so none is freed while they last"},
                      {"do", "run `posthorn mffs repair`"}});
  }
}

async::Task<void> ChunkUpkeep::Start() {
  has_started_ = true;
  co_await catalog_->ForgetRollback();
  co_await UpdateCheckpoint();
  task_.Spawn(Loop());
}

async::Task<void> ChunkUpkeep::Stop() {
  CHECK(context_->stopping);
  wanted_.Set();
  co_await task_.Join();
  // After a failure the next start finds the same records in the volume.
  if (has_started_ && packs_) base::Ignore(co_await catalog_->Save());
  co_await task_.Stop();
}

void ChunkUpkeep::FillState(OwnerState* state) {
  packs_ = packs_ || context_->options.packs;
  state->packs = packs_;
  state->chunk_session = catalog_->session();
  state->taken_at = context_->volume->Status().durable_lsn;
  taken_ = {.at = state->taken_at, .packs = packs_, .trusts_index = state->chunk_session != 0};
}

void ChunkUpkeep::CheckpointDurable() {
  durable_ = taken_;
  sweeper_.CheckpointDurable(durable_.at);
  UpdateMayPack();
}

void ChunkUpkeep::Appended(const mffs::RecordView& record) {
  if (!catalog_->Add(record)) return;
  // Else the next start might not look for this record.
  CHECK(packs_);
  MarkInTail(context_, record.key);
  if (catalog_->unwritten_count() >= kUnwrittenRowsToSave && !catalog_->error().has_value()) wanted_.Set();
}

async::Task<base::Result<>> ChunkUpkeep::AllowPackedRecords() {
  if (durable_.packs) co_return base::Result<>();
  packs_ = true;
  co_return co_await context_->volume->Checkpoint();
}

async::Task<base::Result<>> ChunkUpkeep::SweepNow() {
  if (!packs_) co_return base::Result<>();
  // One that is under way may have passed what the caller has released, so the next one counts.
  const std::uint64_t ticket = ++sweeps_asked_;
  wanted_.Set();
  while (has_started_ && !context_->stopping && sweeps_served_ < ticket) co_await swept_.Wait();
  if (sweeps_served_ < ticket) co_return base::Error(base::Errc::kClosed, "the log is not running");
  co_return last_sweep_;
}

async::Task<void> ChunkUpkeep::Loop() {
  next_sweep_ = std::chrono::steady_clock::now() + Pause();
  while (!context_->stopping) {
    co_await wanted_.WaitFor(Pause());
    if (context_->stopping) break;
    // The catalog logs a failure, and keeps its changes for the next round.
    if (packs_) base::Ignore(co_await catalog_->Save());
    co_await UpdateCheckpoint();
    if (packs_) co_await SweepIfDue();
  }
  // Not in Stop(): the log first stops parts of its own that may be waiting here.
  swept_.NotifyAll();
}

async::Task<void> ChunkUpkeep::UpdateCheckpoint() {
  const bool begins_packing = context_->options.packs && !durable_.packs;
  const bool ends_trust = durable_.trusts_index && catalog_->session() == 0;
  // The volume logs a failure, and the next round tries again.
  if ((begins_packing || ends_trust) && !context_->volume->Status().read_only) {
    base::Ignore(co_await context_->volume->Checkpoint());
  }
  UpdateMayPack();
}

async::Task<void> ChunkUpkeep::SweepIfDue() {
  const std::uint64_t asked = sweeps_asked_;
  const mffs::VolumeStatus status = context_->volume->Status();
  const bool is_time = std::chrono::steady_clock::now() >= next_sweep_ || IsShortOfSpace(status);
  if (sweeps_served_ == asked && (!is_time || status.read_only)) co_return;
  // The tails may overstate what they would free, and only snapshots show how much of it other mail shares.
  const bool defers_mail = status.space_level != mffs::SpaceLevel::kAllWelcome;
  if (defers_mail && catalog_->totals().chunks > 0 && context_->tails.releasable_bytes > 0) context_->WantRoom();
  last_sweep_ = co_await sweeper_.Sweep();
  next_sweep_ = std::chrono::steady_clock::now() + context_->options.sweep_interval;
  sweeps_served_ = asked;
  swept_.NotifyAll();
}

void ChunkUpkeep::UpdateMayPack() {
  may_pack_.store(durable_.packs && context_->options.packs && !catalog_->error().has_value(),
                  std::memory_order_relaxed);
}

std::chrono::milliseconds ChunkUpkeep::Pause() const {
  return std::min(kUpkeepPause, context_->options.sweep_interval);
}

}  // namespace replog
