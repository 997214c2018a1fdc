#include "gateway/hold_ups.h"

#include <algorithm>

#include "replog/body.h"

namespace gateway {

using base::SteadyTime;

bool HoldUps::IsHeldUp(replog::PartitionId partition) const {
  const SteadyTime now = clock_->SteadyNow();
  const Duration wait = WaitAt(rows_.at(partition.value()), now);
  return wait >= kLongWait && wait / kSlowerBy > WaitAt(rows_.back(), now);
}

HoldUps::Duration HoldUps::WaitAt(const Row& row, SteadyTime now) {
  if (now < row.refuses_until.load()) return Duration::max();
  const Duration so_far = now - std::min(now, row.oldest.load());
  return now < row.last_counts_until.load() ? std::max(so_far, row.last_took.load()) : so_far;
}

HoldUps::Passage::Passage(HoldUps* hold_ups, replog::PartitionId partition, std::uint64_t size_bytes)
    : clock_(hold_ups->clock_),
      row_(&hold_ups->rows_[std::min<std::size_t>(partition.value(), hold_ups->rows_.size() - 1)]),
      begun_(row_->begun.insert(clock_->SteadyNow() +
                                kForAPart * static_cast<std::int64_t>(size_bytes / replog::BodyWriter::kPartBytes))) {
  row_->oldest = *row_->begun.begin();
}

HoldUps::Passage::~Passage() {
  const SteadyTime now = clock_->SteadyNow();
  row_->last_took = now - *begun_;
  row_->last_counts_until = now + kRemembered;
  row_->begun.erase(begun_);
  row_->oldest = row_->begun.empty() ? SteadyTime::max() : *row_->begun.begin();
}

void HoldUps::Passage::WasRefused() {
  row_->refuses_until = clock_->SteadyNow() + kRemembered;
}

}  // namespace gateway
