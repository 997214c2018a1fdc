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
    : executor_(std::move(world.executor)),
      may_join_(std::move(world.may_join)),
      is_confirmed_(std::move(world.is_confirmed)),
      share_(std::move(world.share)),
      reason_(world.reason),
      why_(std::move(world.why)),
      was_closed_(reason() != Reason::kNotInCluster || may_join_()),
      tasks_(executor_, "join gate") {}

async::Task<bool> JoinGate::IsClosed() {
  if (!MayBeClosed()) co_return false;
  co_return co_await async::RunOn(executor_, [this] { return Refresh(); });
}

async::Task<bool> JoinGate::AwaitsJoin() {
  if (reason() != Reason::kNotInCluster) co_return false;
  co_return co_await IsClosed();
}

std::string JoinGate::why() const {
  return why_.With([](const std::string& text) { return text; });
}

void JoinGate::Change(Reason reason, std::string why) {
  why_.With([&why](std::string& text) { text = std::move(why); });
  reason_ = reason;
}

async::Task<void> JoinGate::Watch() {
  for (bool is_logged = false;;) {
    const bool is_closed = co_await Refresh();
    const bool is_news = !std::exchange(is_logged, is_closed) && is_closed;
    if (is_news && reason() == Reason::kNotInCluster) {
      base::LogWarning("cluster_awaits_join", {{"why", why()}});
    } else if (is_news) {
      base::LogWarning("volume_empty", {{"why", why()}});
    }
    // A session may open the gate while the cluster is being told that it is closed.
    const bool is_open = !Applies();
    base::Result<> shared;
    if (share_) shared = co_await share_();
    if (is_open && shared) co_return;
    co_await async::Sleep(kJoinGateInterval);
  }
}

async::Task<bool> JoinGate::Refresh() {
  if (Applies()) {
    // An index that cannot be read changes nothing: it defers mail and logins by itself.
    const base::Result<bool> is_confirmed = co_await is_confirmed_();
    if (is_confirmed && Applies()) was_closed_ = !*is_confirmed;
  }
  if (!Applies()) was_closed_ = false;
  co_return MayBeClosed();
}

}  // namespace node
