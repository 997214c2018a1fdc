#include "app/backup/status_commands.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/backups.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;

constexpr std::size_t kOutcomesShownMax = 10;
constexpr std::chrono::milliseconds kBetweenJobQuestions{200};

std::string BackupTimeOr(const json::object& object, std::string_view name, std::string_view none) {
  return object.contains(name) ? LocalTimeOf(object, name, "%Y-%m-%d %H:%M") : std::string(none);
}

std::string_view NounOfWork(const json::object& work) {
  const std::string kind = TextOf(work, "kind");
  if (kind == "verify") return "verify";
  return kind == "drill" ? "drill" : "backup";
}

ProgressUnit UnitOfJob(const json::object& progress) {
  return TextOf(progress, "unit") == "bytes" ? ProgressUnit::kBytes : ProgressUnit::kThings;
}

std::string BackupTargetLine(const json::object& state) {
  if (TextOf(state, "target").empty()) return "none is configured";
  const std::string node = state.contains("node") ? fmt::format(" on node {}", NumberOf(state, "node")) : "";
  return fmt::format("{}{}, {}", TextOf(state, "target"), node,
                     FlagOf(state, "is_encrypted") ? "encrypted" : "not encrypted");
}

std::string BackupScheduleLine(const json::object& state, std::string_view schedule, std::string_view next) {
  if (TextOf(state, schedule).empty()) return "not scheduled";
  return fmt::format("{} (schedule: {} {})",
                     BackupTimeOr(state, next, FlagOf(state, "is_paused") ? "paused" : "not yet"),
                     TextOf(state, schedule), state.contains("time_zone") ? TextOf(state, "time_zone") : "UTC");
}

std::string RunningJobLine(const json::object& job) {
  if (job.empty()) return {};
  const std::string line = fmt::format("a {}, started {} by {}", NounOfWork(job), BackupTimeOr(job, "started", ""),
                                       TextOf(job, "started_by"));
  const json::object progress = ObjectOf(job, "progress");
  if (progress.empty()) return line;
  const std::uint64_t total = NumberOf(progress, "total");
  const std::string share =
      total == 0 ? "" : fmt::format(", {} %", std::min(NumberOf(progress, "done"), total) * 100 / total);
  return fmt::format("{}; {}{}", line, TextOf(progress, "step"), share);
}

std::string OutcomeTable(std::vector<json::object> history) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table(
      {{"ENDED"}, {"KIND"}, {"RESULT"}, {"RUN"}, {"SIZE", kRight}, {"ADDED", kRight}, {"TOOK", kRight}, {"NOTE"}});
  history.resize(std::min(history.size(), kOutcomesShownMax));
  for (const json::object& row : history) {
    table.AddRow({BackupTimeOr(row, "ended", ""), std::string(NounOfWork(row)), TextOf(row, "result"),
                  TextOf(row, "run"), SizeCell(row, "bytes"), SizeCell(row, "bytes_added"), DurationOf(row, "seconds"),
                  FlagOf(row, "is_of_other_target") ? "other target" : ""});
  }
  return history.empty() ? "" : "\n" + table.ToString();
}

void PrintBackupState(const Invocation& invocation, const json::object& state) {
  const std::pair<const char*, std::string> lines[] = {
      {"target", BackupTargetLine(state)},
      {"last backup", BackupTimeOr(state, "last_backup", "none has succeeded")},
      {"next backup", BackupScheduleLine(state, "schedule", "next_backup")},
      {"last drill", BackupTimeOr(state, "last_drill", "none has passed")},
      {"next drill", BackupScheduleLine(state, "drill_schedule", "next_drill")},
      {"running", RunningJobLine(ObjectOf(state, "job"))},
  };
  for (const auto& [name, value] : lines) {
    if (!value.empty()) invocation.Print(fmt::format("{:<13}{}\n", name, Printable(value)));
  }
  for (const json::object& one : RowsOf(state, "problems"))
    invocation.Print(
        fmt::format("{}: {}\n", FlagOf(one, "is_warning") ? "warning" : "note", Printable(TextOf(one, "text"))));
  invocation.out() << OutcomeTable(RowsOf(state, "history"));
}

