// How Replicas::Engine brings entries to a member that is new or was away for long: the leader's engine has given them
// up, but they are in the logs of the others.
#include <algorithm>
#include <utility>

#include "async/one_shot.h"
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
constexpr std::uint64_t kPacketsAnAnswer = 5;
// Partitions at a time: each has some packets in memory, on both nodes.
constexpr std::ptrdiff_t kFetchesMax = 24;
constexpr std::uint32_t kAskAgainTicks = 20;
constexpr std::uint32_t kGiveUpTicks = 50;
// A full volume tries again this seldom. A newer snapshot may need no room, because its mail has been deleted.
constexpr std::uint32_t kFullRetryTicks = 300;
constexpr std::uint64_t kFirstRequestEntries = 8;
// Mail may follow a run of flag changes, so no entry is taken to be smaller than this.
constexpr std::uint64_t kEntryBytesMin = 1024;

// Sizes the next request by the entries that have just arrived.
std::uint64_t EntriesFor(std::uint64_t request_bytes, const Fetched& fetched, std::uint64_t entries_before) {
  std::uint64_t bytes = 1;
  for (const ReplicaEntryPtr& entry : fetched.entries) {
    if (entry != nullptr) bytes += entry->pending.draft.meta.size() + entry->pending.draft.body.size_bytes();
  }
  return std::clamp<std::uint64_t>(request_bytes * fetched.entries.size() / bytes, 1,
                                   std::min(2 * entries_before, request_bytes / kEntryBytesMin + 1));
}

// It is asked for again. After anything else what this copy has is not known, and it must say nothing more.
bool MayAskAgain(const Error& error) {
  return error.code() == Errc::kNotFound || error.code() == Errc::kBusy;
}

}  // namespace

// --- The member that lacks them ---

void Replicas::Engine::Fetch(const raft::FetchSnapshot& fetch) {
  Copy* const copy = Find(PartitionId(fetch.group.value()));
  if (copy == nullptr || copy->fetch) return;
  if (ticks_ < copy->leaving_until_tick) return driver_.SnapshotFailed(fetch.group);
  if (copy->no_room_tick.has_value()) {
    const std::uint32_t waited = ticks_ - *copy->no_room_tick;
    const bool is_full = roomless_ticks_ > 0 && log_->replicas().MeasureRoom(mffs::Need::kAccepted) == 0;
    if (waited < (is_full ? kFullRetryTicks : kAskAgainTicks)) return driver_.SnapshotFailed(fetch.group);
  }
  copy->no_room_tick.reset();
  copy->fetch_entries = kFirstRequestEntries;
  copy->fetch = fetch;
  wants_to_fetch_ = true;
  BeginFetches();
}

void Replicas::Engine::BeginFetches() {
  if (!wants_to_fetch_) return;
  wants_to_fetch_ = false;
  // Rate-limited fetches may take hours, so they are counted apart from those that a quorum may wait for.
  std::map<bool, std::ptrdiff_t> running;
  for (const auto& [partition, copy] : copies_) {
    if (copy.is_its_turn) running[IsRateLimited(copy)] += 1;
  }
  for (auto& [partition, copy] : copies_) {
    if (!copy.fetch || copy.is_its_turn) continue;
    if (running[IsRateLimited(copy)]++ >= kFetchesMax) {
      wants_to_fetch_ = true;
      continue;
    }
    copy.is_its_turn = true;
    copy.fetch_ticks = 0;
    const replog::Partition& log = LogOf(copy);
    const std::uint64_t goal = copy.fetch->snapshot.index.value();
    // Of a goal that lies before the state here its leader learns so, and offers a newer one.
    if (log.applied.value() < goal || goal < log.in_force.reached.value()) AskForEntries(&copy);
    if (log.applied.value() >= goal) {
      // All came the last time, but for the point from which the engine goes on.
      copy.is_catching_up = true;
      tasks_.Spawn(CatchUp(partition));
    }
  }
}

// A replica gets a vote only after it has been complete. A new node serves no client without partition 0 and the queue.
bool Replicas::Engine::IsRateLimited(const Copy& copy) const {
  return move_rate_.is_limited() && copy.note.points.empty() && copy.partition != PartitionId() &&
         copy.partition < replog::kFirstQueuePartition;
}

std::uint64_t Replicas::Engine::RequestBytes(const Copy& copy) const {
  return IsRateLimited(copy) ? move_rate_.RequestBytes() : MoveRate::kRequestBytesMax;
}

void Replicas::Engine::AskForEntries(Copy* copy) {
  if (copy->fetch_ends) return;
  const bool is_at_goal = LogOf(*copy).applied.value() >= copy->fetch->snapshot.index.value();
  if (is_at_goal || !IsRateLimited(*copy)) return SendRequest(copy);
  move_rate_.Enqueue(copy->partition);
  SendAdmittedRequests();
}

void Replicas::Engine::SendAdmittedRequests() {
  while (const std::optional<PartitionId> partition = move_rate_.Admit()) SendRequest(Find(*partition));
}

