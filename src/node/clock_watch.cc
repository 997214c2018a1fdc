#include "node/clock_watch.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "admin/readable.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "cluster/member/member.h"

namespace node {
namespace {

constexpr std::chrono::minutes kClockSavedEvery{10};

std::chrono::seconds SizeOfJump(const std::optional<base::CheckedClock::Jump>& jump) {
  return jump ? std::chrono::round<std::chrono::seconds>(jump->by) : std::chrono::seconds(0);
}

double LargestSkewSeconds(const cluster::member::Member* member) {
  if (member == nullptr) return 0;
  std::chrono::milliseconds largest{0};
  for (const auto& [id, described] : member->map().map().nodes) {
    const cluster::member::NodeFacts facts = member->FactsOf(id);
    if (facts.is_linked) largest = std::max(largest, std::chrono::abs(facts.clock_ahead));
  }
  return std::chrono::duration<double>(largest).count();
}

}  // namespace

ClockWatch::ClockWatch(World world) : world_(std::move(world)) {
  if (const std::ifstream file(world_.path, std::ios::binary); file.is_open()) {
    std::ostringstream saved;
    saved << file.rdbuf();
    if (const base::Result<> restored = world_.clock->Restore(saved.view()); !restored) LogFailure(restored.error());
  }
  world_.metrics->AddCallback("posthorn_clock_jump_seconds",
                              "The last jump of this node's clock, for a day; negative if backwards, else 0.",
                              [this] { return static_cast<double>(SizeOfJump(world_.clock->RecentJump()).count()); });
  world_.metrics->AddCallback("posthorn_cluster_clock_skew_seconds",
                              "The largest difference between this node's clock and that of a connected node.",
                              [this] { return LargestSkewSeconds(world_.member()); });
}

async::Task<void> ClockWatch::NoteStart() {
  is_started_ = true;
  has_saved_start_ = (co_await SaveAndLogJump()).has_value();
}

std::vector<service::Job> ClockWatch::Jobs() {
  return {{.name = "clock file",
           .first_after = has_saved_start_ ? kClockSavedEvery : std::chrono::minutes(0),
           .watches = [this] { return CountNews(); },
           .log_failure = [this](const base::Error& error) { LogFailure(error); },
           .run = [this] { return SaveAndLogJump(); }}};
}

void ClockWatch::AddFindings(service::Findings* findings) const {
  const auto jump = world_.clock->RecentJump();
  if (!jump) return;
  service::AddFinding(
      service::FindingCode::kClockJumped,
      fmt::format("the clock jumped {} by {}{}; check the system time. Expiry counts {}",
                  jump->by.count() > 0 ? "ahead" : "back", admin::ReadableDuration(std::chrono::abs(SizeOfJump(jump))),
                  jump->may_be_downtime ? ", or the node was stopped for that long" : "",
                  jump->may_be_downtime ? "at most two days of it" : "none of it"),
      findings);
}

async::Task<void> ClockWatch::Stop() {
  if (!is_started_) co_return;
  if (const auto saved = co_await SaveAndLogJump(); !saved) LogFailure(saved.error());
}

// The runner calls this each second, as the clock needs it to notice a jump in time.
std::uint64_t ClockWatch::CountNews() {
  if (world_.clock->HasNews()) news_ += 1;
  return news_;
}

async::Task<base::Result<service::NextRun>> ClockWatch::SaveAndLogJump() {
  const auto jump = world_.clock->RecentJump();
  const auto ran = co_await world_.worker->Run(
      [path = world_.path, bytes = world_.clock->Save()] { return base::ReplaceFile(path, bytes); });
  if (std::exchange(logged_, jump) != jump && jump) {
    base::LogWarning("clock_jumped", {{"seconds", SizeOfJump(jump).count()},
                                      {"may_be_downtime", jump->may_be_downtime ? "yes" : "no"},
                                      {"do", "check the system time"}});
  }
  CO_RETURN_IF_ERROR(ran);
  CO_RETURN_IF_ERROR(*ran);
  co_return service::NextRun::After(kClockSavedEvery);
}

void ClockWatch::LogFailure(const base::Error& error) const {
  base::LogWarning("clock_file_failed", {{"file", world_.path}, {"error", error.message()}});
}

}  // namespace node
