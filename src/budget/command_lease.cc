#include "budget/command_lease.h"

#include <string>
#include <utility>

namespace budget {

async::Task<base::Result<>> CommandLease::Hold(std::uint64_t bytes, Taking taking) {
  if (Covers(bytes)) co_return base::Result<>();
  if (lease_ == nullptr) lease_ = std::make_unique<Lease>(budget_, std::to_string(account_));
  // Only a lease that holds something can become the one that goes beyond the limits.
  if (lease_->bytes() == 0) CO_RETURN_IF_ERROR(co_await lease_->Hold(Lease::kRequestBytes, taking));
  co_return co_await lease_->Hold(bytes, taking);
}

void CommandLease::ShrinkTo(std::uint64_t bytes) {
  if (lease_ != nullptr) lease_->ShrinkTo(bytes);
}

CommandLease CommandLease::HandOver() {
  CommandLease taken(budget_, account_);
  taken.lease_ = std::move(lease_);
  return taken;
}

}  // namespace budget