void Replicas::Engine::SendRequest(Copy* copy) {
  Neighbour* const from = NeighbourAt(copy->fetch->from.node);
  if (from == nullptr) return;
  const Index after(LogOf(*copy).applied.value());
  from->Send(EntriesWanted{.group = copy->fetch->group,
                           .after = after,
                           .upto = std::min(copy->fetch->snapshot.index, Index(after.value() + copy->fetch_entries)),
                           .part = copy->cursor.NextRequest(RequestBytes(*copy))});
}

void Replicas::Engine::GoOnFetching(Copy* copy) {
  const NodeId from = copy->fetch->from.node;
  // The answer may wait behind others. But a rate-limited move leaves the link idle, and would hide a lost request.
  const bool is_link_busy = bringing_.contains(from) || (IsRateLimited(*copy) && bringing_limited_.contains(from));
  if (!copy->is_its_turn || copy->writes_fetched || is_link_busy || move_rate_.IsWaiting(copy->partition)) {
    copy->fetch_ticks = 0;
  } else if (++copy->fetch_ticks % kAskAgainTicks == 0 && copy->fetched.empty()) {
    AskForEntries(copy);
  }
  if (!Reaches(from) || copy->fetch_ticks > kGiveUpTicks) copy->fetch_ends = true;
  if (!copy->fetch_ends || copy->is_catching_up) return;
  // Its leader may be another one by now, and will offer what it has.
  EndFetch(copy);
  driver_.SnapshotFailed(GroupId(copy->partition.value()));
}

void Replicas::Engine::EndFetch(Copy* copy) {
  copy->fetch.reset();
  copy->fetched.clear();
  copy->is_catching_up = copy->is_its_turn = copy->fetch_ends = false;
  move_rate_.Forget(copy->partition);
  if (copy->install == nullptr || !copy->no_room_tick.has_value()) return;
  // Many unfinished installs could fill the volume so that none ends. Only that of the lowest partition stays.
  const auto goes_first = [copy](const auto& row) {
    return row.first < copy->partition && row.second.install != nullptr;
  };
  if (std::ranges::any_of(copies_, goes_first)) return copy->DropInstall();
  // The pieces have used up the room that is kept for the changes of all partitions.
  if (!copy->cursor.has_piece()) {
    copy->install->DropPieces();
    copy->cursor = {};
  }
}

void Replicas::Engine::FetchedBytesCome(NodeId from, GroupId group, std::size_t bytes) {
  const Copy* const copy = Find(PartitionId(group.value()));
  const bool is_limited = copy != nullptr && IsRateLimited(*copy);
  (is_limited ? bringing_limited_ : bringing_).insert(from);
  if (is_limited) move_rate_.CountReceived(bytes);
}

// The member is closed while it fetches, and its group may need its vote.
void Replicas::Engine::FetchLacksRoom(GroupId group) {
  Copy* const copy = Find(PartitionId(group.value()));
  if (copy == nullptr || !copy->fetch) return;
  copy->no_room_tick = ticks_;
  copy->fetch_ends = true;
}

// Another leader may have a longer log. Its entries could not bring a large mail that the install holds.
void Replicas::Engine::EntriesCome(GroupId group) {
  Copy* const copy = Find(PartitionId(group.value()));
  if (copy != nullptr && copy->install != nullptr && !copy->writes_fetched) copy->DropInstall();
}

// Meanwhile the member is closed: its log grows by a way that the engine knows nothing of. Then it opens as after a
// restart.
Task<void> Replicas::Engine::CatchUp(PartitionId partition) {
  while (Find(partition) != nullptr && Find(partition)->writes > 0) co_await changed_.Wait();
  if (Find(partition) == nullptr) co_return;
  driver_.Close(GroupId(partition.value()));
  Find(partition)->life = ++last_life_;
  const raft::Snapshot goal = Find(partition)->fetch->snapshot;
  // Its own log has come so far meanwhile, and what it has acknowledged behind that must stay.
  if (Find(partition)->Has(LogOf(*Find(partition)), goal.index, goal.term)) {
    Find(partition)->DropInstall();
    log_->replicas().Apply(partition, replog::Index(goal.index.value()));
  }
  const auto applied = [this, partition] { return Index(log_->replicas().Of(partition)->applied.value()); };
  while (applied() < goal.index && (!Find(partition)->fetch_ends || !Find(partition)->fetched.empty())) {
    Copy* const copy = Find(partition);
    if (copy->fetched.empty()) {
      co_await changed_.Wait();
      continue;
    }
    Fetched fetched = std::move(copy->fetched.front());
    copy->fetched.pop_front();
    copy->writes_fetched = true;
    const Result<> written = co_await WriteFetched(partition, std::move(fetched));
    if (!written.has_value() && !MayAskAgain(written.error())) co_return GiveUp(partition, written.error().message());
    Find(partition)->writes_fetched = false;
    Find(partition)->fetch_ticks = 0;
    changed_.NotifyAll();
  }
  Copy* const copy = Find(partition);
  const Index before(log_->replicas().Of(partition)->in_force.reached.value());
  const bool has_all = applied() >= goal.index && (goal.index == before || copy->TermAt(goal.index) == goal.term);
  if (const Result<> noted = has_all ? co_await NoteGoal(copy) : Result<>(); !noted.has_value()) {
    co_return GiveUp(partition, noted.error().message());
  }
  EndFetch(copy);
  OpenAnew(copy);
  BeginFetches();
}

