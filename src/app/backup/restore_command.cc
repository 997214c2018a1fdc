#include "app/backup/restore_command.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "app/backup/account/account_command.h"
#include "app/backup/account/run_listing.h"
#include "app/backup/segments/segment_restore.h"
#include "app/backup/segments/segment_runs.h"
#include "app/backup/site/cluster_restore.h"
#include "app/backup/site/node_restore.h"
#include "app/backup/site/run_owner.h"
#include "app/backup/site/volume_replacement.h"
#include "app/cli/subcommand.h"
#include "app/cli/text.h"
#include "salvage/segments/cluster_backup.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

// The help shows the headings, and the options under each, in the order in which the options were added.
void SetHeadingsOfRestore(CLI::App* restore) {
  const std::vector<HelpTopic> topics{
      {"Choosing and browsing a backup",
       {"--run", "--site", "--list", "--accounts", "--messages", "--search", "--after", "--limit"}},
      {"Restoring one account", {"--account", "--mailbox", "--mail", "--uid", "--deleted", "--replace"}},
      {"Restoring a node or a cluster",
       {"--cluster", "--nodes", "--node", "--standalone", "--volume-size", "--allow-damage", "--allow-newer-mail"}},
      {"Any restore", {"--force", "--confirm-erased", "--quiet"}},
      {"Access to the target",
       {"--key-file", "--s3-endpoint", "--s3-region", "--s3-credentials-file", "--s3-ca-file", "--sftp-key-file",
        "--sftp-known-hosts-file", "--retry-for"}},
  };
  for (const HelpTopic& topic : topics) {
    for (const char* const name : topic.names) restore->get_option(name)->group(topic.heading);
  }
}

}  // namespace

RestoreCommand::RestoreCommand(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const restore = root->add_subcommand("restore", "Restore from a backup made by `posthorn backup`");
  restore->add_option("--run", options_.run, "Use an older backup instead of the newest; --list shows the names")
      ->type_name("NAME");
  restore->add_option("--site", options_.site, "Use the newest backup of this site; --list shows the ids")
      ->type_name("ID")
      ->excludes("--run");
  restore->add_flag("--list", options_.lists,
                    "List the backups, or with --account what each one contains; change nothing");
  AddAccountOptions(restore, &options_);
  restore
      ->add_flag("--cluster", options_.restores_cluster,
                 "Restore the whole cluster: stop all its nodes, then give this command on each machine")
      ->excludes("--account");
  restore
      ->add_option("--nodes", options_.nodes,
                   "With --cluster: the addresses of the new nodes, in the same order on each machine")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs("--cluster")
      ->type_name("HOST[:PORT],...");
  restore
      ->add_option("--node", options_.node,
                   "This machine's number in the backup's cluster or in --nodes, if its address does not tell")
      ->check(CLI::PositiveNumber)
      ->type_name("NUMBER");
  restore
      ->add_flag("--standalone", options_.is_standalone,
                 "Restore all of a cluster's backup onto this one node, which then is in no cluster")
      ->excludes("--account", "--cluster");
  restore->add_option("--volume-size", options_.volume_size, "Size of the new volume file, instead of volume.size")
      ->type_name("SIZE");
  restore->add_flag(
      "--force", options_.force,
      "Overwrite a block device that holds a volume; with --account, restore into a later account that has the same address");
  restore->add_flag("--confirm-erased", options_.confirms_erased, "Also restore what was erased after the backup");
  restore->add_flag("--allow-damage", options_.allows_damage,
                    "Replace an existing volume even from a damaged backup; the exit code is 1");
  restore->add_flag("--allow-newer-mail", options_.allows_newer_mail,
                    "Replace an existing volume although it has mail that the backup lacks");
  restore->add_flag("--quiet", options_.is_quiet, "Show no progress");
  target_.AddTo(restore);
  SetHeadingsOfRestore(restore);
  restore->footer(
      "Without --account everything is restored, and the node must be stopped. An existing volume is kept beside the "
      "new one. With --account the node must be running: deleted or lost mail is restored, without duplicates.\n"
      "Exit codes: 0 complete, 1 failed or not found in the backup, 3 restored but for the damage that it names.\n"
      "Examples:\n"
      "  posthorn restore /mnt/backup/posthorn\n"
      "  posthorn restore /mnt/backup/cluster --cluster\n"
      "  posthorn restore /mnt/backup/cluster --cluster --nodes 192.0.2.11,192.0.2.12,192.0.2.13\n"
      "  posthorn restore /mnt/backup/posthorn --list\n"
      "  posthorn restore /mnt/backup/posthorn --list --account alice@example.test\n"
      "  posthorn restore /mnt/backup/posthorn --account alice@example.test --mailbox Archive");
  invocation_->SetAction(restore, [this] { return Restore(); });
}

