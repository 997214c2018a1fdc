#include "mailboxes/change_feed.h"

#include <utility>

namespace mailboxes {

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
  const bool is_near = store_->MayRead(store::PartitionOf(mailbox));
  if (!reading_) {
    reading_ = true;
    asked_ = {mailbox, modseq};
    answer_.reset();
    reads_.Spawn(Read(asked_));
    if (reading_) co_await done_.WaitFor(is_near ? kPatience : kPatienceWithOtherNodes);
    if (!reading_) co_return std::exchange(answer_, std::nullopt);
  }
  if (!is_near) co_return std::nullopt;
  co_return co_await AskMemory({mailbox, modseq});
}

async::Task<ChangeFeed::Answer> ChangeFeed::AskMemory(Question question) {
  if (reading_memory_) co_return std::nullopt;
  reading_memory_ = true;
  reads_.Spawn(ReadMemory(question));
  const auto end = std::chrono::steady_clock::now() + kPatienceWithEngine;
  while (reading_memory_ && std::chrono::steady_clock::now() < end) {
    co_await done_.WaitFor(end - std::chrono::steady_clock::now());
  }
  if (reading_memory_ || !in_memory_.has_value()) co_return std::nullopt;
  co_return base::Result<store::Changes>(*std::exchange(in_memory_, std::nullopt));
}

async::Task<void> ChangeFeed::ReadMemory(Question question) {
  in_memory_ = co_await store_->AppliedChanges(question.mailbox, question.modseq);
  reading_memory_ = false;
  done_.NotifyAll();
}

async::Task<void> ChangeFeed::Read(Question question) {
  answer_ = co_await store_->ChangesSince(question.mailbox, question.modseq);
  reading_ = false;
  done_.NotifyAll();
}

}  // namespace mailboxes
