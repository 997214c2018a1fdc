#include "node/backup/backup_jobs.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/deadline.h"
#include "base/random.h"
#include "node/config/config_environment.h"
#include "node/config/config_page.h"

namespace node {
namespace {

using async::Task;
using JobKind = BackupJob::Kind;

constexpr std::size_t kEndedJobsKept = 32;
constexpr std::ptrdiff_t kListingsAtOnceMax = 4;
constexpr std::chrono::minutes kListingTimeMax{2};
constexpr std::chrono::milliseconds kBetweenJobPolls{50};
constexpr std::chrono::seconds kJobEndsWithin{2};
constexpr std::chrono::seconds kJobsStopWithin{4};

WorkResult ResultOfJob(const BackupJob& job, bool is_stopping) {
  if (job.reported && job.reported->result != WorkResult::kFailed) return job.reported->result;
  const int exit_code = job.process.output().exit_code;
  // systemd sends its signal to the job and to the node at the same time.
  const bool is_cut_short = exit_code == -SIGTERM || (is_stopping && (exit_code != 0 || !job.failure.empty()));
  if (is_cut_short) return WorkResult::kInterrupted;
  return job.failure.empty() && exit_code == 0 ? WorkResult::kOk : WorkResult::kFailed;
}

// The file of a cluster's node may be out of date, and any node's may have been edited and not reloaded.
std::vector<std::string> BackupKeysAsVariables(const NodeConfig& config) {
  std::vector<std::string> variables;
  for (const ConfigKey& key : ConfigKeys()) {
    if (key.name.starts_with("backup."))
      variables.push_back(fmt::format("{}={}", VariableOfKey(key.name), fmt::join(ValuesOf(key, config), ",")));
  }
  return variables;
}

}  // namespace

std::string BackupJob::Problem() const {
  const JobOutput& output = process.output();
  if (!failure.empty()) return failure;
  if (reported && !reported->problem.empty()) return reported->problem;
  if (output.exit_code < 0) return fmt::format("its process was ended by signal {}", -output.exit_code);
  if (output.messages.empty()) return fmt::format("its process exited with code {}", output.exit_code);
  return output.messages.back();
}

BackupJobs::BackupJobs(World world)
    : world_(std::move(world)), changed_(world_.executor), tasks_(world_.executor, "backup jobs") {}

Task<void> BackupJobs::Stop() {
  is_stopping_ = true;
  co_await async::RunAtMost(tasks_.Join(), kJobsStopWithin);
  co_await tasks_.Stop();
  for (const Job& job : jobs_) job->process.Signal(SIGKILL);
}

base::Result<BackupJobs::Job> BackupJobs::Make(JobKind kind, std::uint32_t node, std::string started_by) {
  if (world_.program.empty()) return base::Error(base::Errc::kUnsupported, "this node cannot start processes");
  if (is_stopping_) return base::Error(base::Errc::kBusy, "the node is stopping; try again");
  const auto running =
      std::ranges::count_if(jobs_, [kind](const Job& one) { return one->kind == kind && !one->result; });
  if (running >= (kind == JobKind::kListing ? kListingsAtOnceMax : 1))
    return base::Error(base::Errc::kBusy, "another job of this kind is running; try again when it has ended");
  const auto has_ended = [](const Job& one) { return one->result.has_value(); };
  if (jobs_.size() > kEndedJobsKept) jobs_.erase(std::ranges::find_if(jobs_, has_ended));
  const Job& job = jobs_.emplace_back(std::make_shared<BackupJob>());
  job->id = fmt::format("{}-{}", node, base::RandomHex(8));
  job->kind = kind;
  job->started = world_.clock->WallNow();
  job->steady_start = world_.clock->SteadyNow();
  job->started_by = std::move(started_by);
  return job;
}

void BackupJobs::Launch(Job job, std::vector<std::string> options, Epilogue epilogue) {
  job->is_launched = true;
  tasks_.Spawn(Run(std::move(job), std::move(options), std::move(epilogue)));
}

Task<void> BackupJobs::AwaitEnd(Job job) {
  while (!job->result) co_await changed_.Wait();
}

BackupJobs::Job BackupJobs::Find(std::string_view id) const {
  const auto found = std::ranges::find(jobs_, id, &BackupJob::id);
  return found == jobs_.end() ? nullptr : *found;
}

BackupJobs::Job BackupJobs::FindByProcess(pid_t process) const {
  const auto found = std::ranges::find_if(jobs_, [process](const Job& job) { return job->process.id() == process; });
  return process == 0 || found == jobs_.end() ? nullptr : *found;
}

Task<void> BackupJobs::Run(Job job, std::vector<std::string> options, Epilogue epilogue) {
  // The worker fills an object of its own, since requests read the job's meanwhile.
  JobProcess process;
  JobProcess::Command command = CommandOf(job->kind, std::move(options));
  auto started = co_await world_.worker->Run([&] { return process.Start(std::move(command)); });
  if (started && *started) {
    job->process = std::move(process);
    co_await Watch(job.get());
  } else {
    job->failure = started ? started->error().message() : started.error().message();
  }
  const WorkResult result = ResultOfJob(*job, is_stopping_);
  if (epilogue) co_await epilogue(job, result);
  job->result = result;
  if (job->kind == JobKind::kListing) std::erase(jobs_, job);
  changed_.NotifyAll();
}

Task<void> BackupJobs::Watch(BackupJob* job) {
  std::optional<base::SteadyTime> kill_at;
  while (job->process.Poll()) {
    const base::SteadyTime now = world_.clock->SteadyNow();
    const bool is_late = job->kind == JobKind::kListing && now - job->steady_start >= kListingTimeMax;
    if (!kill_at && (is_stopping_ || is_late)) {
      job->failure = is_late ? "the target did not answer in time" : "its node was stopped";
      job->process.Signal(SIGTERM);
      kill_at = now + kJobEndsWithin;
    }
    if (kill_at && now >= *kill_at) job->process.Signal(SIGKILL);
    co_await async::Sleep(kBetweenJobPolls);
  }
}

JobProcess::Command BackupJobs::CommandOf(JobKind kind, std::vector<std::string> options) const {
  std::vector<std::string> arguments{"--json", "--progress", "--config=" + world_.config_path,
                                     "--socket=" + world_.config->ControlSocketPath(),
                                     kind == JobKind::kRestore || kind == JobKind::kListing ? "restore" : "backup"};
  if (kind == JobKind::kDrill) arguments.emplace_back("drill");
  if (kind == JobKind::kRepair) arguments.emplace_back("repair");
  // Somebody waits for the answer.
  if (kind == JobKind::kListing) arguments.emplace_back("--retry-for=5");
  std::ranges::move(options, std::back_inserter(arguments));
  return {
      .program = world_.program, .arguments = std::move(arguments), .variables = BackupKeysAsVariables(*world_.config)};
}

}  // namespace node
