// How Replicas::Engine brings the state of a partition to a member whose log ends before those of the others begin.
// docs/design/cluster.md, "Catching up"
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/log.h"
#include "base/random.h"
#include "cluster/replica/engine.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::GroupId;
using raft::Index;
using raft::NodeId;
using replog::PartitionId;
using replog::ReplicaEntryPtr;

namespace {

// A node has one request open for each fetch. More answers than this wait only if the channel has stalled.
constexpr std::size_t kWaitingPartsMax = 64;

// Each snapshot of a node has its own end record. If cleaning moves that, the pieces are sent again, but no mail.
std::uint64_t SnapshotIdOf(NodeId node, const replog::Snapshot& snapshot) {
  std::uint64_t id = snapshot.reached.value();
  for (const std::uint32_t field : {node.value(), snapshot.end.segment, snapshot.end.generation, snapshot.end.offset}) {
    id = base::Random(id).Next() ^ field;
  }
  return id;
}

Sender::Load MailItem(replog::BodyRef mail) {
  return {.text = {.type = static_cast<std::uint8_t>(StateItem::kMail),
                   .stream = mffs::Stream::kMailbox,
                   .body = mail.id,
                   .mail_bytes = mail.size_bytes},
          .body = std::move(mail)};
}

Sender::Load GoneMailItem(replog::BodyId mail) {
  return {.text = {.type = static_cast<std::uint8_t>(StateItem::kGoneMail), .body = mail}};
}

Sender::Load PieceItem(std::string piece) {
  return {.text = {.type = static_cast<std::uint8_t>(StateItem::kPiece), .meta = std::move(piece)}};
}

Sender::Load EndItem(Index reached) {
  std::string end;
  base::Encoder(end).U64(reached.value());
  return {.text = {.type = static_cast<std::uint8_t>(StateItem::kEnd), .meta = std::move(end)}};
}

}  // namespace

Task<Result<>> Replicas::Engine::AwaitSnapshot(PartitionId partition) {
  const replog::Partition* const log = log_->replicas().Of(partition);
  while (log->writing != nullptr || log->written != nullptr) {
    if (log->writing != nullptr) {
      co_await changed_.Wait();
    } else {
      CO_RETURN_IF_ERROR(co_await log_->replicas().Checkpoint());
    }
  }
  co_return Result<>();
}

// --- The member that has it ---

Task<void> Replicas::Engine::SendState(NodeId to, EntriesWanted wanted) {
  const PartitionId partition(wanted.group.value());
  Result<> sent = Error(Errc::kUnsupported, "this node cannot send the state before its log");
  if (options_.change_bodies) sent = co_await SendPart(to, partition, std::move(wanted.part));
  sending_.erase({partition, to});
  // A newer snapshot has taken its place, or the link has ended: the other node asks again.
  if (sent.has_value()) co_return;
  base::LogWarning("replica_state_not_sent", {{"partition", partition.value()},
                                              {"node", to.value()},
                                              {"error", sent.error().message()},
                                              {"note", "that node asks again"}});
}

Task<Result<>> Replicas::Engine::SendPart(NodeId to, PartitionId partition, StatePart part) {
  const replog::Partition* const log = log_->replicas().Of(partition);
  if (part.snapshot != SnapshotIdOf(node_, log->in_force)) {
    CO_RETURN_IF_ERROR(co_await AwaitSnapshot(partition));
    part = {.snapshot = SnapshotIdOf(node_, log->in_force)};
  }
  const std::vector<mffs::Location> places = log_->replicas().StateOf(partition);
  Result<std::string> piece;
  if (part.piece < places.size()) piece = co_await log_->replicas().ReadPiece(partition, places[part.piece]);
  // A newer snapshot ends the notes of moves, so a mail that has only moved would seem to be gone.
  if (part.snapshot != SnapshotIdOf(node_, log->in_force)) co_return co_await SendPart(to, partition, {});
  if (!piece.has_value()) co_return std::move(piece).error();
  const GroupId group(partition.value());
  const Copy* const copy = Find(partition);
  Neighbour* const neighbour = NeighbourAt(to);
  if (copy == nullptr || log->in_force.reached == replog::Index()) co_return Result<>();
  if (neighbour == nullptr || neighbour->WaitingOf(group) > kWaitingPartsMax) co_return Result<>();

  const Index reached(log->in_force.reached.value());
  const raft::Term next_term = log->applied.value() > reached.value() ? copy->TermAt(reached.Next()) : raft::Term();
  std::vector<Sender::Load> items;
  if (part.mails.empty()) {
    items.push_back(part.piece < places.size() ? PieceItem(*std::move(piece)) : EndItem(reached));
  } else {
    CO_RETURN_IF_ERROR(options_.change_bodies(partition, *piece, [&](const replog::BodyRef& mail) {
      if (!std::ranges::binary_search(part.mails, mail.id)) return;
      items.push_back(log_->replicas().HasMail(mail) ? MailItem(mail) : GoneMailItem(mail.id));
    }));
  }
  raft::Packet packet{.group = group,
                      .message = {.term = raft::Term(part.snapshot),
                                  .log_term = next_term,
                                  .index = Index(part.piece),
                                  .commit = reached,
                                  .context = {static_cast<std::uint8_t>(Brings::kStatePart)},
                                  .entries = std::vector<raft::Entry>(items.size())}};
  neighbour->Send(std::move(packet), std::move(items));
  co_return Result<>();
}

