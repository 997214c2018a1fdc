#include "node/backup/backup_service.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/stat.h>

#include "accounts/site.h"
#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "admin/findings/finding_json.h"
#include "async/deadline.h"
#include "backup/repository/key.h"
#include "backup/target/address.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "cluster/member/member.h"
#include "mail/digest.h"
#include "node/backup/backup_notices.h"

namespace node {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::chrono::milliseconds kBetweenScheduleChecks{500};
constexpr std::chrono::seconds kAfterScheduleFailure{2};
constexpr std::chrono::seconds kBackupPeerAnswersWithin{2};
// If the node is only cut off, its backup and the next one overlap, which the repository tolerates.
constexpr std::chrono::seconds kClaimOutlivesNodeBy{10};

// An empty file, whose modification time is that of the last run which could not be recorded.
std::string LastBackupPath(const NodeConfig& config) {
  return config.data_folder + "/last-backup";
}

std::optional<base::WallTime> ReadLastBackupFile(const NodeConfig& config) {
  struct stat file{};
  if (::stat(LastBackupPath(config).c_str(), &file) != 0) return std::nullopt;
  return base::WallTime(std::chrono::seconds(file.st_mtime));
}

// By its contents, because the nodes of a cluster have one key under different paths. Empty: there is no key. Blocks.
std::string ReadBackupKeyId(const std::string& path) {
  if (path.empty()) return "";
  const std::string text = ReadConfigText(path).value_or("");
  const Result<backup::Key> key = backup::Key::Parse(text);
  if (key) return key->Fingerprint();
  const auto digest = mail::DigestOf(text);  // The commands also take a key that stands among other text.
  return {digest.begin(), digest.end()};
}

bool HasRun(const BackupRecord& record, const std::string& run) {
  return std::ranges::any_of(record.history,
                             [&run](const WorkOutcome& one) { return one.kind == WorkKind::kRun && one.run == run; });
}

// The record in a backup is from before that backup ended. A record that has the run is thus of a site that has lived
// on, or another node has made this change.
void NoteRestore(const RestoredSite& restored, std::uint32_t target, BackupRecord* record) {
  if (record->restored_run == restored.run || HasRun(*record, restored.run)) return;
  if (restored.is_one_member && record->HasLivedOnSince(restored.time)) return;
  record->restored_run = restored.run;
  record->is_paused = true;
  record->claim.reset();
  const WorkResult result = restored.is_run_complete ? WorkResult::kOk : WorkResult::kIncomplete;
  record->Add({.result = result, .began = restored.time, .target = target, .run = restored.run}, target);
}

std::vector<std::uint32_t> MembersOf(const cluster::member::Member& member) {
  std::vector<std::uint32_t> nodes;
  for (const auto& [id, row] : member.map().map().nodes) {
    if (row.state != cluster::map::Node::State::kRemoved) nodes.push_back(id.value());
  }
  return nodes;
}

service::FindingCode CodeOfBackupFinding(const BackupFinding& finding) {
  using enum service::FindingCode;
  switch (finding.problem) {
    case BackupProblem::kNoBackup:
      return finding.is_warning ? kBackupMissing : kBackupPending;
    case BackupProblem::kRunFailed:
      return kBackupFailed;
    case BackupProblem::kRunOverdue:
      return kBackupOverdue;
    case BackupProblem::kDrillFailed:
      return kDrillFailed;
    case BackupProblem::kDrillOverdue:
      return kDrillOverdue;
    case BackupProblem::kVerifyFailed:
      return kBackupVerifyFailed;
    case BackupProblem::kPaused:
      return kBackupPaused;
    case BackupProblem::kWrongNode:
      return kBackupWrongNode;
    case BackupProblem::kDamaged:
      return finding.is_warning ? kBackupDamaged : kBackupFilesDamaged;
  }
  std::unreachable();
}

}  // namespace

BackupService::BackupService(World world)
    : world_(std::move(world)),
      restored_(ReadRestoredSite(*world_.config)),
      unrecorded_run_(ReadLastBackupFile(*world_.config)),
      key_id_(ReadBackupKeyId(world_.config->backup_key_file)),
      unscheduled_at_(world_.clock->SteadyNow()),
      jobs_({.executor = world_.executor,
             .config = world_.config,
             .clock = world_.clock,
             .worker = world_.worker,
             .program = world_.program,
             .config_path = world_.config_path}),
      target_watch_(this, world_.config),
      damage_watch_({.config = world_.config,
                     .clock = world_.clock,
                     .volume = world_.volume,
                     .log = world_.log,
                     .backups = this}) {}

