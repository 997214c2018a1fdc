// BackupJobs: runs `posthorn backup` and `posthorn restore` for the schedule and the console.
// docs/design/backup.md, "Schedule and jobs"
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/notifier.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/result.h"
#include "node/backup/backup_record.h"
#include "node/backup/job_process.h"
#include "node/config/config.h"

namespace node {

struct BackupJob {
  enum class Kind : std::uint8_t { kRun, kDrill, kRestore, kListing, kRepair };

  std::string id;  // "NODE-RANDOM", so that any node knows whom to ask.
  Kind kind = Kind::kRun;
  base::WallTime started{};
  base::SteadyTime steady_start{};
  std::string started_by;
  bool is_launched = false;
  JobProcess process{};
  std::optional<WorkOutcome> reported{};  // By its process.
  std::string failure{};                  // Why it did not start, or was ended.
  std::optional<WorkResult> result{};     // Nothing: it is running.

  // Why it did not succeed.
  std::string Problem() const;
};

// Thread: the engine's. Borrows what the world names. Stop() before destruction, and before the node's log stops.
class BackupJobs {
 public:
  // Shared by the list of jobs, the task that runs it, and the requests that wait for it.
  using Job = std::shared_ptr<BackupJob>;
  // Runs when the process has ended. The job counts as running until it returns.
  using Epilogue = std::function<async::Task<void>(Job, WorkResult)>;

  class DropUnlessLaunched {
   public:
    DropUnlessLaunched(BackupJobs* jobs, Job job) : owner_(jobs), job_(std::move(job)) {}
    ~DropUnlessLaunched() {
      if (!job_->is_launched) std::erase(owner_->jobs_, job_);
    }
    DropUnlessLaunched(const DropUnlessLaunched&) = delete;
    DropUnlessLaunched& operator=(const DropUnlessLaunched&) = delete;

   private:
    BackupJobs* owner_;
    Job job_;
  };

  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;
    std::string program;  // The path of `posthorn`. It is empty if the node cannot start processes.
    std::string config_path;
  };

  explicit BackupJobs(World world);
  // Ends the processes, and gives them and their epilogues a few seconds.
  async::Task<void> Stop();

  // The job can be found from here on, and must be launched or dropped. Errors: kBusy (too many of its kind are
  // running).
  base::Result<Job> Make(BackupJob::Kind kind, std::uint32_t node, std::string started_by);
  // `options` follow the command of its kind.
  void Launch(Job job, std::vector<std::string> options, Epilogue epilogue = nullptr);
  async::Task<void> AwaitEnd(Job job);

  // Null: there is none. The last few that have ended are kept.
  Job Find(std::string_view id) const;
  Job FindByProcess(pid_t process) const;
  bool is_stopping() const { return is_stopping_; }

 private:
  async::Task<void> Run(Job job, std::vector<std::string> options, Epilogue epilogue);
  async::Task<void> Watch(BackupJob* job);
  JobProcess::Command CommandOf(BackupJob::Kind kind, std::vector<std::string> options) const;

  const World world_;
  std::deque<Job> jobs_;
  bool is_stopping_ = false;
  async::Notifier changed_;
  async::TaskGroup tasks_;
};

}  // namespace node
