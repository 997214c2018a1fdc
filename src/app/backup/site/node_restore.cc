#include "app/backup/site/node_restore.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "app/backup/damage_report.h"
#include "app/backup/site/replaced_volume.h"
#include "app/backup/site/volume_replacement.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "app/mffs/image.h"
#include "app/program_clock.h"
#include "backup/repository/lease.h"
#include "backup/restore/damage_notice.h"
#include "base/size.h"
#include "mffs/device/image/image_device.h"
#include "node/backup/restored_site.h"
#include "node/backup/set_aside_volumes.h"
#include "node/cluster/cluster.h"
#include "node/cluster/hosting.h"
#include "node/cluster/restored_cluster.h"
#include "node/config/config_environment.h"
#include "node/scratch_folder.h"
#include "node/storage/new_volume.h"

namespace app {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

bool IsOnBlockDevice(const node::NodeConfig& config) {
  std::error_code unknown;
  return fs::is_block_file(config.VolumePath(), unknown);
}

Result<std::uint64_t> SizeOfBlockDevice(const std::string& path) {
  async::Shard shard("restore");
  ASSIGN_OR_RETURN(const auto device, mffs::OpenImage(shard.executor(), path));
  return device->size_bytes();
}

std::uint32_t SegmentBytesOf(const node::NodeConfig& config) {
  return static_cast<std::uint32_t>(config.volume_segment_size);
}

Result<> LeaveCluster(const node::NodeConfig& config) {
  RETURN_IF_ERROR(SetAside(node::ClusterMemoryPath(config)));
  node::ForgetVolumeOfCopies(config);
  return node::MarkRestoredWithCluster(config, false);
}

// A node that has joined the cluster after such a restore has no mark of its own.
bool WasTakenWithoutSomeAccounts(const backup::Manifest& manifest) {
  return std::ranges::any_of(manifest.addresses, [&manifest](const backup::NodeAddress& address) {
    const backup::SavedNode* const saved = address.was_reachable ? manifest.FindNode(address.number) : nullptr;
    return saved != nullptr && !saved->new_volume_mark.value_or("").empty();
  });
}

}  // namespace

NodeRestore::NodeRestore(World world, NodeRestorePlan plan)
    : world_(world),
      plan_(std::move(plan)),
      node_(plan_.node != nullptr ? plan_.node : &no_files_),
      files_(world.run->repository, node_, &damage_) {}

Result<int> NodeRestore::Run() {
  const RestoreOptions& options = *world_.options;
  const QuietLog quiet;
  const backup::RunInUse in_use(world_.run->repository, world_.run->stored, ProgramClock().WallNow());
  ASSIGN_OR_RETURN(const node::NodeConfig config, RestoreConfiguration());
  RETURN_IF_ERROR(CheckNodeIsStopped(*world_.invocation));
  RETURN_IF_ERROR(CheckMayOverwrite(config, options.force));
  ASSIGN_OR_RETURN(const std::uint64_t bytes, ChooseVolumeSize(config));
  RETURN_IF_ERROR(files_.ReadDataFiles());
  const BackupReach reach{.time = world_.run->stored.header.time,
                          .site = world_.run->stored.header.site,
                          .volumes = world_.run->stored.header.volumes,
                          .read_uid_nexts = std::bind_front(ReadUidNexts, world_.run->repository, world_.manifest)};
  ASSIGN_OR_RETURN(const auto carried, ReviewReplacedVolume(*world_.invocation, options, config, reach));

  std::error_code unknown;
  const bool refuses_damage = !options.allows_damage && fs::exists(config.VolumePath(), unknown);
  if (refuses_damage && IsOnBlockDevice(config)) {
    // There is no way back once it is being overwritten.
    backup::RunDamage damage = damage_;
    RETURN_IF_ERROR(Install(nullptr, &damage));
    RETURN_IF_ERROR(RefuseDamage(damage));
  }
  const auto write = [&](const std::string& path) -> Result<> {
    const Result<> written = WriteVolume(config, path);
    if (!written && written.error().code() == Errc::kNoSpace)
      return TooSmall(config, bytes).In(written.error().message());
    RETURN_IF_ERROR(written);
    return refuses_damage && !IsOnBlockDevice(config) ? RefuseDamage(damage_) : Result<>();
  };
  ASSIGN_OR_RETURN(const std::string aside, ReplaceVolume(config, bytes, carried, write));
  RETURN_IF_ERROR(FinishDataFolder(config));
  warnings_.push_back(DescribeRestoredAccess(carried));
  Report(config, aside);
  if (damage_.empty()) return kExitOk;
  return options.allows_damage ? kExitFailed : kExitRestoredWithDamage;
}

