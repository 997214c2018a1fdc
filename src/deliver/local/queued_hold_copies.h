// The copies of queued mail for held accounts that an alias leads it past. docs/design/legal-hold.md, "Holds"
#pragma once

#include <memory>
#include <set>
#include <string>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/client.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace deliver {

// Returns the addresses that the server itself has expanded for this mail: those of a bounce, a redirect and the like.
// The intake has kept the copies for all that a client has named.
std::set<std::string> AddressesNamedByServer(const mail::Envelope& envelope);

// The pointers are borrowed.
struct QueuedHoldCopies {
  queue::MailQueue* queue = nullptr;
  gateway::Client* mail = nullptr;
  const base::Clock* clock = nullptr;
  std::shared_ptr<const routing::AddressBook> book;
};

// Keeps a copy for each held account that these addresses lead the mail past. A repeated call stores nothing.
// Thread: the queue's shard. The claim outlives the task. Errors: temporary ones.
async::Task<base::Result<>> KeepQueuedForBypassed(QueuedHoldCopies world, const queue::Claim* claim,
                                                  std::set<std::string> named);

}  // namespace deliver