std::vector<service::Job> BackupService::Jobs() {
  return {target_watch_.ListingJob(),
          damage_watch_.RepairJob(),
          {.name = "backup schedule",
           .retry_min = kAfterScheduleFailure,
           .retry_max = kAfterScheduleFailure,
           .run = [this] { return KeepSchedule(); }}};
}

void BackupService::AddFindings(service::Findings* findings) const {
  std::ranges::move(target_watch_.Findings(), std::back_inserter(*findings));
  for (const BackupFinding& one : Rules().Findings()) service::AddFinding(CodeOfBackupFinding(one), one.text, findings);
}

BackupRules BackupService::Rules() const {
  return RulesFor(
      accounts::FindRow<BackupRecord>(world_.mail->site_table(), BackupRecord::kKey).value_or(BackupRecord()));
}

Task<BackupRules> BackupService::CurrentRules() const {
  auto read = co_await async::WithDeadline(
      accounts::ReadRow<BackupRecord>(world_.mail, std::string(BackupRecord::kKey)), kBackupPeerAnswersWithin);
  co_return read && *read ? RulesFor((*read)->value_or(BackupRecord())) : Rules();
}

std::uint32_t BackupService::ConfiguredTarget() const {
  return HashOfTarget(world_.config->backup_target, world_.config->backup_s3_endpoint, key_id_);
}

// The file can be replaced without a reload, and a reload can name another one while it is read.
Task<Result<>> BackupService::RefreshKeyId() {
  for (std::string path; path != world_.config->backup_key_file;) {
    path = world_.config->backup_key_file;
    ASSIGN_OR_CO_RETURN(key_id_, co_await world_.worker->Run([path] { return ReadBackupKeyId(path); }));
  }
  if (world_.config->backup_key_file.empty()) key_id_.clear();
  co_return Result<>();
}

BackupRules BackupService::RulesFor(BackupRecord record) const {
  const NodeConfig& config = *world_.config;
  BackupRules rules{.record = std::move(record),
                    .clock = world_.clock,
                    .target = ConfiguredTarget(),
                    .folder_node = FolderNode(),
                    .unrecorded_run = unrecorded_run_,
                    .may_lack_data = world_.join_gate->WasClosed() || world_.lacks_accounts()};
  if (restored_) NoteRestore(*restored_, rules.target, &rules.record);
  if (rules.folder_node)
    rules.has_folder_node = std::ranges::count(MembersOf(*world_.cluster->member()), *rules.folder_node) > 0;
  if (config.backup_target.empty() || config.backup_schedule.empty()) return rules;
  // Without `time_zone` the times are in UTC, because the machines of a cluster may have different zones.
  const vobject::Zone zone = vobject::Zone::Named(config.time_zone).value_or(vobject::Zone());
  rules.runs = Schedule::Parse(config.backup_schedule, zone).value_or(Schedule());
  rules.drills = Schedule::Parse(config.backup_drill_schedule, zone).value_or(Schedule());
  rules.scheduled_for = std::chrono::floor<std::chrono::seconds>(rules.clock->SteadyNow() - unscheduled_at_);
  return rules;
}

// The lowest number is the node that was alone before the cluster, and it does not change with a failover.
std::optional<std::uint32_t> BackupService::FolderNode() const {
  const NodeConfig& config = *world_.config;
  const cluster::member::Member* const member = world_.cluster->member();
  if (member == nullptr || config.backup_target.empty() || backup::IsRemoteTarget(config.backup_target))
    return std::nullopt;
  if (config.backup_node != 0)
    return static_cast<std::uint32_t>(std::min<std::uint64_t>(config.backup_node, INT32_MAX));
  const std::vector<std::uint32_t> nodes = MembersOf(*member);
  return nodes.empty() ? std::nullopt : std::optional(std::ranges::min(nodes));
}

