// ReadFence: lets a follower answer all reads of a command from its own replica, after one RPC to the leader.
// docs/design/cluster.md, "Consistent reads"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/fields.h"
#include "replog/types.h"
#include "store/types.h"

namespace gateway {

// The last entry that a leader has committed, which is of its own term.
struct CommitPoint {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
};

// A mailbox that was looked up in a replica that may be behind.
struct GuessedMailbox {
  store::AccountId account;
  std::string name;
  store::MailboxId id;
};

struct RecentQuery {
  store::MailboxId mailbox;
  bool claims = false;
};
// As RecentTracker::First has answered it.
struct RecentAnswer {
  store::MailboxId mailbox;
  std::uint32_t first = 0;
  std::uint32_t claimed_below = 0;  // 0: nothing was claimed.
};

// What travels with a call of a command, and with its answer. docs/format/rpc.md, "Fenced calls"
struct FenceRequest {
  replog::PartitionId partition;
  std::optional<GuessedMailbox> guess;  // The call is made only if the name still stands for that mailbox.
  std::vector<RecentQuery> recent;
};
struct FenceReply {
  std::optional<CommitPoint> commit;  // After the call. Nothing: the lead has ended meanwhile.
  bool is_guess_wrong = false;
  std::vector<RecentAnswer> recent;
};

auto Fields(base::Of<CommitPoint> auto& v) {
  return std::tie(v.term, v.index);
}
auto Fields(base::Of<GuessedMailbox> auto& v) {
  return std::tie(v.account, v.name, v.id);
}
auto Fields(base::Of<RecentQuery> auto& v) {
  return std::tie(v.mailbox, v.claims);
}
auto Fields(base::Of<RecentAnswer> auto& v) {
  return std::tie(v.mailbox, v.first, v.claimed_below);
}
auto Fields(base::Of<FenceRequest> auto& v) {
  return std::tie(v.partition, v.guess, v.recent);
}
auto Fields(base::Of<FenceReply> auto& v) {
  return std::tie(v.commit, v.is_guess_wrong, v.recent);
}

// What the leaders have told one session during its current command.
//
// Thread: the session's, and the engine's while the session waits for a call.
class ReadFence {
 public:
  // ---- For the session ----
  void BeginCommand();
  // Asked along with the command's next RPC to the mailbox's leader.
  void AskAlong(RecentQuery query) { recent_queries_.push_back(query); }
  std::optional<RecentAnswer> RecentOf(store::MailboxId mailbox) const;
  // The command's next change in that partition fails with kNotFound, and does nothing, if the guess is wrong.
  void Expect(GuessedMailbox guess) { guess_ = std::move(guess); }
  // Whether that has happened since the last call. A new lookup then gives the right mailbox.
  bool TakeWrongGuess() { return std::exchange(is_guess_wrong_, false); }
  bool HasAsked(replog::PartitionId partition) const;

  // ---- For the Router ----
  bool HasGuess(replog::PartitionId partition) const { return guess_ && store::PartitionOf(guess_->id) == partition; }
  FenceRequest RequestFor(replog::PartitionId partition, bool is_change) const;
  void Note(const FenceRequest& request, const FenceReply& reply);
  // The latest that the session has heard of, also in an earlier command.
  std::optional<CommitPoint> CommitOf(replog::PartitionId partition) const;
  // Until the next reply, reads go to the leader.
  void Lift(replog::PartitionId partition);
  // The rest of the command does without the replica.
  void GiveUp() { has_given_up_ = true; }
  bool has_given_up() const { return has_given_up_; }

 private:
  struct Told {
    replog::PartitionId partition;
    CommitPoint commit;
    bool is_of_this_command = true;
  };

  std::vector<Told> told_;
  std::vector<RecentQuery> recent_queries_;
  std::map<store::MailboxId, RecentAnswer> recent_answers_;
  std::optional<GuessedMailbox> guess_;
  bool is_guess_wrong_ = false;
  bool has_given_up_ = false;
};

}  // namespace gateway
