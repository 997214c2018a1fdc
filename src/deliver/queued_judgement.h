// What the filter makes of a mail that lies in the queue: when it was accepted unjudged, and when it is judged anew.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/judge.h"
#include "gateway/queues.h"
#include "queue/mail_queue.h"

namespace deliver {

// All borrowed.
struct QueuedJudging {
  queue::MailQueue* queue = nullptr;
  filter::Judge* judge = nullptr;
  // Whose mailbox a recipient's is; empty: it lies elsewhere.
  std::function<std::string(const std::string& recipient)> account_of;
  // Reads the mail instead of `queue`, which has only this node's replicas. Nothing: the mail is here.
  std::optional<gateway::Queues> all_queues{};
};

// Nothing: the filter looks at no such mail. Errors: those of reading it. Both outlive the task.
async::Task<base::Result<std::optional<filter::Judgement>>> JudgeQueued(const QueuedJudging* judging,
                                                                        const queue::QueuedMail* mail);

// The bytes that a server of ours has put before a mail when it took it: its trace fields.
std::size_t OwnTraceBytes(std::string_view header, std::string_view mail_id);

}  // namespace deliver
