// What Replicas::Engine lets into a log: no entry that a member would not understand, and no mail that most voters
// could not store, or would apply late. docs/design/cluster.md, "Backpressure" and "Rolling upgrades"
#include <algorithm>
#include <utility>

#include "base/log.h"
#include "cluster/replica/engine.h"
#include "replog/pins/pins.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using Verdict = Backpressure::Verdict;

namespace {

constexpr std::uint32_t kCapacityTicks = 2;
constexpr std::uint32_t kRoomlessTicksMax = 30;  // Cleaning may make room meanwhile.
constexpr std::uint32_t kCommitWithoutRoomTicks = 30;
// Between offers of an entry that a full member has dropped: if the quorum needs that member, and if not.
constexpr std::uint32_t kNeededOfferTicks = 10;
constexpr std::uint32_t kSpareOfferTicks = 300;
constexpr std::uint32_t kTicksBeforeCut = 150;

// So long mail waits. Then it is refused. Room is told anew within moments, and cleaning may have made some.
std::uint32_t TicksMax(Verdict verdict) {
  constexpr std::uint32_t kNoRoomTicks = 10;
  constexpr std::uint32_t kLateTicks = base::slow::kApplyWaitMax / kTickInterval;
  return verdict == Verdict::kNoRoom ? kNoRoomTicks : kLateTicks;
}

Error RefusalFor(Verdict verdict) {
  if (verdict == Verdict::kNoRoom) {
    return {Errc::kNoSpace, "too many nodes of the cluster have full volumes; see their `posthorn status`"};
  }
  return {Errc::kBusy, "the indexes of too many nodes of the cluster do not keep up; see their `posthorn status`"};
}

// A snapshot that fails is tried again while the member stays behind.
Task<void> CutLog(replog::Log* log, replog::PartitionId partition) {
  if (!log->pins().BlocksSnapshot(partition)) base::Ignore(co_await log->CutLog(partition));
}

}  // namespace

Result<> Replicas::Engine::CheckVersion(replog::PartitionId partition, const replog::Draft& draft) const {
  if (AllNodesKnow(partition, draft.type, draft.meta)) return {};
  return Error(Errc::kBusy, "not all nodes of the cluster support this operation yet; upgrade the others");
}

Result<> Replicas::Engine::AdmitMail() const {
  RETURN_IF_ERROR(AdmitWithoutSecond());
  if (refuses_for_ == Verdict::kTake) return {};
  return RefusalFor(refuses_for_);
}

std::uint64_t Replicas::Engine::RoomFor(const Copy& copy, const replog::Body& body) const {
  constexpr std::uint64_t kSharedExtentBytes = 512;  // With the head of its record, and its row in the entry.
  const auto message = body.shared();
  if (message == nullptr) return body.size_bytes();
  const bool have_chunks = shared_proposals_.AllHave(message->name().sha256, copy.members.voters);
  return message->extents().size() * kSharedExtentBytes + (have_chunks ? 0 : body.size_bytes());
}

Verdict Replicas::Engine::Judge(const Copy& copy, mffs::Need need, std::uint64_t bytes) const {
  // Who votes alone is stopped by no other node.
  if (copy.VotesAlone()) return Verdict::kTake;
  const std::vector<raft::MemberId>& voters = copy.members.voters;
  const Verdict verdict = backpressure_.Judge(voters, need, bytes);
  const auto is_full = [&](raft::MemberId voter) {
    const auto other = copy.others.find(voter);
    return backpressure_.LacksRoom(voter.node, need, bytes) ||
           (other != copy.others.end() && other->second.IsWitness());
  };
  if (verdict != Verdict::kTake || std::ranges::none_of(voters, is_full)) return verdict;
  // A voter that is behind reports room which the entries that it lacks will take.
  const auto can_store = [&](raft::MemberId voter) {
    if (voter.node == node_) return true;
    const auto other = copy.others.find(voter);
    return !is_full(voter) && other != copy.others.end() && other->second.has.value() >= LogOf(copy).applied.value();
  };
  return 2 * std::ranges::count_if(voters, can_store) > std::ssize(voters) ? Verdict::kTake : Verdict::kNoRoom;
}

Verdict Replicas::Engine::Judge(replog::PartitionId partition, const replog::Draft& draft) const {
  const Copy* const copy = Find(partition);
  if (copy == nullptr || !copy->lead.is_ours || draft.body.size_bytes() == 0) return Verdict::kTake;
  const Verdict verdict = Judge(*copy, draft.need, RoomFor(*copy, draft.body));
  // A notice comes with the outcome of an attempt, which must be recorded, and it is no work for an index.
  const bool is_notice = draft.need != mffs::Need::kNew && partition >= replog::kFirstQueuePartition;
  return verdict == Verdict::kLate && is_notice ? Verdict::kTake : verdict;
}

Task<Result<>> Replicas::Engine::AwaitCapacity(replog::PartitionId partition, const replog::Draft* draft) {
  const std::uint32_t since = ticks_;
  while (!is_stopping_) {
    const Verdict verdict = Judge(partition, *draft);
    if (verdict == Verdict::kTake) break;
    if (verdict == refuses_for_ || ticks_ - since >= TicksMax(verdict)) co_return RefusalFor(verdict);
    co_await ticked_.Wait();
  }
  co_return Result<>();
}

