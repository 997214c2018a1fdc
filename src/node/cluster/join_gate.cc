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
    : world_(std::move(world)),
      was_closed_(is_for_new_volume() || world_.may_join()),
      tasks_(world_.executor, "join gate") {}

async::Task<bool> JoinGate::IsClosed() {
  if (!MayBeClosed()) co_return false;
  co_return co_await async::RunOn(world_.executor, [this] { return Refresh(); });
}

async::Task<bool> JoinGate::AwaitsJoin() {
  const bool is_closed = co_await IsClosed();
  co_return is_closed && !is_for_new_volume();
}

std::string JoinGate::Why() const {
  if (serves_first_account()) {
    return "this node found no data and has only its first account, so it defers mail for unknown recipients: if it had "
           "data, stop it and mount its disk or restore a backup; on a new site this ends with the second account, or "
           "after five days";
  }
  if (is_for_new_volume()) {
    return "this node found no data and has no account, so it defers logins and mail for unknown recipients: if it had "
           "data, stop it and mount its disk or restore a backup; on a new site run `posthorn user add`; if it needs no "
           "accounts, delete " +
           world_.new_volume_mark + " and restart it";
  }
  return "this node has no account and is in no cluster, so it defers all mail and logins: run `posthorn cluster join`, or "
         "`posthorn cluster init` on the first node of a new cluster";
}

async::Task<void> JoinGate::Watch() {
  for (bool is_logged = false;;) {
    const bool is_closed = co_await Refresh();
    if (!Applies()) co_return;
    const bool is_news = !std::exchange(is_logged, is_closed) && is_closed;
    if (is_news && is_for_new_volume()) {
      base::LogWarning("volume_empty", {{"why", Why()}});
    } else if (is_news) {
      base::LogWarning("cluster_awaits_join", {{"why", Why()}});
    }
    co_await async::Sleep(kJoinGateInterval);
  }
}

async::Task<bool> JoinGate::Refresh() {
  if (Applies()) {
    // An index that cannot be read changes nothing: it defers mail and logins by itself.
    const base::Result<bool> has_account = co_await world_.has_account();
    if (has_account && Applies()) was_closed_ = !*has_account;
  }
  if (!Applies()) was_closed_ = false;
  co_return MayBeClosed();
}

}  // namespace node
