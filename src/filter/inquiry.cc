#include "filter/inquiry.h"

#include <algorithm>
#include <utility>

namespace filter {

Inquiry::Inquiry(async::Executor executor, World world, std::shared_ptr<const Rules> rules, Mail mail)
    : world_(world), rules_(std::move(rules)), mail_(std::move(mail)), answered_(executor) {
  runs_.reserve(rules_->steps.size());
  for (const auto& step : rules_->steps) {
    if (mail_.has_evidence && !step->reads_accounts()) continue;
    if (!step->asks_dns() || world_.resolver != nullptr) runs_.emplace_back(step.get(), this);
  }
}

void Inquiry::StartAsking(Step::Phase phase) {
  for (Run& run : runs_) {
    if (run.step->phase() != phase || !run.step->MayWait(mail_)) continue;
    run.has_begun = true;
    run.is_awaited = true;
    asking_ += 1;
    world_.asking->Spawn(Execute(shared_from_this(), &run));
  }
}

async::Task<void> Inquiry::RunToEnd() {
  mail_.suspect_from = rules_->suspect_from;
  const base::SteadyTime until = world_.clock->SteadyNow() + rules_->dns_wait;
  co_await RunPhase(Step::Phase::kContent, until);
  // The name servers of whoever sends the mail may have taken all of the time, and those of its author have not been
  // asked.
  const base::SteadyTime now = world_.clock->SteadyNow();
  mail_.dmarc_wait = std::max(std::chrono::duration_cast<std::chrono::milliseconds>(until - now), rules_->dns_wait / 2);
  co_await RunPhase(Step::Phase::kSender, now + mail_.dmarc_wait);
  GatherTimedOut();
  co_await RunPhase(Step::Phase::kProven, until);
  co_await RunPhase(Step::Phase::kLast, until);
  if (world_.metrics->unanswered == nullptr) co_return;
  const auto late = std::ranges::count_if(runs_, [](const Run& run) { return run.has_begun && !run.has_ended; });
  if (late > 0) world_.metrics->unanswered->Add(static_cast<std::uint64_t>(late));
}

async::Task<void> Inquiry::RunPhase(Step::Phase phase, base::SteadyTime until) {
  StartAsking(phase);
  for (Run& run : runs_) {
    const bool is_early = phase == Step::Phase::kContent && run.step->phase() == Step::Phase::kEnvelope;
    if (run.has_begun || (run.step->phase() != phase && !is_early)) continue;
    run.has_begun = true;
    co_await Execute(shared_from_this(), &run);
  }
  if (asking_ > 0) co_await Await(until);
  Gather();
}

// Until all have their answers, or the time is over. No later phase waits for those that are late.
async::Task<void> Inquiry::Await(base::SteadyTime until) {
  while (asking_ > 0) {
    const base::SteadyTime now = world_.clock->SteadyNow();
    if (now >= until) break;
    co_await answered_.WaitFor(until - now);
  }
  for (Run& run : runs_) run.is_awaited = false;
  asking_ = 0;
}

void Inquiry::Gather() {
  for (Run& run : runs_) {
    if (!run.has_ended || std::exchange(run.is_counted, true)) continue;
    mail_.known.Take(std::move(run.findings));
  }
}

// One name server that does not answer must not cost a step the answers of all others.
void Inquiry::GatherTimedOut() {
  for (Run& run : runs_) {
    if (!run.has_begun || std::exchange(run.is_counted, true)) continue;
    run.step->OnTimeout(mail_, &run.findings);
    mail_.known.Take(std::exchange(run.findings, {}));
  }
}

async::Task<void> Inquiry::Execute(std::shared_ptr<Inquiry> self, Run* run) {
  run->resolver.Begin();
  const bool asks = run->step->asks_dns();
  co_await run->step->Look(&self->mail_, asks ? &run->resolver : nullptr, &run->findings);
  run->resolver.End();
  run->has_ended = true;
  const auto& seconds = self->world_.metrics->step_seconds;
  const auto histogram = seconds.find(run->step->name());
  if (histogram != seconds.end()) histogram->second->Observe(run->resolver.computed().count());
  if (!run->is_awaited) co_return;
  self->asking_ -= 1;
  if (self->asking_ == 0) self->answered_.NotifyAll();
}

}  // namespace filter
