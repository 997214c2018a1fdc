// Service: the contract of a part of the node that works in the background. docs/design/services.md
//
//   std::vector<service::Job> Digests::Jobs() {
//     return {{.name = "quarantine digests", .run = [this] { return SendWhatIsDue(); }}};
//   }
//
//   async::Task<base::Result<service::NextRun>> Digests::SendWhatIsDue() {
//     CO_RETURN_IF_ERROR(co_await Send());
//     co_return service::NextRun::After(std::chrono::minutes(1));
//   }
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"

namespace service {

struct Finding;  // service/finding.h

using Duration = std::chrono::steady_clock::duration;

// When a job is next due. Its trigger, or a change of what it watches, makes it due earlier.
struct NextRun {
  static NextRun After(Duration pause) { return {pause}; }
  static NextRun AtOnce() { return {Duration(0)}; }
  static NextRun WhenWoken() { return {}; }

  std::optional<Duration> pause{};
};

// A service wakes one of its jobs with a trigger. If the job is running, another run follows. While no runner runs the
// job, Wake() does nothing: the first run finds the work.
class Trigger {
 public:
  void Wake() const {
    if (wake_) wake_();
  }

 private:
  friend class Runner;
  std::function<void()> wake_;
};

enum class Where : std::uint8_t { kEveryNode, kCoordinator };

// Work that is repeated. A job never overlaps with itself, but runs side by side with all others.
struct Job {
  std::string_view name;  // Findings and the log show it.
  // A run goes on if the node ceases to be the coordinator, so two nodes may briefly run the same job.
  Where where = Where::kEveryNode;
  // The first run is due this long after the start. In a new term, a coordinator's job is due within this time.
  Duration first_after{0};
  // After an error, the pause doubles from the least to the most. A wake-up shortens it to the least.
  Duration retry_min = std::chrono::seconds(1);
  Duration retry_max = std::chrono::minutes(1);
  Trigger* trigger = nullptr;  // May be null.
  // Returns a number from memory, such as a revision. The runner reads it each second, and a change wakes the job.
  std::function<std::uint64_t()> watches{};
  // Drops what only the coordinator knows. It is called between runs.
  std::function<void()> on_deposed{};
  // Logs the first error of a series in place of the event `job_failing`, which waits for a minute.
  std::function<void(const base::Error&)> log_failure{};
  // The service reports this job's errors under a code of their own, so the runner adds no `job_failing`.
  bool has_own_finding = false;
  std::function<async::Task<base::Result<NextRun>>()> run;
};

// A service gets what it needs in its constructor, and is added to the Runner, which makes all these calls.
//
// Thread: the runner's.
class Service {
 public:
  virtual ~Service() = default;

  // Starts what is not a job, such as a listener or the consumer of a queue in memory.
  virtual void Start() {}
  // Returns the jobs. The runner asks once, after Start().
  virtual std::vector<Job> Jobs() { return {}; }
  // Appends what needs an administrator's attention. It reads only memory.
  virtual void AddFindings(std::vector<Finding>* /*findings*/) const {}
  // Ends all other work, after the runner has cancelled the jobs. If the node fails to start, no Start() precedes it.
  virtual async::Task<void> Stop() { co_return; }
};

}  // namespace service
