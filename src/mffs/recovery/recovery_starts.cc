#include "mffs/recovery/recovery_starts.h"

#include <algorithm>
#include <utility>

namespace mffs {
namespace {

constexpr std::uint32_t kToldEvery = 1024;  // Segments.

// The segment behind the one that was taken last when the table was written.
std::uint32_t WhereTakingWentOn(const SegmentTable& table) {
  std::uint32_t last = table.size() - 1;
  Lsn newest;
  for (std::uint32_t i = 0; i < table.size(); ++i) {
    if (table[i].generation == 0 || table[i].first_lsn <= newest) continue;
    newest = table[i].first_lsn;
    last = i;
  }
  return (last + 1) % table.size();
}

// What cannot be read may have been taken, and is passed over by later mounts.
bool MayBeTaken(const SegmentStart& start, const Segment& known) {
  return start.generation() > known.generation || start.loss == SegmentStart::Loss::kUnreadable;
}

}  // namespace

RecoveryStarts::RecoveryStarts(BlockDevice* device, Geometry geometry, IoDeadline deadline, ProgressHook progress)
    : device_(device),
      geometry_(geometry),
      deadline_(deadline),
      progress_(std::move(progress)),
      starts_(geometry.segment_count),
      is_read_(geometry.segment_count) {}

async::Task<void> RecoveryStarts::ReadTakenSince(const SegmentTable* base) {
  if (size() <= kAllUpTo) {
    co_await ReadAll();
    co_return;
  }
  co_await ReadRun(base, WhereTakingWentOn(*base));
  co_await ReadRun(base, 0);
}

async::Task<void> RecoveryStarts::ReadAll() {
  for (std::uint32_t first = 0; first < size(); first += kToldEvery) {
    if (progress_ && first > 0) progress_({.what = "starts of segments", .done = first, .total = size()});
    std::vector<std::uint32_t> unread;
    for (std::uint32_t i = first; i < std::min(first + kToldEvery, size()); ++i) {
      if (!is_read_[i]) unread.push_back(i);
    }
    co_await Read(std::move(unread));
  }
}

async::Task<void> RecoveryStarts::ReadRun(const SegmentTable* base, std::uint32_t from) {
  std::uint32_t untaken = 0;
  for (std::uint32_t looked = 0; looked < size() && untaken < kRunEnds;) {
    if (progress_ && looked > 0) progress_({.what = "starts of free segments", .done = looked, .total = size()});
    std::vector<std::uint32_t> free;
    for (; looked < size() && free.size() < kRunEnds; ++looked) {
      const std::uint32_t segment = (from + looked) % size();
      if ((*base)[segment].state == SegmentState::kFree) free.push_back(segment);
    }
    std::vector<std::uint32_t> unread;
    std::ranges::copy_if(free, std::back_inserter(unread), [this](std::uint32_t i) { return !is_read_[i]; });
    co_await Read(std::move(unread));
    for (const std::uint32_t i : free) {
      const Segment& known = (*base)[i];
      if (MayBeTaken(starts_[i], known)) {
        untaken = 0;
      } else if (known.live.count() == 0) {  // Else it could not be taken yet: SegmentTable::EncodeEntry.
        ++untaken;
      }
    }
  }
}

async::Task<void> RecoveryStarts::Read(std::vector<std::uint32_t> segments) {
  std::vector<SegmentStart> starts = co_await ReadSegmentStarts(device_, geometry_, segments, deadline_);
  for (std::size_t i = 0; i < segments.size(); ++i) {
    starts_[segments[i]] = std::move(starts[i]);
    is_read_[segments[i]] = true;
  }
}

}  // namespace mffs