bool BackupService::IsRunner() const {
  if (world_.has_replicas() && self() == 0) return false;
  if (self() == 0 || backup::IsRemoteTarget(world_.config->backup_target)) return world_.is_coordinator();
  return FolderNode() == self();
}

std::uint32_t BackupService::self() const {
  return world_.cluster->member() == nullptr ? 0 : world_.cluster->member()->self().value();
}

std::uint32_t BackupService::NodeOfTarget() const {
  return FolderNode().value_or(self());
}

admin::Answer BackupService::AskNode(std::uint32_t node, std::string call, admin::Arguments arguments) const {
  if (node == self() || node == 0 || self() == 0)
    co_return co_await world_.commands->Run(std::move(call), arguments.members(), arguments.caller());
  auto answer = co_await admin::RunAtNode(world_.cluster, raft::NodeId(node), std::move(call), std::move(arguments));
  if (answer || answer.error().code() != Errc::kClosed) co_return answer;
  co_return Error(Errc::kBusy, fmt::format("node {} does this work, but {}", node, answer.error().message()));
}

admin::Answer BackupService::AskForJob(std::string id) const {
  std::int32_t node = 0;
  std::from_chars(id.data(), id.data() + id.size(), node);
  const admin::Arguments arguments({{"job", id}});
  ASSIGN_OR_CO_RETURN(auto answer, co_await async::WithDeadline(AskNode(static_cast<std::uint32_t>(std::max(node, 0)),
                                                                        "node.backup_job", arguments),
                                                                kBackupPeerAnswersWithin));
  co_return answer;
}

Task<service::Findings> BackupService::FindLostTarget() const {
  const std::uint32_t node = NodeOfTarget();
  if (node == self() || world_.config->backup_schedule.empty()) co_return target_watch_.Findings();
  boost::json::object question;
  question["without_space"] = true;
  const auto answer = co_await async::WithDeadline(AskNode(node, "node.health", admin::Arguments(std::move(question))),
                                                   kBackupPeerAnswersWithin);
  if (!answer || !*answer) co_return service::Findings();
  service::Findings findings = admin::ReadNodeFindings(**answer, node);
  std::erase_if(findings,
                [](const service::Finding& one) { return one.code != service::FindingCode::kBackupTargetLost; });
  co_return findings;
}

Task<Result<>> BackupService::Change(RecordChange change) const {
  return gateway::UpdateRecord<BackupRecord>(world_.mail, store::kSiteTableAccount, std::string(BackupRecord::kKey),
                                             [change = std::move(change)](std::optional<BackupRecord>& record) {
                                               return change(record ? &*record : &record.emplace());
                                             });
}

// --- Outcomes ---

Task<Result<>> BackupService::Report(WorkOutcome outcome, pid_t process) {
  CO_RETURN_IF_ERROR(co_await RefreshKeyId());
  const std::uint32_t target = ConfiguredTarget();
  outcome.node = self();
  // A command reports only the target's name. One that has failed may not have got as far as the key.
  const bool has_name = outcome.target == HashOfTarget(world_.config->backup_target);
  const bool lacks_key = !key_id_.empty() && !outcome.is_encrypted && outcome.result != WorkResult::kFailed;
  if (outcome.target == kAnyTarget || (has_name && !lacks_key)) outcome.target = target;
  if (const BackupJobs::Job job = jobs_.FindByProcess(process)) {
    job->reported = std::move(outcome);
    co_return Result<>();
  }
  LogOutcome(outcome);
  // An empty node can join a cluster only while its log is empty too.
  const bool is_empty = !world_.has_used_log() && !(co_await world_.has_any_account()).value_or(true);
  if (is_empty) {
    const bool is_good_run = outcome.kind == WorkKind::kRun && outcome.result == WorkResult::kOk;
    if (is_good_run) CO_RETURN_IF_ERROR(co_await ReportUnrecordedRun());
    co_return Result<>();
  }
  // Or the restore would afterwards be taken for the newer event.
  if (restored_) CO_RETURN_IF_ERROR(co_await TakeOverRestore());
  co_return co_await Change([&outcome, target](BackupRecord* record) {
    record->Add(outcome, target);
    return Result<>();
  });
}

