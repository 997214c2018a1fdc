// RequestBudget and Lease: the memory of all requests and commands of a node. docs/design/jmap.md, "Memory"
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/result.h"
#include "mffs/write/buffer_pool.h"

namespace budget {

// Requests may use half of the mail buffers together, and the less a user holds, the more of that half is open to them.
// One request at a time may go beyond these limits. It never waits, so requests that wait for each other's memory
// cannot be deadlocked, and the largest request that is allowed succeeds under any budget.
//
// Thread: any. Borrows the pool and the clock, and outlives its leases.
class RequestBudget {
 public:
  struct Options {
    std::chrono::milliseconds wait_max{10'000};  // Of all waits of one lease.
    std::chrono::seconds hold_max{60};           // See Lease::CheckInTime().
  };
  RequestBudget(mffs::BufferPool* pool, const base::Clock* clock, Options options);
  ~RequestBudget();

  std::uint64_t held_bytes() const;
  std::size_t waiting() const;
  // The most that was held since the last call.
  std::uint64_t TakePeakBytes();

 private:
  friend class Lease;
  struct Loan;
  class Ledger;

  mffs::BufferPool* pool_;
  const base::Clock* clock_;
  const Options options_;
  std::unique_ptr<base::Guarded<Ledger>> ledger_;
};

enum class Taking : std::uint8_t {
  kWaiting,
  kAtOnce,     // For memory that is in use already, and so must not be kept during a wait.
  kAsBuffers,  // As kWaiting, for a holder that takes these bytes from the pool itself.
};

// For Taking::kAsBuffers. The writer of a body keeps its start, the part that it fills, and two on their way to the
// disk.
constexpr std::uint64_t MemoryOfWriter(std::uint64_t body_bytes) {
  return 4 * std::min<std::uint64_t>(body_bytes, mffs::BufferPool::kLargeBytes);
}

// The memory of one request, until this is destroyed. The holder allocates it as usual. The lease keeps as many buffers
// of the pool untouched, so mail and requests have one limit.
//
// Thread: that of the request. Its tasks take turns in Hold(), and share what the largest of them asks for.
class Lease {
 public:
  // What every request holds first: for its head, its tasks and a short response.
  static constexpr std::uint64_t kRequestBytes = 32u << 10;

  // Leases with the same `user` count together.
  Lease(RequestBudget* budget, std::string user);
  ~Lease();
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  // Grows to at least `bytes` in all. Errors: kBusy, and it holds what it held before.
  async::Task<base::Result<>> Hold(std::uint64_t bytes, Taking taking = Taking::kWaiting);
  void ShrinkTo(std::uint64_t bytes);
  std::uint64_t bytes() const { return bytes_; }

  // To be asked whenever the client has set the pace. Errors: kBusy, and the request must end: it is older than
  // `hold_max`, its user holds much, and a user who asked for less has been refused.
  base::Result<> CheckInTime() const;

 private:
  async::Task<base::Result<>> Grow(std::uint64_t bytes, Taking taking);
  async::Task<void> Wait(std::uint64_t bytes);
  async::Task<base::Result<>> KeepBuffers(std::uint64_t bytes);
  // Ends a wait, and gives back whatever exceeds bytes().
  void Settle();

  RequestBudget* budget_;
  const base::SteadyTime began_;
  std::unique_ptr<RequestBudget::Loan> loan_;
  std::uint64_t bytes_ = 0;
  std::chrono::steady_clock::duration wait_left_;
  std::vector<mffs::Buffer> buffers_;
};

}  // namespace budget
