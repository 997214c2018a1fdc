#include "cluster/replica/engine.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/log.h"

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
using replog::ReplicaLog;

namespace {

constexpr std::uint32_t kAllHaveTicks = 5;
constexpr std::uint32_t kInStepTicks = 20;
constexpr std::uint32_t kTicksBetweenStands = 2;
// After the lead is lost the new leader may still commit what was proposed here: for so long its word is awaited.
constexpr std::uint32_t kWaitTicks = 30;
// Of mail in one packet, about: it is in the receiver's memory as a whole.
constexpr std::uint64_t kPacketBytes = 1u << 20;
constexpr std::size_t kFetchedMax = 4;              // Packets that wait for the disk.
constexpr std::uint64_t kUnknownBytes = 16u << 10;  // Of an entry that is not in memory.

Error NotLed() {
  return Error(Errc::kBusy, "this partition has another leader, or none right now: try again");
}

}  // namespace

Replicas::Engine::Engine(async::Executor executor, NodeId node, std::unique_ptr<raft::Core> core,
                         ReplicasOptions options)
    : executor_(executor),
      node_(node),
      core_(std::move(core)),
      options_(std::move(options)),
      driver_(node, *core_, options_.driver),
      changed_(executor),
      news_(executor),
      ticked_(executor),
      tasks_(executor, "replicas") {}

Copy* Replicas::Engine::Find(PartitionId partition) {
  Copy* const copy = copies_.Find(partition);
  return copy == nullptr || copy->note.member == raft::MemberId() ? nullptr : copy;
}

const Copy* Replicas::Engine::Find(PartitionId partition) const {
  return const_cast<Engine*>(this)->Find(partition);
}

std::uint64_t Replicas::Engine::TakeProposedBytes(PartitionId partition) {
  Copy* const copy = Find(partition);
  return copy == nullptr ? 0 : std::exchange(copy->proposed_bytes, 0);
}

// --- What is asked of it ---

Task<Result<replog::Committed>> Replicas::Engine::Propose(PartitionId partition, replog::Draft draft,
                                                          replog::Until until) {
  CHECK(draft.type != 0);
  if (log_ == nullptr || is_stopping_) co_return Error(Errc::kClosed, "this node is not accepting writes now");
  if (const Copy* const copy = Find(partition); copy == nullptr || !copy->lead.is_ours) co_return NotLed();
  CO_RETURN_IF_ERROR(CheckVersion(partition, draft));
  const bool is_new_mail = draft.need == mffs::Need::kNew && draft.body.size_bytes() > 0;
  if (is_new_mail) CO_RETURN_IF_ERROR(AdmitMail());
  if (Judge(partition, draft) != Backpressure::Verdict::kTake)
    CO_RETURN_IF_ERROR(co_await AwaitCapacity(partition, &draft));
  CO_RETURN_IF_ERROR(co_await log_->replicas().Admit(partition, &draft));
  Copy* const copy = Find(partition);
  if (copy == nullptr || !copy->lead.is_ours || is_stopping_) co_return NotLed();
  const std::uint64_t mail_bytes = RoomFor(*copy, draft.body);
  if (const auto message = draft.body.shared()) shared_proposals_.Add(message->name().sha256, copy->members.voters);
  const auto entry = std::make_shared<replog::ReplicaEntry>();
  entry->pending.draft = std::move(draft);
  entry->pending.until = until;
  entry->pending.waiter.emplace();
  copy->queued.push_back(entry);
  copy->proposed_bytes += mail_bytes;
  queued_.insert(partition);
  PlanRun();
  backpressure_.Proposed(mail_bytes);
  Result<replog::Committed> committed = co_await entry->pending.waiter->Wait();
  backpressure_.Answered(mail_bytes);
  const Copy* const after = Find(partition);
  if (!committed.has_value() || after == nullptr || !after->MayHaveOnlyCopy()) co_return committed;
  Result<> shared = co_await AwaitSecond(partition, Index(committed->index.value()));
  // Other changes go on: what has become of a mail that was sent must be recorded.
  const bool may_be_alone = copies_min_ < 2 || !is_new_mail;
  if (shared.has_value() || (may_be_alone && shared.error().code() == Errc::kTimeout)) co_return committed;
  co_return std::move(shared).error();
}

