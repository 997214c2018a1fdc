// ScriptLimit: the hourly limit on what the Sieve scripts of one account send to other servers.
// docs/design/sieve.md, "The hourly limit"
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "deliver/courier.h"
#include "smtp/submission/submission_limit.h"

namespace deliver {

// Stands before the courier for other servers. A mail that is over the limit is deferred like any other, so the queue
// shows why it waits, and a restart or failover keeps it waiting.
//
// Thread: the queue's shard. Borrows the world.
class ScriptLimit final : public Courier {
 public:
  struct World {
    Courier* next = nullptr;
    const queue::MailQueue* queue = nullptr;
    smtp::SubmissionLimit* buckets = nullptr;
    const base::Clock* clock = nullptr;
  };
  struct Settings {
    std::uint64_t recipients_per_hour = 0;  // 0: no limit.
    std::chrono::seconds delay_max{0};      // An older mail goes whatever the limit says.
    friend bool operator==(const Settings&, const Settings&) = default;
  };
  explicit ScriptLimit(World world) : world_(world) {}

  void Set(Settings settings) { settings_ = settings; }
  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) override;

 private:
  bool MayDelay(const queue::Claim& claim) const;
  async::Task<void> DeliverWithinLimit(std::string bucket, queue::Claim claim,
                                       std::vector<queue::RecipientOutcome>* outcomes);

  World world_;
  Settings settings_;
};

}  // namespace deliver
