// MailStore as the state machine of the mailbox partitions.
#include <algorithm>
#include <utility>

#include "store/collections/collection_entry.h"
#include "store/emails/email_entries.h"
#include "store/engine/engine.h"
#include "store/log/apply.h"
#include "store/log/entries.h"
#include "store/mail_store.h"
#include "store/raised_threshold.h"
#include "store/site_table.h"
#include "store/tombstone_rows.h"

namespace store {

namespace {

// Of an entry that names the messages that it changes. A single one is as any entry.
template <class Entry>
std::uint32_t MessagesIn(std::string_view meta) {
  Entry entry;
  return DecodeEntry(meta, entry) && entry.uids.size() > 1 ? static_cast<std::uint32_t>(entry.uids.size()) : 0;
}

std::uint32_t ItemsForgottenBy(std::string_view meta) {
  ForgetEntry entry;
  if (!DecodeEntry(meta, entry)) return 0;
  std::size_t count = 0;
  for (const ForgetEntry::Item& item : entry.items) count += item.numbers.size();
  return static_cast<std::uint32_t>(count);
}

std::uint32_t MessagesIndexedBy(std::string_view meta) {
  IndexEmailsEntry entry;
  if (!DecodeEntry(meta, entry)) return 0;
  std::size_t count = entry.orphans.size();
  for (const IndexEmailsEntry::Range& range : entry.ranges) count += range.messages.size();
  return static_cast<std::uint32_t>(count);
}

std::uint32_t RowsChangedInCollections(std::string_view meta) {
  ChangeCollectionsEntry entry;
  if (!DecodeEntry(meta, entry)) return 0;
  std::size_t count = entry.values.changes.size();
  for (const CollectionChange& change : entry.changes)
    count += 2 * (change.added.size() + change.deleted.size() + change.replaced.size());
  return static_cast<std::uint32_t>(count);
}

bool OnlyDetachesAddresses(const ChangeValuesEntry& entry) {
  return entry.account == 0 && std::ranges::all_of(entry.changes, [](const ChangeValuesEntry::Change& change) {
           return !change.bytes || change.name.starts_with(kTenureRows) || change.name.starts_with(kFilterNameRows) ||
                  change.name.starts_with(kTombstoneRows) || change.name.starts_with(kUsedAddressRows);
         });
}

bool SetsDeletedFlag(const StoreFlagsEntry& entry) {
  return static_cast<FlagsChange>(entry.change) != FlagsChange::kRemove && (entry.flags.system & Flags::kDeleted) != 0;
}

bool IsWatched(const DeliverEntry& delivery, replog::PartitionId partition, const ChangeWaiters& waiters) {
  return std::ranges::any_of(delivery.targets, [&](const DeliverEntry::Target& target) {
    return waiters.IsWatched(MakeId<MailboxId>(partition, target.account)) ||
           waiters.IsWatched(MakeId<MailboxId>(partition, target.mailbox));
  });
}

// These are answered when they are committed. But a client in IDLE is to hear of its mail at once.
bool NobodyWaitsFor(const replog::EntryView& entry, const ChangeWaiters& waiters) {
  const auto type = static_cast<EntryType>(entry.type);
  if (type == EntryType::kCloseAnswers) return true;
  if (type != EntryType::kDeliverDirect) return false;
  if (waiters.empty()) return true;
  DeliverDirectEntry direct;
  return DecodeEntry(entry.meta, direct) && !IsWatched(direct.delivery, entry.partition, waiters);
}

}  // namespace

void MailStore::Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) {
  if (entry.is_replay) engine_->CheckReplayed(entry);
  const bool may_wait = !entry.is_replay && NobodyWaitsFor(entry, engine_->waiters()) &&
                        NobodyWaitsFor(entry, engine_->account_waiters());
  engine_->queue().Add(entry, std::move(done),
                       may_wait ? ApplyQueue::Hurry::kWhenAskedFor : ApplyQueue::Hurry::kAtOnce);
}

