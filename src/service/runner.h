// Runner: starts and stops the services of a node, and runs their jobs. docs/design/services.md
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/result.h"
#include "service/finding.h"
#include "service/service.h"

namespace service {

// A node stops its services in this order, and those of one phase in the reverse order of Add(). A service may
// therefore use those of later phases, and those of its own phase that were made before it. They start in the opposite
// order.
enum class Phase : std::uint8_t {
  kHealth,       // Asks all other services.
  kSiteWork,     // Needs the node's role in the cluster until it has stopped.
  kQueueRunner,  // Takes no more queue partitions once the node has withdrawn from the cluster.
  kUpkeep,       // Tends the volume and the store, and may wait for them until the store begins to stop.
  kEntrances,    // Serves clients and other nodes.
  kBackground,   // Serves the entrances, or finishes what they have begun.
  kDelivery,     // Judges, delivers and indexes mail.
  kClock,        // Outlives the logs.
};

// Each job has a task that waits until the job is due by the runner's clock. A test that moves this clock therefore
// moves all schedules.
//
// Thread: the executor's. Borrows the clock and the services. Await Stop() of all phases before destruction.
class Runner {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    std::function<bool()> is_coordinator = [] { return true; };
    // The real time between two calls of Review().
    Duration tick = std::chrono::seconds(1);
  };
  // A job becomes a finding when it has failed so often in a row, and for so long. A failover is much shorter.
  static constexpr std::uint32_t kFailuresToReport = 3;
  static constexpr std::chrono::minutes kFailingToReport{1};

  explicit Runner(World world);

  // After Start(), this also starts the service.
  void Add(Phase phase, Service* service);
  void Start();
  // Stops the services of this phase and of the earlier ones.
  async::Task<void> StopThrough(Phase last);
  async::Task<void> Stop() { return StopThrough(Phase::kClock); }

  // Notices a change of the coordinator, of what the jobs watch, and of the clock. A test calls it to save the tick.
  void Review();
  // Returns the findings of all services, and one for each job that keeps failing.
  service::Findings Findings() const;
  // Counts the jobs that are running or due.
  std::size_t CountBusy() const;

 private:
  struct Schedule {
    Schedule(Job planned, const async::Executor& executor) : job(std::move(planned)), changed(executor) {}

    Job job;
    async::Notifier changed;
    std::optional<base::SteadyTime> due_at;  // During a run, only a wake-up sets it.
    std::uint64_t watched = 0;
    bool is_running = false;
    bool was_coordinator = false;
    std::uint32_t failures = 0;  // In a row.
    base::SteadyTime first_failure_at{};
    base::SteadyTime last_failure_at{};
    std::string last_error;
  };
  struct Member {
    Member(Phase in, Service* added, const async::Executor& executor)
        : phase(in), service(added), tasks(executor, "jobs") {}

    Phase phase;
    Service* service;
    std::deque<Schedule> schedules;
    async::TaskGroup tasks;
  };

  void StartMember(Member* member);
  async::Task<void> Tick();
  async::Task<void> RunWhenDue(const Member* member, Schedule* schedule);
  bool MayRun(const Schedule& schedule) const;
  bool IsDue(const Schedule& schedule) const;
  void FollowCoordinator(Schedule* schedule);
  void Wake(Schedule* schedule);
  void NoteFailure(Schedule* schedule, const base::Error& error);
  static bool KeepsFailing(const Schedule& schedule);
  static void MakeDueBy(Schedule* schedule, base::SteadyTime latest);

  World world_;
  std::deque<Member> members_;
  bool is_started_ = false;
  async::TaskGroup ticks_;
};

}  // namespace service
