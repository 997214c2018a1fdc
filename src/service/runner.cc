#include "service/runner.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "async/turn.h"
#include "base/log.h"

namespace service {

Runner::Runner(World world) : world_(std::move(world)), ticks_(world_.executor, "runner") {}

void Runner::Add(Phase phase, Service* service) {
  members_.emplace_back(phase, service, world_.executor);
  if (is_started_) StartMember(&members_.back());
}

void Runner::Start() {
  is_started_ = true;
  const std::size_t count = members_.size();
  for (int phase = std::to_underlying(Phase::kClock); phase >= 0; --phase) {
    for (std::size_t index = 0; index < count; ++index) {
      if (std::to_underlying(members_[index].phase) == phase) StartMember(&members_[index]);
    }
  }
  ticks_.Spawn(Tick());
}

async::Task<void> Runner::StopThrough(Phase last) {
  for (int phase = 0; phase <= std::to_underlying(last); ++phase) {
    for (std::size_t index = members_.size(); index-- > 0;) {
      Member& member = members_[index];
      if (std::to_underlying(member.phase) != phase || member.tasks.stopping()) continue;
      for (const Schedule& schedule : member.schedules) {
        if (schedule.job.trigger != nullptr) schedule.job.trigger->wake_ = nullptr;
      }
      co_await member.tasks.Stop();
      co_await member.service->Stop();
    }
  }
  if (last == Phase::kClock) co_await ticks_.Stop();
}

void Runner::Review() {
  for (Member& member : members_) {
    if (member.tasks.stopping()) continue;
    for (Schedule& schedule : member.schedules) {
      if (schedule.job.where == Where::kCoordinator) FollowCoordinator(&schedule);
      if (schedule.job.watches) {
        const std::uint64_t watched = schedule.job.watches();
        if (std::exchange(schedule.watched, watched) != watched) Wake(&schedule);
      }
      if (IsDue(schedule)) schedule.changed.NotifyAll();
    }
  }
}

service::Findings Runner::Findings() const {
  service::Findings findings;
  for (const Member& member : members_) {
    member.service->AddFindings(&findings);
    for (const Schedule& schedule : member.schedules) {
      if (schedule.job.has_own_finding || !KeepsFailing(schedule)) continue;
      findings.push_back(
          {.code = FindingCode::kJobFailing,
           .subject = std::string(schedule.job.name),
           .detail = fmt::format("the job \"{}\" keeps failing: {}", schedule.job.name, schedule.last_error)});
    }
  }
  return findings;
}

std::size_t Runner::CountBusy() const {
  std::size_t count = 0;
  for (const Member& member : members_) {
    for (const Schedule& schedule : member.schedules) count += schedule.is_running || IsDue(schedule) ? 1 : 0;
  }
  return count;
}

void Runner::StartMember(Member* member) {
  member->service->Start();
  for (Job& job : member->service->Jobs()) {
    Schedule* const schedule = &member->schedules.emplace_back(std::move(job), world_.executor);
    schedule->due_at = world_.clock->SteadyNow() + schedule->job.first_after;
    schedule->was_coordinator = MayRun(*schedule);
    if (schedule->job.watches) schedule->watched = schedule->job.watches();
    if (schedule->job.trigger != nullptr) schedule->job.trigger->wake_ = [this, schedule] { Wake(schedule); };
    member->tasks.Spawn(RunWhenDue(member, schedule));
  }
}

async::Task<void> Runner::Tick() {
  for (;;) {
    co_await async::Sleep(world_.tick);
    Review();
  }
}

async::Task<void> Runner::RunWhenDue(const Member* member, Schedule* schedule) {
  // The first pass keeps a job from running inside Start(), and later ones let other tasks go between two runs.
  for (async::Turn turn; !member->tasks.stopping();) {
    co_await turn.Pass();
    while (!IsDue(*schedule)) {
      if (schedule->due_at && MayRun(*schedule)) {
        co_await schedule->changed.WaitFor(*schedule->due_at - world_.clock->SteadyNow());
      } else {
        co_await schedule->changed.Wait();
      }
    }
    schedule->due_at.reset();
    schedule->was_coordinator = true;
    if (schedule->job.watches) schedule->watched = schedule->job.watches();
    schedule->is_running = true;
    const base::Result<NextRun> next = co_await schedule->job.run();
    schedule->is_running = false;
    if (next) {
      schedule->failures = 0;
      if (next->pause) MakeDueBy(schedule, world_.clock->SteadyNow() + *next->pause);
    } else if (!member->tasks.stopping()) {
      NoteFailure(schedule, next.error());
    }
  }
}

bool Runner::MayRun(const Schedule& schedule) const {
  return schedule.job.where == Where::kEveryNode || world_.is_coordinator();
}

bool Runner::IsDue(const Schedule& schedule) const {
  return schedule.due_at && *schedule.due_at <= world_.clock->SteadyNow() && MayRun(schedule);
}

void Runner::FollowCoordinator(Schedule* schedule) {
  const bool is_coordinator = world_.is_coordinator();
  if (schedule->is_running || std::exchange(schedule->was_coordinator, is_coordinator) == is_coordinator) return;
  // The errors of a deposed coordinator are no longer the site's. If their cause lasts, its successor reports them.
  schedule->failures = 0;
  if (!is_coordinator && schedule->job.on_deposed) schedule->job.on_deposed();
  // Another node may do the job meanwhile, so this node's plan for it does not outlast its term.
  MakeDueBy(schedule, world_.clock->SteadyNow() + schedule->job.first_after);
}

void Runner::Wake(Schedule* schedule) {
  const base::SteadyTime now = world_.clock->SteadyNow();
  MakeDueBy(schedule, schedule->failures == 0 ? now : schedule->last_failure_at + schedule->job.retry_min);
}

void Runner::NoteFailure(Schedule* schedule, const base::Error& error) {
  constexpr std::uint32_t kDoublingsMax = 16;
  const Job& job = schedule->job;
  const base::SteadyTime now = world_.clock->SteadyNow();
  const bool was_failing = KeepsFailing(*schedule);
  if (schedule->failures == 0) schedule->first_failure_at = now;
  // A wake-up during the run counts like one after it.
  const std::uint32_t doublings = schedule->due_at ? 0 : std::min(schedule->failures, kDoublingsMax);
  schedule->due_at = now + std::min(job.retry_min * (1 << doublings), std::max(job.retry_min, job.retry_max));
  schedule->failures += 1;
  schedule->last_failure_at = now;
  schedule->last_error = error.message();
  if (job.log_failure) {
    if (schedule->failures == 1) job.log_failure(error);
  } else if (!was_failing && KeepsFailing(*schedule)) {
    base::LogWarning("job_failing",
                     {{"job", job.name}, {"why", error.message()}, {"do", "remove the cause; it is retried"}});
  }
}

bool Runner::KeepsFailing(const Schedule& schedule) {
  return schedule.failures >= kFailuresToReport &&
         schedule.last_failure_at - schedule.first_failure_at >= kFailingToReport;
}

void Runner::MakeDueBy(Schedule* schedule, base::SteadyTime latest) {
  if (schedule->due_at && *schedule->due_at <= latest) return;
  schedule->due_at = latest;
  schedule->changed.NotifyAll();
}

}  // namespace service