Task<Result<>> Replicas::Engine::Change(PartitionId partition, std::vector<raft::MemberChange> changes) {
  Copy* const copy = Find(partition);
  if (copy == nullptr || !copy->lead.is_ours || is_stopping_) co_return NotLed();
  const auto waiter = std::make_shared<async::OneShot<Result<>>>();
  Hand(copy);
  driver_.Change(GroupId(partition.value()), std::move(changes));
  copy->asked.push_back({.entries = {}, .change = waiter});
  PlanRun();
  co_return co_await waiter->Wait();
}

void Replicas::Engine::HandOver(PartitionId partition, NodeId to) {
  const Copy* const copy = Find(partition);
  if (copy == nullptr) return;
  const auto heir = std::ranges::find(copy->members.voters, to, &raft::MemberId::node);
  if (heir == copy->members.voters.end()) return;
  driver_.Transfer(GroupId(partition.value()), *heir);
  PlanRun();
}

void Replicas::Engine::Stand(PartitionId partition) {
  driver_.Stand(GroupId(partition.value()));
  PlanRun();
}

Health Replicas::Engine::HealthOf(PartitionId partition, raft::MemberId member) const {
  const Copy* const copy = Find(partition);
  if (copy != nullptr && member == copy->note.member) {
    return copy->IsWitness(LogOf(*copy)) ? Health::kBehind : Health::kInStep;
  }
  if (copy == nullptr || !Reaches(member.node)) return Health::kSilent;
  const auto other = copy->others.find(member);
  if (other == copy->others.end() || !other->second.is_heard) return Health::kSilent;
  const Index has = other->second.has;
  return has != Index() && has >= copy->applied_before ? Health::kInStep : Health::kBehind;
}

Task<Result<>> Replicas::Engine::Confirm(PartitionId partition) {
  const Copy* const copy = Find(partition);
  if (copy == nullptr || is_stopping_) co_return NotLed();
  // Nobody can succeed it. The engine would answer only after the write that is under way, however long that hangs.
  if (copy->VotesAlone()) co_return Result<>();
  const auto waiter = std::make_shared<async::OneShot<Result<>>>();
  confirming_.emplace(++last_token_, waiter);
  driver_.Read(GroupId(partition.value()), last_token_);
  PlanRun();
  co_return co_await waiter->Wait();
}

void Replicas::Engine::Tell(Waiter waiter, Result<> result) {
  asio::post(executor_, [waiter = std::move(waiter), result = std::move(result)]() mutable {
    if (!waiter->IsSet()) waiter->Set(std::move(result));
  });
}

// --- A turn ---

void Replicas::Engine::PlanRun() {
  if (std::exchange(run_is_planned_, true)) return;
  asio::post(executor_, [this, alive = std::weak_ptr(alive_)] {
    if (alive.lock() == nullptr) return;
    run_is_planned_ = false;
    if (log_ != nullptr && !is_stopping_) Run();
  });
}

void Replicas::Engine::Hand(Copy* copy) {
  if (copy->queued.empty()) return;
  driver_.Propose(GroupId(copy->partition.value()), static_cast<std::uint32_t>(copy->queued.size()));
  copy->asked.push_back({.entries = std::exchange(copy->queued, {}), .change = nullptr});
}

void Replicas::Engine::Run() {
  for (const PartitionId partition : std::exchange(queued_, {})) {
    if (Copy* const copy = Find(partition)) Hand(copy);
  }
  Result<raft::Actions> actions = driver_.Run();
  if (!actions.has_value()) {
    base::LogError("raft_engine_failed", {{"error", actions.error().message()}, {"do", "restart the node"}});
    is_stopping_ = true;
    for (auto& [partition, copy] : copies_) RefuseAll(&copy, actions.error());
    return;
  }
  CarryOut(&*actions);
}

