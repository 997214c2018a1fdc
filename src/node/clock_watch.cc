#include "node/clock_watch.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "admin/readable.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "cluster/member/member.h"
#include "node/node_parts.h"

namespace node {
namespace {

constexpr std::chrono::minutes kClockSavedEvery{10};

std::chrono::seconds SizeOfJump(const std::optional<base::CheckedClock::Jump>& jump) {
  return jump ? std::chrono::round<std::chrono::seconds>(jump->by) : std::chrono::seconds(0);
}

double LargestSkewSeconds(const Node::Parts& parts) {
  const cluster::member::Member* const member = parts.cluster->member();
  if (member == nullptr) return 0;
  std::chrono::milliseconds largest{0};
  for (const auto& [id, described] : member->map().map().nodes) {
    const cluster::member::NodeFacts facts = member->FactsOf(id);
    if (facts.is_linked) largest = std::max(largest, std::chrono::abs(facts.clock_ahead));
  }
  return std::chrono::duration<double>(largest).count();
}

}  // namespace

ClockWatch::ClockWatch(Node::Parts* parts)
    : parts_(parts), path_(parts->config.data_folder + "/clock-history"), tasks_(parts->executor(), "clock") {
  if (const std::ifstream file(path_, std::ios::binary); file.is_open()) {
    std::ostringstream saved;
    saved << file.rdbuf();
    if (const base::Result<> restored = parts->checked_clock.Restore(saved.view()); !restored)
      base::LogWarning("clock_file_failed", {{"file", path_}, {"error", restored.error().message()}});
  }
  parts->metrics.AddCallback(
      "posthorn_clock_jump_seconds", "The last jump of this node's clock, for a day; negative if backwards, else 0.",
      [parts] { return static_cast<double>(SizeOfJump(parts->checked_clock.RecentJump()).count()); });
  parts->metrics.AddCallback("posthorn_cluster_clock_skew_seconds",
                             "The largest difference between this node's clock and that of a connected node.",
                             [parts] { return LargestSkewSeconds(*parts); });
}

async::Task<void> ClockWatch::Start() {
  is_started_ = true;
  co_await Save();
  tasks_.Spawn(Run());
}

async::Task<void> ClockWatch::Stop() {
  co_await tasks_.Stop();
  if (is_started_) co_await Save();
}

std::optional<std::string> ClockWatch::Warning() const {
  const auto jump = parts_->checked_clock.RecentJump();
  if (!jump) return std::nullopt;
  return fmt::format("the clock jumped {} by {}{}; check the system time. Expiry counts {}",
                     jump->by.count() > 0 ? "ahead" : "back",
                     admin::ReadableDuration(std::chrono::abs(SizeOfJump(jump))),
                     jump->may_be_downtime ? ", or the node was stopped for that long" : "",
                     jump->may_be_downtime ? "at most two days of it" : "none of it");
}

async::Task<void> ClockWatch::Run() {
  const base::CheckedClock* const clock = &parts_->checked_clock;
  std::optional<base::CheckedClock::Jump> logged;
  for (base::SteadyTime saved_at = clock->SteadyNow();;) {
    const auto jump = clock->RecentJump();
    if (clock->HasNews() || clock->SteadyNow() - saved_at >= kClockSavedEvery) {
      co_await Save();
      saved_at = clock->SteadyNow();
    }
    if (std::exchange(logged, jump) != jump && jump) {
      base::LogWarning("clock_jumped", {{"seconds", SizeOfJump(jump).count()},
                                        {"may_be_downtime", jump->may_be_downtime ? "yes" : "no"},
                                        {"do", "check the system time"}});
    }
    co_await async::Sleep(std::chrono::seconds(1));
  }
}

async::Task<void> ClockWatch::Save() {
  const auto ran = co_await parts_->file_worker.Run(
      [path = path_, bytes = parts_->checked_clock.Save()] { return base::ReplaceFile(path, bytes); });
  if (ran && *ran) co_return;
  base::LogWarning("clock_file_failed", {{"file", path_}, {"error", (ran ? ran->error() : ran.error()).message()}});
}

}  // namespace node
