#include "salvage/left_replicas.h"

#include <algorithm>

#include "cluster/replica/notes.h"
#include "replog/format.h"

namespace salvage {

void LeftReplicas::Add(const mffs::SurveyedRecord& record) {
  if (record.header.key.partition != replog::kNotesPartition.value() || !record.body_is_readable) return;
  const auto type = static_cast<replog::RecordType>(record.header.key.type);
  if (type == replog::RecordType::kSnapshotPiece) {
    const auto kind = replog::DecodePieceHead(record.head);
    if (kind && *kind == replog::PieceKind::kStateMachine) AddNotes(record.body);
  } else if (type == replog::RecordType::kEntry) {
    const auto head = replog::EntryHead::Decode(record.head);
    // A note brings no mail, so a body is all meta.
    if (head && head->type == cluster::replica::Notes::kEntryType)
      AddNotes(head->meta_in_body() ? record.body : head->meta);
  }
}

bool LeftReplicas::HasLeft(replog::PartitionId partition) const {
  const auto found = partitions_.find(partition);
  return found != partitions_.end() &&
         std::ranges::all_of(found->second.has_left, [](const auto& member) { return member.second; });
}

void LeftReplicas::AddNotes(std::string_view notes) {
  base::Decoder in(notes);
  while (in.remaining() > 0) {
    const auto row = cluster::replica::DecodeNote(in);
    if (!row) return;
    const auto& [partition, note] = *row;
    if (note.member == raft::MemberId()) continue;
    Newest& newest = partitions_[partition];
    if (note.past < newest.past) continue;
    if (note.past > newest.past) newest = {.past = note.past, .has_left = {}};
    newest.has_left[note.member.value()] |= note.HasLeft();
  }
}

}  // namespace salvage
