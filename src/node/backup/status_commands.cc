#include "node/backup/status_commands.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "admin/operations/backups.h"
#include "admin/operations/node.h"
#include "node/backup/backup_service.h"
#include "node/node_parts.h"

namespace node {
namespace {

namespace json = boost::json;
namespace op = admin::op;
using admin::Answer;
using admin::JsonText;
using admin::JsonTime;

void PutBackupTime(std::string_view name, std::optional<base::WallTime> time, json::object* out) {
  if (time) (*out)[name] = JsonTime(*time);
}

json::object LastSuccessesOf(const BackupRules& rules) {
  json::object times;
  PutBackupTime("last_backup", rules.LastSuccess(WorkKind::kRun, rules.target), &times);
  PutBackupTime("last_drill", rules.LastSuccess(WorkKind::kDrill, rules.target), &times);
  return times;
}

json::object OutcomeJson(const WorkOutcome& outcome, std::uint32_t target) {
  json::object row{{"kind", NameOf(outcome.kind)},
                   {"result", NameOf(outcome.result)},
                   {"began", JsonTime(outcome.began)},
                   {"ended", JsonTime(outcome.ended())},
                   {"seconds", outcome.seconds},
                   {"bytes", outcome.bytes},
                   {"bytes_added", outcome.bytes_added},
                   {"accounts", outcome.accounts},
                   {"messages", outcome.messages},
                   {"is_encrypted", outcome.is_encrypted},
                   {"is_of_other_target", !outcome.Is(outcome.kind, target)}};
  if (!outcome.run.empty()) row["run"] = JsonText(outcome.run);
  if (!outcome.problem.empty()) row["problem"] = JsonText(outcome.problem);
  if (outcome.node != 0) row["node"] = outcome.node;
  return row;
}

Answer ShowBackupState(Node::Parts* parts) {
  const BackupRules rules = co_await parts->backups->CurrentRules();
  const NodeConfig& config = parts->config;
  json::object state = LastSuccessesOf(rules);
  state["target"] = JsonText(config.backup_target);
  state["schedule"] = JsonText(rules.runs.is_empty() ? "" : config.backup_schedule);
  state["drill_schedule"] = JsonText(rules.drills.is_empty() ? "" : config.backup_drill_schedule);
  if (!config.time_zone.empty()) state["time_zone"] = JsonText(config.time_zone);
  state["is_encrypted"] = !config.backup_key_file.empty();
  state["is_paused"] = rules.record.is_paused;
  if (rules.folder_node) state["node"] = *rules.folder_node;
  PutBackupTime("next_backup", rules.NextTime(WorkKind::kRun), &state);
  PutBackupTime("next_drill", rules.NextTime(WorkKind::kDrill), &state);
  json::array problems;
  for (const service::Finding& lost : co_await parts->backups->FindLostTarget())
    problems.push_back(json::object{{"problem", "target_lost"}, {"text", JsonText(lost.detail)}, {"is_warning", true}});
  for (const BackupFinding& one : rules.Findings()) {
    problems.push_back(json::object{{"problem", kBackupProblemNames.at(static_cast<std::size_t>(one.problem))},
                                    {"text", JsonText(one.text)},
                                    {"is_warning", one.is_warning}});
  }
  state["problems"] = std::move(problems);
  json::array history;
  for (const WorkOutcome& one : rules.record.history | std::views::reverse)
    history.push_back(OutcomeJson(one, rules.target));
  state["history"] = std::move(history);
  if (rules.record.claim) {
    if (auto job = co_await parts->backups->AskForJob(rules.record.claim->job)) state["job"] = *std::move(job);
  }
  co_return state;
}

Answer StartBackupWork(Node::Parts* parts, op::BackupStart request) {
  co_return co_await AskNodeOfTarget(parts, "node.backup_start", request.given());
}

Answer StartBackupWorkHere(Node::Parts* parts, op::NodeBackupStart request) {
  ASSIGN_OR_CO_RETURN(const BackupJobs::Job job,
                      co_await parts->backups->StartWork({.kind = request.drill ? WorkKind::kDrill : WorkKind::kRun,
                                                          .by = admin::NameOf(request.caller()),
                                                          .resumes = request.resume}));
  co_return JobJson(*job);
}

Answer ShowBackupJob(Node::Parts* parts, op::BackupJob request) {
  co_return co_await parts->backups->AskForJob(std::move(request.job));
}

Answer ShowBackupJobHere(Node::Parts* parts, op::NodeBackupJob request) {
  const BackupJobs::Job job = parts->backups->jobs()->Find(request.job);
  if (job == nullptr || job->kind == BackupJob::Kind::kListing || job->kind == BackupJob::Kind::kRepair)
    co_return base::Error(base::Errc::kNotFound, "there is no such job; its node may have been restarted");
  co_return JobJson(*job);
}

Answer RecordBackupOutcome(Node::Parts* parts, op::VolumeBackupOutcome request) {
  const std::optional<WorkKind> kind = WorkKindNamed(request.kind);
  const std::optional<WorkResult> result = WorkResultNamed(request.result);
  if (!kind || !result) co_return base::Error(base::Errc::kInvalid, "there is no such kind or result");
  WorkOutcome outcome{.kind = *kind,
                      .result = *result,
                      .began = parts->world.clock->WallNow() - std::chrono::seconds(request.seconds),
                      .seconds = static_cast<std::uint32_t>(request.seconds),
                      .target = HashOfTarget(request.target),
                      .run = std::move(request.run),
                      .is_encrypted = request.encrypted,
                      .bytes = request.bytes,
                      .bytes_added = request.bytes_added,
                      .accounts = request.accounts,
                      .messages = request.messages,
                      .problem = fmt::format("{}", fmt::join(request.problems, "; "))};
  CO_RETURN_IF_ERROR(co_await parts->backups->Report(std::move(outcome), request.caller().process_id));
  co_return json::object();
}

}  // namespace

void AddBackupStatusCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  table->Add<op::BackupStatus>(ShowBackupState, parts);
  table->Add<op::BackupStart>(StartBackupWork, parts);
  table->Add<op::NodeBackupStart>(StartBackupWorkHere, parts);
  table->Add<op::BackupJob>(ShowBackupJob, parts);
  table->Add<op::NodeBackupJob>(ShowBackupJobHere, parts);
  table->Add<op::VolumeBackupOutcome>(RecordBackupOutcome, parts);
}

