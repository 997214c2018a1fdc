// Watch: stands between the log and a state machine and tells the history of each entry that is applied.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/history.h"
#include "queue/mail_queue.h"
#include "replog/state_machine.h"

namespace history {

// Thread: the log's shard. Borrows the state machine and the history, which outlive it. Passes everything on; a
// snapshot is told as written only when the events of all entries that it covers are durable, or counted as lost.
class Watch : public replog::StateMachine {
 public:
  Watch(replog::StateMachine* machine, History* history) : machine_(machine), history_(history) {}

  void BodiesMoved(replog::PartitionId partition, std::vector<BodyMove> moves) override {
    machine_->BodiesMoved(partition, std::move(moves));
  }
  async::Task<std::optional<replog::BodyRef>> FindBody(replog::PartitionId partition, replog::BodyId body) override {
    return machine_->FindBody(partition, body);
  }
  void ForgetPieces(replog::PartitionId partition) override { machine_->ForgetPieces(partition); }
  std::uint32_t RowsOf(std::uint8_t type, std::string_view meta) const override { return machine_->RowsOf(type, meta); }
  bool IsRemoval(std::uint8_t type, std::string_view meta) const override { return machine_->IsRemoval(type, meta); }
  async::Task<base::Result<replog::Index>> WriteSnapshot(replog::PartitionId partition,
                                                         replog::SnapshotWriter* writer) override;
  std::unique_ptr<replog::StateReader> PinState(replog::PartitionId partition) override {
    return machine_->PinState(partition);
  }
  std::uint64_t BytesToRepeat(replog::PartitionId partition, std::uint64_t bytes) const override {
    return machine_->BytesToRepeat(partition, bytes);
  }
  Held HeldOf(replog::PartitionId partition) override { return machine_->HeldOf(partition); }
  void BeginReplay(replog::PartitionId partition, replog::Index last) override {
    history_->LogEndsAt(partition, last);
    machine_->BeginReplay(partition, last);
  }
  bool BeginSnapshot(replog::PartitionId partition, replog::Index reached) override {
    return machine_->BeginSnapshot(partition, reached);
  }
  base::Result<> LoadSnapshotPiece(replog::PartitionId partition, std::string_view piece) override {
    return machine_->LoadSnapshotPiece(partition, piece);
  }
  async::Task<base::Result<>> EndSnapshot(replog::PartitionId partition) override {
    return machine_->EndSnapshot(partition);
  }
  void SnapshotInForce(replog::PartitionId partition, replog::Index reached) override {
    machine_->SnapshotInForce(partition, reached);
  }
  async::Task<base::Result<>> ErasePartition(replog::PartitionId partition) override {
    return machine_->ErasePartition(partition);
  }
  async::Task<base::Result<>> Recovered() override { return machine_->Recovered(); }

 protected:
  // Gives an arrival the headline of `header`.
  void AddEvent(Event event, std::string_view header, Entry entry = Entry::kEnds);

  replog::StateMachine* machine_;
  History* history_;
};

class MailboxWatch final : public Watch {
 public:
  MailboxWatch(replog::StateMachine* mailboxes, const queue::MailQueue* queue, History* history)
      : Watch(mailboxes, history), queue_(queue) {}
  void Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) override;

 private:
  const queue::MailQueue* queue_;  // Borrowed. Tells whether all nodes know roles.
};

class QueueWatch final : public Watch {
 public:
  QueueWatch(queue::MailQueue* queue, History* history) : Watch(queue, history), queue_(queue) {}
  void Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) override;

 private:
  std::optional<Event> NoticeIn(const replog::EntryView& entry) const;

  queue::MailQueue* queue_;
};

}  // namespace history
