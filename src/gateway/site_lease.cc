#include "gateway/site_lease.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include "async/deadline.h"

namespace gateway {

SiteLease::SiteLease(World world)
    : world_(std::move(world)), renewal_ended_(world_.executor), renewal_(world_.executor, "site table lease") {}

async::Task<base::Result<>> SiteLease::Hold() {
  const std::chrono::nanoseconds end = world_.now() + kAwaitedMax;
  const std::uint64_t failures_before = failures_;
  while (failures_ == failures_before && world_.now() < end && !renewal_.stopping()) {
    if (!IsFresh() && !std::exchange(is_renewing_, true)) renewal_.Spawn(Renew());
    if (IsYoungerThan(kDuration)) co_return base::Result<>();
    if (is_renewing_) co_await renewal_ended_.WaitFor(end - world_.now());
  }
  if (IsYoungerThan(kDuration)) co_return base::Result<>();
  co_return base::Error(base::Errc::kBusy,
                        "this node's domains and aliases may be out of date; see `posthorn cluster status`");
}

async::Task<bool> SiteLease::AwaitRevision(std::uint64_t revision) {
  constexpr std::chrono::seconds kReplicaAwaitedMax{2};
  const std::chrono::nanoseconds end = world_.now() + kReplicaAwaitedMax;
  while (world_.table->revision() < revision) {
    if (world_.now() > end) {
      missed_revision_ = revision;
      co_return false;
    }
    co_await async::Sleep(std::chrono::milliseconds(1));
  }
  co_return true;
}

bool SiteLease::IsYoungerThan(std::chrono::nanoseconds age) const {
  return !is_required_ || world_.now() < asked_at_.load() + age;
}

async::Task<void> SiteLease::Renew() {
  const std::chrono::nanoseconds asked_at = world_.now();
  const base::Result<std::uint64_t> revision = co_await world_.ask_leader();
  if (revision && co_await AwaitRevision(*revision)) {
    asked_at_ = asked_at;
    // After `cluster force` the revision that was missed may be lost for good.
    missed_revision_ = store::kNoRevision;
  } else {
    failures_ += 1;
  }
  is_renewing_ = false;
  renewal_ended_.NotifyAll();
}

}  // namespace gateway
