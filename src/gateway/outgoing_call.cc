#include "gateway/outgoing_call.h"

#include <set>

namespace gateway {
namespace {

// The error does not say which account is gone or may be full.
void DropTargetsIfOneIsRefused(FarAccounts* cache, const store::Delivery& delivery, const base::Error& error) {
  if (error.code() != base::Errc::kNotFound && error.code() != base::Errc::kMayBeFull) return;
  for (const store::DeliveryTarget& target : delivery.targets) cache->Drop(target.address);
}

}  // namespace

void CacheDelivery(FarAccounts* cache, replog::PartitionId partition, const store::Delivery& delivery,
                   const base::Error* error, FarAccounts::Moment before) {
  if (error != nullptr) {
    DropTargetsIfOneIsRefused(cache, delivery, *error);
    cache->Forget(partition);
    return;
  }
  std::set<std::string_view> counted;  // An account gets one copy, under however many names.
  for (const store::DeliveryTarget& target : delivery.targets) {
    if (!counted.insert(target.address).second) continue;
    cache->AddUsage(target.address, {.bytes = delivery.body.size_bytes() + target.prefix.size(), .mails = 1}, before);
  }
}

void DropRefusedTargets(FarAccounts* cache, const store::Delivery& delivery,
                        const base::Result<std::vector<std::size_t>>& answer) {
  if (!answer) {
    DropTargetsIfOneIsRefused(cache, delivery, answer.error());
    return;
  }
  for (const std::size_t at : *answer) {
    if (at < delivery.targets.size()) cache->Drop(delivery.targets[at].address);
  }
}

}  // namespace gateway
