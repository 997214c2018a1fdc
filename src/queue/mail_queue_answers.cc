// MailQueue: the open answers of queued mail, which outlive it.
#include <algorithm>
#include <iterator>
#include <utility>

#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"

namespace queue {

std::vector<replog::OpenAnswer> MailQueue::OpenAnswers() const {
  std::vector<replog::OpenAnswer> answers;
  for (const replog::PartitionId partition : SitePartitions()) {
    std::ranges::move(OpenAnswers(partition), std::back_inserter(answers));
  }
  return answers;
}

std::vector<replog::OpenAnswer> MailQueue::OpenAnswers(replog::PartitionId partition) const {
  std::vector<replog::OpenAnswer> answers;
  if (const QueuePartition* const found = state_->Find(partition)) found->ListAnswers(&answers);
  for (replog::OpenAnswer& answer : answers) answer.partition = partition;
  return answers;
}

async::Task<base::Result<>> MailQueue::CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed) {
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kCloseAnswers);
  draft.meta = CloseAnswersEntry{.closed = std::move(closed)}.Encode();
  CO_RETURN_IF_ERROR(co_await state_->log->ProposeCommitted(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace queue
