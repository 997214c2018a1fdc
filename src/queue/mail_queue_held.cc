// What is done for single recipients of held mail, and what they are told of it.
#include <utility>

#include "base/check.h"
#include "queue/entry.h"
#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"

namespace queue {

async::Task<base::Result<>> MailQueue::Release(QueueId id, std::vector<std::uint32_t> recipients, mail::Class cls) {
  CHECK(!recipients.empty());
  return Control(id, Operation::kRelease, cls, std::move(recipients));
}

async::Task<base::Result<>> MailQueue::Drop(QueueId id, std::vector<std::uint32_t> recipients) {
  CHECK(!recipients.empty());
  return Control(id, Operation::kRemove, mail::Class::kHeld, std::move(recipients));
}

async::Task<base::Result<>> MailQueue::TellOfHeld(replog::PartitionId partition, std::vector<NamedInDigest> named,
                                                  Notice digest) {
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kDigest);
  draft.cls = digest.envelope.cls;
  draft.stream = mffs::Stream::kTransit;
  draft.meta = DigestEntry{.named = std::move(named),
                           .digest = {.queued_at = state_->clock->WallNow(),
                                      .envelope = InKnownForm(*state_->log, partition, std::move(digest.envelope))}}
                   .Encode();
  draft.body = std::move(digest.body);
  CO_RETURN_IF_ERROR(co_await state_->log->Propose(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace queue
