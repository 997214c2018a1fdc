// `posthorn backup --cluster`, and the choice of a node for `posthorn restore`.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "app/backup/cluster_backup_job.h"
#include "app/backup/commands.h"
#include "app/cli/text.h"
#include "app/mffs/image.h"
#include "salvage/cluster_backup.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

namespace {

std::string NameNodes(const salvage::ClusterRun& run) {
  std::vector<std::string> names;
  names.reserve(run.nodes.size());
  for (const salvage::ClusterRun::Node& node : run.nodes)
    names.push_back(fmt::format("{} ({})", node.number, node.address));
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

int BackupSubcommands::BackupCluster() {
  auto client = invocation_->ConnectToNode();
  if (!client) return invocation_->Fail(client.error());
  auto backup = salvage::ClusterBackup::OpenToWrite(folder_);
  if (!backup) return invocation_->Fail(backup.error());
  const QuietLog quiet;
  ProgressBar bar(invocation_->terminal().err, StyleFor(invocation_->terminal().err, is_quiet_), &clock_);
  const auto report = ClusterBackupJob(&*client, &*backup, &bar).Run(clock_.WallNow(), keep_);
  bar.Finish();
  if (!report) return invocation_->Fail(report.error());

  for (const std::string& sentence : report->faults) invocation_->Warn("posthorn: " + Printable(sentence) + "\n");
  if (invocation_->is_json()) {
    boost::json::array nodes;
    for (const salvage::ClusterRun::Node& node : report->run.nodes) nodes.emplace_back(node.number);
    invocation_->PrintJson({{"name", report->run.name},
                            {"nodes", std::move(nodes)},
                            {"bytes", report->bytes},
                            {"bytes_copied", report->bytes_copied},
                            {"faults", admin::JsonTexts(report->faults)}});
  } else if (!is_quiet_) {
    invocation_->Print(fmt::format("backup {} in {}: {} nodes with {}; the backup has grown by {}\n", report->run.name,
                                   folder_, report->run.nodes.size(), ReadableBytes(report->bytes),
                                   ReadableBytes(report->bytes_copied)));
  }
  return report->faults.empty() ? kExitOk : kExitFailed;
}

Result<> BackupSubcommands::ChooseNode() {
  if (!is_of_cluster_)
    return Error(Errc::kInvalid, "--node is for a backup made with --cluster, and " + folder_ + " is none");
  ASSIGN_OR_RETURN(const salvage::ClusterBackup backup, salvage::ClusterBackup::OpenToRead(folder_));
  ASSIGN_OR_RETURN(const salvage::ClusterRun run, backup.FindRun(run_));
  if (std::ranges::count(run.nodes, node_, &salvage::ClusterRun::Node::number) == 0) {
    return Error(Errc::kNotFound, fmt::format("backup {} has no node {}; it has {}", run.name, node_, NameNodes(run)));
  }
  folder_ = backup.FolderOf(node_);
  if (!lists_) run_ = run.name;
  is_of_cluster_ = false;
  return {};
}

int BackupSubcommands::AskForNode() const {
  const auto backup = salvage::ClusterBackup::OpenToRead(folder_);
  if (!backup) return invocation_->Fail(backup.error());
  const auto run = backup->FindRun(run_);
  if (!run) return invocation_->Fail(run.error());
  invocation_->Fail(
      Error(Errc::kInvalid,
            "this is a backup of a cluster; say with --node which of these nodes this machine is: " + NameNodes(*run)));
  return kExitUsage;
}

}  // namespace app
