// Courier: the seam to where mail goes. Here: mailboxes of this node; next hops come with outgoing mail.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "queue/decision.h"
#include "queue/mail_queue.h"

namespace deliver {

// The fields of smtp::RecordForCopies() for a queued mail, by recipient.
using EnvelopeRecorder = std::function<std::map<std::uint32_t, std::string>(const mail::Envelope&)>;

// Thread: the queue's shard.
// Fault model: may be slow, may fail for some recipients and not for others; a second try for a recipient that had the
// mail already does no harm (mailboxes: by delivery id).
class Courier {
 public:
  virtual ~Courier() = default;
  // Tries every recipient of the claim; never fails as a whole. Adds to `outcomes`, which outlives the task, what
  // became of each as soon as it is known: what stands there when the task is cancelled did happen, except that a
  // kRetryLater may be the cancellation's doing. The courier of mailboxes leaves out recipients whose turn has not
  // come.
  virtual async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) = 0;
};

// Returns the outcome for a failure of our own. Such a failure passes, so the copy is tried again (promise 2).
inline queue::RecipientOutcome OutcomeOfFailure(std::uint32_t recipient, const base::Error& error) {
  const std::string_view status = error.code() == base::Errc::kNoSpace ? queue::kMailSystemFull : "4.3.0";
  return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRetryLater, status, error.message());
}

// Of a copy that a delivery queues for other recipients. A mail of class held has been released by then, and must not
// be quarantined again.
inline mail::Class ClassOfOnwardMail(const queue::Claim& claim) {
  return claim.cls == mail::Class::kHeld ? mail::Class::kNormal : claim.cls;
}

}  // namespace deliver