Task<Result<>> BackupService::ReportDamage(BackupDamage damage, bool is_encrypted) {
  CO_RETURN_IF_ERROR(co_await RefreshKeyId());
  if (!world_.config->backup_target.empty()) {
    const bool is_configured = damage.target == HashOfTarget(world_.config->backup_target);
    if (!is_configured || is_encrypted == key_id_.empty()) co_return Result<>();
    damage.target = ConfiguredTarget();
  }
  const BackupRules rules = co_await CurrentRules();
  BackupRecord changed = rules.record;
  changed.NoteDamage(damage);
  // An empty node must write nothing, or it could not join a cluster.
  if (changed == rules.record || !world_.has_used_log()) co_return Result<>();
  co_return co_await Change([&damage](BackupRecord* record) {
    record->NoteDamage(damage);
    return Result<>();
  });
}

Task<Result<>> BackupService::ReportUnrecordedRun() {
  unrecorded_run_ = std::chrono::floor<std::chrono::seconds>(world_.clock->WallNow());
  ASSIGN_OR_CO_RETURN(const Result<> written, co_await world_.worker->Run([path = LastBackupPath(*world_.config)] {
    return base::ReplaceFile(path, "");
  }));
  co_return written;
}

// --- Jobs ---

Task<Result<BackupJobs::Job>> BackupService::StartWork(Order order) {
  CO_RETURN_IF_ERROR(co_await RefreshKeyId());
  if (restored_) CO_RETURN_IF_ERROR(co_await TakeOverRestore());
  const auto kind = order.kind == WorkKind::kRun ? BackupJob::Kind::kRun : BackupJob::Kind::kDrill;
  ASSIGN_OR_CO_RETURN(BackupJobs::Job job, jobs_.Make(kind, self(), order.by.empty() ? "schedule" : order.by));
  // A request may be cancelled at the await. If its claim was written all the same, that is then found abandoned.
  const BackupJobs::DropUnlessLaunched guard(&jobs_, job);
  const WorkClaim claim{
      .kind = order.kind, .node = self(), .job = job->id, .began = job->started, .target = ConfiguredTarget()};
  CO_RETURN_IF_ERROR(co_await Change(std::bind_front(&BackupService::Claim, this, order, claim)));
  base::LogInfo("backup_job_started", {{"kind", NameOf(order.kind)}, {"job", job->id}, {"by", job->started_by}});
  jobs_.Launch(job, {}, std::bind_front(&BackupService::FinishWork, this, claim));
  co_return job;
}

Result<> BackupService::Claim(const Order& order, const WorkClaim& claim, BackupRecord* record) const {
  if (order.resumes) record->is_paused = false;
  if (record->claim) {
    return Error(Errc::kBusy, fmt::format("a {} is running; `posthorn backup status` shows its progress",
                                          record->claim->kind == WorkKind::kRun ? "backup" : "drill"));
  }
  if (record->is_paused && order.kind == WorkKind::kRun) {
    return Error(Errc::kDenied,
                 "this site was restored from a backup; unless this is a rehearsal, give --resume, which also resumes "
                 "the schedule");
  }
  if (order.by.empty() && RulesFor(*record).Due() != order.kind) return Error(Errc::kExists, "it is no longer due");
  record->claim = claim;
  return {};
}

Task<void> BackupService::FinishWork(WorkClaim claim, BackupJobs::Job job, WorkResult result) {
  WorkOutcome outcome = job->reported.value_or(claim.OutcomeWith(result, ""));
  outcome.result = result;
  outcome.began = claim.began;
  outcome.target = claim.target;
  outcome.seconds = static_cast<std::uint32_t>(
      std::chrono::floor<std::chrono::seconds>(world_.clock->SteadyNow() - job->steady_start).count());
  if (result != WorkResult::kOk) outcome.problem = job->Problem();
  LogOutcome(outcome);
  while (!co_await Release(claim, outcome) && !jobs_.is_stopping()) co_await async::Sleep(kAfterScheduleFailure);
}

// It may be repeated.
Task<Result<>> BackupService::Release(WorkClaim claim, WorkOutcome outcome) {
  co_return co_await Change([&, target = ConfiguredTarget()](BackupRecord* record) {
    const bool has_claim = record->claim == claim;
    const bool is_late_run = outcome.kind == WorkKind::kRun && !outcome.run.empty() && !HasRun(*record, outcome.run);
    if (has_claim) record->claim.reset();
    if (has_claim || is_late_run) record->Add(outcome, target);
    return Result<>();
  });
}

