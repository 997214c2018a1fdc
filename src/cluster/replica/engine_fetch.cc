// How Replicas::Engine brings entries to a member that is new or was away for long: the leader's engine has given them
// up, but they are in the logs of the others.
#include <algorithm>
#include <utility>

#include "async/one_shot.h"
#include "base/bytes.h"
#include "base/log.h"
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

constexpr std::uint64_t kEntriesAPacket = 32;
constexpr std::uint64_t kEntriesAnAnswer = 8192;
constexpr std::uint64_t kStatePacketBytes = 1u << 20;
// Partitions at a time: each has some packets in memory, on both nodes.
constexpr std::ptrdiff_t kFetchesMax = 16;
constexpr std::uint32_t kAskAgainTicks = 20;
constexpr std::uint32_t kGiveUpTicks = 50;

// It is asked for again. After anything else what this copy has is not known, and it must say nothing more.
bool MayAskAgain(const Error& error) {
  return error.code() == Errc::kNotFound || error.code() == Errc::kBusy;
}

}  // namespace

// --- The member that lacks them ---

void Replicas::Engine::Fetch(const raft::FetchSnapshot& fetch) {
  Copy* const copy = Find(PartitionId(fetch.group.value()));
  if (copy == nullptr || copy->fetch) return;
  copy->fetch = fetch;
  wants_to_fetch_ = true;
  BeginFetches();
}

void Replicas::Engine::BeginFetches() {
  if (!wants_to_fetch_) return;
  auto room = kFetchesMax - std::ranges::count_if(copies_, [](const auto& row) { return row.second.is_its_turn; });
  for (auto& [partition, copy] : copies_) {
    if (!copy.fetch || copy.is_its_turn) continue;
    if (room-- <= 0) return;
    copy.is_its_turn = true;
    copy.fetch_ticks = 0;
    if (log_->replicas().Of(partition)->applied.value() < copy.fetch->snapshot.index.value()) {
      AskForEntries(copy);
    } else {
      // All came the last time, but for the point from which the engine goes on.
      copy.is_catching_up = true;
      tasks_.Spawn(CatchUp(partition));
    }
  }
  wants_to_fetch_ = false;
}

void Replicas::Engine::AskForEntries(const Copy& copy) {
  const replog::Partition& log = *log_->replicas().Of(copy.partition);
  if (Neighbour* const from = NeighbourAt(copy.fetch->from.node)) {
    from->Send({.group = copy.fetch->group, .after = Index(log.applied.value()), .upto = copy.fetch->snapshot.index});
  }
}

void Replicas::Engine::GoOnFetching(Copy* copy) {
  const NodeId from = copy->fetch->from.node;
  if (!Reaches(from)) {
    copy->fetch_ticks = kGiveUpTicks + 1;
  } else if (!copy->is_its_turn || copy->writes_fetched || bringing_.contains(from)) {
    copy->fetch_ticks = 0;
  } else if (++copy->fetch_ticks % kAskAgainTicks == 0 && copy->fetched.empty()) {
    AskForEntries(*copy);
  }
  if (copy->fetch_ticks <= kGiveUpTicks || copy->is_catching_up) return;
  // Its leader may be another one by now, and will offer what it has.
  copy->fetch.reset();
  copy->is_its_turn = false;
  driver_.SnapshotFailed(GroupId(copy->partition.value()));
}

