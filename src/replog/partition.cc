#include "replog/partition.h"

#include <algorithm>
#include <ranges>
#include <unordered_set>

#include "replog/moved_places.h"
#include "replog/pending.h"
#include "replog/replicator.h"

namespace replog {

std::vector<mffs::Location> PiecesOnlyOf(const Snapshot& snapshot, const Snapshot& other) {
  std::unordered_set<mffs::Location, PlaceHash> shared;
  for (const PiecePlace& piece : other.pieces) shared.insert(piece.location);
  std::vector<mffs::Location> only;
  for (const PiecePlace& piece : snapshot.pieces) {
    if (!shared.contains(piece.location)) only.push_back(piece.location);
  }
  return only;
}

void PendingList::PushBack(Pending* pending) {
  pending->next = nullptr;
  (last == nullptr ? first : last->next) = pending;
  last = pending;
}

Pending* PendingList::PopFront() {
  Pending* front = first;
  first = front->next;
  if (first == nullptr) last = nullptr;
  front->next = nullptr;
  return front;
}

void Partition::BeginAnew() {
  CHECK(tail.empty());
  epoch = reserved = applied_epoch = Epoch();
  committed = applied = last_told = removed_up_to = Index();
  next = Index(1);
  commit = CommitRule();
  in_force = Snapshot();
  lost_state.reset();
}

mffs::Lsn Partition::NeededAfter(mffs::Lsn otherwise) const {
  mffs::Lsn after = otherwise;
  if (!tail.empty()) after = std::min(after, tail.after());
  if (!moves.empty()) after = std::min(after, moves.front().after);
  if (writing != nullptr) after = std::min(after, writing->after);
  if (written != nullptr) after = std::min(after, written->after);
  return after;
}

PartitionTable::PartitionTable(std::uint32_t mailbox_count, std::uint32_t queue_count, TailTotals* totals,
                               bool has_notes)
    : mailboxes_(mailbox_count),
      mailbox_count_(mailbox_count),
      queues_(queue_count),
      notes_(has_notes ? 1 : 0),
      totals_(totals) {}

bool PartitionTable::SetMailboxCount(std::uint32_t count) {
  // Others may hold a pointer to one that exists, even if nothing was written to it.
  const auto exists = [](const std::unique_ptr<Partition>& slot) { return slot != nullptr; };
  if (std::ranges::any_of(mailboxes_ | std::views::drop(count), exists)) return false;
  mailboxes_.resize(count);
  mailbox_count_ = count;
  return true;
}

Partition* PartitionTable::Find(PartitionId id) {
  const bool is_queue = IsQueue(id);
  const bool is_notes = id == kNotesPartition;
  Slots& slots = is_queue ? queues_ : is_notes ? notes_ : mailboxes_;
  const std::uint32_t n = is_queue ? id.value() - kFirstQueuePartition.value() : is_notes ? 0 : id.value();
  if (n >= slots.size()) {
    if (notes_.empty() || !IsOfNodeQueue(id)) return nullptr;
    slots.resize(n + 1);
  }
  if (slots[n] == nullptr) slots[n] = std::make_unique<Partition>(id, totals_);
  return slots[n].get();
}

std::vector<Partition*> PartitionTable::All() const {
  std::vector<Partition*> all;
  for (const Slots* slots : {&notes_, &mailboxes_, &queues_}) {
    for (const auto& partition : *slots) {
      if (partition != nullptr) all.push_back(partition.get());
    }
  }
  return all;
}

}  // namespace replog
