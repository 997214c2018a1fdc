#include "gateway/read_fence.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

namespace gateway {

using replog::PartitionId;

void ReadFence::BeginCommand() {
  for (Told& told : told_) told.is_of_this_command = false;
  recent_queries_.clear();
  recent_answers_.clear();
  guess_.reset();
  is_guess_wrong_ = false;
  has_given_up_ = false;
}

std::optional<RecentAnswer> ReadFence::RecentOf(store::MailboxId mailbox) const {
  const auto found = recent_answers_.find(mailbox);
  return found == recent_answers_.end() ? std::nullopt : std::optional(found->second);
}

bool ReadFence::HasAsked(PartitionId partition) const {
  const auto found = std::ranges::find(told_, partition, &Told::partition);
  return found != told_.end() && found->is_of_this_command;
}

FenceRequest ReadFence::RequestFor(PartitionId partition, bool is_change) const {
  FenceRequest request{.partition = partition, .guess = {}, .recent = {}};
  if (is_change && HasGuess(partition)) request.guess = guess_;
  const auto is_there = [partition](const RecentQuery& one) { return store::PartitionOf(one.mailbox) == partition; };
  std::ranges::copy_if(recent_queries_, std::back_inserter(request.recent), is_there);
  return request;
}

void ReadFence::Note(const FenceRequest& request, const FenceReply& reply) {
  Lift(request.partition);
  if (reply.commit) told_.push_back({.partition = request.partition, .commit = *reply.commit});
  if (request.guess) guess_.reset();
  if (reply.is_guess_wrong) {
    is_guess_wrong_ = true;
    return;  // \Recent is asked for again, with the change that is then made.
  }
  std::erase_if(recent_queries_,
                [&request](const RecentQuery& one) { return store::PartitionOf(one.mailbox) == request.partition; });
  for (const RecentAnswer& answer : reply.recent) recent_answers_.emplace(answer.mailbox, answer);
}

std::optional<CommitPoint> ReadFence::CommitOf(PartitionId partition) const {
  const auto found = std::ranges::find(told_, partition, &Told::partition);
  return found == told_.end() ? std::nullopt : std::optional(found->commit);
}

void ReadFence::Lift(PartitionId partition) {
  std::erase_if(told_, [partition](const Told& told) { return told.partition == partition; });
}

}  // namespace gateway