// In the order that raft::Actions asks for.
void Replicas::Engine::CarryOut(raft::Actions* actions) {
  for (const raft::GroupClosed& closed : actions->closed) GiveUp(PartitionId(closed.group.value()), closed.reason);
  for (const raft::Proposed& proposed : actions->proposed) HandOut(proposed);
  for (raft::NeedWrite& write : actions->writes) Write(std::move(write));
  for (raft::Frame& frame : actions->frames) Send(std::move(frame));
  for (const raft::Committed& committed : actions->commits) Apply(committed);
  for (raft::MembersChanged& changed : actions->members) {
    if (Copy* const copy = Find(PartitionId(changed.group.value()))) copy->members = std::move(changed.members);
  }
  for (const raft::LeadChange& lead : actions->leads) FollowLead(lead);
  for (const raft::ReadAnswer& answer : actions->reads) Answer(answer);
  for (const raft::FetchSnapshot& fetch : actions->fetches) Fetch(fetch);
  for (const GroupId group : actions->stale_snapshots) {
    if (Copy* const copy = Find(PartitionId(group.value()))) PlanNewerPoint(copy);
  }
}

void Replicas::Engine::HandOut(const raft::Proposed& proposed) {
  Copy* const copy = Find(PartitionId(proposed.group.value()));
  if (copy == nullptr || copy->asked.empty()) return;
  Asked asked = std::move(copy->asked.front());
  copy->asked.pop_front();
  if (asked.change != nullptr) {
    if (proposed.count > 0) {
      copy->changes.push_back({.index = proposed.last, .term = proposed.term, .waiter = std::move(asked.change)});
    } else {
      Tell(
          std::move(asked.change),
          Error(Errc::kBusy,
                "the membership cannot be changed now: another change is in progress, or this node is not the leader"));
    }
    return;
  }
  if (proposed.count == 0) {
    for (const ReplicaEntryPtr& entry : asked.entries) ReplicaLog::Answer(executor_, entry, NotLed());
    return;
  }
  Index index(proposed.last.value() + 1 - asked.entries.size());
  for (const ReplicaEntryPtr& entry : asked.entries) {
    copy->came[{index, proposed.term}] = entry;
    copy->waiting.push_back(entry);
    index = index.Next();
  }
}

// --- What goes to others ---

Neighbour* Replicas::Engine::NeighbourAt(NodeId node) const {
  for (auto one = neighbours_.rbegin(); one != neighbours_.rend(); ++one) {
    if ((*one)->link()->peer() == node) return one->get();
  }
  return nullptr;
}

void Replicas::Engine::Send(raft::Frame frame) {
  Neighbour* const to = NeighbourAt(frame.to);
  if (to == nullptr) return;
  std::vector<raft::Packet> messages;
  for (raft::Packet& packet : frame.packets) {
    Copy* const copy = Find(PartitionId(packet.group.value()));
    // Who asked has the shorter log, and cannot win.
    const bool refuses = packet.message.type == raft::Message::Type::kPreVoteAnswer && packet.message.is_refusal;
    if (refuses && copy != nullptr && !Reaches(copy->lead.leader.node)) StandInsteadOf(copy, packet.message.to);
    // Release b5f4e977 requests a snapshot in parts only if the offer names the cluster version.
    if (packet.message.type == raft::Message::Type::kSnapshot) packet.message.hint = Index(version_);
    // In one row with those that bring entries: if one of them came first, the member would refuse it.
    if (packet.message.type != raft::Message::Type::kAppend) {
      messages.push_back(std::move(packet));
    } else if (copy != nullptr) {
      SendEntries(to, copy, std::move(packet));
    }
  }
  if (!messages.empty()) to->Send(messages);
}

// Of five voters several may refuse the same candidate. They stand one after the other, or they would split the votes.
void Replicas::Engine::StandInsteadOf(Copy* copy, raft::MemberId candidate) {
  const auto rank = std::ranges::count_if(copy->members.voters, [&](raft::MemberId voter) {
    return voter < copy->note.member && voter != candidate && Reaches(voter.node);
  });
  if (rank == 0) return Stand(copy->partition);
  if (copy->stand_in_ticks == 0) copy->stand_in_ticks = static_cast<std::uint32_t>(rank) * kTicksBetweenStands;
}

