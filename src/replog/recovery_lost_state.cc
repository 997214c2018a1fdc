// What Recovery makes of a copy in a cluster whose snapshot is damaged. docs/design/cluster.md, "Repair from a replica"
#include <algorithm>
#include <utility>

#include "replog/recovery.h"

namespace replog {

base::Result<> Recovery::LoseState(Partition* partition, const base::Error& error) {
  if (!IsDamage(error) || !context_->IsReplicated(partition->id))
    return CannotRead(partition->id, "the snapshot", error);
  // Whether there are other voters only the replicator knows. It ends the start with this if there are none.
  partition->lost_state =
      base::Error(base::Errc::kCorrupt,
                  "the snapshot of " + NameOf(partition->id) + " is damaged: " + error.message() +
                      "; that partition has no other voter, so no other node is certain to have all its mail: keep the "
                      "volume, and run `posthorn mffs repair` (it says what it changes and can be undone)");
  lost_states_.insert(partition->id);
  return {};
}

// Only the snapshot knew where its mails lie, and they may be of any age: all of the volume is looked through.
async::Task<base::Result<>> Recovery::FindStrays() {
  if (lost_states_.empty()) co_return base::Result<>();
  std::vector<FoundRecord> lists;
  std::vector<FoundRecord> parts;
  const std::string list_head = EncodePieceHead(PieceKind::kPartBodies);
  const auto visit = [&](const mffs::RecordView& record) {
    if (!record.is_live || IsGuestType(record.key.type)) return base::Result<>();
    const FoundRecord found{record.key, record.location, record.lsn, record.is_copy};
    const auto type = static_cast<RecordType>(record.key.type);
    if (type == RecordType::kPart) {
      const std::optional<PartBody> owner = context_->part_bodies.Find(BodyId(record.key.index));
      if (!owner.has_value() || HasLostState(owner->partition)) parts.push_back(found);
    } else if (const PartitionId partition(record.key.partition); HasLostState(partition)) {
      context_->replicas[partition].strays.push_back(record.location);
      if (type == RecordType::kSnapshotPiece && record.head == list_head) lists.push_back(found);
    }
    return base::Result<>();
  };
  CO_RETURN_IF_ERROR(co_await context_->volume->Scan(mffs::Lsn(), visit));
  CO_RETURN_IF_ERROR(co_await LoadListsOfParts(std::move(lists)));
  AddStrayParts(parts);
  co_return base::Result<>();
}

async::Task<base::Result<>> Recovery::LoadListsOfParts(std::vector<FoundRecord> lists) {
  for (const FoundRecord& list : lists) {
    Partition* const partition = context_->partitions.Find(PartitionId(list.key.partition));
    const base::Result<mffs::Record> record = co_await context_->volume->Read(list.place);
    CO_RETURN_IF_ERROR(record.has_value() ? LoadPartBodies(partition, record->body)
                                          : LoseState(partition, record.error()));
  }
  co_return base::Result<>();
}

// A part does not tell its partition. One that no list and no entry names goes with the damaged copy if there is only
// one, and else with the last of them: until then the other may have to be repaired.
void Recovery::AddStrayParts(std::span<const FoundRecord> parts) {
  const bool is_only_one =
      lost_states_.size() == 1 && std::ranges::none_of(context_->replicas, [this](const auto& row) {
        return row.second.is_damaged && !HasLostState(row.first);
      });
  for (const FoundRecord& part : parts) {
    const std::optional<PartBody> owner = context_->part_bodies.Find(BodyId(part.key.index));
    if (owner.has_value() || is_only_one) {
      context_->replicas[owner.has_value() ? owner->partition : *lost_states_.begin()].strays.push_back(part.place);
    } else {
      context_->orphans.parts.push_back(part.place);
    }
  }
}

}  // namespace replog
