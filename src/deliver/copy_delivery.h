// Gives each recipient of a claim the class and the header fields of its own verdict. Every copy from the queue passes
// here, below aliases, lists and redirects. docs/design/filter.md, "A verdict for each recipient"
#pragma once

#include <vector>

#include "async/asio.h"
#include "deliver/courier.h"
#include "deliver/queued_judgement.h"
#include "queue/mail_queue.h"

namespace deliver {

// Hands `courier` one claim for each verdict, and quarantines the copies whose verdict says so. An account that has no
// stored verdict is judged now. Keeps the contract of Courier::Deliver(), and all pointers outlive the task.
async::Task<void> DeliverByVerdict(const QueuedJudging* judging, Courier* courier, queue::Claim claim,
                                   std::vector<queue::RecipientOutcome>* outcomes);

}  // namespace deliver