std::uint32_t MailStore::RowsOf(std::uint8_t type, std::string_view meta) const {
  switch (static_cast<EntryType>(type)) {
    case EntryType::kCopy:
      return 2 * MessagesIn<CopyEntry>(meta);  // And that of its body.
    case EntryType::kStoreFlags:
      return MessagesIn<StoreFlagsEntry>(meta);
    case EntryType::kExpunge:
      return 2 * MessagesIn<ExpungeEntry>(meta);
    case EntryType::kExpungeCopies:
      return 2 * MessagesIn<ExpungeCopiesEntry>(meta);
    case EntryType::kStoreSharedFlags: {
      StoreSharedFlagsEntry entry;
      return DecodeEntry(meta, entry) ? static_cast<std::uint32_t>(entry.store.change.uids.size()) : 0;
    }
    case EntryType::kRestore: {
      RestoreEntry entry;
      return DecodeEntry(meta, entry) ? static_cast<std::uint32_t>(2 * entry.numbers.size()) : 0;
    }
    case EntryType::kIndexEmails:
      return 3 * MessagesIndexedBy(meta);
    case EntryType::kForget:
      return 2 * ItemsForgottenBy(meta);
    case EntryType::kChangeValues: {
      ChangeValuesEntry entry;
      return DecodeEntry(meta, entry) ? static_cast<std::uint32_t>(entry.changes.size() - 1) : 0;
    }
    case EntryType::kChangeCollections:
      return RowsChangedInCollections(meta);
    default:
      return 0;
  }
}

bool MailStore::IsRemoval(std::uint8_t type, std::string_view meta) const {
  switch (static_cast<EntryType>(type)) {
    case EntryType::kRemoveAccount:
    case EntryType::kDeleteMailbox:
    case EntryType::kExpunge:
    case EntryType::kPurge:
    case EntryType::kForget:
    case EntryType::kForgetAddress:
    case EntryType::kRemoveBlobs:
    case EntryType::kExpungeCopies:
    // A JMAP client cannot delete mail without these.
    case EntryType::kIndexEmails:
    case EntryType::kExpireEmails:
    case EntryType::kAdvanceLog:
    case EntryType::kRaiseIds:  // A restored volume does not start without it.
      return true;
    case EntryType::kStoreFlags: {
      StoreFlagsEntry entry;
      return DecodeEntry(meta, entry) && SetsDeletedFlag(entry);
    }
    case EntryType::kStoreFlagsIf: {
      StoreFlagsIfEntry entry;
      return DecodeEntry(meta, entry) && SetsDeletedFlag(entry.change);
    }
    case EntryType::kStoreSharedFlags: {
      StoreSharedFlagsEntry entry;
      return DecodeEntry(meta, entry) && SetsDeletedFlag(entry.store.change);
    }
    case EntryType::kChangeMailbox: {
      ChangeMailboxEntry entry;
      return DecodeEntry(meta, entry) && entry.destroys();
    }
    case EntryType::kCopy: {
      // Most mail clients delete by a move to Trash.
      CopyEntry entry;
      return DecodeEntry(meta, entry) && entry.move;
    }
    case EntryType::kChangeValues: {
      ChangeValuesEntry entry;
      return DecodeEntry(meta, entry) && (entry.OnlyRemoves() || OnlyDetachesAddresses(entry));
    }
    case EntryType::kChangeCollections: {
      ChangeCollectionsEntry entry;
      return DecodeEntry(meta, entry) && entry.IsRemoval();
    }
    case EntryType::kSiteValue: {
      SiteValueEntry entry;
      return DecodeEntry(meta, entry) && entry.name == kRaisedThresholdName;
    }
    default:
      return false;
  }
}

void MailStore::BodiesMoved(replog::PartitionId partition, std::vector<BodyMove> moves) {
  std::vector<BodyMoved> moved;
  moved.reserve(moves.size());
  for (const BodyMove& move : moves) {
    moved.push_back({.body = move.body.value(), .part = move.part, .from = move.from, .to = move.to});
  }
  const std::uint64_t bytes = moved.size() * sizeof(BodyMoved);
  auto apply = [partition, moved = std::move(moved)](Changeset& changes) {
    ApplyMoves(changes, partition, moved);
    return base::Result<std::string>();
  };
  engine_->queue().AddWork(std::move(apply), bytes, nullptr);
  engine_->NoteMoves(partition);
}

async::Task<std::optional<replog::BodyRef>> MailStore::FindBody(replog::PartitionId partition, replog::BodyId body) {
  base::Result<BodyRow> row = co_await engine_->Read(partition, [partition, body](const ReadView& view) {
    return view.GetRow<BodyRow>(RowKey(partition, RowKind::kBody).U64(body.value()));
  });
  if (!row.has_value()) co_return std::nullopt;
  co_return std::move(row->body);
}