Result<int> RestoreCommand::Restore() {
  if (!options_.is_of_accounts() && (!options_.mail.empty() || !options_.mailboxes.empty())) {
    invocation_->Fail(Error(Errc::kInvalid, "--mail and --mailbox require --account"));
    return kExitUsage;
  }
  ASSIGN_OR_RETURN(const TargetChoice choice, target_.Choose(*invocation_));
  options_.folder = choice.folder;
  ASSIGN_OR_RETURN(const auto target, choice.Open(backup::TargetUse::kRead));
  ASSIGN_OR_RETURN(auto list, backup::RunList::Open(target.get(), choice.key, options_.folder));
  if (options_.node != 0 && list.repositories().empty() && (options_.lists || options_.is_of_accounts())) {
    RETURN_IF_ERROR(ChooseSegmentNode(invocation_->ConfigPath(), &options_));
    ASSIGN_OR_RETURN(list, backup::RunList::Open(target.get(), choice.key, options_.folder));
  }
  list.SetOwner(FindRunOwner(*invocation_, choice.config, options_.site));
  if (options_.is_of_accounts()) return AccountCommand(invocation_, options_, &list).Run();
  if (options_.lists) return PrintRuns(*invocation_, list);
  ASSIGN_OR_RETURN(const backup::ListedRun* const run, list.Choose(options_.run));
  for (const std::string& warning : list.WarningsFor(*run)) invocation_->Warn("posthorn: " + Printable(warning) + "\n");
  if (run->is_segments()) return RestoreSegments();
  // The choice of the run has not seen the segment format, whose runs do not tell their site.
  const auto older =
      std::find_if(list.runs().rbegin(), list.runs().rend(), std::mem_fn(&backup::ListedRun::is_segments));
  if (options_.run.empty() && run->stored.header.may_lack_data && older != list.runs().rend())
    WarnOfNewVolume(*invocation_, run->name, older->name);
  return RestoreRun(*run);
}

Result<int> RestoreCommand::RestoreRun(const backup::ListedRun& run) const {
  ASSIGN_OR_RETURN(const backup::Manifest manifest, backup::ReadManifest(run.repository, run.stored));
  const NodeRestore::World world{.invocation = invocation_, .options = &options_, .run = &run, .manifest = &manifest};
  const bool is_into_cluster = options_.restores_cluster || (manifest.is_of_cluster() && !options_.is_standalone);
  if (!is_into_cluster && !manifest.is_of_cluster() && options_.node != 0)
    return Error(Errc::kInvalid, "--node is for the backup of a cluster, and " + run.name + " is none");
  ASSIGN_OR_RETURN(NodeRestorePlan plan,
                   is_into_cluster ? PlanClusterNode(world) : PlanStandaloneNode(manifest, options_.node));
  return NodeRestore(world, std::move(plan)).Run();
}

Result<int> RestoreCommand::RestoreSegments() {
  if (options_.is_standalone || !options_.nodes.empty() || !options_.volume_size.empty()) {
    return Error(
        Errc::kInvalid,
        "a backup in the segment format of older releases is restored as it was taken; leave out --standalone, "
        "--nodes and --volume-size");
  }
  std::string memory_of_run;
  if (options_.node != 0 || options_.restores_cluster || salvage::ClusterBackup::IsAt(options_.folder)) {
    ASSIGN_OR_RETURN(memory_of_run, ChooseSegmentNode(invocation_->ConfigPath(), &options_));
  }
  return SegmentRestore(invocation_, options_, memory_of_run).RestoreVolume();
}

}  // namespace app