// --- The member that lacks it ---

// Items that answer an earlier request are ignored.
Task<Result<>> Replicas::Engine::InstallPart(Copy* copy, Fetched fetched) {
  const raft::Message& message = fetched.packet.message;
  if (message.commit.value() <= LogOf(*copy).applied.value() || SkipState(copy, message)) co_return Result<>();
  const ReplicaEntryPtr item = fetched.entries.front();
  const auto kind = static_cast<StateItem>(item->pending.draft.type);
  const bool is_mail = kind != StateItem::kPiece && kind != StateItem::kEnd;
  if (copy->install == nullptr || copy->cursor.snapshot() != message.term.value()) {
    if (is_mail || message.index != Index()) co_return Result<>();
    if (copy->install == nullptr) CO_RETURN_IF_ERROR(co_await BeginInstall(copy));
    copy->install->DropPieces();
    copy->cursor = StateCursor(message.term.value());
  }
  const bool is_awaited = is_mail ? copy->cursor.Lacks(item->pending.body.id) : !copy->cursor.has_piece();
  if (!is_awaited || message.index.value() != copy->cursor.number()) co_return Result<>();
  if (kind == StateItem::kEnd) co_return co_await TakeEnd(copy, message.commit, std::move(item->pending.draft.meta));
  co_return co_await AddToPiece(copy, item);
}

Task<Result<>> Replicas::Engine::AddToPiece(Copy* copy, ReplicaEntryPtr item) {
  replog::Draft& draft = item->pending.draft;
  StateCursor& cursor = copy->cursor;
  if (draft.type == static_cast<std::uint8_t>(StateItem::kPiece)) {
    ASSIGN_OR_CO_RETURN(auto missing, copy->install->FindMissing(draft.meta));
    cursor.BeginPiece(std::move(draft.meta), std::move(missing));
  } else if (draft.type == static_cast<std::uint8_t>(StateItem::kGoneMail)) {
    cursor.MarkReceived(item->pending.body.id);
  } else if (draft.body.size_bytes() > 0) {
    CO_RETURN_IF_ERROR(co_await copy->install->AddMail(item->pending.body.id, draft.stream, std::move(draft.body)));
    cursor.MarkReceived(item->pending.body.id);
    copy->install_idle_ticks = 0;
  } else {
    // The receiver has skipped the mail, because an unwritten entry holds it. It is requested again.
    DropUnwritten(copy);
  }
  if (std::optional<std::string> piece = cursor.TakeCompletePiece()) {
    CO_RETURN_IF_ERROR(co_await copy->install->AddPiece(*std::move(piece)));
    cursor.Advance();
  }
  if (!cursor.AwaitsRequestedMail()) AskForEntries(copy);
  co_return Result<>();
}

bool Replicas::Engine::SkipState(Copy* copy, const raft::Message& message) {
  // Its own log goes on behind that state, and what it has acknowledged there must stay.
  if (!copy->Has(LogOf(*copy), message.commit.Next(), message.log_term)) return false;
  copy->DropInstall();
  log_->replicas().Apply(copy->partition, replog::Index(message.commit.value()));
  AskForEntries(copy);
  return true;
}

Task<Result<>> Replicas::Engine::BeginInstall(Copy* copy) {
  copy->DropInstall();
  if (!options_.change_bodies)
    co_return Error(Errc::kUnsupported, "this replica is too far behind the other nodes' logs");
  DropUnwritten(copy);  // Their mails may be among those of the state.
  CO_RETURN_IF_ERROR(co_await AwaitSnapshot(copy->partition));
  std::unique_ptr<replog::StateInstall> install = log_->replicas().Install(copy->partition, options_.change_bodies);
  // As an index that has no room for now.
  if (const Result<> begun = co_await install->Begin(); !begun.has_value()) {
    co_return Error(Errc::kBusy, begun.error().message());
  }
  copy->install = std::move(install);
  copy->install_idle_ticks = 0;
  co_return Result<>();
}

Task<Result<>> Replicas::Engine::TakeEnd(Copy* copy, Index reached, std::string end) {
  if (end != EndItem(reached).text.meta) co_return Error(Errc::kCorrupt, "the end of the state cannot be read");
  Result<> finished = co_await FinishInstall(copy, replog::Index(reached.value()));
  copy->DropInstall();
  if (finished.has_value() && reached != copy->fetch->snapshot.index) AskForEntries(copy);
  co_return finished;
}

Task<Result<>> Replicas::Engine::FinishInstall(Copy* copy, replog::Index reached) {
  // Before its older points lose their log: by this one a start knows for whom it may vote.
  if (!copy->note.points.empty()) CO_RETURN_IF_ERROR(co_await NoteGoal(copy));
  while (is_loading_) co_await changed_.Wait();
  is_loading_ = true;
  RefuseAll(copy,
            Error(Errc::kTimeout, "the leader changed during the operation, and this node does not know its outcome"));
  Result<> finished = co_await copy->install->Finish(reached);
  if (LogOf(*copy).applied == reached) {
    copy->terms.clear();
    copy->special.clear();
    // The state machine may have only a part of it, and asking again would not mend that.
    if (!finished.has_value()) finished = Error(Errc::kIo, finished.error().message());
  }
  is_loading_ = false;
  changed_.NotifyAll();
  co_return finished;
}

}  // namespace cluster::replica
