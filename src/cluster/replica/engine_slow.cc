// What Replicas::Engine sends to a node whose disk is slow, or may be. docs/design/cluster.md, "Slow disks"
#include <algorithm>

#include "cluster/replica/engine.h"

namespace cluster::replica {

namespace {

constexpr std::uint64_t kEntriesAnAnswer = 8192;
constexpr std::size_t kTrickleEntries = 8;
constexpr std::uint32_t kTrickleTicks = 100;

}  // namespace

bool Replicas::Engine::CanDoWithout(const Copy& copy, raft::NodeId node) const {
  const auto are_enough = [&](const std::vector<raft::MemberId>& voters) {
    const auto quick = std::ranges::count_if(voters, [&](raft::MemberId voter) {
      return voter.node != node && !slow_.contains(voter.node) && HealthOf(copy.partition, voter) == Health::kInStep;
    });
    return voters.empty() || 2 * static_cast<std::size_t>(quick) > voters.size();
  };
  return are_enough(copy.members.voters) && are_enough(copy.members.outgoing);
}

// Packets that wait for its disk would hold up those of all other groups in their lane.
std::uint64_t Replicas::Engine::AllowFetch(const Copy& copy, raft::NodeId node) const {
  return slow_.contains(node) && CanDoWithout(copy, node) ? kTrickleEntries : kEntriesAnAnswer;
}

// Applied entries are read from this node's disk, which new mail needs too. The engine would send thousands at once,
// long before their receiver counts as slow. So they go as fast as that acknowledges them.
std::size_t Replicas::Engine::AllowBacklog(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count) {
  const bool is_backlog = count > 0 && after.value() < LogOf(*copy).applied.value();
  if (!is_backlog || copy->MayHaveOnlyCopy() || !CanDoWithout(*copy, member.node)) return count;
  OtherMember& other = copy->others[member];
  return other.backlog_pace.Allow(after, count, other.has, ticks_);
}

// What is held back the engine offers again with each heartbeat. The disk there is kept at work, so it is known when it
// is quick again.
std::size_t Replicas::Engine::AllowSlow(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count) {
  if (count == 0 || !CanDoWithout(*copy, member.node)) return count;
  Trickle& trickle = trickles_[member.node];
  Copy* const before = Find(trickle.partition);
  const bool is_under_way = ticks_ < trickle.until_tick && before != nullptr && before->lead.is_ours &&
                            before->others[trickle.member].has < trickle.last;
  if (is_under_way || after > copy->others[member].has) return 0;
  count = std::min(count, kTrickleEntries);
  trickle = {.partition = copy->partition,
             .member = member,
             .last = raft::Index(after.value() + count),
             .until_tick = ticks_ + kTrickleTicks};
  return count;
}

}  // namespace cluster::replica
