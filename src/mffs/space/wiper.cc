#include "mffs/space/wiper.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/bytes.h"

namespace mffs {
namespace {

constexpr std::uint32_t kWipeSectors = 256;  // A larger write would make commits wait.
constexpr int kIdleRoundsMax = 30;
constexpr std::chrono::milliseconds kWipePause{100};

// Keeps a segment from being taken while it is written to.
class SegmentHold {
 public:
  SegmentHold(SegmentTable* table, std::uint32_t number) : table_(table), number_(number) { table_->Hold(number_); }
  ~SegmentHold() {
    if (is_settled_) table_->Unhold(number_);
  }
  SegmentHold(const SegmentHold&) = delete;
  SegmentHold& operator=(const SegmentHold&) = delete;

  // Without this call, after a timeout or a cancellation, a write may still land: the hold lasts as long as the mount.
  void Settle() { is_settled_ = true; }

 private:
  SegmentTable* table_;
  std::uint32_t number_;
  bool is_settled_ = false;
};

base::Error WipeIsStuck(std::size_t segments, bool lacks_space) {
  if (lacks_space) {
    return {base::Errc::kNoSpace,
            fmt::format("the volume is too full to overwrite {} of its segments; purge mail, or make the volume "
                        "larger with `posthorn mffs grow`",
                        segments)};
  }
  return {base::Errc::kBusy,
          fmt::format("{} segments of the volume are in use and cannot be overwritten now; if that lasts, restart "
                      "the node",
                      segments)};
}

}  // namespace

Wiper::Wiper(BlockDevice* device, SegmentTable* table, const Geometry& geometry, IoDeadline deadline, WiperHooks hooks)
    : device_(device), table_(table), geometry_(geometry), deadline_(deadline), hooks_(std::move(hooks)) {
  for (std::uint32_t number = 0; number < table->size(); ++number) left_.emplace(number, (*table)[number].generation);
}

async::Task<base::Result<>> Wiper::Run(std::function<void(std::uint64_t done, std::uint64_t total)> progress) {
  const std::uint64_t total = left_.size();
  for (int idle_rounds = 0; !left_.empty();) {
    const std::size_t before = left_.size();
    bool lacks_space = false;
    for (auto segment = left_.begin(); segment != left_.end();) {
      ASSIGN_OR_CO_RETURN(const Step step, co_await Advance(segment->first));
      lacks_space = lacks_space || step == Step::kLacksSpace;
      segment = step == Step::kDone ? left_.erase(segment) : std::next(segment);
      if (progress) progress(total - left_.size(), total);
    }
    idle_rounds = left_.size() < before ? 0 : idle_rounds + 1;
    if (idle_rounds > kIdleRoundsMax) co_return WipeIsStuck(left_.size(), lacks_space);
    if (idle_rounds > 3) co_await async::Sleep(kWipePause);
    if (!left_.empty()) CO_RETURN_IF_ERROR(co_await hooks_.full_checkpoint());
  }
  co_return base::Result<>();
}

async::Task<base::Result<Wiper::Step>> Wiper::Advance(std::uint32_t number) {
  if ((*table_)[number].state == SegmentState::kOpen) hooks_.seal(number);
  const Segment& segment = (*table_)[number];
  const bool is_waited_for = segment.state == SegmentState::kOpen || segment.state == SegmentState::kEmpty;
  if (is_waited_for || segment.holds > 0 || hooks_.is_in_use(number)) co_return Step::kLater;
  if (HasOldDeadRecords(number)) {
    const base::Result<> moved = co_await hooks_.evacuate(number);
    // The next checkpoint frees what has been emptied so far.
    if (!moved && moved.error().code() == base::Errc::kNoSpace) co_return Step::kLacksSpace;
    if (!moved && moved.error().code() != base::Errc::kBusy) co_return base::Error(moved.error());
    co_return Step::kLater;
  }
  SegmentHold hold(table_, number);
  const base::Result<> wiped = co_await WipeUnused(number);
  if (wiped || wiped.error().code() != base::Errc::kTimeout) hold.Settle();
  CO_RETURN_IF_ERROR(wiped);
  co_return Step::kDone;
}

// What is dead in a later generation was live at the start, or came after it.
bool Wiper::HasOldDeadRecords(std::uint32_t number) const {
  const Segment& segment = (*table_)[number];
  return segment.state == SegmentState::kSealed && segment.generation == left_.at(number) &&
         segment.live.live() < segment.live.count();
}

async::Task<base::Result<>> Wiper::WipeUnused(std::uint32_t number) {
  if ((*table_)[number].state == SegmentState::kSealed) {
    ASSIGN_OR_CO_RETURN(const std::uint32_t end, co_await FindEndOfGap(number));
    co_return co_await Zero(number, (*table_)[number].end_sector, end);
  }
  if ((*table_)[number].generation == 0) co_return co_await WipeIfUsedByEarlierVolume(number);
  IoMemory mark(kSectorBytes);
  std::ranges::copy(base::AsBytes(kWipedMagic), mark.data());
  CO_RETURN_IF_ERROR(co_await WriteDurably(device_, geometry_.SegmentOffset(number), std::move(mark), deadline_));
  co_return co_await Zero(number, 1, geometry_.sectors_per_segment());
}

// Formatting a block device, as a restore does, leaves the segments of the volume that was on it. The first sector
// shows that, so it is zeroed last.
async::Task<base::Result<>> Wiper::WipeIfUsedByEarlierVolume(std::uint32_t number) {
  const base::Result<IoMemory> first =
      co_await ReadSectors(device_, geometry_.SegmentOffset(number), kSectorBytes, deadline_);
  if (first && base::AsText(first->span()).find_first_not_of('\0') == std::string_view::npos)
    co_return base::Result<>();
  CO_RETURN_IF_ERROR(co_await Zero(number, 1, geometry_.sectors_per_segment()));
  co_return co_await Zero(number, 0, 1);
}

// The first sector of the summary or of the footer, if this generation has them.
async::Task<base::Result<std::uint32_t>> Wiper::FindEndOfGap(std::uint32_t number) {
  const std::uint64_t offset = geometry_.SectorOffset(number, geometry_.footer_sector());
  ASSIGN_OR_CO_RETURN(const IoMemory sector, co_await ReadSectors(device_, offset, kSectorBytes, deadline_));
  const std::optional<Footer> footer = DecodeFooter(sector.span(), geometry_, number, (*table_)[number].generation);
  if (!footer) co_return geometry_.sectors_per_segment();
  co_return footer->summary_sector != 0 ? footer->summary_sector : geometry_.footer_sector();
}

// Most of it is zero already after the first pass, and a write would fill the holes of a sparse file.
async::Task<base::Result<>> Wiper::Zero(std::uint32_t number, std::uint32_t first_sector, std::uint32_t end_sector) {
  const IoMemory zeroes(kWipeSectors * kSectorBytes);
  for (std::uint32_t at = first_sector; at < end_sector; at += kWipeSectors) {
    if (hooks_.is_behind()) co_await async::Sleep(kWipePause);
    const std::uint64_t offset = geometry_.SectorOffset(number, at);
    const std::uint64_t bytes = std::min(kWipeSectors, end_sector - at) * kSectorBytes;
    const base::Result<IoMemory> found = co_await ReadSectors(device_, offset, bytes, deadline_);
    if (found && base::AsText(found->span()) == base::AsText(zeroes.span().first(bytes))) continue;
    CO_RETURN_IF_ERROR(co_await WriteDurably(device_, offset, IoMemory(bytes), deadline_));
  }
  co_return base::Result<>();
}

}  // namespace mffs
