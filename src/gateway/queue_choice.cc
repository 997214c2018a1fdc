#include "gateway/queue_choice.h"

#include "base/bytes.h"
#include "base/crc32c.h"

namespace gateway {

void QueueChoice::Set(std::span<const NodeQueue> queues) {
  offers_.With([queues](Offers& offers) {
    offers.usual = offers.parked = {};
    for (const NodeQueue& queue : queues) {
      if (!queue.is_offered) continue;
      // As in the site's queue: no other mail waits behind what waits for company.
      const bool is_last = (queue.partition.value() + 1) % replog::kPartitionsOfAQueue == 0;
      Kind& kind = is_last ? offers.parked : offers.usual;
      (queue.leader == kThisNode ? kind.own : kind.others).push_back({queue.partition, queue.busy_percent});
    }
  });
}

replog::PartitionId QueueChoice::Choose(mail::Class cls, bool stays, std::string_view first_recipient) {
  const bool is_for_quarantine = cls == mail::Class::kHeld || cls == mail::Class::kUnjudged;
  return offers_.With([&](Offers& offers) {
    const Kind& kind = mail::IsParked(cls) ? offers.parked : offers.usual;
    if (is_for_quarantine) return QueueOfRecipient(kind, first_recipient);
    const Offer* const own = AnyOf(kind.own, &offers.random);
    if (stays) return own == nullptr ? replog::kFirstQueuePartition : own->partition;
    if (own != nullptr && own->busy_percent < kBusyPercent) return own->partition;
    const Offer* const other = AnyOf(kind.others, &offers.random);
    if (own == nullptr) return other == nullptr ? replog::kFirstQueuePartition : other->partition;
    // Half of the difference moves. Loads are a second old: if all did, the two would change places each second.
    const bool moves =
        other != nullptr &&
        other->busy_percent + offers.random.Below(std::uint64_t{2} * own->busy_percent) < own->busy_percent;
    return moves ? other->partition : own->partition;
  });
}

const QueueChoice::Offer* QueueChoice::AnyOf(const std::vector<Offer>& some, base::Random* random) const {
  const std::size_t first = some.empty() ? 0 : random->Below(some.size());
  for (std::size_t n = 0; n < some.size(); ++n) {
    const Offer& offer = some[(first + n) % some.size()];
    if (!hold_ups_->IsHeldUp(offer.partition)) return &offer;
  }
  return nullptr;
}

// By rendezvous hashing, so that a queue that comes or goes changes nothing for the recipients of the others.
replog::PartitionId QueueChoice::QueueOfRecipient(const Kind& kind, std::string_view recipient) const {
  const std::uint64_t key = base::Crc32c(base::AsBytes(recipient));
  replog::PartitionId best = replog::kFirstQueuePartition;
  std::uint64_t best_rank = 0;
  for (const std::vector<Offer>* const offers : {&kind.own, &kind.others}) {
    for (const Offer& offer : *offers) {
      const std::uint64_t rank = base::Random(key << 32 | offer.partition.value()).Next();
      if (rank < best_rank || hold_ups_->IsHeldUp(offer.partition)) continue;
      best = offer.partition;
      best_rank = rank;
    }
  }
  return best;
}

}  // namespace gateway
