#include "node/sessions/load_watch.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/log.h"

namespace node {
namespace {

using smtp::Scarce;

constexpr std::array kAllScarce{Scarce::kDisk,        Scarce::kProcessor, Scarce::kMemory,
                                Scarce::kConnections, Scarce::kWorkers,   Scarce::kSpace};

// Whoever is ready to go on waits so long for the processor when it has too much to do.
constexpr std::chrono::duration<double> kTurnLateMost = std::chrono::milliseconds(250);
// And a client for its greeting, while sessions are kept few and quick.
constexpr std::chrono::duration<double> kLobbyWaitMost = std::chrono::seconds(1);
// The last tenth of the memory is for mail that is under way.
constexpr double kMemoryMost = 0.9;
constexpr double kSmoothing = 0.1;
// So long it lasts before it is told, and so long it is over.
constexpr std::uint32_t kTicksToTell = 30;
constexpr std::uint32_t kTicksToForget = 300;

std::string_view WhatToDo(Scarce what) {
  switch (what) {
    case Scarce::kDisk:
      return "check what else uses the disk, or move the volume to a faster one";
    case Scarce::kProcessor:
      return "check what else runs on this machine, or give it more CPUs";
    case Scarce::kMemory:
      return "raise memory.mail_buffers";
    case Scarce::kConnections:
      return "raise limits.connections, and LimitNOFILE of the service if that is lower";
    case Scarce::kWorkers:
      return "raise deliver.workers, and see in `posthorn queue list --by sender` who sends so much";
    case Scarce::kSpace:
      return "make the volume larger, or run `posthorn undelete purge`";
  }
  return "";
}

}  // namespace

smtp::AdmissionMetrics AddAdmissionMetrics(base::MetricsRegistry* registry) {
  const auto refused = [registry](std::string_view at) {
    return &registry->AddCounter("posthorn_overload_refusals",
                                 "Connections and messages deferred because the node was overloaded.",
                                 fmt::format("at=\"{}\"", at));
  };
  return {
      .refused_connections = refused("greeting"),
      .refused_handshakes = refused("starttls"),
      .refused_senders = refused("sender"),
      .refused_mails = refused("data"),
      .delayed_mails = &registry->AddCounter("posthorn_overload_delayed_mails",
                                             "Bulk and suspect messages that were delayed because the disk was busy.")};
}

LoadWatch::LoadWatch(World world) : world_(std::move(world)), watching_(world_.executor, "load") {
  RegisterGauges(world_.metrics);
}

void LoadWatch::RegisterGauges(base::MetricsRegistry* metrics) {
  for (const Scarce what : kAllScarce) {
    metrics->AddCallback(
        "posthorn_overload_pressure",
        "Overload of each resource, from 0 (nothing is deferred) to 1 (nearly everything is).",
        [admission = world_.admission, what] { return admission->pressure(what); },
        fmt::format("of=\"{}\"", ToString(what)));
  }
  metrics->AddCallback("posthorn_cpu_utilization",
                       "Fraction of time in which the busiest mail thread is running or waiting for a CPU.",
                       [this] { return utilization_; });
  metrics->AddCallback("posthorn_overload_rate_limit",
                       "Unknown clients admitted per second while the CPU is busy; 0 means no limit.",
                       [admission = world_.admission] { return admission->rate_limit(); });
  metrics->AddCallback(
      "posthorn_storing_seconds", "Current average time to store a message durably.",
      [admission = world_.admission] { return std::chrono::duration<double>(admission->storing_time()).count(); });
}

async::Task<void> LoadWatch::Watch() {
  for (;;) {
    const auto before = std::chrono::steady_clock::now();
    co_await async::Sleep(smtp::Pressure::kTick);
    const std::chrono::duration<double> late = std::chrono::steady_clock::now() - before - smtp::Pressure::kTick;
    Look(std::max(late / kTurnLateMost, world_.lobby_wait() / kLobbyWaitMost));
  }
}

void LoadWatch::Look(double processor) {
  const front::QueueLoad queue = world_.queue_load();
  const double utilization = threads_.Read();
  utilization_ += kSmoothing * (utilization - utilization_);
  world_.admission->Tick({.processor = processor,
                          .utilization = utilization,
                          .memory = world_.memory() / kMemoryMost,
                          .connections = world_.connections(),
                          .space = world_.space(),
                          .parked_wait = queue.parked_wait,
                          .backlog = queue.backlog});
  const bool is_busy = world_.admission->is_busy();
  if (std::exchange(is_queue_told_, is_busy) != is_busy) world_.queue->SetOverloaded(is_busy);
  for (const std::string& client : world_.admission->TakeLittleKnown()) {
    world_.admission->LearnReputation(client, world_.reputation(client));
  }
  Tell();
}

// Twice for each time of need, however long it lasts and whatever comes.
void LoadWatch::Tell() {
  const std::optional<std::string> warning = Warning();
  ticks_busy_ = warning ? std::min(ticks_busy_ + 1, kTicksToTell) : 0;
  ticks_calm_ = warning ? 0 : std::min(ticks_calm_ + 1, kTicksToForget);
  if (!is_told_ && ticks_busy_ == kTicksToTell) {
    is_told_ = true;
    base::LogWarning("overload", {{"why", *warning}});
  } else if (is_told_ && ticks_calm_ == kTicksToForget) {
    is_told_ = false;
    base::LogInfo("overload_over", {});
  }
}

void LoadWatch::AddFindings(service::Findings* findings) const {
  service::AddFinding(service::FindingCode::kOverload, Warning(), findings);
}

std::optional<std::string> LoadWatch::Warning() const {
  const Scarce what = *std::ranges::max_element(
      kAllScarce, {}, [this](Scarce candidate) { return world_.admission->pressure(candidate); });
  if (world_.admission->pressure(what) == 0) {
    if (world_.admission->defers_unknown()) {
      return fmt::format("the CPU is busy: unknown clients are rate limited, so that known ones do not wait; {}",
                         WhatToDo(Scarce::kProcessor));
    }
    if (!world_.admission->delays_mail()) return std::nullopt;
    return fmt::format("the disk is busy: bulk and suspect mail waits, so that other mail does not; {}",
                       WhatToDo(Scarce::kDisk));
  }
  if (what == Scarce::kSpace) {
    return fmt::format("the last space of the volume is kept for known clients: others are deferred; {}",
                       WhatToDo(what));
  }
  return fmt::format("overload of the {}: clients are deferred, unknown ones first; {}",
                     what == Scarce::kConnections ? "connection slots" : ToString(what), WhatToDo(what));
}

}  // namespace node
