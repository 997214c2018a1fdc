// RecoveryStarts: what the first sectors of segments say, read where something newer than the checkpoint may be.
#pragma once

#include <vector>

#include "async/asio.h"
#include "mffs/recovery/segment_scan.h"
#include "mffs/space/segment_table.h"

namespace mffs {

// Thread: one. In the frame of Recover(). Segments that were not read look as if they had never been taken.
//
// A volume of 10 TB has 149,000 segments: minutes on rotating disks. Only segments that the newest checkpoint lists as
// free can have been taken since, and they are taken in ascending order round the volume (SegmentTable::Take): from the
// one that was taken last before the checkpoint, or, by each later mount, from the first one. So what was taken forms
// runs from these two places, with small gaps: segments that were held, or that BackgroundZeroer was writing to.
class RecoveryStarts {
 public:
  // Volumes of up to so many segments are read whole: that takes no time, and depends on nothing.
  static constexpr std::uint32_t kAllUpTo = 2048;
  // So many free segments in order that were not taken end a run: more than the gaps can be.
  static constexpr std::uint32_t kRunEnds = 256;

  RecoveryStarts(BlockDevice* device, Geometry geometry, IoDeadline deadline, ProgressHook progress);

  // Those that may have been taken since `base`, which is the newest checkpoint that was completed.
  async::Task<void> ReadTakenSince(const SegmentTable* base);
  async::Task<void> ReadAll();

  std::uint32_t size() const { return static_cast<std::uint32_t>(starts_.size()); }
  SegmentStart& operator[](std::uint32_t segment) { return starts_[segment]; }
  const SegmentStart& operator[](std::uint32_t segment) const { return starts_[segment]; }
  auto begin() const { return starts_.begin(); }
  auto end() const { return starts_.end(); }

 private:
  async::Task<void> ReadRun(const SegmentTable* base, std::uint32_t from);
  async::Task<void> Read(std::vector<std::uint32_t> segments);

  BlockDevice* device_;
  Geometry geometry_;
  IoDeadline deadline_;
  ProgressHook progress_;
  std::vector<SegmentStart> starts_;
  std::vector<bool> is_read_;
};

}  // namespace mffs
