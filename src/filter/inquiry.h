// Inquiry: the steps that look at one mail, as they run: phase by phase, those that ask the DNS side by side.
#pragma once

#include <chrono>
#include <memory>
#include <vector>

#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "filter/filter.h"
#include "filter/step.h"
#include "filter/steps/timed_resolver.h"

namespace filter {

// Thread: one shard. Steps that wait for the DNS hold it too, since they may end later than the session.
class Inquiry : public std::enable_shared_from_this<Inquiry> {
 public:
  // All borrowed; outlive the group's tasks.
  struct World {
    async::TaskGroup* asking = nullptr;
    const base::Clock* clock = nullptr;
    net::Resolver* resolver = nullptr;
    const FilterMetrics* metrics = nullptr;
  };
  Inquiry(async::Executor executor, World world, std::shared_ptr<const Rules> rules, Mail mail);

  // The steps of Phase::kEnvelope.
  void Begin() { StartAsking(Step::Phase::kEnvelope); }
  Mail& mail() { return mail_; }
  // All others, when the mail is whole. Afterwards mail().known has what was found in time.
  async::Task<void> RunToEnd();

 private:
  struct Run {
    Run(const Step* of_step, const Inquiry* inquiry)
        : step(of_step), resolver(inquiry->world_.resolver, inquiry->world_.clock) {}
    const Step* step;
    Findings findings;
    TimedResolver resolver;
    bool has_begun = false;
    bool is_awaited = false;  // It is in a task of its own, and its time is not over.
    bool has_ended = false;
    bool is_counted = false;  // Its findings are among those known.
  };
  void StartAsking(Step::Phase phase);
  async::Task<void> RunPhase(Step::Phase phase, base::SteadyTime until);
  async::Task<void> Await(base::SteadyTime until);
  void Gather();
  void GatherTimedOut();
  static async::Task<void> Execute(std::shared_ptr<Inquiry> self, Run* run);

  World world_;
  std::shared_ptr<const Rules> rules_;
  Mail mail_;
  std::vector<Run> runs_;   // Its size stays: tasks have pointers to them.
  std::size_t asking_ = 0;  // Runs that are awaited.
  async::Notifier answered_;
};

}  // namespace filter
