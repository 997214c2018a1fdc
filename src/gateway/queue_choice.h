// QueueChoice: which partition takes a mail that is to be queued. docs/design/cluster.md, "Node queues"
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "base/guarded.h"
#include "base/random.h"
#include "gateway/hold_ups.h"
#include "gateway/leaders.h"
#include "mail/envelope/class.h"

namespace gateway {

// This node's own queue; or, if this node is busy, that of another one which is taken at random and is less so. Where
// none is offered that is not held up, the site's. Mail that is quarantined, or may come to be, goes by its first
// recipient instead, because a user gets one digest from each partition.
//
// Thread: any.
class QueueChoice {
 public:
  // Below that to pass a mail on costs more than it saves.
  static constexpr std::uint32_t kBusyPercent = 50;

  // Borrows `hold_ups`.
  QueueChoice(const HoldUps* hold_ups, std::uint64_t seed)
      : hold_ups_(hold_ups), offers_(Offers{.random = base::Random(seed)}) {}

  void Set(std::span<const NodeQueue> queues);
  // replog::kFirstQueuePartition stands for the site's. A mail that `stays` goes to no other node's queue.
  replog::PartitionId Choose(mail::Class cls, bool stays, std::string_view first_recipient = {});

 private:
  struct Offer {
    replog::PartitionId partition;
    std::uint32_t busy_percent = 0;
  };
  struct Kind {
    std::vector<Offer> own;
    std::vector<Offer> others;
  };
  struct Offers {
    base::Random random;
    Kind usual{};
    Kind parked{};
  };

  // Null: all are held up.
  const Offer* AnyOf(const std::vector<Offer>& some, base::Random* random) const;
  replog::PartitionId QueueOfRecipient(const Kind& kind, std::string_view recipient) const;

  const HoldUps* const hold_ups_;
  base::Guarded<Offers> offers_;
};

}  // namespace gateway
