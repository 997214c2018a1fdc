#include "raft/driver.h"

#include <algorithm>
#include <string>

#include "base/check.h"

namespace raft {

using base::Errc;
using base::Error;
using base::Result;
using Role = RoleChanged::Role;
using Type = Message::Type;

namespace {

constexpr std::uint32_t kElectionTicks = 5;
constexpr std::uint32_t kDoublingsMax = 3;
constexpr std::uint32_t kTicksBetweenSignsOfLife = 5;
constexpr std::uint32_t kLongestWriteInHangs = 4;  // Times DriverOptions::disk_ticks_max.

}  // namespace

// --- Groups ---

Result<> Driver::Open(OpenGroup open) {
  if (Find(open.group) != nullptr) {
    return Error(Errc::kExists, "group " + std::to_string(open.group.value()) + " is open already");
  }
  // A write cut short may have left its state without its entries. Nobody was told of them.
  open.state.commit = std::clamp(open.state.commit, open.snapshot.index, open.last);
  Member member;
  member.id = open.member;
  member.members.emplace_back(open.snapshot.index, open.snapshot.members);
  member.term = open.state.term;
  member.last = open.last;
  for (const auto& [index, entry] : open.special) member.NoteEntry(index, entry);
  member.commit = open.snapshot.index;
  member.durable = open.state;
  groups_[open.group] = std::move(member);
  orders_.emplace_back(std::move(open));
  return {};
}

void Driver::Close(GroupId group) {
  Member* const member = Find(group);
  if (member == nullptr) return;
  RefuseReads(group, *member);
  groups_.Erase(group);
  // What that commits would be told to a member that is opened in its place.
  std::erase_if(orders_, [group](const Order& order) {
    const auto* const confirm = std::get_if<ConfirmWrite>(&order);
    return confirm != nullptr && confirm->group == group;
  });
  deferred_ = 0;
  orders_.emplace_back(CloseGroup{group});
}

void Driver::SetMayStand(GroupId group, bool may_stand) {
  if (Member* const member = Find(group)) member->may_stand = may_stand;
}

bool Driver::IsAsleep(GroupId group) const {
  const Member* const member = groups_.Find(group);
  return member != nullptr && member->is_asleep;
}

// --- Time ---

void Driver::Tick() {
  deferred_ = 0;
  bool is_writing = false;
  for (auto& [group, member] : groups_) {
    if (member.patient_ticks > 0) member.patient_ticks -= 1;
    if (member.writing) member.write_ticks += 1;
    is_writing = is_writing || member.writing.has_value();
  }
  unanswered_ticks_ = is_writing ? unanswered_ticks_ + 1 : 0;
  disk_hangs_ = unanswered_ticks_ > options_.disk_ticks_max;
  hang_ticks_ = disk_hangs_ ? hang_ticks_ + 1 : 0;
  for (auto& [group, member] : groups_) {
    if (!member.is_asleep || disk_hangs_) TickMember(group, member);
  }
}

bool Driver::Rests(Member& member) const {
  const auto is_silent = [this](MemberId id) { return silent_.contains(id.node); };
  // Followers say nothing to each other.
  const bool misses_one = member.Leads()
                              ? !silent_.empty() && std::ranges::any_of(member.members.back().second.All(), is_silent)
                              : is_silent(member.leader);
  const bool is_well = !disk_hangs_ && member.write_ticks <= 1 && member.stand_in_ticks == 0 && !misses_one;
  if (!is_well) member.rest_ticks = 0;
  if (member.rest_ticks == 0) return false;
  member.rest_ticks -= 1;
  if (!member.Leads()) member.owed_ticks += 1;
  return true;
}

void Driver::TickMember(GroupId group, Member& member) {
  if (Rests(member)) return;
  for (; member.owed_ticks > 0; --member.owed_ticks) orders_.emplace_back(TickGroup{group, false});
  // Without ticks no heartbeat leaves, so the others elect a leader even if they hear nothing of this.
  if (disk_hangs_ && member.Leads()) return GiveUpLead(group, member);
  if (member.writing && member.write_ticks % kTicksBetweenSignsOfLife == 0) GiveSignOfLife(group, member);
  // As a new leader it serves only when nothing that was proposed before can still take effect.
  if (member.has_given_up && !member.writing && member.commit == member.last) {
    member.has_given_up = false;
    member.serves = true;
    orders_.emplace_back(TransferLead{group, member.id});
    TellLead(group, member);
  }
  orders_.emplace_back(TickGroup{group, member.may_stand && !disk_hangs_});
  if (member.stand_in_ticks == 0 || --member.stand_in_ticks > 0) return;
  if (member.may_stand && !disk_hangs_) orders_.emplace_back(StandNow{group});
}

// The engine says nothing of a group that is being written. Where all disks are busy, each long write would cost a
// leader its followers or its majority, and the next one would fare no better. This speaks of no entry and no read.
void Driver::GiveSignOfLife(GroupId group, const Member& member) {
  if (disk_hangs_ || member.write_ticks > kLongestWriteInHangs * options_.disk_ticks_max) return;
  if (member.term != member.durable.term || member.leader == MemberId() || member.has_given_up) return;
  if (!member.Leads()) {
    // An answer to a heartbeat would have the leader send again what is being written here.
    return Send(group, {.type = Type::kAppendAnswer, .from = member.id, .to = member.leader, .term = member.term});
  }
  for (const MemberId to : member.members.back().second.All()) {
    if (to != member.id) Send(group, {.type = Type::kHeartbeat, .from = member.id, .to = to, .term = member.term});
  }
}

void Driver::GiveUpLead(GroupId group, Member& member) {
  const MemberId heir = Successor(member);
  if (heir == member.id) return;
  if (!std::exchange(member.has_given_up, true)) {
    Wake(member);
    member.serves = false;
    RefuseReads(group, member);
    TellLead(group, member);
  }
  if (member.writing) {
    // The engine would say so only after the write.
    Send(group, {.type = Type::kStandNow, .from = member.id, .to = heir, .term = member.durable.term});
  } else {
    orders_.emplace_back(TransferLead{group, heir});
  }
}

void Driver::Wake(Member& member) {
  member.is_asleep = false;
  member.has_news = true;
  member.idle_ticks = 0;
}

// A follower that is awake counts the ticks without a heartbeat, and a sleeping leader sends none. Unless the leader
// wakes too, the follower soon votes for a member that has only lost its own link to that leader.
void Driver::WakeWithLeader(GroupId group, Member& member) {
  if (member.is_asleep && !member.Leads()) GiveSignOfLife(group, member);
  Wake(member);
}

void Driver::PeerSilent(NodeId peer) {
  silent_.insert(peer);
  for (auto& [group, member] : groups_) {
    const std::vector<MemberId> all = member.members.back().second.All();
    if (std::ranges::any_of(all, [&](MemberId id) { return id.node == peer; })) WakeWithLeader(group, member);
  }
}

void Driver::PeerClosed(NodeId peer) {
  PeerSilent(peer);
  for (auto& [group, member] : groups_) {
    if (member.leader.node != peer || !member.members.back().second.IsVoter(member.id)) continue;
    orders_.emplace_back(ExpireLead{group});
    member.owed_ticks = 0;  // They would make many stand out of turn.
    if (!options_.spreads_leads) continue;
    // One after the other, or they would split the votes; another first one in each group, or one node would lead all.
    member.stand_in_ticks = 1 + 2 * RankWithout(peer, group, member);
  }
}

void Driver::Stand(GroupId group) {
  Member* const member = Find(group);
  if (member == nullptr || member->Leads() || member->patient_ticks > 0 || !member->may_stand || disk_hangs_) return;
  if (!member->members.back().second.IsVoter(member->id)) return;
  member->patient_ticks = 1;
  Wake(*member);
  orders_.emplace_back(StandNow{group});
}

std::uint32_t Driver::RankWithout(NodeId gone, GroupId group, const Member& member) const {
  std::vector<MemberId> voters = member.members.back().second.voters;
  std::erase_if(voters, [&](MemberId id) { return id.node == gone; });
  std::ranges::sort(voters);
  const auto place = static_cast<std::size_t>(std::ranges::find(voters, member.id) - voters.begin());
  return static_cast<std::uint32_t>((place + group.value()) % std::max<std::size_t>(voters.size(), 1));
}

// Another voter, each for a second: the first one may be unable to lead.
MemberId Driver::Successor(const Member& member) const {
  std::vector<MemberId> voters = member.members.back().second.voters;
  std::erase(voters, member.id);
  return voters.empty() ? member.id : voters[hang_ticks_ / 10 % voters.size()];
}

// --- Network ---

void Driver::Receive(NodeId from, std::span<const Packet> packets) {
  silent_.erase(from);
  for (const Packet& packet : packets) {
    Member* const member = Find(packet.group);
    // A message to or from a member that was given up reaches nobody.
    if (member == nullptr || packet.message.to != member->id || packet.message.from.node != from) continue;
    Receive(packet.group, *member, packet.message);
  }
}

void Driver::Receive(GroupId group, Member& member, const Message& message) {
  if (message.type == Type::kSleep) return FallAsleep(member, message);
  if (message.type == Type::kPreVote) WakeWithLeader(group, member);
  // The answer to the last heartbeat comes when the leader sleeps already.
  if (message.type != Type::kHeartbeatAnswer) Wake(member);
  const bool is_leaders = message.type == Type::kAppend || message.type == Type::kHeartbeat;
  if (is_leaders) member.stand_in_ticks = 0;
  if (is_leaders && message.term == member.term && message.from == member.leader) {
    member.rest_ticks = options_.follower_rest_ticks;
    member.owed_ticks = 0;  // The engine counts from here.
  }
  if (message.type == Type::kStandNow && (!member.may_stand || disk_hangs_)) return;
  if (message.type == Type::kSnapshot && message.snapshot->index > member.commit) {
    return OfferSnapshot(group, member, message);
  }
  // The engine says nothing of a group while it is written.
  member.has_news = true;
  if (member.writing || IsLateAnswer(member, message)) return Defer(StepMessage{group, message});
  orders_.emplace_back(StepMessage{group, message});
}

// Of a member that has all, and without which all is committed. It is no heir: a leader without a vote looks for one.
bool Driver::IsLateAnswer(const Member& member, const Message& message) {
  return message.type == Type::kAppendAnswer && !message.is_refusal && message.term == member.term && member.serves &&
         message.index == member.last && member.commit == member.last && !member.hands_over &&
         member.members.back().second.IsVoter(member.id);
}

// Only a member that has all that the leader has, and would notice the leader's end.
void Driver::FallAsleep(Member& member, const Message& message) {
  const bool has_all = member.commit == message.index && member.last == message.index && !member.writing;
  member.is_asleep = has_all && !member.Leads() && member.leader == message.from && member.term == message.term;
}

// The engine gets the offer when the state is here: so it goes on answering the leader meanwhile.
void Driver::OfferSnapshot(GroupId group, Member& member, const Message& message) {
  const bool is_same = member.offer && member.offer->snapshot->index == message.snapshot->index;
  if (member.offer && !is_same) return;
  member.offer = message;
  if (!is_same) actions_.fetches.push_back({group, message.from, *message.snapshot});
}

void Driver::SnapshotFetched(GroupId group) {
  Member* const member = Find(group);
  if (member == nullptr || !member->offer) return;
  // The engine takes the snapshot's members at once. An older change of them that waits for the write would follow.
  member->offer_waits = member->writing.has_value();
  if (member->offer_waits) return;
  orders_.emplace_back(StepMessage{group, *std::exchange(member->offer, std::nullopt)});
}

void Driver::SnapshotFailed(GroupId group) {
  if (Member* const member = Find(group)) member->offer.reset();
}

void Driver::Send(GroupId group, Message message) {
  const NodeId to = message.to.node;
  auto frame = std::ranges::find(actions_.frames, to, &Frame::to);
  if (frame == actions_.frames.end()) frame = actions_.frames.insert(frame, Frame{to, {}});
  frame->packets.push_back({group, std::move(message)});
}

// --- Disk ---

void Driver::Written(GroupId group) {
  Member* const member = Find(group);
  if (member == nullptr || !member->writing) return;
  member->durable = *std::exchange(member->writing, std::nullopt);
  member->write_ticks = unanswered_ticks_ = 0;
  for (Message& message : member->held) Send(group, std::move(message));
  member->held.clear();
  if (IsEndOfWriteAwaited(*member)) {
    orders_.emplace_back(ConfirmWrite{group});
  } else {
    Defer(ConfirmWrite{group});
  }
  if (member->offer_waits) SnapshotFetched(group);
}

// Mostly a leader goes on only with the first answer, and a follower, whose answer was held here, with the next entry.
bool Driver::IsEndOfWriteAwaited(const Member& member) {
  if (member.has_news || member.last_change > member.commit || !member.reads.empty()) return true;
  if (member.Leads()) return !member.serves || member.durable.commit > member.commit;
  return member.leader == MemberId() || member.durable.commit >= member.last;
}

Result<Members> Driver::MembersAt(GroupId group, Index index) const {
  const Member* const member = groups_.Find(group);
  if (member == nullptr) return Error(Errc::kNotFound, "there is no group " + std::to_string(group.value()));
  const auto& history = member->members;
  const auto after = std::ranges::upper_bound(history, index, {}, &std::pair<Index, Members>::first);
  if (after == history.begin()) return Error(Errc::kNotFound, "there is a newer snapshot than the one asked for");
  if (std::prev(after)->second.IsJoint()) return Error(Errc::kBusy, "the group's members are changing");
  return std::prev(after)->second;
}

void Driver::SnapshotTaken(GroupId group, Snapshot snapshot, Index upto) {
  Member* const member = Find(group);
  if (member == nullptr) return;
  auto& history = member->members;
  while (history.size() > 1 && history[1].first <= snapshot.index) history.erase(history.begin());
  orders_.emplace_back(ReleaseLog{group, upto, std::move(snapshot)});
}

// --- Requests ---

void Driver::Propose(GroupId group, std::uint32_t count) {
  Member* const member = Find(group);
  if (member == nullptr || !member->serves) return RefuseProposal(group);
  Wake(*member);
  orders_.emplace_back(ProposeEntries{group, count});
}

void Driver::Change(GroupId group, std::vector<MemberChange> changes) {
  Member* const member = Find(group);
  if (member == nullptr || !member->serves) return RefuseProposal(group);
  Wake(*member);
  orders_.emplace_back(ChangeMembers{group, std::move(changes)});
}

// Behind the answers that the engine still owes.
void Driver::RefuseProposal(GroupId group) {
  if (Find(group) != nullptr) {
    orders_.emplace_back(ProposeEntries{group, 0});
  } else {
    actions_.proposed.push_back({.group = group, .count = 0, .last = {}, .term = {}});
  }
}

void Driver::Transfer(GroupId group, MemberId to) {
  Member* const member = Find(group);
  if (member == nullptr || !member->Leads()) return;
  Wake(*member);
  member->rest_ticks = 0;
  member->hands_over = true;
  orders_.emplace_back(TransferLead{group, to});
}

void Driver::Read(GroupId group, std::uint64_t token) {
  Member* const member = Find(group);
  if (member == nullptr || !member->serves) {
    actions_.reads.push_back({.group = group, .token = token, .is_confirmed = false, .index = {}});
    return;
  }
  Wake(*member);
  // All reads between two turns of the engine share a round.
  const bool is_asked = !member->reads.empty() && member->reads.back().first > turns_;
  member->reads.emplace_back(turns_ + 1, token);
  if (!is_asked) orders_.emplace_back(RequestRead{group, turns_ + 1});
}

void Driver::RefuseReads(GroupId group, Member& member) {
  for (const auto& [round, token] : std::exchange(member.reads, {})) {
    actions_.reads.push_back({.group = group, .token = token, .is_confirmed = false, .index = {}});
  }
}

// --- The engine's answer ---

// To enter the engine costs nine system calls, and more than most orders do.
void Driver::Defer(Order order) {
  orders_.push_back(std::move(order));
  deferred_ += 1;
}

Result<Actions> Driver::Run() {
  if (orders_.size() > deferred_) {
    ++turns_;
    ASSIGN_OR_RETURN(std::vector<Report> reports, core_.Turn(orders_));
    orders_.clear();
    deferred_ = 0;
    for (Report& report : reports) std::visit([this](auto& any) { Handle(std::move(any)); }, report);
  }
  return std::exchange(actions_, {});
}

void Driver::Handle(NeedWrite report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  CHECK(!member->writing);
  member->writing = report.state;
  member->has_news = false;
  member->written_last = member->last;
  if (report.install) {
    member->last = report.install->index;
    member->members = {{report.install->index, report.install->members}};
    report.accepted_in = report.install->term;
  }
  if (!report.entries.empty()) {
    member->written_last = Index(report.first.value() - 1);
    member->last = Index(report.first.value() + report.entries.size() - 1);
    report.accepted_in = report.entries.back().term;
  }
  for (Index index = report.first; const Entry& entry : report.entries) {
    member->NoteEntry(std::exchange(index, index.Next()), entry);
  }
  actions_.writes.push_back(std::move(report));
}

void Driver::Handle(SendMessage report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  Message& message = report.message;
  if (member->writing) {
    NoteAcceptance(report.group, *member, message);
    const bool vote_is_durable =
        member->writing->term == member->durable.term && member->writing->vote == member->durable.vote;
    const bool is_leaders = message.type == Type::kAppend || message.type == Type::kHeartbeat;
    if (!member->Leads() || !vote_is_durable || !is_leaders || MustAwaitWrite(*member, message)) {
      member->held.push_back(std::move(message));
      return;
    }
    // The only voter counts its own copy as a majority before that is written. A learner must not believe it yet.
    message.commit = std::min(message.commit, member->written_last);
  }
  Send(report.group, std::move(message));
}

// A learner that has not heard of its promotion does not stand, and gives no vote to a shorter log. If new voters had
// entries that their leader then lost to a power cut, nobody could be elected any more. So unwritten entries leave only
// with the news that the last change of members is committed, and never before an append that waits.
bool Driver::MustAwaitWrite(const Member& leader, const Message& message) {
  if (message.type != Type::kAppend) return false;
  return std::min(message.commit, leader.written_last) < leader.last_change || !leader.held.empty();
}

// The engine does not say who brought the entries of a write, and a leader may bring those of older terms. Its answers
// do, which come with the write: one that acknowledges the end of the log goes to a leader that has all of it.
void Driver::NoteAcceptance(GroupId group, const Member& member, const Message& answer) {
  if (answer.type != Type::kAppendAnswer || answer.is_refusal || answer.index != member.last) return;
  CHECK(!actions_.writes.empty() && actions_.writes.back().group == group);
  Term& accepted_in = actions_.writes.back().accepted_in;
  accepted_in = std::max(accepted_in, answer.term);
}

void Driver::Handle(const Committed& report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  member->commit = report.index;
  actions_.commits.push_back(report);
  if (member->Leads() && !member->serves && !member->has_given_up && report.term == member->term) {
    member->serves = true;
    TellLead(report.group, *member);
  }
}

void Driver::Handle(MembersChanged report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  auto& history = member->members;
  if (history.back().first == report.index) history.pop_back();  // Of a snapshot that was installed.
  history.emplace_back(report.index, report.members);
  actions_.members.push_back(std::move(report));
}

void Driver::Handle(const RoleChanged& report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  if (report.leader != MemberId{}) {
    member->patient_ticks = member->leaderless_terms = 0;
  } else if (report.term != member->term) {
    // Votes are being written. To stand now would end that election, and on slow disks each one after it.
    member->patient_ticks = kElectionTicks << std::min(member->leaderless_terms++, kDoublingsMax);
  }
  member->role = report.role;
  member->leader = report.leader;
  member->term = report.term;
  member->serves = member->has_given_up = member->hands_over = false;
  member->rest_ticks = member->owed_ticks = 0;
  if (report.leader != MemberId{}) member->stand_in_ticks = 0;
  RefuseReads(report.group, *member);
  TellLead(report.group, *member);
}

void Driver::TellLead(GroupId group, const Member& member) {
  actions_.leads.push_back({.group = group, .term = member.term, .leader = member.leader, .is_ours = member.serves});
}

void Driver::Handle(const ReadConfirmed& report) {
  Member* const member = Find(report.group);
  if (member == nullptr) return;
  std::erase_if(member->reads, [&](const auto& read) {
    if (read.first > report.round) return false;
    actions_.reads.push_back(
        {.group = report.group, .token = read.second, .is_confirmed = true, .index = report.index});
    return true;
  });
}

void Driver::Handle(const Proposed& report) {
  actions_.proposed.push_back(report);
}

void Driver::Handle(const GroupIdle& report) {
  Member* const member = Find(report.group);
  if (member == nullptr || !member->reads.empty() || !member->serves) return;
  member->hands_over = false;
  member->rest_ticks = options_.leader_rest_ticks;
  member->idle_ticks += 1 + options_.leader_rest_ticks;
  if (member->idle_ticks < options_.sleep_after_ticks) return;
  member->is_asleep = true;
  for (const MemberId to : member->members.back().second.All()) {
    if (to == member->id) continue;
    Send(report.group,
         {.type = Type::kSleep, .from = member->id, .to = to, .term = member->term, .index = member->commit});
  }
}

void Driver::Handle(GroupClosed report) {
  if (Member* const member = Find(report.group)) RefuseReads(report.group, *member);
  groups_.Erase(report.group);
  actions_.closed.push_back(std::move(report));
}

void Driver::Handle(const SnapshotStale& report) {
  actions_.stale_snapshots.push_back(report.group);
}

}  // namespace raft
