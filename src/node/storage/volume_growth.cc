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
#include "node/node_parts.h"

namespace node {
namespace {

// Mail cannot use up the volume's headroom in this time.
constexpr std::chrono::milliseconds kGrowthCheckedEvery{100};
constexpr std::chrono::seconds kFileSystemInspectedEvery{5};
constexpr std::uint64_t kSuperblocksBytes = 2u << 20;  // And what the device has beyond a whole MiB.

// As a start does for what is unused then. The volume takes none of it before it has grown, so that all can be offered.
// While an earlier zeroer is at work, the next start does it.
void ZeroAhead(Node::Parts* parts, std::uint64_t from, std::uint64_t to) {
  std::unique_ptr<mffs::BackgroundZeroer>& zeroer = parts->volume_file.zeroer;
  if (zeroer != nullptr && !zeroer->progress().ended) return;
  auto next = mffs::BackgroundZeroer::Open(parts->volume_file.path, {});
  if (!next) return;  // First writes are slower, no more.
  (*next)->Offer(from, to - from);
  (*next)->NotifyClaimable(parts->volume->ClaimRetry());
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

VolumeGrowth::VolumeGrowth(Node::Parts* parts)
    : parts_(parts),
      size_max_(parts->config.volume_size_max),
      lock_(parts->executor()),
      size_max_set_(parts->executor()),
      task_(parts->executor(), "volume growth") {
  parts->metrics.AddCallback("posthorn_volume_growth_blocked",
                             "1 while the volume should grow by itself and cannot, as on a full file system.",
                             [this] { return trouble_ ? 1.0 : 0.0; });
}

void VolumeGrowth::AddTo(admin::CommandTable* table) {
  table->Add<admin::op::VolumeGrow>(&VolumeGrowth::GrowByCommand, this);
}

void VolumeGrowth::SetSizeMax(std::uint64_t bytes) {
  size_max_ = bytes;
  next_inspection_ = {};
  size_max_set_.NotifyAll();
}

async::Task<void> VolumeGrowth::Start() {
  co_await InspectFile();
  task_.Spawn(Run());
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
  const std::uint64_t before = parts_->volume->Status().space.capacity_bytes;
  CO_RETURN_IF_ERROR(co_await GrowTo(file_bytes));
  co_return boost::json::object{{"bytes_before", before}, {"bytes", parts_->volume->Status().space.capacity_bytes}};
}

GrowthPlan VolumeGrowth::Plan() const {
  const mffs::SpaceStatus volume = parts_->volume->Status().space;
  if (!file_) return {.largest = volume};
  GrowthPlan plan = PlanGrowth(volume, *file_, size_max_);
  // A quota or a limit on file sizes can stop it although the file system has room. A cluster must not count on that.
  if (trouble_) plan.largest = volume;
  return plan;
}

async::Task<void> VolumeGrowth::Run() {
  for (;;) {
    const bool is_inspection_due = parts_->world.clock->SteadyNow() >= next_inspection_;
    // After a failure it waits for the next inspection.
    if (is_inspection_due || (!trouble_ && Plan().next_file_bytes != 0)) NoteOutcome(co_await GrowIfDue());
    co_await size_max_set_.WaitFor(file_ ? kGrowthCheckedEvery : kFileSystemInspectedEvery);
  }
}

async::Task<void> VolumeGrowth::InspectFile() {
  next_inspection_ = parts_->world.clock->SteadyNow() + kFileSystemInspectedEvery;
  if (size_max_ == 0) {
    file_.reset();
    co_return;
  }
  const auto found =
      co_await parts_->file_worker.Run([path = parts_->volume_file.path] { return FindVolumeSpace(path); });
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
  mffs::BlockDevice* const device = parts_->world.device.get();
  const std::uint64_t old_end = device->size_bytes();
  if (file_bytes) {
    ASSIGN_OR_CO_RETURN(const base::Result<> longer,
                        co_await parts_->file_worker.Run([path = parts_->volume_file.path, bytes = *file_bytes] {
                          return mffs::LengthenFile(path, bytes);
                        }));
    CO_RETURN_IF_ERROR(longer);
  }
  CO_RETURN_IF_ERROR(device->FindSize());
  const std::uint64_t new_end = device->size_bytes() - kSuperblocksBytes;
  if (new_end > old_end) ZeroAhead(parts_, old_end, new_end);
  co_return co_await parts_->volume->Grow();
}

void VolumeGrowth::NoteOutcome(const base::Result<>& outcome) {
  if (outcome) {
    trouble_.reset();
    return;
  }
  if (!trouble_) {
    base::LogWarning("volume_growth_blocked", {{"path", parts_->volume_file.path},
                                               {"why", outcome.error().message()},
                                               {"do", "remove the cause; the volume then grows by itself"}});
  }
  trouble_ = "the volume cannot grow: " + outcome.error().message();
}

}  // namespace node
