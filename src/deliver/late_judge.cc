#include "deliver/late_judge.h"

#include <chrono>
#include <optional>

#include "async/deadline.h"
#include "base/log.h"
#include "filter/verdict_log.h"

namespace deliver {
namespace {

constexpr int kAttempts = 4;
// After a mail that could not be read, or a verdict that could not be written, since the volume has no room.
constexpr std::chrono::seconds kAgainAfter{15};
constexpr std::chrono::seconds kBetweenLooks{1};

bool IsUnjudged(const std::optional<queue::QueuedMail>& mail) {
  return mail && mail->cls == mail::Class::kUnjudged;
}

}  // namespace

void LateJudge::Take(const queue::Claim& claim) {
  judging_.queue->PutAside(claim);
  waiting_.push_back(claim.id);
  if (working_ >= kAtOnce) return;
  working_ += 1;
  tasks_.Spawn(Work());
}

async::Task<void> LateJudge::Work() {
  while (!waiting_.empty()) {
    const queue::QueueId id = waiting_.front();
    waiting_.pop_front();
    if (!judged_now_.insert(id).second) continue;
    co_await JudgeUntilDone(id);
    judged_now_.erase(id);
  }
  working_ -= 1;
}

async::Task<void> LateJudge::JudgeUntilDone(queue::QueueId id) {
  for (int attempt = 1;; ++attempt) {
    // As when another node serves by now. Each look counts for the sender's reputation.
    while (judging_.queue->IsReadOnly(id.partition) && IsUnjudged(judging_.queue->Show(id)))
      co_await async::Sleep(kBetweenLooks);
    const base::Result<> judged = co_await Judge(id, attempt >= kAttempts);
    // One that was removed meanwhile is no error. One whose bytes the disk has lost says kNotFound too, and must go on.
    if (judged || !judging_.queue->Contains(id)) co_return;
    if (attempt == 1) {
      base::LogWarning("mail_not_judged", {{"queue_id", id.ToString()}, {"reason", judged.error().message()}});
    }
    co_await async::Sleep(kAgainAfter);
  }
}

async::Task<base::Result<>> LateJudge::Judge(queue::QueueId id, bool goes_unread) {
  const std::optional<queue::QueuedMail> mail = judging_.queue->Show(id);
  if (!IsUnjudged(mail)) co_return base::Result<>();
  base::Result<std::optional<filter::Judgement>> judgement = co_await JudgeQueued(&judging_, &*mail);
  if (!judgement && !goes_unread) co_return std::move(judgement).error();
  // Or the filter was turned off meanwhile.
  if (!judgement || !*judgement) {
    co_return co_await judging_.queue->Judge(id, mail::Class::kNormal, mail->envelope.fields);
  }
  filter::LogVerdict(mail->envelope.id, (*judgement)->verdict);
  co_return co_await judging_.queue->Judge(id, (*judgement)->cls(),
                                           FieldsOfJudged(judging_, mail->envelope, **judgement));
}

}  // namespace deliver