// In several packets, if there is much to say.
void Replicas::Engine::SendEntries(Neighbour* to, Copy* copy, raft::Packet packet) {
  std::vector<raft::Entry> all = std::exchange(packet.message.entries, {});
  // The engine looks for where the two logs agree, with each heartbeat anew. Mail would be read and sent for nothing.
  const raft::MemberId member = packet.message.to;
  if (const OtherMember& other = copy->others[member]; other.refuses && packet.message.index > other.has) all.clear();
  const std::size_t allowed = AllowBacklog(copy, member, packet.message.index, all.size());
  // Only by its refusal of such a packet the engine learns where the member is.
  const bool is_out_of_turn = allowed == 0 && !all.empty();
  all.resize(allowed);
  if (slow_.contains(member.node)) all.resize(AllowSlow(copy, member, packet.message.index, all.size()));
  if (!all.empty()) {
    all.resize(AllowFull(copy, member, packet.message.index, all.size()));
    if (all.empty()) return;  // The engine offers them again with each heartbeat.
  }
  OtherMember& other = copy->others[member];
  const bool can_wait = all.empty() && !is_out_of_turn && copy->MayHearLater(other, packet.message.commit);
  other.told_commit = packet.message.commit;
  if (can_wait) return;
  std::size_t at = 0;
  do {
    raft::Packet piece = packet;
    piece.message.index = Index(packet.message.index.value() + at);
    if (at > 0) piece.message.log_term = all[at - 1].term;
    std::vector<ReplicaEntryPtr> entries;
    for (std::uint64_t bytes = 0; at < all.size() && bytes < kPacketBytes; ++at) {
      const bool is_plain = all[at].kind == raft::Entry::Kind::kPlain;
      const Index index(packet.message.index.value() + 1 + at);
      entries.push_back(is_plain ? InMemory(*copy, index, all[at].term) : nullptr);
      bytes += entries.back() == nullptr ? kUnknownBytes : entries.back()->pending.draft.body.size_bytes() + 64;
      piece.message.entries.push_back(all[at]);
    }
    to->Send(std::move(piece), std::move(entries));
  } while (at < all.size());
}

ReplicaEntryPtr Replicas::Engine::InMemory(const Copy& copy, Index index, raft::Term term) const {
  const ReplicaEntryPtr entry = log_->replicas().Find(copy.partition, replog::Index(index.value()));
  return entry != nullptr && entry->pending.term.value() == term.value() ? entry : nullptr;
}

// --- What is committed ---

void Replicas::Engine::Apply(const raft::Committed& committed) {
  Copy* const copy = Find(PartitionId(committed.group.value()));
  if (copy == nullptr) return;
  if (copy->install != nullptr && committed.index.value() > LogOf(*copy).applied.value()) copy->DropInstall();
  log_->replicas().Apply(copy->partition, replog::Index(committed.index.value()));
  copy->ticks_without_room = 0;
  // These will never be written: others have their places, or a newer term lies before them.
  std::erase_if(copy->came, [&](const auto& row) {
    const auto& [index, term] = row.first;
    const bool is_passed = index <= committed.index || term < committed.term;
    if (is_passed) ReplicaLog::Answer(executor_, row.second, NotLed());
    return is_passed;
  });
  Settle(copy);
}

// What was proposed here and never written has not left this node either, so it is safe to try again.
void Replicas::Engine::DropUnwritten(Copy* copy) {
  for (const auto& [place, entry] : std::exchange(copy->came, {})) ReplicaLog::Answer(executor_, entry, NotLed());
}

void Replicas::Engine::Settle(Copy* copy) {
  const Index applied(log_->replicas().Of(copy->partition)->applied.value());
  const auto settle = [&](const Awaited& awaited) {
    if (awaited.index > applied) return false;
    const bool is_it = awaited.term == raft::Term() || copy->TermAt(awaited.index) == awaited.term;
    Tell(awaited.waiter, is_it ? Result<>() : NotLed());
    return true;
  };
  std::erase_if(copy->changes, settle);
  std::erase_if(copy->reads, settle);
  std::erase_if(copy->waiting, [applied](const ReplicaEntryPtr& entry) {
    const replog::Pending& pending = entry->pending;
    return pending.result.has_value() || (pending.durable && pending.index.value() <= applied.value());
  });
  changed_.NotifyAll();
}

