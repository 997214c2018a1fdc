// EmailIndexer: brings the change log of an account up to date with its mail and names, at the partition's leader.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "store/emails/email_entries.h"
#include "store/mail_store.h"

namespace store {

// A tombstone stays at least this long (RFC 8620 §5.2).
inline constexpr std::chrono::days kTombstoneLifetime{30};

// One task for each account works in steps of one entry, for all who wait. All progress is in the rows, so the next
// leader goes on where this one has stopped.
//
// Thread: the store's shard. Borrows the store and its engine, whose background tasks these are.
class EmailIndexer {
 public:
  EmailIndexer(async::Executor executor, MailStore* store, MailStore::Engine* engine)
      : executor_(std::move(executor)), store_(store), engine_(engine), large_read_(executor_) {}

  // As EmailIndex::CatchUp.
  async::Task<base::Result<bool>> CatchUp(AccountId account);
  // An entry without messages.
  static IndexEmailsEntry NewEntry(AccountId account);

 private:
  // Steps are numbered. One that leaves nothing to do answers those who came before it began.
  struct Run {
    explicit Run(async::Executor executor) : progress(std::move(executor)) {}
    async::Notifier progress;
    std::uint64_t begun = 0;
    std::uint64_t completed = 0;
    std::uint64_t wanted = 0;
    std::optional<base::Error> error;
    std::uint64_t orphans_after = 0;  // See Orphans::last.
  };

  async::Task<void> Work(AccountId account, std::shared_ptr<Run> run);
  async::Task<base::Result<>> WorkUntilDone(AccountId account, Run* run);
  // Both return whether there is more to do.
  async::Task<base::Result<bool>> IndexStep(AccountId account, Run* run);
  async::Task<base::Result<bool>> ExpiryStep(AccountId account);
  async::Task<base::Result<>> AddThreadKeys(MailboxId mailbox, std::span<IndexEmailsEntry::Message> messages);

  async::Executor executor_;
  MailStore* store_;
  MailStore::Engine* engine_;
  std::unordered_map<AccountId, std::shared_ptr<Run>> runs_;  // Shared with the task and with those who wait.
  async::TaskLock large_read_;  // Bounds the memory for headers when many accounts are first used together.
};

}  // namespace store
