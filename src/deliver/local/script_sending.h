// What an account's policy says of the replies and notifications of its scripts. docs/design/sieve.md, "The hourly
// limit"
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "async/asio.h"
#include "smtp/submission/submission_context.h"

namespace sieve {
struct Job;
}  // namespace sieve

namespace deliver {

// Counts one such mail. Returns why it may not be sent, or an empty text. The pointers outlive the task.
async::Task<std::string> AdmitScriptMail(const smtp::SubmissionServices* services, const sieve::Job* job,
                                         std::size_t recipients);

// Why the account's automatic reply may not go to these recipients, or an empty text. Errors: temporary ones.
async::Task<base::Result<std::string>> WhyNoReplyTo(const smtp::SubmissionServices* services, const sieve::Job* job,
                                                    std::vector<mail::Recipient> recipients);

// Adds whoever gets the copies of the account's sent mail, also if it is among the recipients. Errors: temporary ones.
async::Task<base::Result<>> AddSentCopy(gateway::Client* mail, const sieve::Job* job,
                                        std::vector<mail::Recipient>* recipients);

// Whether the reason of a `reject` may go into the bounce, which is neither kept inside the site nor copied.
bool MayGiveReason(const store::SiteTable& table, const sieve::Job& job);

}  // namespace deliver