void Replicas::Engine::FollowLead(const raft::LeadChange& change) {
  Copy* const copy = Find(PartitionId(change.group.value()));
  if (copy == nullptr) return;
  const Lead lead{.term = change.term, .leader = change.leader, .is_ours = change.is_ours};
  if (lead == copy->lead) return;
  const bool is_new_lead = lead.leader != copy->lead.leader || lead.term != copy->lead.term;
  if (lead.leader != raft::MemberId() && is_new_lead) ++elections_;
  for (auto& [member, other] : copy->others) {
    if (lead.leader != copy->lead.leader) other.has = {};
    // A deposed leader keeps this, because calls that it has begun may still ask DependsOnWitness().
    if (is_new_lead && lead.leader == copy->note.member) other.witnessed = {};
    other.told_commit = {};
    other.backlog_pace = {};
  }
  copy->lead = lead;
  copy->ticks_without_lead = 0;
  // Where others vote too, they have what this disk has lost.
  const std::uint32_t in_doubt = log_->replicas().CountIndexesInDoubt(copy->partition);
  if (in_doubt > 0 && lead.is_ours && copy->MayHaveOnlyCopy() && !std::exchange(copy->has_passed_over, true)) {
    driver_.PassOver(change.group, in_doubt);
    PlanRun();
  }
  news_.NotifyAll();
}

void Replicas::Engine::Answer(const raft::ReadAnswer& answer) {
  const auto found = confirming_.extract(answer.token);
  if (found.empty()) return;
  Copy* const copy = Find(PartitionId(answer.group.value()));
  if (copy == nullptr || !answer.is_confirmed) return Tell(found.mapped(), NotLed());
  copy->reads.push_back({.index = answer.index, .term = {}, .waiter = found.mapped()});
  Settle(copy);
}

void Replicas::Engine::GiveUp(PartitionId partition, const std::string& why) {
  Copy* const copy = Find(partition);
  if (copy == nullptr) return;
  base::LogError("replica_lost", {{"partition", partition.value()},
                                  {"error", why},
                                  {"note", "the other replicas are complete, and this node gets a new one from them"}});
  driver_.Close(GroupId(partition.value()));
  // Entries that were proposed may still be committed by the other replicas. To call them refused would let a mail be
  // stored again.
  for (const ReplicaEntryPtr& entry : std::exchange(copy->waiting, {})) {
    ReplicaLog::Answer(executor_, entry,
                       Error(Errc::kTimeout, "this node has lost its replica, so the outcome is not known"));
  }
  RefuseAll(copy, NotLed());
  move_rate_.Forget(partition);
  copies_.Erase(partition);
  news_.NotifyAll();
}

void Replicas::Engine::RefuseAll(Copy* copy, const Error& why) {
  for (const ReplicaEntryPtr& entry : copy->waiting) ReplicaLog::Answer(executor_, entry, Error(why));
  for (const ReplicaEntryPtr& entry : copy->queued) ReplicaLog::Answer(executor_, entry, Error(why));
  for (const Asked& asked : copy->asked) {
    for (const ReplicaEntryPtr& entry : asked.entries) ReplicaLog::Answer(executor_, entry, Error(why));
    if (asked.change != nullptr) Tell(asked.change, Error(why));
  }
  for (const std::vector<Awaited>& all : {copy->changes, copy->reads}) {
    for (const Awaited& awaited : all) Tell(awaited.waiter, Error(why));
  }
  for (const Unshared& unshared : std::exchange(copy->unshared, {})) Tell(unshared.waiter, Error(why));
  copy->waiting.clear();
  copy->changes.clear();
  copy->reads.clear();
}

// --- Time and links ---

