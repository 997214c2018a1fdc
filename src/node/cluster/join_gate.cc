#include "node/cluster/join_gate.h"

#include <chrono>
#include <utility>

#include "async/hop.h"
#include "base/log.h"

namespace node {
namespace {

// Nothing tells the gate that the operator has deleted the mark of a new volume, so a closed gate polls.
constexpr std::chrono::seconds kJoinGateInterval{1};

service::FindingCode CodeOfClosedGate(JoinGate::Reason reason) {
  using enum service::FindingCode;
  if (reason == JoinGate::Reason::kNotInCluster) return kAwaitsJoin;
  return reason == JoinGate::Reason::kNoAccount ? kDataMissing : kDataUnconfirmed;
}

}  // namespace

JoinGate::JoinGate(World world)
    : executor_(std::move(world.executor)),
      may_join_(std::move(world.may_join)),
      is_confirmed_(std::move(world.is_confirmed)),
      share_(std::move(world.share)),
      reason_(world.reason),
      why_(std::move(world.why)),
      was_closed_(reason() != Reason::kNotInCluster || may_join_()) {}

std::vector<service::Job> JoinGate::Jobs() {
  return {{.name = "join gate", .retry_min = kJoinGateInterval, .retry_max = kJoinGateInterval, .run = [this] {
             return RefreshAndShare();
           }}};
}

void JoinGate::AddFindings(service::Findings* findings) const {
  if (WasClosed()) service::AddFinding(CodeOfClosedGate(reason()), why(), findings);
}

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

async::Task<base::Result<service::NextRun>> JoinGate::RefreshAndShare() {
  const bool is_closed = co_await Refresh();
  const bool is_news = !std::exchange(is_logged_, is_closed) && is_closed;
  if (is_news && reason() == Reason::kNotInCluster) {
    base::LogWarning("cluster_awaits_join", {{"why", why()}});
  } else if (is_news) {
    base::LogWarning("volume_empty", {{"why", why()}});
  }
  // A session may open the gate while the cluster is being told that it is closed.
  const bool is_open = !Applies();
  if (share_) CO_RETURN_IF_ERROR(co_await share_());
  co_return is_open ? service::NextRun::WhenWoken() : service::NextRun::After(kJoinGateInterval);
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