json::object BackupTimes(const Node::Parts& parts) {
  return LastSuccessesOf(parts.backups->Rules());
}

json::object JobJson(const BackupJob& job) {
  constexpr std::array<std::string_view, 3> kKindNames{"run", "drill", "restore"};
  const JobOutput& output = job.process.output();
  std::vector<std::string> messages = output.messages;
  if (job.result && *job.result != WorkResult::kOk &&
      (messages.empty() || !job.failure.empty() || output.exit_code < 0))
    messages.push_back(job.Problem());
  json::object shown{{"id", job.id},
                     {"kind", kKindNames.at(static_cast<std::size_t>(job.kind))},
                     {"state", job.result ? NameOf(*job.result) : "running"},
                     {"started", JsonTime(job.started)},
                     {"started_by", JsonText(job.started_by)},
                     {"messages", admin::JsonTexts(messages)}};
  if (output.progress && !job.result) shown["progress"] = *output.progress;
  if (output.result && job.kind == BackupJob::Kind::kRestore)
    shown["restored"] = op::KeepDeclared(op::kBackupRestored, *output.result);
  return shown;
}

Answer AskNodeOfTarget(Node::Parts* parts, std::string call, admin::Arguments arguments) {
  if (parts->config.backup_target.empty())
    co_return base::Error(base::Errc::kNotFound, "no target is configured: set backup.target, and reload");
  const std::uint32_t node = parts->backups->NodeOfTarget();
  co_return co_await parts->backups->AskNode(node, std::move(call), std::move(arguments));
}

}  // namespace node