void Replicas::Engine::Tick() {
  if (log_ == nullptr || is_stopping_) return;
  const bool did_hang = driver_.disk_hangs();
  driver_.Tick();
  if (driver_.disk_hangs() && !did_hang) {
    base::LogWarning("cluster_disk_hangs", {{"note", "other nodes take over as leaders where they can"},
                                            {"do", "look at the disk's own error log"}});
  }
  for (const std::unique_ptr<Neighbour>& neighbour : neighbours_) {
    if (neighbour->Tick()) driver_.PeerSilent(neighbour->link()->peer());
  }
  if (++ticks_ % kAllHaveTicks == 0) TellAllHave();
  for (auto& [partition, copy] : copies_) {
    const bool waits = !copy.waiting.empty() || !copy.changes.empty();
    if (waits && !copy.lead.is_ours && ++copy.ticks_without_lead > kWaitTicks) {
      RefuseAll(&copy,
                Error(Errc::kTimeout, "the leader changed during the operation, and its outcome is not known yet"));
    }
    if (copy.stand_in_ticks > 0 && --copy.stand_in_ticks == 0 && !Reaches(copy.lead.leader.node)) Stand(partition);
    EndWaitsForFullVoters(&copy);
    NoticeSilentMembers(&copy);
    CutForFullMembers(&copy);
    TendWitnesses(&copy);
    if (copy.fetch) GoOnFetching(&copy);
    const bool is_interrupted = copy.install != nullptr && !copy.fetch;
    if (is_interrupted && ++copy.install_idle_ticks > options_.resume_ticks_max) copy.DropInstall();
    if (ticks_ % kInStepTicks != 0) continue;
    const Index applied(log_->replicas().Of(partition)->applied.value());
    copy.applied_before = std::exchange(copy.applied_lately, applied);
  }
  chunk_supply_->Tick();
  shared_proposals_.Tick();
  WatchSecond();
  TellCapacity();
  WatchBackpressure();
  ticked_.NotifyAll();
  bringing_.clear();
  bringing_limited_.clear();
  move_rate_.Tick();
  SendAdmittedRequests();
  BeginFetches();
  changed_.NotifyAll();
  PlanRun();
}

// A node can lose a replica while its link stays open. Only a silent member is replaced.
void Replicas::Engine::NoticeSilentMembers(Copy* copy) {
  constexpr std::uint32_t kUnheardTicksMax = 100;
  if (!copy->lead.is_ours) return;
  for (auto& [member, other] : copy->others) {
    const auto fetched = copy->fetching.find(member.node);
    const bool fetches = fetched != copy->fetching.end() && ticks_ - fetched->second < kUnheardTicksMax;
    const bool should_speak = other.is_heard && !fetches && other.has < copy->applied_before;
    other.unheard_ticks = should_speak ? other.unheard_ticks + 1 : 0;
    if (other.unheard_ticks >= kUnheardTicksMax) other.is_heard = false;
  }
}

void Replicas::Engine::LinkOpened(peer::Link* link) {
  CHECK(log_ != nullptr);
  const auto is_it = [link](const auto& one) { return one->link() == link; };
  if (is_stopping_ || is_silent_ || std::ranges::any_of(neighbours_, is_it)) return;
  NeighbourUser* const user = this;
  neighbours_.push_back(std::make_unique<Neighbour>(executor_, link, log_, user));
  // It may have started anew: groups that sleep must tell it who leads, and hear which members it still has.
  for (auto& [partition, copy] : copies_) {
    for (auto& [member, other] : copy.others) other.is_heard = other.is_heard && member.node != link->peer();
  }
  driver_.PeerSilent(link->peer());
  backpressure_.Hear(link->peer(), {});
}

void Replicas::Engine::FallSilent() {
  is_silent_ = true;
  for (const std::unique_ptr<Neighbour>& neighbour : neighbours_) neighbour->link()->Close();
}

Task<void> Replicas::Engine::LinkClosed(peer::Link* link) {
  const auto found = std::ranges::find(neighbours_, link, [](const auto& one) { return one->link(); });
  if (found == neighbours_.end()) co_return;
  const std::unique_ptr<Neighbour> neighbour = std::move(*found);
  neighbours_.erase(found);
  chunk_supply_->LinkClosed(link->peer());
  for (auto& [partition, copy] : copies_) {
    if (copy.fetch && copy.fetch->from.node == link->peer()) copy.fetch_ends = true;
  }
  if (NeighbourAt(link->peer()) == nullptr && log_ != nullptr) {
    driver_.PeerClosed(link->peer());
    backpressure_.Forget(link->peer());
    PlanRun();
    news_.NotifyAll();
  }
  co_await neighbour->Stop();
}

bool Replicas::Engine::Take(peer::Link* link, peer::Event& event) {
  LinkOpened(link);
  const auto found = std::ranges::find(neighbours_, link, [](const auto& one) { return one->link(); });
  return found != neighbours_.end() && (*found)->Take(event);
}

// --- Takers ---

bool Replicas::Engine::Has(GroupId group, Index index, raft::Term term) const {
  const Copy* const copy = Find(PartitionId(group.value()));
  if (copy == nullptr) return false;
  const replog::Partition& log = *log_->replicas().Of(copy->partition);
  if (index.value() <= log.applied.value() || copy->came.contains({index, term})) return true;
  return index.value() < log.next.value() && copy->TermAt(index) == term;
}

