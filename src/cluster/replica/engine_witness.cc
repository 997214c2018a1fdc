// A full voter that has fallen behind can store no later entry. If the quorum needs it, it acts as a witness: it
// acknowledges entries by saving only their term and index. It then votes as if it had them, and cannot be elected
// until it has. docs/design/cluster.md, "Backpressure"
#include <algorithm>

#include "cluster/replica/engine.h"

namespace cluster::replica {

using raft::GroupId;
using raft::Index;
using raft::MemberId;
using replog::PartitionId;

namespace {

// A new leader does not know at once how far its voters are, and a stored entry is better than a witnessed one.
constexpr std::uint32_t kTicksBeforeWitness = 15;
constexpr std::uint32_t kTicksBetweenReminders = 5;

raft::Packet WitnessRequest(const Copy& copy, MemberId to, Index index) {
  return {.group = GroupId(copy.partition.value()),
          .message = {.from = copy.note.member, .to = to, .term = copy.lead.term, .index = index}};
}

raft::Packet WitnessAnswer(PartitionId partition, const raft::Message& request) {
  return {.group = GroupId(partition.value()),
          .message = {.type = raft::Message::Type::kAppendAnswer,
                      .from = request.to,
                      .to = request.from,
                      .term = request.term,
                      .index = request.index}};
}

}  // namespace

void Replicas::Engine::TakeWitness(raft::NodeId from, const raft::Packet& packet) {
  const raft::Message& message = packet.message;
  Copy* const copy = Find(PartitionId(packet.group.value()));
  if (copy == nullptr || is_stopping_ || message.to != copy->note.member || message.from.node != from) return;
  if (message.type != raft::Message::Type::kAppendAnswer) return Witness(copy->partition, message);
  if (copy->lead.leader != copy->note.member || copy->lead.term != message.term) return;
  Index& witnessed = copy->others[message.from].witnessed;
  witnessed = std::max(witnessed, message.index);
  driver_.Receive(from, {&packet, 1});
  PlanRun();
  AskWitnesses(copy);
}

// --- The leader ---

bool Replicas::Engine::DependsOnWitness(PartitionId partition) const {
  const Copy* const copy = Find(partition);
  if (copy == nullptr) return false;
  Index witnessed;
  for (const auto& [member, other] : copy->others) witnessed = std::max(witnessed, other.witnessed);
  if (witnessed == Index()) return false;
  const auto has_it = [&](MemberId voter) {
    const auto other = copy->others.find(voter);
    return voter == copy->note.member || (other != copy->others.end() && other->second.has >= witnessed);
  };
  return 2 * std::ranges::count_if(copy->members.voters, has_it) <= std::ssize(copy->members.voters);
}

bool Replicas::Engine::IsStuck(const Copy& copy, MemberId member) const {
  const auto other = copy.others.find(member);
  if (other == copy.others.end() || !IsFull(member)) return false;
  const replog::Index has(other->second.has.value());
  if (has < LogOf(copy).applied) return true;
  // While all voters run, a mail that fits nowhere waits for room. Witnessing it would leave every follower behind.
  const auto is_silent = [&](MemberId voter) { return HealthOf(copy.partition, voter) == Health::kSilent; };
  const replog::ReplicaEntryPtr next = log_->replicas().Find(copy.partition, has.Next());
  return next != nullptr && next->pending.body.size_bytes > 0 && std::ranges::any_of(copy.members.voters, is_silent);
}

bool Replicas::Engine::NeedsWitness(const Copy& copy) const {
  const auto can_store = [&](MemberId voter) {
    return HealthOf(copy.partition, voter) != Health::kSilent && !IsStuck(copy, voter);
  };
  const auto needs_one = [&](const std::vector<MemberId>& voters) {
    return std::ranges::any_of(voters, [&](MemberId voter) { return IsStuck(copy, voter); }) &&
           2 * std::ranges::count_if(voters, can_store) <= std::ssize(voters);
  };
  return copy.lead.leader == copy.note.member && (needs_one(copy.members.voters) || needs_one(copy.members.outgoing));
}

void Replicas::Engine::TendWitnesses(Copy* copy) {
  copy->ticks_needing_witness = NeedsWitness(*copy) ? copy->ticks_needing_witness + 1 : 0;
  AskWitnesses(copy);
  if (ticks_ % kTicksBetweenReminders != 0 || !copy->lead.is_ours) return;
  for (const auto& [member, other] : copy->others) {
    if (other.IsWitness()) RemindWitness(copy, member, other.witnessed);
  }
}

void Replicas::Engine::AskWitnesses(Copy* copy) {
  if (copy->ticks_needing_witness < kTicksBeforeWitness || !NeedsWitness(*copy)) return;
  // If this node lost a witnessed entry, the witness could vote for nobody.
  replog::Index last = LogOf(*copy).applied;
  while (const replog::ReplicaEntryPtr next = log_->replicas().Find(copy->partition, last.Next())) {
    if (!next->pending.durable) break;
    last = last.Next();
  }
  const Index index(last.value());
  if (last == LogOf(*copy).applied || copy->TermAt(index) != copy->lead.term) return;
  FailUnsharedMail(copy);
  for (const auto& [member, other] : copy->others) {
    const bool votes = copy->members.IsVoter(member) || std::ranges::count(copy->members.outgoing, member) > 0;
    Neighbour* const to = NeighbourAt(member.node);
    if (to != nullptr && votes && other.witnessed < index && IsStuck(*copy, member)) {
      to->SendWitness(WitnessRequest(*copy, member, index));
    }
  }
}

// Mail that was being stored when the other voter failed must be committed, or no later entry could be. It may be on
// this disk alone, so its sender must keep it too.
void Replicas::Engine::FailUnsharedMail(Copy* copy) {
  for (const replog::ReplicaEntryPtr& entry : copy->waiting) {
    if (!entry->pending.durable || entry->pending.body.size_bytes == 0) continue;
    replog::ReplicaLog::Answer(
        executor_, entry,
        base::Error(base::Errc::kTimeout,
                    "one node of the cluster is down and another is full, so the mail has no replica"));
  }
}

// The engine believes that the witness has the entries. It would never send them, and would let the group sleep, which
// a member that is behind takes for the end of its leader. The repeated answer keeps the group awake.
void Replicas::Engine::RemindWitness(Copy* copy, MemberId member, Index witnessed) {
  Neighbour* const to = NeighbourAt(member.node);
  if (to == nullptr || std::ranges::count(copy->members.All(), member) == 0) return;
  raft::Packet packet = WitnessRequest(*copy, member, witnessed);
  to->SendWitness(packet);
  // A full witness gets the offer too, because the mail that it lacks may have been deleted, and then it fits.
  if (copy->note.points.back().index < witnessed) return PlanNewerPoint(copy);
  packet.message.type = raft::Message::Type::kSnapshot;
  packet.message.hint = Index(version_);
  packet.message.snapshot = copy->note.points.back();
  to->Send(std::span(&packet, 1));
}

// --- The witness ---

// The leader repeats a request that gets no answer.
void Replicas::Engine::Witness(PartitionId partition, const raft::Message& request) {
  const LogEnd end(request.term, request.index);
  if (const LogEnd saved = notes_.Find(partition)->witnessed; saved.first == request.term && saved >= end) {
    return NeighbourAt(request.from.node)->SendWitness(WitnessAnswer(partition, request));
  }
  // A request for a vote may have passed Screen() and still wait for the engine.
  Run();
  Copy* const copy = Find(partition);
  if (copy == nullptr || copy->writes > 0 || copy->is_catching_up || copy->saves_witness_note) return;
  if (copy->lead.leader != request.from || copy->note.state.term != request.term) return;
  copy->note.witnessed = std::max(copy->note.witnessed, end);
  copy->note.past += 1;  // Progress must show it if a rollback of the volume loses this note.
  copy->saves_witness_note = true;
  tasks_.Spawn(SaveWitnessNote(partition, request));
}

async::Task<void> Replicas::Engine::SaveWitnessNote(PartitionId partition, raft::Message request) {
  if (Find(partition) == nullptr) co_return;
  const base::Result<> saved = co_await Save(partition, Find(partition)->note);
  if (Copy* const copy = Find(partition)) copy->saves_witness_note = false;
  Neighbour* const leader = NeighbourAt(request.from.node);
  if (saved.has_value() && leader != nullptr) leader->SendWitness(WitnessAnswer(partition, request));
}

bool Replicas::Engine::ScreenAsWitness(const Copy& copy, raft::Message* message) {
  using Type = raft::Message::Type;
  switch (message->type) {
    case Type::kVote:
    case Type::kPreVote:
      return LogEnd(message->log_term, message->index) >= copy.note.witnessed;
    case Type::kVoteAnswer:
    case Type::kPreVoteAnswer:
      return message->is_refusal;
    case Type::kStandNow:
      return false;
    case Type::kHeartbeat:
      // Its commit index counts on entries that are not in this log.
      message->commit = Index();
      return true;
    default:
      return true;
  }
}

}  // namespace cluster::replica