// Meanwhile the member is closed: its log grows by a way that the engine knows nothing of. Then it opens as after a
// restart.
Task<void> Replicas::Engine::CatchUp(PartitionId partition) {
  while (Find(partition) != nullptr && Find(partition)->writes > 0) co_await changed_.Wait();
  if (Find(partition) == nullptr) co_return;
  driver_.Close(GroupId(partition.value()));
  Find(partition)->life = ++last_life_;
  const raft::Snapshot goal = Find(partition)->fetch->snapshot;
  const auto applied = [this, partition] { return Index(log_->replicas().Of(partition)->applied.value()); };
  while (applied() < goal.index && Find(partition)->fetch_ticks <= kGiveUpTicks) {
    Copy* const copy = Find(partition);
    if (copy->fetched.empty()) {
      co_await changed_.Wait();
      continue;
    }
    Fetched fetched = std::move(copy->fetched.front());
    copy->fetched.pop_front();
    // Of an answer: the rest is asked for.
    const raft::Message& message = fetched.packet.message;
    const bool is_last = message.context[0] == static_cast<std::uint8_t>(Brings::kEntries) &&
                         Index(message.index.value() + message.entries.size()) == message.commit;
    copy->writes_fetched = true;
    const Result<> written = co_await WriteFetched(partition, std::move(fetched));
    if (!written.has_value() && !MayAskAgain(written.error())) co_return GiveUp(partition, written.error().message());
    Find(partition)->writes_fetched = false;
    Find(partition)->fetch_ticks = 0;
    changed_.NotifyAll();
    if (is_last && applied() < goal.index) AskForEntries(*Find(partition));
  }
  Copy* const copy = Find(partition);
  const Index before(log_->replicas().Of(partition)->in_force.reached.value());
  const bool has_all = applied() >= goal.index && (goal.index == before || copy->TermAt(goal.index) == goal.term);
  std::vector<raft::Snapshot>& points = copy->note.points;
  if (has_all && (points.empty() || points.back().index < goal.index)) {
    points.push_back(goal);
    const Result<> saved = co_await Save(partition, copy->note);
    if (!saved.has_value()) co_return GiveUp(partition, saved.error().message());
  }
  copy->fetch.reset();
  copy->fetched.clear();
  copy->install.reset();
  copy->is_catching_up = copy->is_its_turn = false;
  OpenAnew(copy);
  BeginFetches();
}

Task<Result<>> Replicas::Engine::WriteFetched(PartitionId partition, Fetched fetched) {
  Copy* const copy = Find(partition);
  const raft::Message& message = fetched.packet.message;
  if (message.context[0] == static_cast<std::uint8_t>(Brings::kState)) {
    co_return co_await InstallItems(partition, std::move(fetched));
  }
  const Index applied(log_->replicas().Of(partition)->applied.value());
  const Index last(message.index.value() + message.entries.size());
  if (last <= applied) co_return Result<>();
  if (message.index > applied) co_return Result<>();  // Some before it were lost: they are asked for again.

  // What is here already stays, up to the first one that is another.
  std::size_t at = applied.value() - message.index.value();
  const auto index_of = [&message](std::size_t i) { return Index(message.index.value() + 1 + i); };
  while (at < message.entries.size() && InMemory(*copy, index_of(at), message.entries[at].term) != nullptr) ++at;
  std::vector<ReplicaEntryPtr> entries;
  for (std::size_t i = at; i < message.entries.size(); ++i) {
    ReplicaEntryPtr entry = std::move(fetched.entries[i]);
    if (message.entries[i].kind != raft::Entry::Kind::kPlain) entry = OwnEntryOf(message.entries[i]);
    // It had come before, by the way of new entries.
    if (entry == nullptr) {
      if (auto came = copy->came.extract({index_of(i), message.entries[i].term})) entry = std::move(came.mapped());
    }
    if (entry == nullptr) co_return Error(Errc::kNotFound, "an entry came without what it says");
    entry->pending.term = replog::Epoch(message.entries[i].term.value());
    entries.push_back(std::move(entry));
  }
  if (!entries.empty()) {
    copy->Replace(index_of(at), {message.entries.begin() + static_cast<std::ptrdiff_t>(at), message.entries.end()});
    replog::ReplicaLog::Batch batch{.epoch = replog::Epoch(std::max(copy->note.state.term, message.term).value()),
                                    .committed = replog::Index(last.value()),
                                    .first = replog::Index(index_of(at).value()),
                                    .entries = std::move(entries)};
    const auto written = std::make_shared<async::OneShot<Result<>>>();
    log_->replicas().Write(partition, std::move(batch),
                           [written](Result<> result) { written->Set(std::move(result)); });
    CO_RETURN_IF_ERROR(co_await written->Wait());
  }
  log_->replicas().Apply(partition, replog::Index(last.value()));
  Settle(copy);
  co_return Result<>();
}

// --- The member that has them ---

