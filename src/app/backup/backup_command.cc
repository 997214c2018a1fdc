#include "app/backup/backup_command.h"

#include <cstddef>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/backup/cut_connection.h"
#include "app/backup/maintenance/pruning.h"
#include "app/backup/maintenance/verify_command.h"
#include "app/backup/site/run_owner.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/mffs/image.h"
#include "backup/repository/inventory.h"
#include "node/backup/backup_record.h"
#include "node/config/config_warnings.h"
#include "node/storage/new_volume.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

boost::json::object JsonOfRun(const SiteBackupReport& report, bool is_encrypted) {
  const backup::PartitionSizes sizes = report.manifest.TotalSizes();
  return {{"name", report.run.header.name},
          {"encrypted", is_encrypted},
          {"accounts", sizes.accounts},
          {"messages", sizes.messages},
          {"bytes", report.bytes()},
          {"bytes_read", report.bytes_read},
          {"bytes_copied", report.written.bytes_added},
          {"bytes_verified", report.written.bytes_verified},
          {"nodes", boost::json::array(report.nodes.begin(), report.nodes.end())},
          {"faults", admin::JsonTexts(report.faults)},
          {"files_missing", admin::JsonTexts(report.files_missing)},
          {"damage", admin::JsonTexts(report.written.damage)},
          {"messages_damaged", sizes.bodies_incomplete}};
}

// `posthorn backup list` must not copy all mail into the working directory. Without a configured target the
// word can only be the folder.
bool IsMistypedSubcommand(const Invocation& invocation, const std::string& word) {
  std::error_code unknown;
  if (word.empty() || word.contains('/') || std::filesystem::exists(word, unknown)) return false;
  const Result<node::NodeConfig> config = LoadBackupConfig(invocation, /*may_be_missing=*/true);
  return config && !config->backup_target.empty() && config->backup_target != word;
}

bool HasConfiguredTarget(const Invocation& invocation) {
  const Result<node::NodeConfig> config = LoadBackupConfig(invocation, /*may_be_missing=*/true);
  return config && !config->backup_target.empty();
}

// A target that was emptied has lost its inventory too, so only the node knows what it had. A target that is not the
// configured one may be a scratch folder, which a script empties each time.
Result<> NoteRunOfEmptiedTarget(admin::ControlClient* node, const TargetChoice& choice,
                                backup::Repository* repository) {
  const Result<boost::json::object> state = node->Call("backup.status", {});
  if (!state || node::HashOfTarget(TextOf(*state, "target")) != node::HashOfTarget(choice.NameForStatus())) return {};
  for (const boost::json::object& row : RowsOf(*state, "history")) {
    if (TextOf(row, "kind") != "run" || TextOf(row, "run").empty() || FlagOf(row, "is_of_other_target")) continue;
    ASSIGN_OR_RETURN(const auto identity, node->Call("backup.site", {}));
    // A restore notes its run under the configured target, wherever it came from.
    if (TextOf(row, "run") == TextOf(identity, "restored_run")) return {};
    return backup::AddVanishedRun(repository->files(), TextOf(row, "run"), TextOf(identity, "site"));
  }
  return {};
}

}  // namespace

