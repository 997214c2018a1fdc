// Log::Engine: the log's parts, put together.
#pragma once

#include <memory>
#include <utility>

#include "replog/body_reader.h"
#include "replog/checkpoints.h"
#include "replog/chunks/chunk_store.h"
#include "replog/context.h"
#include "replog/conversion/converter.h"
#include "replog/log.h"
#include "replog/log_ends.h"
#include "replog/mender.h"
#include "replog/mover.h"
#include "replog/pins/pins.h"
#include "replog/pins/proposal_gate.h"
#include "replog/proposals.h"
#include "replog/replica_log.h"
#include "replog/shared_messages.h"
#include "replog/snapshots.h"
#include "replog/waiting_copies.h"

namespace replog {

// Owned by Log. Thread: the log's shard.
class Log::Engine {
 public:
  Engine(async::Executor executor, mffs::Volume* volume, mffs::BufferPool* pool, Coordinator* coordinator,
         LogOptions options)
      : context_(executor, volume, pool, coordinator, std::move(options)) {}

  Context* context() { return &context_; }
  Proposals* proposals() { return &proposals_; }
  ReplicaLog* replicas() { return &replicas_; }
  async::Task<base::Result<Committed>> Propose(PartitionId partition, Draft draft, Until until) {
    if (draft.body.size_bytes() > 0) {
      if (auto admitted = waiting_copies_.Admit(draft.stream, draft.need); !admitted)
        return Refuse(std::move(admitted).error());
    }
    if (SharedMessages::LacksParts(draft.body)) return WritePartsAndPropose(partition, std::move(draft), until);
    // Queued mail is mostly gone within a second.
    if (!PartitionTable::IsQueue(partition)) draft.body.Compress();
    // Raft cannot go on without its notes, and they are in no backup.
    if (gate_.is_closed() && partition != kNotesPartition)
      return PassGateAndPropose(partition, std::move(draft), until);
    return ProposeNow(partition, std::move(draft), until);
  }
  ProposalGate* gate() { return &gate_; }
  Snapshots* snapshots() { return &snapshots_; }
  Checkpoints* checkpoints() { return &checkpoints_; }
  LogEnds* ends() { return &ends_; }
  Mover* mover() { return &mover_; }
  Mender* mender() { return &mender_; }
  BodyReader* reader() { return &reader_; }
  Converter* converter() { return &converter_; }
  SharedMessages* shared_messages() { return &shared_messages_; }
  WaitingCopies* waiting_copies() { return &waiting_copies_; }

 private:
  static async::Task<base::Result<Committed>> Refuse(base::Error error) { co_return std::move(error); }
  // Only now is it certain that the copy stays on this node.
  async::Task<base::Result<Committed>> WritePartsAndPropose(PartitionId partition, Draft draft, Until until) {
    CO_RETURN_IF_ERROR(co_await shared_messages_.WriteParts(&draft.body, draft.stream, draft.need));
    co_return co_await Propose(partition, std::move(draft), until);
  }

  async::Task<base::Result<Committed>> PassGateAndPropose(PartitionId partition, Draft draft, Until until) {
    co_await gate_.Pass();
    co_return co_await ProposeNow(partition, std::move(draft), until);
  }
  async::Task<base::Result<Committed>> ProposeNow(PartitionId partition, Draft draft, Until until) {
    if (!context_.IsReplicated(partition)) return proposals_.Propose(partition, std::move(draft), until);
    return context_.options.replicator->Propose(partition, std::move(draft), until);
  }

  Context context_;
  ProposalGate gate_{context_.executor};
  Pins pins_{&context_};
  ChunkStore chunks_{&context_};
  WaitingCopies waiting_copies_{&context_};
  Proposals proposals_{&context_};
  ReplicaLog replicas_{&context_, &proposals_};
  Snapshots snapshots_{&context_};
  Checkpoints checkpoints_{&context_};
  LogEnds ends_{&context_};
  Mover mover_{&context_};
  Mender mender_{&context_, &snapshots_, &reader_, &converter_};
  BodyReader reader_{&context_, &mender_};
  SharedMessages shared_messages_{&context_, &reader_};
  Converter converter_{&context_, &reader_};
};

}  // namespace replog