void Replicas::Engine::TellCapacity() {
  replog::ReplicaLog& log = log_->replicas();
  const bool applies_late = lag_.Look(log.entries_given(), log.entries_applied()) >= options_.apply_ticks_max;
  // The log looks at this node's own room, for each mail.
  backpressure_.Hear(node_, {.applies_late = applies_late});
  if (ticks_ % kCapacityTicks != 0 || neighbours_.empty()) return;
  const bool is_nearly_full = log.IsNearlyFull();
  const std::uint64_t room = log.MeasureRoom(mffs::Need::kNew);
  roomless_ticks_ = room == 0 || is_nearly_full ? roomless_ticks_ + kCapacityTicks : 0;
  const Capacity capacity{.new_bytes = is_nearly_full ? std::min(room, Backpressure::kRoomForAWhile - 1) : room,
                          .accepted_bytes = log.MeasureRoom(mffs::Need::kAccepted),
                          .applies_late = applies_late};
  for (const std::unique_ptr<Neighbour>& neighbour : neighbours_) neighbour->Send(capacity);
}

bool Replicas::Engine::LacksRoomAlone(replog::PartitionId partition) const {
  // The coordinator must lead the site queue, which a witness cannot.
  for (auto row = notes_.all().lower_bound(replog::kFirstQueuePartition);
       row != notes_.all().end() && !replog::IsOfNodeQueue(row->first); ++row) {
    if (const Copy* const queue = Find(row->first); queue != nullptr && queue->IsWitness(LogOf(*queue))) return true;
  }
  const Copy* const copy = Find(partition);
  return roomless_ticks_ >= kRoomlessTicksMax && copy != nullptr &&
         backpressure_.OthersHaveRoom(copy->members.voters, node_);
}

// Reports of room are estimates. An entry that fits nowhere after all stays in the log, and commits when there is room.
void Replicas::Engine::EndWaitsForFullVoters(Copy* copy) {
  const bool waits =
      copy->lead.is_ours && !copy->waiting.empty() && Judge(*copy, mffs::Need::kAccepted, 1) == Verdict::kNoRoom;
  copy->ticks_without_room = waits ? copy->ticks_without_room + 1 : 0;
  if (copy->ticks_without_room < kCommitWithoutRoomTicks) return;
  for (const replog::ReplicaEntryPtr& entry : std::exchange(copy->waiting, {})) {
    replog::ReplicaLog::Answer(
        executor_, entry,
        Error(Errc::kTimeout,
              "too many nodes of the cluster have full volumes; the operation may take effect when they have space"));
  }
}

// An entry keeps a small mail after its deletion, so a full member would never get past it. A snapshot leaves it out.
void Replicas::Engine::CutForFullMembers(Copy* copy) {
  const replog::Partition& log = LogOf(*copy);
  const auto is_stuck = [&](const auto& row) {
    const replog::Index has(row.second.has.value());
    return IsFull(row.first) && log.in_force.reached <= has && has < log.removed_up_to &&
           HealthOf(copy->partition, row.first) == Health::kBehind;
  };
  const bool has_stuck_member = copy->lead.is_ours && std::ranges::any_of(copy->others, is_stuck);
  copy->ticks_with_stuck_member = has_stuck_member ? copy->ticks_with_stuck_member + 1 : 0;
  if (copy->ticks_with_stuck_member < kTicksBeforeCut) return;
  copy->ticks_with_stuck_member = 0;
  tasks_.Spawn(CutLog(log_, copy->partition));
}

// A full member drops mail without a word, and the engine would have it read and sent again with each heartbeat.
std::size_t Replicas::Engine::AllowFull(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count) {
  if (!IsFull(member)) return count;
  const std::uint32_t pause = CanDoWithout(*copy, member.node) ? kSpareOfferTicks : kNeededOfferTicks;
  OtherMember& other = copy->others[member];
  if (after > other.has) return count;
  const bool is_repeat = other.offered_after == after;
  if (is_repeat && ticks_ - other.offered_tick < pause) return 0;
  other.offered_after = after;
  other.offered_tick = ticks_;
  return is_repeat ? 1 : count;
}

// So that clients are refused before they send their mail, and the operator hears of it once.
void Replicas::Engine::WatchBackpressure() {
  // As long as one partition takes mail, each mail is judged by its own.
  Verdict verdict = Verdict::kTake;
  for (const auto& [partition, copy] : copies_) {
    if (!copy.lead.is_ours) continue;
    verdict = Judge(copy, mffs::Need::kNew, 1);
    if (verdict == Verdict::kTake) break;
  }
  held_ticks_ = verdict == Verdict::kTake ? 0 : held_ticks_ + 1;
  if (held_ticks_ < TicksMax(verdict)) verdict = Verdict::kTake;
  if (std::exchange(refuses_for_, verdict) == verdict) return;
  if (verdict == Verdict::kTake) return base::LogInfo("cluster_mail_taken_again", {});
  base::LogError("cluster_mail_refused", {{"why", RefusalFor(verdict).message()}});
}

}  // namespace cluster::replica
