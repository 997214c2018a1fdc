// BackupService: the node's part in the site's backups: the schedule, and the record of what came of them.
// docs/design/backup.md, "Schedule and jobs"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "gateway/client.h"
#include "node/backup/backup_jobs.h"
#include "node/backup/backup_record.h"
#include "node/backup/backup_rules.h"
#include "node/backup/restored_site.h"
#include "node/cluster/join_gate.h"
#include "node/cluster/shared_config/shared_config.h"
#include "node/health/damage_watch.h"
#include "node/health/target_watch.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// A backup or a drill starts only after its claim is in the record. The claim is a compare-and-swap that also checks
// that the work is due, so two nodes that both take themselves for the runner start it once.
//
// Thread: the engine's. Borrows what the world names. It must stop before the node leaves its cluster.
class BackupService final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;
    const mffs::Volume* volume = nullptr;
    replog::Log* log = nullptr;
    gateway::Client* mail = nullptr;
    cluster::member::Cluster* cluster = nullptr;
    const admin::CommandTable* commands = nullptr;
    const JoinGate* join_gate = nullptr;
    SharedConfig* shared_config = nullptr;  // It is null if the node cannot come into a cluster.
    std::string program;                    // As in BackupJobs::World.
    std::string config_path;
    std::function<bool()> has_replicas;
    std::function<bool()> is_coordinator;
    std::function<bool()> has_used_log;
    std::function<bool()> lacks_accounts;  // A restore has left accounts of the cluster missing.
    std::function<async::Task<base::Result<bool>>()> has_any_account;
  };

  // Reads a few small files.
  explicit BackupService(World world);

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override { return jobs_.Stop(); }

  // With this node's replica of the record, or with the leader's if that answers in time.
  BackupRules Rules() const;
  async::Task<BackupRules> CurrentRules() const;

  // 0 without a cluster.
  std::uint32_t self() const;
  // Returns whether this node runs the schedule.
  bool IsRunner() const;
  // Returns the node that has the target's folder, or else this one.
  std::uint32_t NodeOfTarget() const;
  // Has `node` answer an internal call. Errors: the call's, and kBusy (it cannot be reached).
  admin::Answer AskNode(std::uint32_t node, std::string call, admin::Arguments arguments) const;
  // The job as its node shows it. Errors: also kNotFound.
  admin::Answer AskForJob(std::string id) const;
  // Returns the finding of the TargetWatch that runs the schedule, or nothing if its node does not answer in time.
  async::Task<service::Findings> FindLostTarget() const;
  BackupJobs* jobs() { return &jobs_; }

  struct Order {
    WorkKind kind = WorkKind::kRun;
    std::string by;  // Empty: by the schedule.
    bool resumes = false;
  };
  // On this node. Errors: kBusy (other work is running), kDenied (it is paused), kExists (it is no longer due).
  async::Task<base::Result<BackupJobs::Job>> StartWork(Order order);

  // What a command has reported. That of a job's process is recorded when the job ends.
  async::Task<base::Result<>> Report(WorkOutcome outcome, pid_t process);
  // What a command has found out about the kept backups. It is dropped if another target is configured.
  async::Task<base::Result<>> ReportDamage(BackupDamage damage, bool is_encrypted);

 private:
  using RecordChange = std::function<base::Result<>(BackupRecord* record)>;

  std::uint32_t ConfiguredTarget() const;
  async::Task<base::Result<>> RefreshKeyId();
  BackupRules RulesFor(BackupRecord record) const;
  std::optional<std::uint32_t> FolderNode() const;
  // Notes the time of a run in a file, while the record cannot be written.
  async::Task<base::Result<>> ReportUnrecordedRun();
  async::Task<base::Result<>> Change(RecordChange change) const;

  async::Task<base::Result<service::NextRun>> KeepSchedule();
  async::Task<base::Result<>> DoWhatIsDue();
  async::Task<base::Result<>> TakeOverRestore();
  async::Task<base::Result<>> ReleaseIfAbandoned(WorkClaim claim);
  async::Task<base::Result<>> ReportNewProblems(BackupRules rules);
  base::Result<> Claim(const Order& order, const WorkClaim& claim, BackupRecord* record) const;
  async::Task<void> FinishWork(WorkClaim claim, BackupJobs::Job job, WorkResult result);
  async::Task<base::Result<>> Release(WorkClaim claim, WorkOutcome outcome);

  const World world_;
  std::optional<RestoredSite> restored_;  // Until the record has it.
  std::optional<base::WallTime> unrecorded_run_;
  std::string key_id_;                            // Of backup.key_file, when it was last read.
  base::SteadyTime unscheduled_at_;               // When this node last had no schedule.
  std::optional<base::SteadyTime> silent_since_;  // The node that has the claim.
  BackupJobs jobs_;
  TargetWatch target_watch_;
  DamageWatch damage_watch_;
};

}  // namespace node
