// SnapshotMender: the snapshot of a mailbox partition made anew from the index of the node.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "mffs/types.h"
#include "salvage/record_meaning.h"
#include "salvage/snapshot_mending.h"

namespace salvage {
namespace {

// Names the mails in parts that the rows have and no list does: the entry that they came with may be what is lost.
void AddPartBodies(const std::vector<std::string>& rows, std::vector<std::string>* lists) {
  std::set<replog::BodyId> listed;
  for (const std::string& list : *lists) {
    for (base::Decoder in(list); in.remaining() > 0 && in.ok();) listed.emplace(in.U64());
  }
  std::string list;
  base::Encoder out(list);
  for (const std::string& piece : rows) {
    for (const replog::BodyId id : BodiesInStorePiece(piece)) {
      if (!replog::IsInParts(id) || !listed.insert(id).second) continue;
      if (list.size() + sizeof(std::uint64_t) > mffs::kBodyBytesMax) lists->push_back(std::exchange(list, {}));
      out.U64(id.value());
    }
  }
  if (!list.empty()) lists->push_back(std::move(list));
}

}  // namespace

async::Task<bool> SnapshotMender::TakeFromIndex(Snapshot* snapshot) {
  const replog::PartitionId partition = snapshot->saved.partition;
  if (index_ == nullptr || IsQueue(partition)) co_return false;
  const auto held = held_->find(partition);
  if (held == held_->end() || !held->second.has_value()) {
    mffs::Finding finding{
        .severity = mffs::Severity::kWarning,
        .kind = "index",
        .sentence = fmt::format("the index is no help for the snapshot of {}: {}", NameOf(partition),
                                held == held_->end() ? "it has nothing of it" : held->second.error().message())};
    finding.partition = partition.value();
    findings_->Add(std::move(finding));
    co_return false;
  }
  const auto rows = index_->PiecesOf(partition);
  auto lists = co_await PartBodyLists(snapshot);
  if (!rows.has_value() || !lists.has_value()) co_return false;
  AddPartBodies(*rows, &*lists);
  std::vector<std::pair<replog::PieceKind, std::string>> pieces;
  for (const std::string& piece : *rows) pieces.emplace_back(replog::PieceKind::kStateMachine, piece);
  for (std::string& list : *lists) pieces.emplace_back(replog::PieceKind::kPartBodies, std::move(list));
  const bool has_room =
      std::ranges::all_of(pieces, [](const auto& piece) { return piece.second.size() <= mffs::kBodyBytesMax; });
  if (!has_room) co_return false;
  // Its rows show what entries behind the snapshot did. Were these lost, others would get their indexes and be taken
  // for applied: so the state says that they were committed.
  snapshot->saved.committed = std::max(snapshot->saved.committed, held->second->index);
  Replace(snapshot, std::move(pieces));
  co_return true;
}

async::Task<std::optional<std::vector<std::string>>> SnapshotMender::PartBodyLists(const Snapshot* snapshot) {
  std::vector<std::string> lists;
  bool is_whole = !snapshot->pieces.empty();
  for (const Piece& piece : snapshot->pieces) {
    if (piece.place.kind != replog::PieceKind::kPartBodies) continue;
    is_whole = is_whole && piece.is_readable;
    if (piece.is_readable) lists.push_back(piece.body);
  }
  if (is_whole) co_return lists;
  auto rest = co_await RebuildPartBodies(snapshot);
  if (!rest.has_value()) co_return std::nullopt;
  lists.push_back(*std::move(rest));
  co_return lists;
}

void SnapshotMender::BeginSnapshots(Snapshot* snapshot) const {
  replog::OwnerState::PartitionState& saved = snapshot->saved;
  const std::span<const EntryPlace> entries = records_->EntriesOf(saved.partition);
  // That is the log's own, and empty: so no state is said to be less than it is.
  saved.snapshot_reached = replog::Index(1);
  saved.snapshot_epoch = entries.empty() ? replog::Epoch(1) : entries.front().epoch;
  saved.epoch = std::max(saved.epoch, saved.snapshot_epoch);
  for (const EntryPlace& entry : records_->PlacesOf(saved.partition, saved.snapshot_reached)) {
    if (entry.is_live) snapshot->to_release.push_back(entry.place);
  }
}

void SnapshotMender::Replace(Snapshot* snapshot, std::vector<std::pair<replog::PieceKind, std::string>> pieces) {
  const replog::OwnerState::PartitionState& saved = snapshot->saved;
  const std::uint64_t key_epoch = snapshot->key_epoch != 0 ? snapshot->key_epoch : saved.epoch.value();
  snapshot->is_from_index = true;
  snapshot->repeats_deliveries = false;
  snapshot->made.clear();
  snapshot->notes.clear();
  MadeEnd made{.saved = saved,
               .key = {.type = static_cast<std::uint8_t>(replog::RecordType::kSnapshotEnd),
                       .partition = saved.partition.value(),
                       .epoch = key_epoch,
                       .index = saved.snapshot_reached.value()},
               .end = {.reached = saved.snapshot_reached, .epoch = saved.snapshot_epoch, .bytes = 0, .pieces = {}},
               .kinds = {}};
  for (auto& [kind, body] : pieces) {
    const mffs::RecordKey key{.type = static_cast<std::uint8_t>(replog::RecordType::kSnapshotPiece),
                              .partition = saved.partition.value(),
                              .epoch = key_epoch,
                              .index = made.kinds.size()};
    made.kinds.push_back(kind);
    made.end.bytes += body.size();
    snapshot->made.push_back({.key = key, .head = replog::EncodePieceHead(kind), .body = std::move(body)});
  }
  snapshot->ends = {std::move(made)};
  // A start looks for pieces that nobody names only behind the place from which it reads the log.
  for (const Piece& piece : snapshot->pieces) snapshot->to_release.push_back(piece.place.location);
  for (const PiecePlace& piece : records_->pieces()) {
    if (piece.partition == saved.partition) snapshot->to_release.push_back(piece.place);
  }
  for (const SnapshotPlace& end : records_->SnapshotsOf(saved.partition)) {
    if (end.is_live) snapshot->to_release.push_back(end.place);
  }
}

}  // namespace salvage
