// Replicas::Engine: how a follower learns at once of a commit that its leader has told of in the answer to an RPC.
#include <chrono>
#include <optional>

#include "cluster/replica/engine.h"

namespace cluster::replica {

std::optional<CopyEnd> Replicas::Engine::CommitOf(replog::PartitionId partition) const {
  const Copy* const copy = Find(partition);
  if (copy == nullptr || !copy->lead.is_ours) return std::nullopt;
  // A leader serves only after the first entry of its term is committed.
  return CopyEnd{.term = copy->lead.term, .last = raft::Index(LogOf(*copy).applied.value())};
}

async::Task<bool> Replicas::Engine::AwaitCommit(replog::PartitionId partition, CopyEnd commit,
                                                std::chrono::milliseconds most) {
  const auto end = std::chrono::steady_clock::now() + most;
  for (bool is_told = false;;) {
    const Copy* const copy = Find(partition);
    if (copy == nullptr || is_stopping_ || copy->is_catching_up || copy->install != nullptr) co_return false;
    const replog::Partition& log = LogOf(*copy);
    if (log.applied.value() >= commit.last.value()) co_return true;
    const bool follows_it = copy->lead.term == commit.term && copy->lead.leader != raft::MemberId() &&
                            copy->lead.leader != copy->note.member;
    if (!is_told && follows_it && copy->Has(log, commit.last, commit.term)) {
      // The empty append that the leader has left out (Copy::MayHearLater). Raft checks it against the log as any
      // other.
      const raft::Packet packet{.group = raft::GroupId(partition.value()),
                                .message = {.type = raft::Message::Type::kAppend,
                                            .from = copy->lead.leader,
                                            .to = copy->note.member,
                                            .term = commit.term,
                                            .log_term = commit.term,
                                            .index = commit.last,
                                            .commit = commit.last}};
      driver_.Receive(copy->lead.leader.node, {&packet, 1});
      PlanRun();
      is_told = true;
    }
    const auto left = end - std::chrono::steady_clock::now();
    if (left.count() <= 0) co_return false;
    co_await changed_.WaitFor(left);
  }
}

}  // namespace cluster::replica
