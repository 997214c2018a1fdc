// `posthorn backup --cluster`, and the choice of a node for `posthorn restore`.
#include <algorithm>
#include <cstdint>
#include <filesystem>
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
#include "cluster/member/peer_links.h"
#include "net/host_lookup.h"
#include "net/interface_addresses.h"
#include "salvage/backup_folder.h"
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

bool IsOfThisMachine(const std::string& address, const std::vector<std::string>& own) {
  const Result<net::HostAndPort> peer = cluster::member::ParsePeerAddress(address);
  const net::HostAddresses found = peer ? net::AskSystemResolver(peer->host) : Error(peer.error());
  // Linux answers to all of 127/8, though its interface lists one address.
  const auto is_own = [&own](const std::string& ip) {
    return ip.starts_with("127.") || std::ranges::count(own, ip) > 0;
  };
  return found && std::ranges::any_of(*found, is_own);
}

// Several nodes of one machine differ in their configuration files. 0: there is not exactly one.
std::uint32_t FindNodeOfThisMachine(const salvage::ClusterBackup& backup, const salvage::ClusterRun& run,
                                    const std::string& config_path) {
  const std::vector<std::string> own = net::InterfaceAddresses().value_or(std::vector<std::string>());
  std::vector<std::uint32_t> nodes;
  for (const salvage::ClusterRun::Node& node : run.nodes) {
    if (IsOfThisMachine(node.address, own)) nodes.push_back(node.number);
  }
  const std::string config = std::filesystem::absolute(config_path).lexically_normal().string();
  const auto has_other_config = [&](std::uint32_t node) {
    const auto folder = salvage::BackupFolder::OpenToRead(backup.FolderOf(node));
    const Result<salvage::BackupRun> saved = folder ? folder->FindRun(run.name) : Error(folder.error());
    return !saved || std::ranges::count(saved->files, config) == 0;
  };
  if (nodes.size() > 1) std::erase_if(nodes, has_other_config);
  return nodes.size() == 1 ? nodes.front() : 0;
}

}  // namespace

Result<int> BackupSubcommands::BackupCluster() {
  ASSIGN_OR_RETURN(auto client, invocation_->ConnectToNode());
  ASSIGN_OR_RETURN(auto backup, salvage::ClusterBackup::OpenToWrite(folder_));
  const QuietLog quiet;
  ProgressBar bar(*invocation_, is_quiet_);
  ASSIGN_OR_RETURN(const auto report, ClusterBackupJob(&client, &backup, &bar).Run(clock_.WallNow(), keep_));
  bar.Finish();

  WarnOfRecopied(report.segments_recopied);
  for (const std::string& sentence : report.faults) invocation_->Warn("posthorn: " + Printable(sentence) + "\n");
  if (invocation_->is_json()) {
    boost::json::array nodes;
    for (const salvage::ClusterRun::Node& node : report.run.nodes) nodes.emplace_back(node.number);
    invocation_->PrintJson({{"name", report.run.name},
                            {"nodes", std::move(nodes)},
                            {"bytes", report.bytes},
                            {"bytes_copied", report.bytes_copied},
                            {"segments_recopied", report.segments_recopied},
                            {"faults", admin::JsonTexts(report.faults)}});
  } else if (!is_quiet_) {
    invocation_->Print(fmt::format("backup {} in {}: {} nodes with {}; the backup has grown by {}\n", report.run.name,
                                   folder_, report.run.nodes.size(), ReadableBytes(report.bytes),
                                   ReadableBytes(report.bytes_copied)));
  }
  return report.faults.empty() ? kExitOk : kExitFailed;
}

Result<> BackupSubcommands::ChooseNode() {
  if (!is_of_cluster_) {
    return Error(Errc::kInvalid,
                 "--cluster and --node are for a backup made with --cluster, and " + folder_ + " is none");
  }
  ASSIGN_OR_RETURN(const salvage::ClusterBackup backup, salvage::ClusterBackup::OpenToRead(folder_));
  ASSIGN_OR_RETURN(const salvage::ClusterRun run, backup.FindRun(run_));
  if (node_ == 0) node_ = FindNodeOfThisMachine(backup, run, invocation_->ConfigPath());
  if (node_ == 0) {
    return Error(
        Errc::kNotFound,
        "the addresses of this machine do not tell which node it is; add --node with one of " + NameNodes(run));
  }
  if (std::ranges::count(run.nodes, node_, &salvage::ClusterRun::Node::number) == 0) {
    return Error(Errc::kNotFound, fmt::format("backup {} has no node {}; it has {}", run.name, node_, NameNodes(run)));
  }
  folder_ = backup.FolderOf(node_);
  memory_of_run_ = backup.MemoryPathOf(run.name, node_);
  if (!lists_) run_ = run.name;
  is_of_cluster_ = false;
  return {};
}

}  // namespace app
