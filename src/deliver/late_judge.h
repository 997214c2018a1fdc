// LateJudge: has mail judged that was accepted before the filter's steps had looked at it.
#pragma once

#include <cstddef>
#include <deque>
#include <set>
#include <utility>

#include "async/asio.h"
#include "async/task_group.h"
#include "deliver/queued_judgement.h"
#include "queue/mail_queue.h"
#include "service/service.h"

namespace deliver {

// Dispatchers give it what they claim of class kUnjudged. The mail is put aside, so that it takes no place from others
// while the DNS is asked. Its verdict is written to the queue's log, and then it comes again as what it is: so a crash
// leaves it either unjudged or judged, and nobody gets it before its verdict.
//
// A mail that cannot be read is left to the couriers after some attempts: they know what becomes of it.
//
// Thread: the queue's shard. Memory: of each mail that is judged about 130 KiB, of each that waits 16 bytes.
class LateJudge final : public service::Service {
 public:
  static constexpr std::size_t kAtOnce = 256;

  LateJudge(async::Executor executor, QueuedJudging judging)
      : judging_(std::move(judging)), tasks_(std::move(executor), "late judge") {}

  const QueuedJudging* judging() const { return &judging_; }

  // Ends the claim.
  void Take(const queue::Claim& claim);
  // After the dispatchers', before the judge's.
  async::Task<void> Stop() override { return tasks_.Stop(); }

 private:
  // Until nothing waits.
  async::Task<void> Work();
  async::Task<void> JudgeUntilDone(queue::QueueId id);
  // `goes_unread`: a mail that cannot be read gets no verdict, and goes on.
  async::Task<base::Result<>> Judge(queue::QueueId id, bool goes_unread);

  QueuedJudging judging_;
  std::deque<queue::QueueId> waiting_;
  std::set<queue::QueueId> judged_now_;  // Another claim of the same mail has the same verdict.
  std::size_t working_ = 0;
  async::TaskGroup tasks_;
};

}  // namespace deliver
