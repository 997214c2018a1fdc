#include "node/storage/volume_file.h"

#include <filesystem>

#include <fmt/format.h>
#include <sys/stat.h>

#include "base/log.h"
#include "mffs/device/open_device.h"
#include "mffs/device/preallocate.h"
#include "node/storage/new_volume.h"

namespace node {
namespace {

mffs::DeviceChoice ChoiceOf(const std::string& io) {
  if (io == "io_uring") return mffs::DeviceChoice::kUring;
  if (io == "threads") return mffs::DeviceChoice::kThreadPool;
  return mffs::DeviceChoice::kAuto;
}

mffs::DeviceOptions DeviceOptionsOf(const NodeConfig& config) {
  return {.choice = ChoiceOf(config.volume_io),
          .limits = {.bytes_per_second = static_cast<double>(config.volume_bytes_per_second)}};
}

// A file has this name until it is formatted: nothing of anybody's is in it.
std::string UnfinishedName(const NodeConfig& config) {
  return config.VolumePath() + ".unfinished";
}

// A crash within NameFile can leave the unfinished name as a hard link to the volume. A later first start would take
// it up and format it, even if the operator has only moved the volume aside.
void RemoveLeftoverLink(const NodeConfig& config) {
  std::error_code missing;
  const std::string path = UnfinishedName(config);
  if (std::filesystem::hard_link_count(path, missing) > 1 && !missing) std::filesystem::remove(path, missing);
}

// Its disk is not mounted, or its name is wrong: a node with an empty volume would refuse mail to every account for
// good.
base::Result<> CheckIsFirstStart(const NodeConfig& config) {
  if (config.volume_must_exist) {
    return base::Error(
        base::Errc::kNotFound,
        fmt::format("the volume {} is missing, and volume.must_exist is set: mount its disk, or restore a backup",
                    config.VolumePath()));
  }
  std::error_code unknown;
  const std::string index = config.IndexFolder();
  if (!std::filesystem::exists(index, unknown)) return {};
  return base::Error(base::Errc::kNotFound,
                     fmt::format("the volume {} is missing, and this node has had one: mount its disk, put the file "
                                 "back, or fix volume.path; to begin with an empty volume remove {}",
                                 config.VolumePath(), index));
}

// Reserves the space under the unfinished name. True: it is on the disk as zeroes.
base::Result<bool> MakeFile(const std::string& path, const NodeConfig& config) {
  const std::uint64_t bytes = config.volume_size;
  // What is left of a start that was cut off may have been made for another size.
  std::error_code missing;
  if (std::filesystem::file_size(path, missing) > bytes && !missing) std::filesystem::resize_file(path, bytes, missing);
  base::LogInfo("volume_make", {{"path", path}, {"bytes", bytes}, {"zero_fill", config.volume_zero_fill}});
  return mffs::PreallocateFile(path, bytes, {.use_write_zeroes = config.volume_zero_fill != "write"});
}

// Everybody's mail is in it. Mended and not refused: a copy that was put back with the rights of a backup is the usual
// cause, and a node that does not start is no better protected.
void KeepToOwner(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || (file.st_mode & 077) == 0) return;
  const bool mended = ::chmod(path.c_str(), 0600) == 0;
  base::LogWarning("volume_rights",
                   {{"path", path},
                    {"was", fmt::format("{:04o}", file.st_mode & 07777)},
                    {"now", mended ? "0600" : "unchanged: set it to 0600, because it holds all users' mail"}});
}

// Only for a file that has no name yet.
void DeleteNewFile(const OpenedVolumeFile& file) {
  std::error_code error;
  std::filesystem::remove(file.path, error);
  base::LogWarning("volume_unmade", {{"path", file.path}, {"deleted", error ? error.message() : "yes"}});
}

}  // namespace

base::Result<OpenedVolumeFile> OpenVolumeFile(async::Executor executor, const NodeConfig& config) {
  RemoveLeftoverLink(config);
  OpenedVolumeFile opened;
  opened.path = config.VolumePath();
  std::error_code error;
  opened.is_new = !std::filesystem::exists(opened.path, error);
  if (opened.is_new) {
    RETURN_IF_ERROR(CheckIsFirstStart(config));
    opened.path = UnfinishedName(config);
    auto allocated = MakeFile(opened.path, config);
    if (!allocated) return std::move(allocated).error().In("create the volume " + config.VolumePath());
    const bool is_written = *allocated;
    opened.may_need_zeroing = !is_written;
  }
  // Not by io_uring before it is formatted: the kernel keeps the threads that it makes for that, with root's rights if
  // root starts the node.
  const mffs::DeviceOptions options =
      opened.is_new ? mffs::DeviceOptions{.choice = mffs::DeviceChoice::kThreadPool} : DeviceOptionsOf(config);
  auto device = mffs::OpenDevice(executor, opened.path, options);
  if (!device) {
    // In use: another start is making it.
    if (opened.is_new && device.error().code() != base::Errc::kBusy) DeleteNewFile(opened);
    return std::move(device).error();
  }
  opened.device = *std::move(device);
  KeepToOwner(opened.path);
  return opened;
}

async::Task<base::Result<>> FormatIfNew(OpenedVolumeFile* file, const NodeConfig* config) {
  if (!file->is_new) co_return base::Result<>();
  auto formatted = co_await mffs::Volume::Format(
      file->device.get(), {.segment_bytes = static_cast<std::uint32_t>(config->volume_segment_size)});
  if (formatted) formatted = MarkNewVolume(*config);
  if (formatted) formatted = mffs::NameFile(file->path, config->VolumePath());
  if (!formatted) {
    DeleteNewFile(*file);
    co_return std::move(formatted).error().In("create the volume " + config->VolumePath());
  }
  file->path = config->VolumePath();
  file->device.reset();  // One at a time may have it open.
  ASSIGN_OR_CO_RETURN(file->device,
                      mffs::OpenDevice(co_await asio::this_coro::executor, file->path, DeviceOptionsOf(*config)));
  co_return base::Result<>();
}

mffs::VolumeOptions WithClaims(OpenedVolumeFile* file, mffs::VolumeOptions options) {
  options.claim_unused = [file](std::uint64_t offset, std::uint64_t size) {
    return file->zeroer == nullptr || file->zeroer->TryClaim(offset, size);
  };
  return options;
}

void StartZeroing(OpenedVolumeFile* file, mffs::Volume* volume) {
  if (!file->may_need_zeroing) return;
  const auto unused = volume->UnusedSpace();
  if (unused.empty()) return;
  auto zeroer = mffs::BackgroundZeroer::Open(file->path, {});
  if (!zeroer) {
    base::LogWarning("zeroing_left_out", {{"file", file->path}, {"why", zeroer.error().message()}});
    return;
  }
  file->zeroer = *std::move(zeroer);
  for (const auto& [offset, size] : unused) file->zeroer->Offer(offset, size);
  file->zeroer->NotifyClaimable(volume->ClaimRetry());
  file->zeroer->Start();
}

}  // namespace node
