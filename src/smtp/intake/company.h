// Company: under load a mail that is complete waits a moment for those of other sessions, and they take one write.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/clock.h"
#include "base/rush.h"

namespace smtp {

// The volume gathers what comes while it writes. A disk that is done in a fraction of a millisecond leaves it one or
// two mails for a write, which takes a fifth of a mail's processor time. Only sessions know that more is about to come,
// and that the thread has other work meanwhile. docs/design/mail-flow.md, "Batching"
//
// Nobody waits while at most 1,000 mails a second come, nor with few sessions, nor for more than 5 ms. In a cluster a
// write wakes three nodes, so more mails wait for each other there, for 30 ms at most and while more keep coming.
//
// Thread: one shard; each has its own. Borrows the clock.
class Company {
 public:
  Company(async::Executor executor, const base::Clock* clock);

  enum class Writes : std::uint8_t { kOneCopy, kCopies };

  void SessionBegins() { sessions_ += 1; }
  void SessionEnds();

  // Of a mail that is about to be stored. True: Wait() is next. The last one of a company only lets the
  // others go first.
  bool MustWait(Writes writes = Writes::kOneCopy);
  async::Task<void> Wait();

  // Whether a session lets the others that are ready go on before it sends its reply. Then the replies of a turn leave
  // one after the other: the kernel's code for that stays in the caches, and a client of many is woken once.
  bool GathersReplies() const { return clock_->SteadyNow() < crowded_until_; }

 private:
  std::size_t Wanted() const;
  void PlanLook();
  void Look();
  void LetGo();
  void EndWait();

  const base::Clock* clock_;
  base::Rush rush_;
  Writes writes_ = Writes::kOneCopy;  // As the last mail said.
  base::SteadyTime pauses_until_;     // Nobody waits before.
  base::SteadyTime crowded_until_;
  std::size_t sessions_ = 0;
  std::size_t waiting_ = 0;
  std::size_t waiting_at_look_ = 0;
  std::uint32_t looks_left_ = 0;
  std::uint32_t waits_in_vain_ = 0;  // In a row.
  async::SteadyTimer look_;
  async::Notifier going_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // For a look that is due already.
};

}  // namespace smtp
