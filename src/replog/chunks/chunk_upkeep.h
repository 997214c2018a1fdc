// ChunkUpkeep: the background work of the chunk store.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "async/notifier.h"
#include "async/task_group.h"
#include "mffs/write/wake_signal.h"
#include "replog/chunks/chunk_catalog.h"
#include "replog/chunks/chunk_sweeper.h"
#include "replog/format.h"

namespace replog {

// One task writes the catalog to the index, sweeps, and raises the version of the log's state when packing begins.
//
// Thread: the log's shard. Borrows all it is given. Start() after the volume has started; await Stop() before
// destruction.
class ChunkUpkeep {
 public:
  ChunkUpkeep(Context* context, ChunkCatalog* catalog, const ChunkPins* pins);

  // `state` is that of the checkpoint which recovery has found.
  void Recovered(const OwnerState& state);
  async::Task<void> Start();
  async::Task<void> Stop();

  // The chunk store's fields of a checkpoint that is being taken, and that checkpoint has become durable.
  void FillState(OwnerState* state);
  void CheckpointDurable();
  // Every record that becomes durable, whoever has written it. This is the only way into the catalog while the log
  // runs.
  void Appended(const mffs::RecordView& record);

  // As in ChunkStore.
  bool MayPack() const { return may_pack_.load(std::memory_order_relaxed); }
  async::Task<base::Result<>> AllowPackedRecords();
  async::Task<base::Result<>> SweepNow();

  const ChunkSweeper& sweeper() const { return sweeper_; }

 private:
  async::Task<void> Loop();
  async::Task<void> UpdateCheckpoint();
  async::Task<void> SweepIfDue();
  void UpdateMayPack();
  std::chrono::milliseconds Pause() const;

  // What a checkpoint says.
  struct Taken {
    mffs::Lsn at;
    bool packs = false;
    bool trusts_index = true;
  };

  Context* context_;
  ChunkCatalog* catalog_;
  ChunkSweeper sweeper_;
  bool packs_ = false;  // For the next checkpoint; never cleared.
  Taken taken_;
  Taken durable_;
  std::atomic<bool> may_pack_ = false;
  std::chrono::steady_clock::time_point next_sweep_;
  std::uint64_t sweeps_asked_ = 0;  // Tickets of SweepNow().
  std::uint64_t sweeps_served_ = 0;
  base::Result<> last_sweep_;
  bool has_started_ = false;
  mffs::WakeSignal wanted_;
  async::Notifier swept_;
  async::TaskGroup task_;
};

}  // namespace replog
