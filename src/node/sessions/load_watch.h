// LoadWatch: measures how busy the node is, has what may wait make room, and tells the operator.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/metrics.h"
#include "front/parts.h"
#include "node/sessions/thread_utilization.h"
#include "queue/mail_queue.h"
#include "service/finding.h"
#include "service/service.h"
#include "smtp/intake/admission.h"

namespace node {

// Registers what sessions count when they refuse for want of time.
smtp::AdmissionMetrics AddAdmissionMetrics(base::MetricsRegistry* registry);

// Measures ten times a second, which costs a few microseconds each time. How late its own turns come is how long
// others wait for the processor, so it goes by real time and not by the node's clock.
//
// Thread: the node's shard. Borrows the world.
class LoadWatch final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    smtp::Admission* admission = nullptr;
    queue::MailQueue* queue = nullptr;
    // In use, as a part of what may be.
    std::function<double()> memory;
    std::function<double()> connections;
    std::function<double()> space;
    std::function<front::QueueLoad()> queue_load;
    // How long clients wait for their greeting.
    std::function<std::chrono::steady_clock::duration()> lobby_wait;
    // What the filter remembers of a client, from -2 (good) to 4 (bad).
    std::function<double(const std::string& client_ip)> reputation;
    base::MetricsRegistry* metrics = nullptr;
  };
  explicit LoadWatch(World world);

  void Start() override { watching_.Spawn(Watch()); }
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override { return watching_.Stop(); }

  // Returns the text of the finding, once the overload has lasted for some seconds.
  std::optional<std::string> LastingWarning() const { return is_told_ ? Warning() : std::nullopt; }
  // Of the busiest thread (ThreadUtilization), on average over about a second.
  double utilization() const { return utilization_; }

 private:
  // What runs short and what to do, in a sentence; nothing while there is time for all.
  std::optional<std::string> Warning() const;
  async::Task<void> Watch();
  void Look(double processor);
  void Tell();
  void RegisterGauges(base::MetricsRegistry* metrics);

  World world_;
  async::TaskGroup watching_;
  ThreadUtilization threads_;
  double utilization_ = 0;        // On average over about a second.
  std::uint32_t ticks_busy_ = 0;  // In a row, at most kTicksToTell.
  std::uint32_t ticks_calm_ = 0;  // The same.
  bool is_told_ = false;          // That it is busy.
  bool is_queue_told_ = false;
};

}  // namespace node
