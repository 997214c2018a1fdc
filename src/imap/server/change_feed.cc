#include "imap/server/change_feed.h"

#include <utility>

namespace imap {

async::Task<ChangeFeed::Answer> ChangeFeed::TakeLate(store::MailboxId mailbox, std::uint64_t modseq) {
  if (reading_) co_await done_.WaitFor(kPatience);
  // Changes since another MODSEQ are not those that the client lacks.
  if (reading_ || asked_ != Question{mailbox, modseq}) co_return std::nullopt;
  co_return std::exchange(answer_, std::nullopt);
}

async::Task<ChangeFeed::Answer> ChangeFeed::Ask(store::MailboxId mailbox, std::uint64_t modseq) {
  // Mostly the mailbox is in memory: neither a task nor a timer is needed then.
  auto at_hand = co_await store_->ChangesAtHand(mailbox, modseq);
  if (at_hand.has_value()) co_return base::Result<store::Changes>(*std::move(at_hand));
  if (reading_) co_return std::nullopt;
  reading_ = true;
  asked_ = {mailbox, modseq};
  answer_.reset();
  const bool is_near = store_->MayRead(store::PartitionOf(mailbox));
  reads_.Spawn(Read(asked_));
  if (reading_) co_await done_.WaitFor(is_near ? kPatience : kPatienceWithOtherNodes);
  if (reading_) co_return std::nullopt;
  co_return std::exchange(answer_, std::nullopt);
}

async::Task<void> ChangeFeed::Read(Question question) {
  answer_ = co_await store_->ChangesSince(question.mailbox, question.modseq);
  reading_ = false;
  done_.NotifyAll();
}

}  // namespace imap
