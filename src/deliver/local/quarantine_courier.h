// QuarantineCourier: mail to release addresses lets held mail through; all other goes to mailboxes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.h"
#include "deliver/courier.h"
#include "deliver/quarantine/releases.h"

namespace deliver {

// An automatic answer releases nothing, and a repeated one neither: its sender is told that there is nothing to
// release.
//
// Thread: the queue's shard. Borrows all of them.
class QuarantineCourier final : public Courier {
 public:
  QuarantineCourier(queue::MailQueue* queue, held::Releases* releases, const base::Clock* clock, Courier* mailboxes)
      : queue_(queue), releases_(releases), clock_(clock), mailboxes_(mailboxes) {}

  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) override;

 private:
  async::Task<queue::RecipientOutcome> Release(const queue::Claim* claim, std::uint32_t recipient);
  async::Task<base::Result<bool>> IsAutomatic(const queue::Claim* claim);

  queue::MailQueue* queue_;
  held::Releases* releases_;
  const base::Clock* clock_;
  Courier* mailboxes_;
};

}  // namespace deliver