Result<node::NodeConfig> NodeRestore::RestoreConfiguration() {
  const std::string path = world_.invocation->ConfigPath();
  RETURN_IF_ERROR(files_.RestoreConfiguration(path));
  if (!plan_.join_cluster) {
    ASSIGN_OR_RETURN(const std::vector<std::string> differing, files_.AdoptSharedKeys(path));
    if (!differing.empty()) {
      warnings_.push_back(fmt::format("{} differs from the configuration that the cluster had in {}", path,
                                      fmt::join(differing, ", ")));
    }
  }
  if (plan_.edit_files) RETURN_IF_ERROR(plan_.edit_files(files_.written()));
  ASSIGN_OR_RETURN(node::NodeConfig config, node::LoadConfig(path));
  // Now, because another attempt would find these files and leave them as they are.
  RETURN_IF_ERROR(GiveFilesToNode(config, files_.written()));
  return config;
}

Result<std::uint64_t> NodeRestore::ChooseVolumeSize(const node::NodeConfig& config) const {
  std::uint64_t bytes = config.volume_size;
  if (IsOnBlockDevice(config)) {
    ASSIGN_OR_RETURN(bytes, SizeOfBlockDevice(config.VolumePath()));
  } else if (!world_.options->volume_size.empty()) {
    ASSIGN_OR_RETURN(bytes, base::ParseSize(world_.options->volume_size));
  } else if (bytes == node_->configured_volume_bytes) {
    // Nobody has chosen another size, and growing a volume does not change the key.
    bytes = std::max(bytes, node_->volume_bytes);
  }
  const backup::VolumeNeeds needs = NeedsOf(*world_.manifest, plan_.volume, SegmentBytesOf(config));
  // The estimate may be too high, and a volume of that size has held this very mail.
  const bool has_fitted = !world_.manifest->is_of_cluster() && bytes >= node_->volume_bytes;
  if (bytes < (world_.options->force || has_fitted ? needs.bytes_min : needs.bytes_likely_min))
    return TooSmall(config, bytes);
  return bytes;
}

Error NodeRestore::TooSmall(const node::NodeConfig& config, std::uint64_t bytes) const {
  const std::string needed =
      node::FormatBytes(NeedsOf(*world_.manifest, plan_.volume, SegmentBytesOf(config)).bytes_advised);
  return {Errc::kNoSpace, fmt::format("a volume of {} is too small for backup {}; {} {}", ReadableBytes(bytes),
                                      Printable(world_.run->name),
                                      IsOnBlockDevice(config) ? "use a device of" : "give --volume-size", needed)};
}

Result<> NodeRestore::WriteVolume(const node::NodeConfig& config, const std::string& path) {
  std::error_code failed;
  fs::create_directories(config.data_folder, failed);
  const node::ScratchFolder scratch(config.data_folder);
  ASSIGN_OR_RETURN(const auto builder,
                   backup::VolumeBuilder::Create({.path = path,
                                                  .format = {.segment_bytes = SegmentBytesOf(config)},
                                                  .mailbox_partitions = world_.manifest->mailbox_partitions,
                                                  .scratch_folder = scratch.path()}));
  RETURN_IF_ERROR(Install(builder.get(), &damage_));
  return builder->Finish();
}

Result<> NodeRestore::Install(backup::VolumeBuilder* builder, backup::RunDamage* damage) const {
  ProgressBar bar(*world_.invocation, world_.options->is_quiet);
  const auto progress = [&bar, builder](std::uint64_t done, std::uint64_t total) {
    bar.Update(builder != nullptr ? "restoring" : "verifying", ProgressUnit::kBytes, done, total);
  };
  backup::RunInstaller installer(world_.run->repository, world_.manifest, &plan_.volume,
                                 {.builder = builder, .damage = damage, .progress = progress});
  RETURN_IF_ERROR(installer.InstallPartitions());
  if (builder != nullptr && plan_.add_state) RETURN_IF_ERROR(plan_.add_state(builder, *damage));
  RETURN_IF_ERROR(installer.InstallHistory());
  // A restore needs no right to write to the target.
  base::Ignore(world_.run->repository->RecordDamage());
  return {};
}

