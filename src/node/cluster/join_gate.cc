#include "node/cluster/join_gate.h"

#include <chrono>
#include <utility>

#include "async/deadline.h"
#include "async/hop.h"
#include "base/log.h"

namespace node {
namespace {

constexpr std::chrono::seconds kJoinGateInterval{1};

}  // namespace

JoinGate::JoinGate(World world)
    : world_(std::move(world)), was_closed_(world_.may_join()), tasks_(world_.executor, "join gate") {}

async::Task<bool> JoinGate::IsClosed() {
  if (!MayBeClosed()) co_return false;
  co_return co_await async::RunOn(world_.executor, [this] { return Refresh(); });
}

async::Task<void> JoinGate::Watch() {
  for (bool is_logged = false;;) {
    const bool is_closed = co_await Refresh();
    if (!world_.may_join()) co_return;
    if (!std::exchange(is_logged, is_closed) && is_closed)
      base::LogWarning("cluster_awaits_join", {{"why", kAwaitsJoin}});
    co_await async::Sleep(kJoinGateInterval);
  }
}

async::Task<bool> JoinGate::Refresh() {
  if (world_.may_join()) {
    // An index that cannot be read changes nothing: it defers mail and logins by itself.
    const base::Result<bool> has_account = co_await world_.has_account();
    if (has_account) was_closed_ = !*has_account;
  }
  if (!world_.may_join()) was_closed_ = false;
  co_return MayBeClosed();
}

}  // namespace node
