#include "app/backup/maintenance/prune_command.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/backup/maintenance/pruning.h"
#include "app/backup/site/run_owner.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"

namespace app {

using backup::PruneReport;
using base::Result;

PruneCommand::PruneCommand(CLI::App* group, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const command = group->add_subcommand("prune", "Remove expired backups, and free the space that they took");
  target_.AddTo(command);
  CLI::Option* const remove =
      command->add_option("--remove", runs_to_remove_, "Remove this backup, and let no other expire (may be repeated)")
          ->allow_extra_args(false)
          ->type_name("NAME");
  const auto add_count = [&](const char* name, std::size_t& count, const char* help) {
    command->add_option(name, count, help)
        ->check(CLI::Range(std::size_t{1}, std::size_t{10'000}))
        ->type_name("COUNT")
        ->excludes(remove);
  };
  add_count("--keep", given_.last, "Keep this many of the newest backups");
  add_count("--keep-daily", given_.daily, "Keep the last backup of this many days");
  add_count("--keep-weekly", given_.weekly, "The same for weeks");
  add_count("--keep-monthly", given_.monthly, "The same for months");
  command->add_option("--site", site_, "Let the backups of this site expire; `posthorn restore --list` shows the ids")
      ->type_name("ID")
      ->excludes(remove);
  command->add_flag("--compact", compacts_, "Leave nothing that no backup needs, such as erased mail");
  command->add_flag("--ignore-restores", ignores_restores_,
                    "Also remove a backup that an interrupted restore holds; no restore may be running");
  command->add_flag("--dry-run", is_dry_run_, "Show what would be removed, and change nothing");
  command->add_flag("--quiet", is_quiet_, "Print errors and notes only (for cron)");
  command->footer(
      "It needs no running node, and may run on another machine with credentials that can delete. The --keep options "
      "replace the configured retention. If there is neither and TARGET is given, no backup expires.\n"
      "Exit codes: 0 done or postponed; 1 failed, or --remove or --compact could not finish.\n"
      "Examples:\n"
      "  posthorn backup prune --dry-run\n"
      "  posthorn backup prune --keep 1 --compact\n"
      "  posthorn backup prune /mnt/backup/posthorn --keep-daily 7 --keep-monthly 12");
  invocation_->SetAction(command, [this] { return Run(); });
}

Result<int> PruneCommand::Run() const {
  ASSIGN_OR_RETURN(const TargetChoice choice, target_.Choose(*invocation_));
  // Opening a folder to write would create it.
  std::error_code failed;
  const bool locks = !is_dry_run_ && std::filesystem::exists(choice.folder, failed);
  ASSIGN_OR_RETURN(const auto target, choice.Open(locks ? backup::TargetUse::kWrite : backup::TargetUse::kRead));

  ProgressBar bar(*invocation_, is_quiet_);
  PruneRequest request{.policy = ChoosePolicy(choice),
                       .runs_to_remove = runs_to_remove_,
                       .owner = FindRunOwner(*invocation_, choice.config, site_)};
  using Removal = backup::PruneOptions::Removal;
  request.options = {.removal = runs_to_remove_.empty() ? Removal::kIfSpaceIsFreed : Removal::kAlways,
                     .always_sweeps = true,
                     .compacts_all = compacts_,
                     .is_dry_run = is_dry_run_,
                     .ignores_restores = ignores_restores_};
  request.options.progress = [&bar](std::uint64_t done, std::uint64_t total) {
    bar.Update("pruning", ProgressUnit::kBytes, done, total);
  };
  ASSIGN_OR_RETURN(PruneReport report, PruneTarget(target.get(), choice, request));
  bar.Finish();
  if (!request.policy && runs_to_remove_.empty()) {
    report.notes.emplace_back("no backup has expired, because no retention is configured or given with --keep");
  }
  Print(report);
  // Whoever asks for these relies on the data being gone.
  const bool must_finish = compacts_ || !runs_to_remove_.empty();
  return must_finish && report.outcome != PruneReport::Outcome::kDone ? kExitFailed : kExitOk;
}

std::optional<backup::RetentionPolicy> PruneCommand::ChoosePolicy(const TargetChoice& choice) const {
  if (!runs_to_remove_.empty()) return std::nullopt;
  if (given_.last + given_.daily + given_.weekly + given_.monthly > 0) return given_;
  const std::optional<backup::RetentionPolicy> configured = ConfiguredRetention(choice.config);
  // On another machine the default would remove the older backups that the site's own retention keeps.
  if (configured || !target_.target().empty()) return configured;
  return backup::RetentionPolicy{.last = kRunsKeptByDefault};
}

void PruneCommand::Print(const PruneReport& report) const {
  for (const std::string& note : report.notes) invocation_->Warn("posthorn: " + Printable(note) + "\n");
  const std::uint64_t freed = report.bytes_removed - std::min(report.bytes_removed, report.bytes_written);
  if (invocation_->is_json()) {
    invocation_->PrintJson({{"removed", admin::JsonTexts(report.runs_removed)},
                            {"bytes_freed", freed},
                            {"bytes_rewritten", report.bytes_written},
                            {"finished", report.outcome == PruneReport::Outcome::kDone},
                            {"dry_run", is_dry_run_},
                            {"notes", admin::JsonTexts(report.notes)}});
    return;
  }
  if (is_quiet_) return;
  for (const std::string& name : report.runs_removed) {
    invocation_->Print(fmt::format("{} backup {}\n", is_dry_run_ ? "would remove" : "removed", Printable(name)));
  }
  invocation_->Print(fmt::format("{} {}, and {} {}\n", is_dry_run_ ? "would free" : "freed", ReadableBytes(freed),
                                 is_dry_run_ ? "rewrite" : "rewrote", ReadableBytes(report.bytes_written)));
}

}  // namespace app