Result<> NodeRestore::RefuseDamage(const backup::RunDamage& damage) const {
  if (damage.empty()) return {};
  WarnOfDamage(damage);
  if (world_.invocation->is_json())
    world_.invocation->PrintJson({{"name", admin::JsonText(world_.run->name)}, {"damage", DamageToJson(damage)}});
  return Error(Errc::kCorrupt, kDamagedRunWasNotRestored);
}

Result<> NodeRestore::FinishDataFolder(const node::NodeConfig& config) {
  RETURN_IF_ERROR(files_.RestoreDataFiles(config));
  RETURN_IF_ERROR(plan_.join_cluster ? plan_.join_cluster(config) : LeaveCluster(config));
  RETURN_IF_ERROR(node::MarkRestoredVolume(config, node_->new_volume_mark));
  // Mail for the missing accounts is deferred instead of bounced, until they are restored one by one.
  if (damage_.lacks_accounts || WasTakenWithoutSomeAccounts(*world_.manifest))
    RETURN_IF_ERROR(node::KeepMarkDespiteAccounts(config));
  const backup::RunHeader& header = world_.run->stored.header;
  RETURN_IF_ERROR(node::MarkRestoredSite(config, world_.run->name, header.time, header.is_complete));
  return GiveToNode(config, files_.written());
}

void NodeRestore::WarnOfDamage(const backup::RunDamage& damage) const {
  world_.invocation->Warn(fmt::format("posthorn: backup {} is damaged:\n", Printable(world_.run->name)));
  for (const std::string& line : DescribeDamage(damage)) world_.invocation->Warn("posthorn: " + line + "\n");
}

void NodeRestore::Report(const node::NodeConfig& config, const std::string& aside) {
  const Invocation& invocation = *world_.invocation;
  if (!damage_.empty()) WarnOfDamage(damage_);
  if (damage_.message_count > 0) {
    warnings_.push_back(fmt::format(
        "damaged messages in mailboxes have the keyword {}, and `posthorn restore --account` from another backup repairs "
        "them; damaged queued messages were left out",
        backup::kDamagedKeyword));
  }
  if (const std::string record = node::EnvironmentRecordPath(config); std::ranges::count(files_.written(), record) > 0)
    warnings_.push_back(record + " has the keys that environment variables had set, until the next start");
  for (std::string& sentence : files_.DescribeSkipped()) warnings_.push_back(std::move(sentence));
  if (!config.backup_schedule.empty()) warnings_.emplace_back(node::kScheduleIsPaused);
  if (auto copies = node::DescribeSetAsideVolumes(config)) warnings_.push_back(*std::move(copies));
  if (invocation.is_json()) {
    invocation.PrintJson({{"name", admin::JsonText(world_.run->name)},
                          {"volume", admin::JsonText(config.VolumePath())},
                          {"files", files_.written().size()},
                          {"kept", admin::JsonText(aside)},
                          {"damage", DamageToJson(damage_)},
                          {"warnings", admin::JsonTexts(warnings_)}});
    return;
  }
  invocation.Print(fmt::format("restored {} to {}; start the node: it will rebuild its index first\n",
                               Printable(world_.run->name), Printable(config.VolumePath())));
  for (const std::string& path : files_.written()) {
    if (!path.starts_with(config.data_folder + "/") || path == invocation.ConfigPath())
      invocation.Print("restored " + Printable(path) + "\n");
  }
  for (const std::string& note : plan_.notes) invocation.Print(note + "\n");
  if (!aside.empty()) invocation.Print(fmt::format("the previous volume was renamed to {}\n", Printable(aside)));
  for (const std::string& warning : warnings_) invocation.Print(Printable(warning) + "\n");
}

Result<NodeRestorePlan> PlanStandaloneNode(const backup::Manifest& manifest, std::uint32_t number) {
  NodeRestorePlan plan{.node = manifest.FindNode(number), .volume = backup::VolumePlan::OfWholeSite(manifest)};
  if (number != 0 && plan.node == nullptr)
    return Error(Errc::kNotFound, fmt::format("the backup has no node {}", number));
  if (!manifest.is_of_cluster()) return plan;
  // A node that was down has the files of an earlier run.
  for (const backup::NodeAddress& address : manifest.addresses) {
    if (plan.node == nullptr && address.was_reachable) plan.node = manifest.FindNode(address.number);
  }
  plan.notes.emplace_back(
      "this node now has the whole site and is in no cluster: start it only if no node of the old cluster serves");
  return plan;
}

}  // namespace app