Task<Result<>> Replicas::Engine::NoteGoal(Copy* copy) {
  std::vector<raft::Snapshot>& points = copy->note.points;
  const raft::Snapshot& goal = copy->fetch->snapshot;
  const auto place = std::ranges::lower_bound(points, goal.index, {}, &raft::Snapshot::index);
  if (place != points.end() && place->index == goal.index) co_return Result<>();
  points.insert(place, goal);
  const Index begin(LogOf(*copy).in_force.reached.value());
  while (points.size() > 1 && points.front().index < begin) points.erase(points.begin());
  co_return co_await Save(copy->partition, copy->note);
}

Task<Result<>> Replicas::Engine::WriteFetched(PartitionId partition, Fetched fetched) {
  Copy* const copy = Find(partition);
  const raft::Message& message = fetched.packet.message;
  const auto brings = static_cast<Brings>(message.context[0]);
  if (brings == Brings::kEntries) {
    // An answer that has come twice must not cause a second request, or all later ones would come twice too.
    const bool asks_for_more = Index(message.index.value() + message.entries.size()) == message.commit &&
                               message.commit.value() > LogOf(*copy).applied.value();
    if (asks_for_more) copy->fetch_entries = EntriesFor(RequestBytes(*copy), fetched, copy->fetch_entries);
    Result<> written = co_await WriteEntries(partition, std::move(fetched));
    const bool is_short = LogOf(*copy).applied.value() < copy->fetch->snapshot.index.value();
    if (asks_for_more && is_short) AskForEntries(copy);
    co_return written;
  }
  Result<> installed = co_await InstallPart(copy, std::move(fetched));
  if (installed.has_value()) co_return installed;
  if (installed.error().code() != Errc::kNoSpace) {
    copy->DropInstall();
    co_return installed;
  }
  FetchLacksRoom(GroupId(partition.value()));
  co_return Result<>();
}

Task<Result<>> Replicas::Engine::WriteEntries(PartitionId partition, Fetched fetched) {
  Copy* const copy = Find(partition);
  const raft::Message& message = fetched.packet.message;
  const Index applied(log_->replicas().Of(partition)->applied.value());
  const Index last(message.index.value() + message.entries.size());
  if (last <= applied) co_return Result<>();
  if (message.index > applied) co_return Result<>();  // Some before it were lost: they are asked for again.
  copy->DropInstall();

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
  if (wanted.after >= wanted.upto) return PlanNewerPoint(copy);
  copy->fetching[from] = ticks_;
  const Index upto =
      std::min({wanted.upto, Index(log.applied.value()), Index(wanted.after.value() + AllowFetch(*copy, from))});
  KeepBehind(copy, std::max(wanted.after, Index(log.in_force.reached.value())));
  // A new member would get all mail that has come and gone since, for nothing.
  const bool may_be_cut = wanted.after == Index() && (log.writing != nullptr || log.written != nullptr);
  if (may_be_cut || wanted.after.value() < log.in_force.reached.value()) {
    if (sending_.emplace(partition, from).second) tasks_.Spawn(SendState(from, wanted));
    return;
  }
  // An interruption loses the packet that is arriving, so even a short answer is cut into several.
  const std::uint64_t count = upto.value() - std::min(upto, wanted.after).value();
  const std::uint64_t packet_entries = std::min((count + kPacketsAnAnswer - 1) / kPacketsAnAnswer, kEntriesAPacket);
  for (Index index = wanted.after; index < upto;) {
    raft::Packet packet{.group = wanted.group, .message = {}};
    raft::Message& message = packet.message;
    message.from = copy->note.member;
    message.term = copy->note.state.term;  // Their epoch there. That of the lead is 0 while this member is renamed.
    message.index = index;
    message.log_term = copy->TermAt(index);
    message.commit = upto;
    message.context = {static_cast<std::uint8_t>(Brings::kEntries)};
    for (std::uint64_t i = 0; i < packet_entries && index < upto; ++i) {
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

// --- What all have ---

// By that the others know how much of their logs they may give up.
void Replicas::Engine::TellAllHave() {
  std::map<NodeId, std::vector<AllHave>> news;
  for (auto& [partition, copy] : copies_) {
    if (!copy.lead.is_ours) continue;
    Index all(log_->replicas().Of(partition)->applied.value());
    const std::vector<raft::MemberId> members = copy.members.All();
    for (const raft::MemberId member : members) {
      if (member != copy.note.member) all = std::min(all, copy.others[member].has);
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