void Replicas::Engine::Take(NodeId from, raft::Packet packet, std::vector<ReplicaEntryPtr> entries) {
  Copy* const copy = Find(PartitionId(packet.group.value()));
  if (copy == nullptr || is_stopping_) return;
  const raft::Message& message = packet.message;
  if (!message.context.empty()) {
    if (!copy->is_its_turn || copy->fetch_ends) return;
    copy->fetched.push_back({.packet = std::move(packet), .entries = std::move(entries)});
    copy->fetch_ticks = 0;
    changed_.NotifyAll();
    if (!std::exchange(copy->is_catching_up, true)) tasks_.Spawn(CatchUp(copy->partition));
    return;
  }
  if (copy->is_catching_up) return;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Index index(message.index.value() + 1 + i);
    const raft::Entry& entry = message.entries[i];
    // The group's own too: the next packet may follow on one of them before that is written.
    if (entry.kind != raft::Entry::Kind::kPlain) entries[i] = OwnEntryOf(entry);
    // One that was applied meanwhile would pin its chunks until the next commit, and an erasure would wait for them.
    if (entries[i] != nullptr && index.value() > LogOf(*copy).applied.value())
      copy->came[{index, entry.term}] = std::move(entries[i]);
  }
  driver_.Receive(from, {&packet, 1});
  PlanRun();
}

Task<void> Replicas::Engine::AwaitRoom(GroupId group) {
  const auto is_full = [this, group] {
    const Copy* const copy = Find(PartitionId(group.value()));
    return copy != nullptr && copy->fetched.size() > kFetchedMax;
  };
  while (is_full() && !is_stopping_) co_await changed_.Wait();
}

void Replicas::Engine::Take(NodeId from, std::vector<raft::Packet> packets) {
  if (is_stopping_) return;
  std::vector<raft::Packet> screened;
  screened.reserve(packets.size());
  for (raft::Packet& packet : packets) {
    Copy* const copy = Find(PartitionId(packet.group.value()));
    if (copy != nullptr && Screen(copy, &packet.message)) screened.push_back(std::move(packet));
  }
  driver_.Receive(from, screened);
  PlanRun();
}

bool Replicas::Engine::Screen(Copy* copy, raft::Message* message) {
  using Type = raft::Message::Type;
  // Entries come by another way, which brings their mail.
  if (message->to != copy->note.member || message->type == Type::kAppend) return false;
  OtherMember& other = copy->others[message->from];
  if (!other.is_heard) {
    // A node has one member at a time.
    for (auto& [member, earlier] : copy->others)
      earlier.is_heard = earlier.is_heard && member.node != message->from.node;
  }
  other.is_heard = true;
  other.unheard_ticks = 0;
  if (message->type == Type::kAppendAnswer) {
    if (!message->is_refusal && message->index == Index()) return true;  // A sign of life, from one that is writing.
    if (message->is_refusal) {
      other.refuses = true;
    } else if (message->term == copy->lead.term) {  // An answer of an older term may speak of other entries.
      other.refuses = false;
      other.has = std::max(other.has, message->index);
      copy->fetching.erase(message->from.node);
      if (!copy->unshared.empty()) SettleUnshared(copy);
    }
    return true;
  }
  const replog::Partition& log = LogOf(*copy);
  if (copy->IsWitness(log) && !ScreenAsWitness(*copy, message)) return false;
  // A heartbeat calls nothing committed that this member has not acknowledged.
  if (message->type == Type::kHeartbeat && message->commit.value() >= log.next.value()) {
    tasks_.Spawn(OpenRenamed(RenameAll()));
    return false;
  }
  if (copy->note.points.empty() || copy->PointIn(log) != nullptr) return true;
  // The engine takes this log for empty. All that the member has acknowledged lies before its last point.
  if (message->type == Type::kHeartbeat) message->commit = Index();
  const raft::Snapshot& last = copy->note.points.back();
  const bool asks_for_vote = message->type == Type::kVote || message->type == Type::kPreVote;
  return !asks_for_vote || std::pair(message->log_term, message->index) >= std::pair(last.term, last.index);
}

}  // namespace cluster::replica