void Replicas::Engine::Take(NodeId from, const EntriesWanted& wanted) {
  const PartitionId partition(wanted.group.value());
  Copy* const copy = Find(partition);
  Neighbour* const to = NeighbourAt(from);
  if (copy == nullptr || to == nullptr || is_stopping_) return;
  const replog::Partition& log = *log_->replicas().Of(partition);
  const Index upto =
      std::min({wanted.upto, Index(log.applied.value()), Index(wanted.after.value() + kEntriesAnAnswer)});
  KeepBehind(copy, std::max(wanted.after, Index(log.in_force.reached.value())));
  // A member that has begun with entries can take no state, so none must be about to end them.
  const bool may_be_cut = wanted.after == Index() && (log.writing != nullptr || log.written != nullptr);
  if (may_be_cut || wanted.after.value() < log.in_force.reached.value()) {
    if (sending_.emplace(partition, from).second) tasks_.Spawn(SendState(partition, from));
    return;
  }
  for (Index index = wanted.after; index < upto;) {
    raft::Packet packet{.group = wanted.group, .message = {}};
    raft::Message& message = packet.message;
    message.from = copy->note.member;
    message.term = copy->lead.term;
    message.index = index;
    message.log_term = copy->TermAt(index);
    message.commit = upto;
    message.context = {static_cast<std::uint8_t>(Brings::kEntries)};
    for (std::uint64_t i = 0; i < kEntriesAPacket && index < upto; ++i) {
      index = index.Next();
      const auto special = copy->special.find(index);
      message.entries.push_back(
          special != copy->special.end()
              ? special->second
              : raft::Entry{.kind = raft::Entry::Kind::kPlain, .term = copy->TermAt(index), .changes = {}});
    }
    std::vector<ReplicaEntryPtr> not_in_memory(message.entries.size());
    to->Send(std::move(packet), std::move(not_in_memory));
  }
}

// A member that is new has less than all had before it came.
void Replicas::Engine::KeepBehind(Copy* copy, Index index) {
  if (index >= copy->all_have) return;
  copy->all_have = index;
  const AllHave news{.group = GroupId(copy->partition.value()), .index = index};
  for (const std::unique_ptr<Neighbour>& neighbour : neighbours_) neighbour->Send(std::span(&news, 1));
}

// --- The state before the log ---

Task<void> Replicas::Engine::SendState(PartitionId partition, NodeId to) {
  Result<> sent = Error(Errc::kUnsupported, "this node cannot send the state before its log");
  if (options_.change_bodies) sent = co_await SendPieces(partition, to);
  sending_.erase({partition, to});
  // A newer snapshot has taken its place, or the link has ended: the other node asks again.
  if (sent.has_value()) co_return;
  base::LogWarning("replica_state_not_sent", {{"partition", partition.value()},
                                              {"node", to.value()},
                                              {"error", sent.error().message()},
                                              {"note", "that node asks again"}});
}

Task<Result<>> Replicas::Engine::SendPieces(PartitionId partition, NodeId to) {
  const replog::Partition* const log = log_->replicas().Of(partition);
  // A snapshot that is on its way would end the entries behind the one that is sent.
  while (log->writing != nullptr) co_await changed_.Wait();
  if (log->written != nullptr) CO_RETURN_IF_ERROR(co_await log_->replicas().Checkpoint());
  const Index reached(log->in_force.reached.value());
  if (reached == Index()) co_return Result<>();
  Position position{.reached = reached};
  for (const mffs::Location place : log_->replicas().StateOf(partition)) {
    ASSIGN_OR_CO_RETURN(std::string piece, co_await log_->replicas().ReadPiece(place));
    std::vector<replog::BodyRef> mails;
    CO_RETURN_IF_ERROR(options_.change_bodies(partition, piece, [&](replog::BodyRef& mail) { mails.push_back(mail); }));
    std::vector<Sender::Load> items;
    std::uint64_t bytes = 0;
    for (replog::BodyRef& mail : mails) {
      // What is gone was given up by an entry that follows.
      if (mail.empty() || !log_->replicas().HasMail(mail)) continue;
      bytes += mail.size_bytes;
      items.push_back({.text = {.type = static_cast<std::uint8_t>(StateItem::kMail),
                                .stream = mffs::Stream::kMailbox,
                                .body = mail.id,
                                .mail_bytes = mail.size_bytes},
                       .body = std::move(mail)});
      if (bytes < kStatePacketBytes) continue;
      bytes = 0;
      if (!co_await SendItems(partition, to, &position, std::exchange(items, {}))) co_return Result<>();
    }
    items.push_back({.text = {.type = static_cast<std::uint8_t>(StateItem::kPiece), .meta = std::move(piece)}});
    if (!co_await SendItems(partition, to, &position, std::move(items))) co_return Result<>();
  }
  std::string end;
  base::Encoder(end).U64(reached.value());
  std::vector<Sender::Load> last;
  last.push_back({.text = {.type = static_cast<std::uint8_t>(StateItem::kEnd), .meta = std::move(end)}});
  co_await SendItems(partition, to, &position, std::move(last));
  co_return Result<>();
}