base::Result<> ShowBackupStatus(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object state, call->Call());
  if (!call->PrintsJson(state)) PrintBackupState(call->invocation, state);
  const auto is_warning = [](const json::object& problem) { return FlagOf(problem, "is_warning"); };
  if (std::ranges::any_of(RowsOf(state, "problems"), is_warning)) call->exit_code = kExitFailed;
  return {};
}

base::Result<json::object> AwaitBackupJob(CommandCall* call, json::object job) {
  ProgressBar bar(call->invocation, call->invocation.is_json());
  while (TextOf(job, "state") == "running") {
    if (const json::object progress = ObjectOf(job, "progress"); !progress.empty()) {
      bar.Update(Printable(TextOf(progress, "step")), UnitOfJob(progress), NumberOf(progress, "done"),
                 NumberOf(progress, "total"));
    }
    std::this_thread::sleep_for(kBetweenJobQuestions);
    ASSIGN_OR_RETURN(job, call->Call("backup.job", {{"job", TextOf(job, "id")}}));
  }
  return job;
}

// A new schedule starts a backup and a drill at once. A job that began earlier cannot stand in for the one that was
// asked for, because it may lack the newest mail.
base::Result<json::object> StartAfterRunningJobs(CommandCall* call) {
  // The status does not show a job that is just starting or has just ended.
  constexpr int kUnexplainedRefusalsMax = 3;
  int unexplained = 0;
  for (;;) {
    base::Result<json::object> started = call->Call();
    if (started || started.error().code() != base::Errc::kBusy) return started;
    const base::Result<json::object> state = call->Call("backup.status", {});
    if (!state) return started;
    if (json::object job = ObjectOf(*state, "job"); TextOf(job, "state") == "running") {
      call->invocation.Warn(fmt::format("waiting for the {} that is running\n", NounOfWork(job)));
      RETURN_IF_ERROR(AwaitBackupJob(call, std::move(job)));
      unexplained = 0;
    } else if (++unexplained == kUnexplainedRefusalsMax) {
      return started;
    } else {
      std::this_thread::sleep_for(kBetweenJobQuestions);
    }
  }
}

base::Result<> StartBackupJob(CommandCall* call) {
  ASSIGN_OR_RETURN(json::object job, call->Flag("wait") ? StartAfterRunningJobs(call) : call->Call());
  if (!call->Flag("wait"))
    return call->Report(job, fmt::format("the {} has started; `posthorn backup status` shows it", NounOfWork(job)));
  ASSIGN_OR_RETURN(job, AwaitBackupJob(call, std::move(job)));
  for (const std::string& message : TextsOf(job, "messages"))
    call->invocation.Warn("posthorn: " + Printable(message) + "\n");
  if (TextOf(job, "state") != "ok") call->exit_code = kExitFailed;
  return call->Report(job, fmt::format("the {} has ended: {}", NounOfWork(job), TextOf(job, "state")));
}

}  // namespace

// clang-format off
Subcommand BackupStatusSubcommand() {
  return {"status", Of<op::BackupStatus>(), {"", "--json"}, ShowBackupStatus, {},
      "{}\nExit code 1: there is a warning."};
}

Subcommand BackupStartSubcommand() {
  return {"start", Of<op::BackupStart>(), {"", "--wait", "--drill --wait", "--resume"}, StartBackupJob,
      {{"--wait", "wait", CommandOption::Kind::kFlag, "Show its progress, and exit with 1 unless it succeeds"}}};
}
// clang-format on

std::string BackupTimesLine(const json::object& times) {
  if (!times.contains("last_backup")) return {};
  return fmt::format("last complete {}; {}", BackupTimeOr(times, "last_backup", ""),
                     times.contains("last_drill") ? "last drill passed " + BackupTimeOr(times, "last_drill", "")
                                                  : "no drill has passed");
}

}  // namespace app
