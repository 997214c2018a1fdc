// How Replicas::Engine gets the bytes of a mail that is damaged in this copy from another one.
// docs/design/cluster.md, "Repair from a replica"
#include <string>
#include <utility>

#include "base/scoped_count.h"
#include "cluster/replica/engine.h"

namespace cluster::replica {

using async::Task;
using base::Result;
using raft::NodeId;

namespace {

// A node of an older version never answers.
constexpr std::uint32_t kBorrowTicks = 30;
constexpr std::size_t kLendingMax = 32;  // Reads at a time, for all nodes.

}  // namespace

Task<Result<std::string>> Replicas::Engine::Borrow(replog::MailPiece piece) {
  const Copy* const copy = Find(piece.partition);
  const std::vector<raft::MemberId> members = copy == nullptr ? std::vector<raft::MemberId>() : copy->members.All();
  for (const raft::MemberId member : members) {
    if (member.node == node_) continue;
    std::string bytes = co_await BorrowFrom(member.node, piece);
    if (bytes.size() == piece.size_bytes) co_return bytes;
  }
  co_return base::Error(base::Errc::kNotFound, "no other running node has an intact replica of it");
}

Task<std::string> Replicas::Engine::BorrowFrom(NodeId node, replog::MailPiece piece) {
  if (is_stopping_ || !Reaches(node)) co_return std::string();
  const std::pair key(node, ++last_token_);
  const std::optional<std::string>& answer = borrowing_[key];
  NeighbourAt(node)->Send(PieceWanted{.token = key.second, .piece = piece});
  const std::uint32_t until = ticks_ + kBorrowTicks;
  while (!answer.has_value() && ticks_ < until && !is_stopping_ && Reaches(node)) co_await changed_.Wait();
  co_return std::move(borrowing_.extract(key).mapped()).value_or(std::string());
}

void Replicas::Engine::Take(NodeId from, PieceLent lent) {
  const auto waiting = borrowing_.find({from, lent.token});
  if (waiting == borrowing_.end()) return;
  waiting->second = std::move(lent.bytes);
  changed_.NotifyAll();
}

void Replicas::Engine::Take(NodeId from, const PieceWanted& wanted) {
  if (!is_stopping_) tasks_.Spawn(Lend(from, wanted));
}

// What is damaged here too is not asked for in turn: the two would wait for each other.
Task<void> Replicas::Engine::Lend(NodeId to, PieceWanted wanted) {
  const base::ScopedCount counted(&lending_);
  PieceLent lent{.token = wanted.token, .bytes = {}};
  if (Find(wanted.piece.partition) != nullptr && lending_ <= kLendingMax) {
    lent.bytes = (co_await log_->Lend(wanted.piece)).value_or(std::string());
  }
  if (Neighbour* const neighbour = NeighbourAt(to)) neighbour->Send(lent);
}

}  // namespace cluster::replica
