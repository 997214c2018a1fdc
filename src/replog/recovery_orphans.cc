// How Recovery finds the records of damaged replicas that nothing refers to.
// docs/design/storage.md, "Orphaned records"
#include <utility>

#include "replog/read_all.h"
#include "replog/recovery.h"

namespace replog {

// A record without its header does not tell its partition. It may as well be another partition's mail, which can be
// fetched from another node only while it is live. So it counts as an orphan only if nothing here refers to it.
async::Task<base::Result<>> Recovery::FindUnidentified() {
  if (!context_->HasDamagedReplica()) co_return base::Result<>();
  // Nobody can tell which records that state names.
  if (context_->options.guest == nullptr && !context_->guest_state.empty()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(mffs::UnidentifiedRecords records, co_await context_->volume->FindUnidentified());
  ClaimRecordsOfLogs(&records);
  for (const Partition* partition : context_->partitions.All()) {
    if (records.empty()) break;
    if (partition->id == kNotesPartition || HasLostState(partition->id)) continue;
    const bool knows_all = co_await ClaimMailsOfSnapshot(partition, &records);
    // The mails of a damaged replica go anyway.
    if (!knows_all && !context_->HasLostEntries(partition->id)) co_return base::Result<>();
  }
  context_->orphans.unidentified = std::move(records);
  co_return base::Result<>();
}

void Recovery::ClaimRecordsOfLogs(mffs::UnidentifiedRecords* records) const {
  for (const mffs::Location& place : known_places_) records->Claim(place);
  for (Partition* partition : context_->partitions.All()) {
    records->Claim(partition->in_force.end);
    partition->tail.ForEach(partition->next, [records](const TailEntry& entry) { records->Claim(entry.location); });
    for (const MoveRecord& move : partition->moves) records->Claim(move.location);
  }
  if (context_->options.guest == nullptr) return;
  for (const mffs::Location& place : context_->options.guest->Places()) records->Claim(place);
}

async::Task<bool> Recovery::ClaimMailsOfSnapshot(const Partition* partition, mffs::UnidentifiedRecords* records) {
  const ChangeBodies& visit_mails = context_->options.replicator->change_bodies();
  if (!visit_mails) co_return false;
  const auto claim = [this, records](const BodyRef& body) {
    for (const mffs::Location& place : body.extents) records->Claim(context_->moved.Resolve(place));
  };
  std::vector<mffs::Location> places;
  for (const PiecePlace& piece : partition->in_force.pieces) {
    if (piece.kind == PieceKind::kStateMachine) places.push_back(piece.location);
  }
  std::size_t left = places.size();
  BatchReader reader(context_, std::move(places));
  bool knows_all = true;
  while (left > 0) {
    const ReadRecords pieces = co_await reader.Next();
    for (const base::Result<mffs::Record>& piece : pieces) {
      if (!piece.has_value() || !visit_mails(partition->id, piece->body, claim).has_value()) knows_all = false;
    }
    left -= pieces.size();
  }
  co_return knows_all;
}

}  // namespace replog
