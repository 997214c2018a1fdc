#include "gateway/hold_ups.h"

#include <algorithm>
#include <span>

#include "replog/body.h"

namespace gateway {

using base::SteadyTime;

bool HoldUps::IsHeldUp(replog::PartitionId partition) const {
  const SteadyTime now = clock_->SteadyNow();
  const Duration wait = WaitAt(rows_[RowOf(partition)], now);
  // Another queue can take its mail.
  if (wait == Duration::max() && replog::IsOfNodeQueue(partition)) return true;
  return wait >= base::slow::kPartitionWait && wait / base::slow::kSlowerThanPeersBy > WaitAtQueues(now);
}

std::size_t HoldUps::RowOf(replog::PartitionId partition) const {
  const std::size_t site = rows_.size() - kQueueRows;
  if (replog::IsOfNodeQueue(partition)) return site + 1 + partition.value() % (kQueueRows - 1);
  return std::min<std::size_t>(partition.value(), site);
}

HoldUps::Duration HoldUps::WaitAtQueues(SteadyTime now) const {
  std::vector<Duration> waits;
  for (const Row& row : std::span(rows_).last(kQueueRows)) {
    const bool is_used = row.oldest.load() != SteadyTime::max() || now < row.last_counts_until.load();
    if (is_used) waits.push_back(WaitAt(row, now));
  }
  if (waits.empty()) return {};
  std::ranges::sort(waits);
  const auto taking = std::ranges::lower_bound(waits, Duration::max()) - waits.begin();
  return waits[static_cast<std::size_t>(std::max<std::ptrdiff_t>(taking - 1, 0) / 4)];
}

HoldUps::Duration HoldUps::WaitAt(const Row& row, SteadyTime now) {
  if (now < row.refuses_until.load()) return Duration::max();
  const Duration so_far = now - std::min(now, row.oldest.load());
  return now < row.last_counts_until.load() ? std::max(so_far, row.last_took.load()) : so_far;
}

HoldUps::Passage::Passage(HoldUps* hold_ups, replog::PartitionId partition, std::uint64_t size_bytes)
    : hold_ups_(hold_ups),
      row_(&hold_ups->rows_[hold_ups->RowOf(partition)]),
      begun_(row_->begun.insert(hold_ups->clock_->SteadyNow() +
                                base::slow::kWaitPerPart *
                                    static_cast<std::int64_t>(size_bytes / replog::BodyWriter::kPartBytes))) {
  row_->oldest = *row_->begun.begin();
}

HoldUps::Passage::~Passage() {
  const SteadyTime now = hold_ups_->clock_->SteadyNow();
  row_->last_took = now - *begun_;
  if (now - *begun_ >= base::slow::kMailLate) hold_ups_->late_until_ = now + base::slow::kMailLateFor;
  row_->last_counts_until = now + base::slow::kPartitionSlowFor;
  row_->begun.erase(begun_);
  row_->oldest = row_->begun.empty() ? SteadyTime::max() : *row_->begun.begin();
}

void HoldUps::Passage::WasRefused() {
  row_->refuses_until = hold_ups_->clock_->SteadyNow() + base::slow::kPartitionSlowFor;
}

}  // namespace gateway
