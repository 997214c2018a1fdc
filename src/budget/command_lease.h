// CommandLease: a Lease for the commands of IMAP, POP3 and ManageSieve, most of which need none.
#pragma once

#include <cstdint>
#include <memory>

#include "async/asio.h"
#include "base/result.h"
#include "budget/request_budget.h"

namespace budget {

// Up to Lease::kRequestBytes are not counted, so a short command neither waits nor is refused.
//
// Thread: the session's. Borrows the budget.
class CommandLease {
 public:
  // It counts nothing, as before a login.
  CommandLease() = default;
  // Likewise if `budget` is null. The account's commands count together with its JMAP requests.
  CommandLease(RequestBudget* budget, std::uint64_t account) : budget_(budget), account_(account) {}

  // Whether Hold() has nothing to do.
  bool Covers(std::uint64_t bytes) const {
    return budget_ == nullptr || bytes <= Lease::kRequestBytes || (lease_ != nullptr && bytes <= lease_->bytes());
  }
  // These three are as in Lease.
  async::Task<base::Result<>> Hold(std::uint64_t bytes, Taking taking = Taking::kWaiting);
  void ShrinkTo(std::uint64_t bytes);
  base::Result<> CheckInTime() const { return lease_ != nullptr ? lease_->CheckInTime() : base::Result<>(); }

  // The next Hold() is that of a new command, with its own times to wait and to hold.
  void Release() { lease_.reset(); }
  // For what outlasts its command. This holds nothing afterwards.
  CommandLease HandOver();

 private:
  RequestBudget* budget_ = nullptr;
  std::uint64_t account_ = 0;
  std::unique_ptr<Lease> lease_;
};

}  // namespace budget