BackupCommand::BackupCommand(CLI::App* root, Invocation* invocation)
    : invocation_(invocation),
      group_(root->add_subcommand("backup", "Back up mail, accounts, queue and configuration while the site runs")) {
  target_.AddTo(group_);
  group_
      ->add_option("--keep", keep_,
                   "Number of backups to keep (default: as `backup.keep_daily` and the like say, or 7)")
      ->check(CLI::Range(std::size_t{1}, std::size_t{10'000}))
      ->type_name("COUNT");
  group_->add_flag("--quiet", is_quiet_, "Print errors only (for cron)");
  group_->footer(
      "Run it as root or as the node's user. Each backup adds only what is new, and continues an interrupted one.\n"
      "Exit codes: 0 complete, 1 failed or incomplete (details on standard error).\n"
      "Examples:\n"
      "  posthorn backup\n"
      "  posthorn backup /mnt/backup/posthorn --keep 14");
  invocation_->SetAction(group_, [this]() -> Result<int> {
    if (IsMistypedSubcommand(*invocation_, target_.target())) {
      Warn(fmt::format(
          "\"{0}\" is not a subcommand (see --help); to back up into a new folder of that name, write ./{0}",
          target_.target()));
      return kExitUsage;
    }
    return RunAndRecord(*invocation_, BackupWork::kRun, [this](BackupOutcome* outcome) { return Run(outcome); });
  });
}

Result<int> BackupCommand::Run(BackupOutcome* outcome) {
  outcome->target = target_.target();  // Or a mistake in the options would count against the configured target.
  ASSIGN_OR_RETURN(const TargetChoice choice, target_.Choose(*invocation_));
  outcome->target = choice.NameForStatus();
  outcome->is_encrypted = choice.key.has_value();
  const QuietLog quiet;
  Result<int> backed_up = BackUpSite(choice, outcome);
  // After pruning, which may have removed the damaged backups.
  if (!outcome->run.empty()) CheckKeptBackups(*invocation_, choice, outcome->written);
  return backed_up;
}

Result<int> BackupCommand::BackUpSite(const TargetChoice& choice, BackupOutcome* outcome) {
  ASSIGN_OR_RETURN(const std::string socket, invocation_->SocketPath());
  ASSIGN_OR_RETURN(const auto target, choice.Open(backup::TargetUse::kWrite));
  ASSIGN_OR_RETURN(const SiteBackupReport report, TakeRunOrMakeRoom(choice, target.get(), socket));

  const backup::PartitionSizes sizes = report.manifest.TotalSizes();
  outcome->run = report.run.header.name;
  outcome->bytes = report.bytes();
  outcome->bytes_added = report.written.bytes_added;
  outcome->written = report.written;
  outcome->accounts = sizes.accounts;
  outcome->messages = sizes.messages;
  outcome->problems = report.faults;
  PrintReport(choice, report);
  // `choice.config` names the target that was used. `status` checks a configured one by itself.
  for (const routing::Problem& warning : node::ReachWarnings(choice.config)) {
    if (warning.where != "backup.target") continue;
    Warn(choice.name + ": " + warning.text);
    if (!HasConfiguredTarget(*invocation_)) outcome->target = node::kTargetBesideVolume;
  }
  if (!report.rivals.empty()) {
    // The node warns of the problem of a good run, although that run has not failed.
    outcome->problems.insert(outcome->problems.begin(), "two servers back up this site: " + report.rivals);
    Warn(outcome->problems.front());
  }
  if (!report.faults.empty()) {
    Warn("the backup is incomplete, so no older one was removed");
    return kExitFailed;
  }
  if (report.run.header.may_lack_data) {
    Warn("this node may have started without its data, so no older backup was removed; see `posthorn status`");
    return kExitOk;
  }
  RETURN_IF_ERROR(
      PruneAfterRun(*invocation_, {.target = target.get(),
                                   .choice = &choice,
                                   .server = {.site = report.run.header.site, .volumes = report.run.header.volumes},
                                   .keep = keep_,
                                   .is_quiet = is_quiet_}));
  return kExitOk;
}

Result<SiteBackupReport> BackupCommand::TakeRunOrMakeRoom(const TargetChoice& choice, backup::Target* target,
                                                          const std::string& socket) {
  const auto is_full = [](const auto& taken) { return !taken && taken.error().code() == Errc::kNoSpace; };
  Result<SiteBackupReport> taken = TakeRun(choice, target, socket);
  if (!is_full(taken)) return taken;
  const std::optional<backup::ServerIdentity> server = FindRunOwner(*invocation_, choice.config).server;
  if (server && PruneAfterFailedRun(
                    *invocation_,
                    {.target = target, .choice = &choice, .server = *server, .keep = keep_, .is_quiet = is_quiet_})) {
    taken = TakeRun(choice, target, socket);
  }
  if (!is_full(taken)) return taken;
  return Error(Errc::kNoSpace, taken.error().message() +
                                   "; `posthorn backup prune --keep COUNT --compact` frees the space of older backups");
}

Result<SiteBackupReport> BackupCommand::TakeRun(const TargetChoice& choice, backup::Target* target,
                                                const std::string& socket) {
  // The site's cut is free for another backup as soon as this one has its run.
  ASSIGN_OR_RETURN(backup::CutClient cut, ConnectForCut(socket));
  ASSIGN_OR_RETURN(admin::ControlClient node, invocation_->ConnectToNode());
  // The node removes its mark up to a second after the first account was added, or at once when it reports its status.
  if (node::ReadNewVolumeMark(choice.config)) base::Ignore(node.Call("status", {}));
  ASSIGN_OR_RETURN(const std::vector<std::string> repositories, target->ListRepositories());
  ASSIGN_OR_RETURN(const auto repository, backup::Repository::OpenOrCreate(target, choice.key));
  if (repositories.empty()) RETURN_IF_ERROR(NoteRunOfEmptiedTarget(&node, choice, repository.get()));
  ASSIGN_OR_RETURN(backup::RunList runs, backup::RunList::Open(target, choice.key, choice.folder));
  runs.SetOwner(FindRunOwner(*invocation_, choice.config));
  for (const std::string& sentence : runs.warnings()) Warn(sentence);

  ProgressBar bar(*invocation_, is_quiet_);
  return SiteBackup({.node = &node,
                     .cut = &cut,
                     .repository = repository.get(),
                     .key = choice.key,
                     .clock = &clock_,
                     .bar = &bar})
      .Take(runs, static_cast<std::uint32_t>(choice.config.backup_verify_percent));
}

void BackupCommand::PrintReport(const TargetChoice& choice, const SiteBackupReport& report) const {
  for (const std::string& sentence : report.written.damage) Warn(sentence);
  for (const std::string& sentence : report.faults) Warn(sentence);
  if (invocation_->is_json()) {
    invocation_->PrintJson(JsonOfRun(report, choice.key.has_value()));
  } else if (!is_quiet_) {
    const backup::PartitionSizes sizes = report.manifest.TotalSizes();
    invocation_->Print(fmt::format("backup {} in {}{}: {} accounts with {} messages, {}; the backup has grown by {}\n",
                                   report.run.header.name, choice.name, choice.key ? ", encrypted" : "", sizes.accounts,
                                   sizes.messages, ReadableBytes(report.bytes()),
                                   ReadableBytes(report.written.bytes_added)));
  }
}

void BackupCommand::Warn(const std::string& sentence) const {
  invocation_->Warn("posthorn: " + Printable(sentence) + "\n");
}

}  // namespace app