// --- The schedule ---

Task<Result<service::NextRun>> BackupService::KeepSchedule() {
  const Result<> done = co_await DoWhatIsDue();
  if (done) co_return service::NextRun::After(kBetweenScheduleChecks);
  // The job has not failed if another node or a command was faster, or if the record has no leader.
  if (done.error().code() == Errc::kExists || cluster::member::MayPass(done.error()))
    co_return service::NextRun::After(kAfterScheduleFailure);
  co_return Error(done.error());
}

Task<Result<>> BackupService::DoWhatIsDue() {
  if (restored_) CO_RETURN_IF_ERROR(co_await TakeOverRestore());
  if (world_.config->backup_schedule.empty()) unscheduled_at_ = world_.clock->SteadyNow();
  // An empty node must write nothing, or it could not join a cluster.
  const bool may_be_empty = !world_.has_replicas() && world_.join_gate->WasClosed();
  if (world_.config->backup_target.empty() || may_be_empty) co_return Result<>();
  if (world_.shared_config != nullptr) co_await world_.shared_config->AwaitInForce();
  CO_RETURN_IF_ERROR(co_await RefreshKeyId());
  if (world_.is_coordinator()) CO_RETURN_IF_ERROR(co_await ReportNewProblems(Rules()));
  const BackupRules rules = Rules();
  if (!rules.record.claim) silent_since_.reset();
  if (!IsRunner()) co_return Result<>();
  if (rules.record.claim) co_return co_await ReleaseIfAbandoned(*rules.record.claim);
  if (const std::optional<WorkKind> due = rules.Due()) CO_RETURN_IF_ERROR(co_await StartWork({.kind = *due, .by = {}}));
  co_return Result<>();
}

Task<Result<>> BackupService::TakeOverRestore() {
  CO_RETURN_IF_ERROR(co_await RefreshKeyId());
  CO_RETURN_IF_ERROR(co_await Change([restored = *restored_, target = ConfiguredTarget()](BackupRecord* record) {
    NoteRestore(restored, target, record);
    return Result<>();
  }));
  restored_.reset();
  co_return co_await world_.worker->Run([config = *world_.config] { RemoveRestoredSite(config); });
}

Task<Result<>> BackupService::ReleaseIfAbandoned(WorkClaim claim) {
  const Result<boost::json::object> job = co_await AskForJob(claim.job);
  const base::SteadyTime now = world_.clock->SteadyNow();
  if (job || accounts::IsNotFound(job)) {
    silent_since_.reset();
    // One that has ended has released its claim, and this node's replica is behind.
    if (job) co_return Result<>();
  } else {
    if (!silent_since_) silent_since_ = now;
    if (now - *silent_since_ < kClaimOutlivesNodeBy) co_return Result<>();
  }
  const WorkOutcome outcome = claim.OutcomeWith(WorkResult::kInterrupted, "its node failed or was restarted");
  CO_RETURN_IF_ERROR(co_await Release(std::move(claim), outcome));
  LogOutcome(outcome);
  co_return Result<>();
}

// The record changes first, so that a failover or an error loses a log line rather than repeats it without end.
Task<Result<>> BackupService::ReportNewProblems(BackupRules rules) {
  std::vector<BackupFinding> findings = rules.Findings();
  std::erase_if(findings, [](const BackupFinding& one) { return !one.is_warning; });
  const auto bit_of = [](const BackupFinding& one) { return 1u << static_cast<unsigned>(one.problem); };
  std::uint32_t problems = 0;
  for (const BackupFinding& one : findings) problems |= bit_of(one);
  if (problems == rules.record.reported_problems) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await Change([&](BackupRecord* record) -> Result<> {
    if (*record != rules.record) return Error(Errc::kBusy, "this node's replica is behind");
    record->reported_problems = problems;
    return {};
  }));
  for (const BackupFinding& one : findings) {
    if ((rules.record.reported_problems & bit_of(one)) == 0) LogProblem(one);
  }
  co_return Result<>();
}

}  // namespace node
