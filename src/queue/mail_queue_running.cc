// MailQueue: which of its partitions give claims, in a cluster whose nodes each work at some.
#include "async/turn.h"
#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"

namespace queue {

async::Task<void> MailQueue::Run(replog::PartitionId partition) {
  if (!state_->IsReadOnly(partition)) co_await Wake(partition);
}

async::Task<void> MailQueue::Wake(replog::PartitionId id) {
  const State::Hosted& partition = state_->Of(id);
  if (!partition.rests) co_return;
  state_->SetRests(id, false);
  async::Turn turn;
  for (replog::Index at; !partition.rests;) {
    const MailState* const mail = partition.state->mails().Next(at);
    if (mail == nullptr) break;
    at = mail->index();
    state_->Reschedule(*mail);
    if (turn.IsOver()) co_await turn.Pass();
  }
}

// What is due of it is set aside when its turn comes.
void MailQueue::Rest(replog::PartitionId partition) {
  if (state_->Find(partition) != nullptr) state_->SetRests(partition, true);
}

std::uint64_t MailQueue::CountClaimed(replog::PartitionId partition) const {
  const auto found = state_->hosted().find(partition);
  return found == state_->hosted().end() ? 0 : found->second.recipients_claimed;
}

std::uint64_t MailQueue::CountClaimed() const {
  std::uint64_t count = 0;
  for (const auto& [id, partition] : state_->hosted()) count += partition.recipients_claimed;
  return count;
}

}  // namespace queue
