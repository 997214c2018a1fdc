// ChangeFeed: asks the store what has changed, and does not wait for ever.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "mailboxes/services.h"

namespace mailboxes {

// NOOP is how clients ask whether the server is alive: it is answered in time even when the store stands still, and
// what has changed is told with a later command. An answer that comes too late is kept for the next one: a client that
// does nothing but NOOP hears of everything, however busy the store is.
//
// Only the disk and the index stand still, though. The engine's thread never waits for them, and is at worst short of
// CPU: when the store is late, that thread is asked for the changes that it has in memory, with more patience.
//
// It checks no rights, so it is only for a user's own folders.
//
// Owner: the session, which awaits Stop() before destruction. Thread: the session's shard. Borrows the client.
class ChangeFeed {
 public:
  static constexpr std::chrono::milliseconds kPatience{20};
  static constexpr std::chrono::milliseconds kPatienceWithOtherNodes{500};
  static constexpr std::chrono::milliseconds kPatienceWithEngine{2000};

  ChangeFeed(async::Executor executor, const Services& services)
      : store_(services.client), reads_(executor, "imap changes"), done_(executor) {}

  using Answer = std::optional<base::Result<store::Changes>>;

  // What an earlier Ask() about the same did not wait for; it may be older than this call. Nothing when there is none.
  async::Task<Answer> TakeLate(store::MailboxId mailbox, std::uint64_t modseq);
  // Nothing when the store did not answer in time.
  async::Task<Answer> Ask(store::MailboxId mailbox, std::uint64_t modseq);

  async::Task<void> Stop() { return reads_.Stop(); }

 private:
  struct Question {
    store::MailboxId mailbox;
    std::uint64_t modseq = 0;
    friend bool operator==(const Question&, const Question&) = default;
  };
  async::Task<void> Read(Question question);
  async::Task<Answer> AskMemory(Question question);
  async::Task<void> ReadMemory(Question question);

  gateway::Client* store_;
  async::TaskGroup reads_;
  async::Notifier done_;
  bool reading_ = false;
  Question asked_;  // The last.
  Answer answer_;   // To it, when it has not been taken.
  bool reading_memory_ = false;
  std::optional<store::Changes> in_memory_;
};

}  // namespace mailboxes
