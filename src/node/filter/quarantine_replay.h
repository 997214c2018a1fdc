// QuarantineReplay: `filter.replay` of the control socket: judges anew what is held or waits, by the filter as it is
// now.
#pragma once

#include <cstdint>
#include <memory>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "admin/operations/queue.h"
#include "async/task_group.h"
#include "base/result.h"
#include "deliver/queued_judgement.h"
#include "queue/mail_queue.h"

namespace node {

// Mail that the filter has judged when it came, and that is still in the queue, gets a new verdict. What was held and
// is no longer goes on: to the INBOX, or to Junk. What waits gets its new class, and is held if that says so. What
// somebody has released, and what an operator has stopped, stays as it is.
//
// Many mails are judged in steps, a request each, as QueueChanges changes them. The mails of a step are judged side by
// side, since most of the time is the DNS's.
//
// Thread: the node's shard. Borrows queue and judge. Await Stop() before destruction.
class QuarantineReplay {
 public:
  QuarantineReplay(async::Executor executor, deliver::QueuedJudging by)
      : queues_(by.all_queues.value_or(gateway::Queues(by.queue, nullptr))),
        by_(std::move(by)),
        judging_(std::move(executor), "filter replay") {}

  void AddTo(admin::CommandTable* table);
  async::Task<void> Stop() { return judging_.Stop(); }

 private:
  enum class Change : std::uint8_t { kNone, kToInbox, kToJunk, kHeld, kReclassed };
  struct Step;

  async::Task<base::Result<boost::json::object>> Replay(admin::op::FilterReplay request);
  async::Task<void> JudgeInStep(queue::QueuedMail mail, bool dry_run, std::shared_ptr<Step> step);
  async::Task<base::Result<Change>> Apply(const queue::QueuedMail* mail, mail::Class cls, bool dry_run);
  async::Task<base::Result<Change>> ApplyToEachCopy(const queue::QueuedMail* mail, const filter::Judgement* judgement,
                                                    bool dry_run);
  static Change ChangeOfRelease(mail::Class cls) {
    return cls == mail::Class::kSuspect ? Change::kToJunk : Change::kToInbox;
  }

  const gateway::Queues queues_;
  deliver::QueuedJudging by_;
  async::TaskGroup judging_;
};

}  // namespace node
