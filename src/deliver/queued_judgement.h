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

// Returns the fields that the mail has in the queue once it has this judgement.
std::string FieldsOfJudged(const QueuedJudging& judging, const mail::Envelope& envelope,
                           const filter::Judgement& judgement);

// Judges a mail that has its evidence for accounts that were not known when it arrived. No step runs again, and the
// DNS is not asked. The result has no groups if the filter is off. Errors: those of reading the mail.
async::Task<base::Result<mail::CopyVerdicts>> JudgeFurtherAccounts(const QueuedJudging* judging,
                                                                   const queue::Claim* claim,
                                                                   std::vector<std::string> accounts,
                                                                   std::string evidence);

// Returns the account whose own verdict the recipient's copy has, or an empty string if it has the common one.
std::string AccountToJudge(const QueuedJudging& judging, const mail::Recipient& recipient);

// The bytes that a server of ours has put before a mail when it took it: its trace fields.
std::size_t OwnTraceBytes(std::string_view header, std::string_view mail_id);

}  // namespace deliver
