#include "node/storage/volume_growth.h"

#include <chrono>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "admin/readable.h"
#include "base/log.h"
#include "base/size.h"
#include "mffs/device/file/background_zeroer.h"
#include "mffs/device/preallocate.h"

namespace node {
namespace {

// Mail cannot use up the volume's headroom in this time.
constexpr std::chrono::milliseconds kGrowthCheckedEvery{100};
constexpr std::chrono::seconds kFileSystemInspectedEvery{5};
constexpr std::uint64_t kSuperblocksBytes = 2u << 20;  // And what the device has beyond a whole MiB.

// As a start does for what is unused then. The volume takes none of it before it has grown, so that all can be offered.
// While an earlier zeroer is at work, the next start does it.
void ZeroAhead(const VolumeGrowth::World& world, std::uint64_t from, std::uint64_t to) {
  std::unique_ptr<mffs::BackgroundZeroer>& zeroer = world.file->zeroer;
  if (zeroer != nullptr && !zeroer->progress().ended) return;
  auto next = mffs::BackgroundZeroer::Open(world.file->path, {});
  if (!next) return;  // First writes are slower, no more.
  (*next)->Offer(from, to - from);
  (*next)->NotifyClaimable(world.volume->ClaimRetry());
  (*next)->Start();
  zeroer = *std::move(next);
}

base::Error NoRoomToGrow(const VolumeSpace& file) {
  return base::Error(
      base::Errc::kNoSpace,
      fmt::format("its file system has {} free, and {} must stay free for the indexes; make room there",
                  admin::ReadableBytes(file.free_bytes), admin::ReadableBytes(BytesLeftForIndexes(file.file_bytes))));
}

}  // namespace

VolumeGrowth::VolumeGrowth(World world, std::uint64_t size_max)
    : world_(std::move(world)), size_max_(size_max), lock_(world_.executor) {
  world_.metrics->AddCallback("posthorn_volume_growth_blocked",
                              "1 while the volume should grow by itself and cannot, as on a full file system.",
                              [this] { return trouble_ ? 1.0 : 0.0; });
}

void VolumeGrowth::AddTo(admin::CommandTable* table) {
  table->Add<admin::op::VolumeGrow>(&VolumeGrowth::GrowByCommand, this);
}

void VolumeGrowth::SetSizeMax(std::uint64_t bytes) {
  size_max_ = bytes;
  next_inspection_ = {};
  size_max_set_.Wake();
}

std::vector<service::Job> VolumeGrowth::Jobs() {
  return {{.name = "volume growth",
           .retry_max = kFileSystemInspectedEvery,
           .trigger = &size_max_set_,
           .log_failure = [this](const base::Error& error) { LogFailure(error); },
           .has_own_finding = true,
           .run = [this] { return Tend(); }}};
}

void VolumeGrowth::AddFindings(service::Findings* findings) const {
  service::AddFinding(service::FindingCode::kVolumeCannotGrow, trouble_, findings);
}

std::string VolumeGrowth::HowToEnlarge() const {
  if (!file_) return "enlarge the volume with `posthorn mffs grow`";
  if (Plan().is_limited_by_file_system) return "free or add space in the volume's file system";
  return "raise volume.size_max";
}

admin::Answer VolumeGrowth::GrowByCommand(admin::op::VolumeGrow request) {
  std::optional<std::uint64_t> file_bytes;
  if (!request.size.empty()) {
    ASSIGN_OR_CO_RETURN(file_bytes, base::ParseSize(request.size));
  }
  const async::TaskLock::Held held = co_await lock_.Take();
  const std::uint64_t before = world_.volume->Status().space.capacity_bytes;
  CO_RETURN_IF_ERROR(co_await GrowTo(file_bytes));
  co_return boost::json::object{{"bytes_before", before}, {"bytes", world_.volume->Status().space.capacity_bytes}};
}

GrowthPlan VolumeGrowth::Plan() const {
  const mffs::SpaceStatus volume = world_.volume->Status().space;
  if (!file_) return {.largest = volume};
  GrowthPlan plan = PlanGrowth(volume, *file_, size_max_);
  // A quota or a limit on file sizes can stop it although the file system has room. A cluster must not count on that.
  if (trouble_) plan.largest = volume;
  return plan;
}

async::Task<base::Result<service::NextRun>> VolumeGrowth::Tend() {
  if (trouble_ || world_.clock->SteadyNow() >= next_inspection_ || Plan().next_file_bytes != 0) {
    const base::Result<> grown = co_await GrowIfDue();
    if (!grown) trouble_ = "the volume cannot grow: " + grown.error().message();
    CO_RETURN_IF_ERROR(grown);
    trouble_.reset();
  }
  if (!file_) co_return service::NextRun::After(kFileSystemInspectedEvery);
  co_return service::NextRun::After(kGrowthCheckedEvery);
}

async::Task<void> VolumeGrowth::InspectFile() {
  next_inspection_ = world_.clock->SteadyNow() + kFileSystemInspectedEvery;
  if (size_max_ == 0) {
    file_.reset();
    co_return;
  }
  const auto found = co_await world_.worker->Run([path = world_.file->path] { return FindVolumeSpace(path); });
  if (found) file_ = *found;
}

async::Task<base::Result<>> VolumeGrowth::GrowIfDue() {
  const async::TaskLock::Held held = co_await lock_.Take();
  co_await InspectFile();
  const GrowthPlan plan = Plan();
  if (plan.lacks_room) co_return NoRoomToGrow(*file_);
  if (plan.next_file_bytes == 0) co_return base::Result<>();
  co_return co_await GrowTo(plan.next_file_bytes);
}

async::Task<base::Result<>> VolumeGrowth::GrowTo(std::optional<std::uint64_t> file_bytes) {
  mffs::BlockDevice* const device = world_.device;
  const std::uint64_t old_end = device->size_bytes();
  if (file_bytes) {
    ASSIGN_OR_CO_RETURN(const base::Result<> longer,
                        co_await world_.worker->Run([path = world_.file->path, bytes = *file_bytes] {
                          return mffs::LengthenFile(path, bytes);
                        }));
    CO_RETURN_IF_ERROR(longer);
  }
  CO_RETURN_IF_ERROR(device->FindSize());
  const std::uint64_t new_end = device->size_bytes() - kSuperblocksBytes;
  if (new_end > old_end) ZeroAhead(world_, old_end, new_end);
  co_return co_await world_.volume->Grow();
}

void VolumeGrowth::LogFailure(const base::Error& error) const {
  base::LogWarning("volume_growth_blocked", {{"path", world_.file->path},
                                             {"why", error.message()},
                                             {"do", "remove the cause; the volume then grows by itself"}});
}

}  // namespace node
