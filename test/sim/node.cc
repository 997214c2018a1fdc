#include "sim/node.h"

#include <utility>

#include "base/check.h"

namespace sim {

using raft::Entry;
using raft::GroupId;
using raft::Index;

namespace {

constexpr std::uint64_t kSnapshotEvery = 30;  // Entries.
constexpr std::uint64_t kKeptBehind = 10;
// As in node/cluster/hosting.cc.
constexpr std::uint32_t kRealElectionTicks = 30;
constexpr raft::DriverOptions kRealDriver{
    .disk_ticks_max = kRealElectionTicks, .spreads_leads = false, .leader_rest_ticks = 3, .follower_rest_ticks = 12};

// By the rule of replog's recovery.
bool IsFoundAgain(const Replica& replica) {
  const auto found = replica.records.Recover();
  if (!found.has_value()) return false;
  const Index reached = replica.snapshot.index;
  const std::uint64_t last = std::max(replica.log.last(), reached).value();
  if (found->size() != last - reached.value()) return false;
  for (std::size_t i = 0; i < found->size(); ++i) {
    if (*replica.log.Find(Index(reached.value() + 1 + i)) != (*found)[i]) return false;
  }
  return true;
}

raft::OpenGroup AsRead(GroupId group, const Replica& replica) {
  raft::OpenGroup open{.group = group,
                       .member = replica.member,
                       .state = replica.state,
                       .snapshot = replica.snapshot,
                       .runs = {},
                       .last = std::max(replica.log.last(), replica.snapshot.index),
                       .special = {}};
  raft::Term term = replica.snapshot.term;
  for (Index index = replica.snapshot.index.Next(); index <= open.last; index = index.Next()) {
    const Entry& entry = replica.log.Find(index)->entry;
    if (entry.term != term) open.runs.push_back({index, term = entry.term});
    if (entry.kind != Entry::Kind::kPlain) open.special.emplace_back(index, entry);
  }
  return open;
}

}  // namespace

// --- The process ---

void Node::Start() {
  CHECK(!is_up());
  ++life_;
  paused_until_ = Ms(0);
  auto core = world_.has_real_timing ? raft::Core::Load(object_, {.election_ticks = kRealElectionTicks})
                                     : raft::Core::Load(object_, {});
  CHECK(core.has_value());
  core_ = *std::move(core);
  // In each second life, so that nodes of both kinds meet.
  const auto options =
      life_ % 2 == 1 ? raft::DriverOptions{.leader_rest_ticks = 1, .follower_rest_ticks = 6} : raft::DriverOptions{};
  driver_ = std::make_unique<raft::Driver>(id_, *core_, world_.has_real_timing ? kRealDriver : options);
  VolumeImage& image = disk_.image();
  starts_.emplace(image.id, image.starts, image.noted);
  starts_->Begin(world_.random.Next(), image.written);
  image.starts = starts_->starts();
  ++image.written;
  for (const auto& [group, replica] : image.replicas) {
    if (!IsFoundAgain(replica)) world_.oracle.Fail("a restart finds another log than was written");
    Open(group, replica);
  }
  PlanRun();
}

void Node::Open(GroupId group, const Replica& replica) {
  CHECK(driver_->Open(AsRead(group, replica)).has_value());
  Member member;
  member.id = replica.member;
  member.log = replica.log;
  member.state = replica.snapshot_state;
  member.members = {replica.snapshot.members};
  // A process that was killed heard nothing of its last writes.
  world_.oracle.Installed(group, member.id, replica.snapshot.index);
  for (Index index = replica.snapshot.index.Next(); index <= replica.log.last(); index = index.Next()) {
    world_.oracle.Durable(group, member.id, index, replica.log.Find(index)->entry.term);
  }
  members_.emplace(group, std::move(member));
}

void Node::Crash(bool loses_power) {
  driver_.reset();
  core_.reset();
  members_.clear();
  ++life_;
  if (loses_power) {
    disk_.CutPower(world_.random);
  } else {
    disk_.FinishAll();
  }
}

void Node::Later(Ms delay, std::function<void()> what) {
  world_.time.In(delay, [this, life = life_, what = std::move(what)]() mutable {
    if (life != life_ || !is_up()) return;
    if (IsPaused()) return Later(paused_until_ - world_.time.now(), std::move(what));
    what();
  });
}

void Node::PlanRun() {
  if (std::exchange(run_is_planned_, true)) return;
  world_.time.In(Ms(0), [this] {
    run_is_planned_ = false;
    if (is_up()) Run();
  });
}

Member* Node::Find(GroupId group) {
  const auto found = members_.find(group);
  return found == members_.end() ? nullptr : &found->second;
}

// --- Events ---

void Node::Tick() {
  // The one case that is left out (docs/testing.md): a member that votes alone by an old copy would lead beside the
  // group's true leader. No rule can forbid that, since it looks to its node like a restart while the others are down.
  for (const auto& [group, member] : members_) {
    const raft::Members& members = member.members.back();
    const bool votes_alone = !members.IsJoint() && members.voters == std::vector{member.id};
    driver_->SetMayStand(group, !(is_set_back_unseen_ && votes_alone));
  }
  driver_->Tick();
  PlanRun();
}

void Node::Receive(raft::NodeId from, const Parcel& parcel) {
  starts_->Hear(parcel.volume, parcel.written);
  for (std::size_t i = 0; i < parcel.packets.size(); ++i) {
    const auto& [group, message] = parcel.packets[i];
    Member* const member = Find(group);
    if (member == nullptr || message.to != member->id) continue;
    if (message.snapshot) member->offered[message.snapshot->index] = parcel.states[i];
    for (std::size_t k = 0; k < message.entries.size(); ++k) {
      const Index index(message.index.value() + 1 + k);
      member->payloads[{index, message.entries[k].term}] = parcel.payloads[i][k];
    }
  }
  driver_->Receive(from, parcel.packets);
  PlanRun();
}

void Node::PeerSilent(raft::NodeId peer) {
  driver_->PeerSilent(peer);
  PlanRun();
}

void Node::PeerClosed(raft::NodeId peer) {
  driver_->PeerClosed(peer);
  PlanRun();
}

void Node::Run() {
  auto run = driver_->Run();
  if (!run.has_value()) return world_.oracle.Fail(run.error().message());
  raft::Actions& actions = *run;
  for (const raft::GroupClosed& closed : actions.closed) {
    world_.oracle.Fail("node " + std::to_string(id_.value()) + ", group " + std::to_string(closed.group.value()) +
                       ": the log does not fit: " + closed.reason);
  }
  for (const raft::Proposed& proposed : actions.proposed) HandOutIndexes(proposed);
  for (raft::NeedWrite& write : actions.writes) Write(std::move(write));
  for (raft::Frame& frame : actions.frames) Post(std::move(frame));
  for (const raft::Committed& committed : actions.commits) Apply(committed);
  for (raft::MembersChanged& changed : actions.members) {
    if (Member* const member = Find(changed.group)) member->members.push_back(std::move(changed.members));
  }
  for (const raft::LeadChange& lead : actions.leads) FollowLead(lead);
  for (const raft::ReadAnswer& answer : actions.reads) Answer(answer);
  for (const raft::FetchSnapshot& fetch : actions.fetches) Fetch(fetch);
  for (const raft::Committed& committed : actions.commits) {
    Member* const member = Find(committed.group);
    if (member == nullptr) continue;
    AnswerClients(committed.group, *member);
    TakeSnapshot(committed.group, *member, kSnapshotEvery);
  }
  for (const GroupId group : actions.stale_snapshots) {
    if (Member* const member = Find(group)) TakeSnapshot(group, *member, 1);
  }
}

// --- Disk ---

void Node::HandOutIndexes(const raft::Proposed& proposed) {
  Member* const member = Find(proposed.group);
  if (member == nullptr || member->proposals.empty()) return;
  const std::vector<std::uint64_t> payloads = std::move(member->proposals.front());
  member->proposals.pop_front();
  if (proposed.count == 0) return;
  Index index(proposed.last.value() + 1 - payloads.size());
  for (const std::uint64_t payload : payloads) {
    member->payloads[{index, proposed.term}] = payload;
    member->waiting[index] = {proposed.term, member->members.size() - 1};
    index = index.Next();
  }
}

void Node::Write(raft::NeedWrite step) {
  Member* const member = Find(step.group);
  if (member == nullptr) return;
  DiskWrite write{
      .group = step.group, .member = member->id, .step = {}, .payloads = {}, .installed = {}, .snapshot = {}};
  if (step.install) {
    write.installed = member->offered.at(step.install->index);
    // A newer one may be on its way already.
    member->offered.erase(member->offered.begin(), member->offered.upper_bound(step.install->index));
    member->log = Log(step.install->index);
  }
  for (std::size_t i = 0; i < step.entries.size(); ++i) {
    const Index index(step.first.value() + i);
    Record record{step.entries[i], 0};
    if (record.entry.kind == Entry::Kind::kPlain) {
      const auto payload = member->payloads.find({index, record.entry.term});
      if (payload == member->payloads.end()) return world_.oracle.Fail("an entry came without what it says");
      record.payload = payload->second;
    }
    world_.oracle.Written(step.group, step.accepted_in, index, record);
    write.payloads.push_back(record.payload);
    member->log.Put(index, std::move(record));
  }
  const Index commit = step.state.commit;
  write.step = std::move(step);
  const std::uint64_t number = disk_.Begin(write);
  if (world_.plant == Plant::kWriteConfirmedBeforeItsFlush) {
    driver_->Written(write.group);
    PlanRun();
  }
  if (world_.plant == Plant::kUnwrittenEntriesApplied) Apply(write.group, *member, commit);
  Later(world_.Between(1, static_cast<int>(disk_time_.count())),
        [this, number, write = std::move(write)] { Finish(number, write); });
}

void Node::Finish(std::uint64_t number, const DiskWrite& write) {
  if (!disk_.Finish(number)) return;
  Member* const member = Find(write.group);
  if (member == nullptr || member->id != write.member) return;
  if (write.snapshot) {
    member->is_snapshotting = false;
    member->log.Release(write.snapshot->upto);
    driver_->SnapshotTaken(write.group, write.snapshot->snapshot, write.snapshot->upto);
    return PlanRun();
  }
  for (std::size_t i = 0; i < write.step->entries.size(); ++i) {
    world_.oracle.Durable(write.group, write.member, Index(write.step->first.value() + i), write.step->entries[i].term);
  }
  if (write.step->install) {
    member->state = write.installed;
    world_.oracle.Installed(write.group, write.member, write.step->install->index);
    world_.oracle.AppliedSnapshot(write.group, write.installed);
  }
  if (world_.plant != Plant::kWriteConfirmedBeforeItsFlush) driver_->Written(write.group);
  PlanRun();
}

void Node::TakeSnapshot(GroupId group, Member& member, std::uint64_t entries_min) {
  const Replica& replica = disk_.image().replicas.at(group);
  const Index applied = member.state.applied;
  if (member.is_snapshotting || applied.value() < replica.snapshot.index.value() + entries_min) return;
  auto members = driver_->MembersAt(group, applied);
  const Record* const newest = member.log.Find(applied);
  if (!members.has_value() || newest == nullptr) return;
  member.is_snapshotting = true;
  const SnapshotWrite snapshot{{applied, newest->entry.term, *std::move(members)},
                               member.state,
                               Index(applied.value() - std::min(applied.value(), kKeptBehind))};
  const DiskWrite write{
      .group = group, .member = member.id, .step = {}, .payloads = {}, .installed = {}, .snapshot = snapshot};
  const std::uint64_t number = disk_.Begin(write);
  Later(world_.Between(1, 50), [this, number, write] { Finish(number, write); });
}

// Any member may have the state; the way there is not what is tested here.
void Node::Fetch(const raft::FetchSnapshot& fetch) {
  const bool fails = world_.random.OneIn(5);
  Later(world_.Between(1, 300), [this, group = fetch.group, fails] {
    fails ? driver_->SnapshotFailed(group) : driver_->SnapshotFetched(group);
    PlanRun();
  });
}

// --- Network ---

void Node::Post(raft::Frame frame) {
  Parcel parcel{
      .volume = disk_.image().id, .written = disk_.image().written, .packets = {}, .payloads = {}, .states = {}};
  for (raft::Packet& packet : frame.packets) {
    const Member* const member = Find(packet.group);
    if (member == nullptr) continue;
    std::vector<std::uint64_t> payloads;
    for (const Entry& entry : packet.message.entries) {
      const Record* const record = member->log.Find(Index(packet.message.index.value() + 1 + payloads.size()));
      // Replaced or released since the engine spoke of it: it will ask again.
      if (record == nullptr || record->entry.term != entry.term) break;
      payloads.push_back(record->payload);
    }
    if (payloads.size() < packet.message.entries.size()) continue;
    parcel.states.push_back(packet.message.snapshot ? disk_.image().replicas.at(packet.group).snapshot_state : State{});
    const bool is_gone = packet.message.snapshot && parcel.states.back().applied != packet.message.snapshot->index;
    if (is_gone) {
      parcel.states.pop_back();
      continue;
    }
    parcel.payloads.push_back(std::move(payloads));
    parcel.packets.push_back(std::move(packet));
  }
  if (!parcel.packets.empty()) send_(frame.to, std::move(parcel));
}

// --- State machines and clients ---

void Node::Apply(const raft::Committed& committed) {
  if (Member* const member = Find(committed.group)) Apply(committed.group, *member, committed.index);
}

void Node::Apply(GroupId group, Member& member, Index upto) {
  while (member.state.applied < upto) {
    const Index index = member.state.applied.Next();
    const Record* const record = member.log.Find(index);
    if (record == nullptr) return;
    member.state.Apply(index, *record, world_.texts);
    if (world_.plant == Plant::kStateFromChance && world_.random.OneIn(50)) ++member.state.digest;
    world_.oracle.Applied(group, index, *record, member.state);
    member.payloads.erase(member.payloads.begin(), member.payloads.upper_bound({index, record->entry.term}));
  }
}

void Node::AnswerClients(GroupId group, Member& member) {
  while (!member.waiting.empty() && member.waiting.begin()->first <= member.state.applied) {
    const auto [index, request] = *member.waiting.begin();
    member.waiting.erase(member.waiting.begin());
    const Record* const record = member.log.Find(index);
    if (record == nullptr || record->entry.term != request.term) continue;  // Another leader's entry took its place.
    world_.oracle.Acknowledged(group, index, request.term, std::span(member.members).subspan(request.members_from));
  }
  std::erase_if(member.questions, [&](const Member::Question& question) {
    if (question.index > member.state.applied) return false;
    world_.oracle.Read(group, question.floor, member.state.applied);
    return true;
  });
}

void Node::Answer(const raft::ReadAnswer& answer) {
  Member* const member = Find(answer.group);
  if (member == nullptr) return;
  const auto asked = member->asked.extract(answer.token);
  if (asked.empty() || !answer.is_confirmed) return;
  member->questions.push_back({asked.mapped(), answer.index});
  AnswerClients(answer.group, *member);
}

void Node::FollowLead(const raft::LeadChange& lead) {
  Member* const member = Find(lead.group);
  if (member == nullptr) return;
  member->leader = lead.leader;
  member->term = lead.term;
  member->serves = lead.is_ours;
  if (lead.leader == member->id) world_.oracle.Leads(lead.group, lead.term, member->id);
}

void Node::Propose(GroupId group, std::vector<std::uint64_t> payloads) {
  Member* const member = Find(group);
  if (member == nullptr) return;
  const auto count = static_cast<std::uint32_t>(payloads.size());
  member->proposals.push_back(std::move(payloads));
  driver_->Propose(group, count);
  PlanRun();
}

void Node::Read(GroupId group) {
  Member* const member = Find(group);
  if (member == nullptr) return;
  const Index floor = world_.oracle.Floor(group);
  if (world_.plant == Plant::kReadsWithoutMajority) {
    if (member->serves) world_.oracle.Read(group, floor, member->state.applied);
    return;
  }
  member->asked[++last_token_] = floor;
  driver_->Read(group, last_token_);
  PlanRun();
}

void Node::Change(GroupId group, std::vector<raft::MemberChange> changes) {
  Member* const member = Find(group);
  if (member == nullptr) return;
  member->proposals.emplace_back();
  driver_->Change(group, std::move(changes));
  PlanRun();
}

void Node::Transfer(GroupId group, raft::MemberId to) {
  driver_->Transfer(group, to);
  PlanRun();
}

void Node::AddReplica(GroupId group, Replica replica) {
  Open(group, replica);
  disk_.image().replicas.insert_or_assign(group, std::move(replica));
  ++disk_.image().written;
  PlanRun();
}

void Node::RemoveReplica(GroupId group) {
  driver_->Close(group);
  members_.erase(group);
  disk_.image().replicas.erase(group);
  ++disk_.image().written;
  PlanRun();
}

}  // namespace sim
