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
// Partitions at a time: each has some packets in memory, on both nodes.
constexpr std::ptrdiff_t kFetchesMax = 24;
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
    const replog::Partition& log = LogOf(copy);
    const std::uint64_t goal = copy.fetch->snapshot.index.value();
    // Of a goal that lies before the state here its leader learns so, and offers a newer one.
    if (log.applied.value() < goal || goal < log.in_force.reached.value()) AskForEntries(copy);
    if (log.applied.value() >= goal) {
      // All came the last time, but for the point from which the engine goes on.
      copy.is_catching_up = true;
      tasks_.Spawn(CatchUp(partition));
    }
  }
  wants_to_fetch_ = false;
}

void Replicas::Engine::AskForEntries(const Copy& copy) {
  Neighbour* const from = NeighbourAt(copy.fetch->from.node);
  if (from == nullptr) return;
  EntriesWanted wanted{.group = copy.fetch->group,
                       .after = Index(LogOf(copy).applied.value()),
                       .upto = copy.fetch->snapshot.index,
                       .large_mails = log_->replicas().LargeMailsOf(copy.partition)};
  std::ranges::sort(wanted.large_mails);
  from->Send(wanted);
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
  // Its own log has come so far meanwhile, and what it has acknowledged behind that must stay.
  if (Find(partition)->Has(LogOf(*Find(partition)), goal.index, goal.term)) {
    log_->replicas().Apply(partition, replog::Index(goal.index.value()));
  }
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
  if (const Result<> noted = has_all ? co_await NoteGoal(copy) : Result<>(); !noted.has_value()) {
    co_return GiveUp(partition, noted.error().message());
  }
  copy->fetch.reset();
  copy->fetched.clear();
  copy->install.reset();
  copy->is_catching_up = copy->is_its_turn = false;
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
  if (message.context[0] == static_cast<std::uint8_t>(Brings::kState)) {
    Result<> installed = co_await InstallItems(partition, std::move(fetched));
    if (!installed.has_value()) copy->install.reset();
    co_return installed;
  }
  const Index applied(log_->replicas().Of(partition)->applied.value());
  const Index last(message.index.value() + message.entries.size());
  if (last <= applied) co_return Result<>();
  if (message.index > applied) co_return Result<>();  // Some before it were lost: they are asked for again.
  copy->install.reset();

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
  for (Index index = wanted.after; index < upto;) {
    raft::Packet packet{.group = wanted.group, .message = {}};
    raft::Message& message = packet.message;
    message.from = copy->note.member;
    message.term = copy->note.state.term;  // Their epoch there. That of the lead is 0 while this member is renamed.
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
