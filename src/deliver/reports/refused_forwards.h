// A mail whose only forwarded copy fails stays with the account that has forwarded it.
// docs/reference/delivery.md, "Forwarding (SRS and ARC)"
#pragma once

#include <cstdint>
#include <memory>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/client.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace deliver {

struct ForwardsWorld {
  queue::MailQueue* queue = nullptr;
  gateway::Client* mail = nullptr;
  const base::Clock* clock = nullptr;
  std::shared_ptr<const routing::AddressBook> tables;
};

// Call it for a recipient that has failed for good, before that is recorded. If the recipient is the first target of an
// account's redirect, or of an alias at an account's address, and that account has no copy, it queues the mail for the
// account and returns true. A repeated call queues nothing more.
// Errors: all are temporary. Thread: the queue's shard. The world's parts and the claim outlive the task.
async::Task<base::Result<bool>> ReturnToForwarder(ForwardsWorld world, const queue::Claim* claim,
                                                  std::uint32_t recipient);

}  // namespace deliver