void MailStore::ForgetPieces(replog::PartitionId partition) {
  engine_->snapshot_marks().Forget(partition);
}

async::Task<base::Result<replog::Index>> MailStore::WriteSnapshot(replog::PartitionId partition,
                                                                  replog::SnapshotWriter* writer) {
  // A full disk under the index must not hold up the snapshots of the queues.
  if (const auto failure = index_failure(); failure.has_value()) co_return base::Error(*failure);
  // Shared with the work, which runs to its end though this task may be given up.
  auto rows = std::make_shared<std::unique_ptr<SnapshotRows>>();
  PieceMarks before;
  if (writer->can_keep()) before = engine_->snapshot_marks().Begin(partition);
  auto was_marked = std::make_shared<bool>(false);
  auto begin = [partition, was_marked, into = std::weak_ptr(rows),
                before = std::move(before)](Changeset& changes) mutable -> base::Result<std::string> {
    const auto wanted = into.lock();
    if (wanted == nullptr) return std::string();
    // The mark tells at a restart that the index has all that the snapshot has (Engine::BeginSnapshot).
    const PartitionRow& state = changes.Partition(partition);
    if (state.index != 0) {
      PartitionRow& marked = changes.ChangePartition(partition);
      *was_marked = std::exchange(marked.snapshot_index, marked.index) == marked.index;
      RETURN_IF_ERROR(changes.Flush());
    }
    *wanted = std::make_unique<SnapshotRows>(&changes.db(), partition, changes.Partition(partition), std::move(before));
    return std::string();
  };
  auto begun = std::make_shared<base::Result<std::string>>();
  engine_->queue().AddWork(std::move(begin), 0,
                           [begun](base::Result<std::string> result) { *begun = std::move(result); });
  CO_RETURN_IF_ERROR(co_await engine_->queue().Applied());  // Unlike Run() it ends when the disk becomes full.
  CO_RETURN_IF_ERROR(std::move(*begun));
  // No entry has come since the last snapshot, so the index's files may have the same mark without the later moves.
  // This snapshot ends their notes, and after a crash the index would name the old places for good.
  if (*was_marked && writer->can_keep()) CO_RETURN_IF_ERROR(co_await engine_->FlushMoves(partition));
  for (;;) {
    auto piece = co_await engine_->ReadPiece(rows->get());
    if (!piece.has_value()) co_return std::move(piece).error();
    for (const std::size_t number : (*rows)->TakeKept()) writer->Keep(number);
    if (!piece->empty()) {
      CO_RETURN_IF_ERROR(co_await writer->Write(*std::move(piece)));
    } else if ((*rows)->ended()) {
      break;
    }
  }
  if (writer->can_keep()) engine_->snapshot_marks().Written(partition, (*rows)->TakeMarks());
  co_return (*rows)->reached();
}

replog::StateMachine::Held MailStore::HeldOf(replog::PartitionId partition) {
  return engine_->HeldOf(partition);
}

void MailStore::BeginReplay(replog::PartitionId partition, replog::Index last) {
  engine_->BeginReplay(partition, last);
}

bool MailStore::BeginSnapshot(replog::PartitionId partition, replog::Index reached) {
  return engine_->BeginSnapshot(partition, reached);
}

base::Result<> MailStore::LoadSnapshotPiece(replog::PartitionId, std::string_view piece) {
  return engine_->LoadPiece(piece);
}

async::Task<base::Result<>> MailStore::EndSnapshot(replog::PartitionId partition) {
  return engine_->EndSnapshot(partition);
}

async::Task<base::Result<>> MailStore::ErasePartition(replog::PartitionId partition) {
  return engine_->Erase(partition);
}

async::Task<base::Result<>> MailStore::TakeUpWork() {
  return engine_->TakeUpWork();
}

async::Task<base::Result<>> MailStore::RaiseIds(replog::PartitionId partition) {
  return engine_->RaiseIds(partition);
}

async::Task<base::Result<>> MailStore::Recovered() {
  return engine_->Recovered();
}

void MailStore::SnapshotInForce(replog::PartitionId partition, replog::Index reached) {
  engine_->snapshot_marks().Install(partition);
  engine_->SnapshotInForce(partition, reached);
}

}  // namespace store