Task<bool> Replicas::Engine::SendItems(PartitionId partition, NodeId to, Position* position,
                                       std::vector<Sender::Load> items) {
  const GroupId group(partition.value());
  while (NeighbourAt(to) != nullptr && NeighbourAt(to)->WaitingOf(group) > 2) co_await changed_.Wait();
  Neighbour* const neighbour = NeighbourAt(to);
  if (neighbour == nullptr) co_return false;
  raft::Packet packet{.group = group, .message = {}};
  packet.message.context = {static_cast<std::uint8_t>(Brings::kState)};
  packet.message.index = Index(position->number);
  packet.message.commit = position->reached;
  packet.message.entries.resize(items.size());
  position->number += items.size();
  neighbour->Send(std::move(packet), std::move(items));
  co_return true;
}

Task<Result<>> Replicas::Engine::InstallItems(PartitionId partition, Fetched fetched) {
  Copy* const copy = Find(partition);
  const std::uint64_t number = fetched.packet.message.index.value();
  // It was asked for twice.
  if (fetched.packet.message.commit.value() <= log_->replicas().Of(partition)->applied.value()) co_return Result<>();
  if (number == 0) {
    copy->install.reset();
    if (!options_.change_bodies || !log_->replicas().Of(partition)->never_used()) {
      co_return Error(Errc::kUnsupported, "this copy is older than the logs of the others");
    }
    copy->install = log_->replicas().Install(partition, options_.change_bodies);
    copy->install_next = 0;
  }
  // Something before it found no room here: the state is asked for again.
  if (copy->install == nullptr || number != copy->install_next) co_return Result<>();
  copy->install_next += fetched.entries.size();
  for (const ReplicaEntryPtr& item : fetched.entries) {
    if (item == nullptr) co_return Error(Errc::kCorrupt, "a part of the state came without what it says");
    replog::Draft& draft = item->pending.draft;
    switch (static_cast<StateItem>(draft.type)) {
      case StateItem::kMail:
        CO_RETURN_IF_ERROR(co_await copy->install->AddMail(item->pending.body.id, draft.stream, std::move(draft.body)));
        break;
      case StateItem::kPiece:
        CO_RETURN_IF_ERROR(co_await copy->install->AddPiece(std::move(draft.meta)));
        break;
      case StateItem::kEnd: {
        base::Decoder in(draft.meta);
        const replog::Index reached(in.U64());
        if (!in.AtEnd()) co_return Error(Errc::kCorrupt, "the end of the state cannot be read");
        CO_RETURN_IF_ERROR(co_await FinishInstall(partition, reached));
        copy->install.reset();
        AskForEntries(*copy);
        co_return Result<>();
      }
    }
  }
  co_return Result<>();
}

Task<Result<>> Replicas::Engine::FinishInstall(PartitionId partition, replog::Index reached) {
  while (is_loading_) co_await changed_.Wait();
  is_loading_ = true;
  Result<> finished = co_await Find(partition)->install->Finish(reached);
  is_loading_ = false;
  changed_.NotifyAll();
  co_return finished;
}

// --- What all have ---

// By that the others know how much of their logs they may give up.
void Replicas::Engine::TellAllHave() {
  std::map<NodeId, std::vector<AllHave>> news;
  for (auto& [partition, copy] : copies_) {
    if (!copy.lead.is_ours) continue;
    Index all(log_->replicas().Of(partition)->applied.value());
    const std::vector<raft::MemberId> members = copy.members.All();
    for (const raft::MemberId member : members) {
      if (member != copy.note.member) all = std::min(all, copy.have[member]);
    }
    if (all <= copy.all_have) continue;
    copy.all_have = all;
    for (const raft::MemberId member : members) {
      if (member != copy.note.member) news[member.node].push_back({GroupId(partition.value()), all});
    }
  }
  for (const auto& [node, of_node] : news) {
    if (Neighbour* const to = NeighbourAt(node)) to->Send(of_node);
  }
}

void Replicas::Engine::Take(NodeId, std::span<const AllHave> news) {
  for (const AllHave& one : news) {
    if (Copy* const copy = Find(PartitionId(one.group.value()))) copy->all_have = one.index;
  }
}

}  // namespace cluster::replica
