// MailBatcher: under load, a mail that is ready to be stored waits briefly for those of other sessions, so that they
// share one write. docs/design/mail-flow.md, "Batching"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/clock.h"
#include "base/rush.h"

namespace smtp {

// The volume's group commit collects only what arrives during the previous write. On a disk that needs a fraction of a
// millisecond that is one or two mails, and the write then costs a fifth of each mail's CPU time. Only the sessions
// know that more mail is about to arrive, and that the thread has other work meanwhile.
//
// No mail waits at up to 1,000 mails a second, or with few sessions, or for more than 5 ms. In a cluster a write wakes
// three nodes, so batches are larger there, and stay open for up to 30 ms while mails keep joining.
//
// Thread: one shard; each has its own. Borrows the clock.
class MailBatcher {
 public:
  MailBatcher(async::Executor executor, const base::Clock* clock);

  enum class Writes : std::uint8_t { kLocal, kReplicated };

  // The size of a batch follows the number of open sessions.
  void SessionBegins() { sessions_ += 1; }
  void SessionEnds();

  // For a mail that is about to be stored. The caller awaits the task at once; it ends when the batch is released.
  // Nothing: the mail need not wait.
  std::optional<async::Task<void>> Join(Writes writes = Writes::kLocal);

  // Whether a session should let the other ready sessions run before it sends its reply. The replies then leave back
  // to back, which keeps the kernel's send path in the CPU caches and wakes a client with many connections only once.
  bool BatchesReplies() const { return clock_->SteadyNow() < batches_replies_until_; }

 private:
  std::size_t BatchSize() const;
  async::Task<void> AwaitRelease();
  void StartTimer();
  void OnTimer();
  void ReleaseFullBatch();
  void Release();

  const base::Clock* clock_;
  base::Rush rush_;
  Writes writes_ = Writes::kLocal;  // Of the last mail.
  base::SteadyTime paused_until_;   // No batch begins before.
  base::SteadyTime batches_replies_until_;
  std::size_t sessions_ = 0;
  std::size_t waiting_ = 0;
  std::size_t waiting_at_timer_start_ = 0;
  std::uint32_t periods_left_ = 0;
  std::uint32_t timeouts_in_a_row_ = 0;
  async::SteadyTimer timer_;
  async::Notifier released_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // For a timer that has already expired.
};

}  // namespace smtp
