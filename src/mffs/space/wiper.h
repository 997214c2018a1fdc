// Wiper: overwrites all bytes of a volume that are not part of a live record. docs/design/accounts.md, "Erasing"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>

#include "async/asio.h"
#include "base/result.h"
#include "mffs/device/device_io.h"
#include "mffs/format/format.h"
#include "mffs/space/segment_table.h"

namespace mffs {

// The first sector of a wiped segment begins so. By it a backup that was copying the segment knows that it is gone.
inline constexpr std::string_view kWipedMagic = "MFFSwipe";

// What a wipe needs of the volume that it runs in.
struct WiperHooks {
  // Has cleaning move all live records out of the segment. Errors: kBusy, kNoSpace, kCorrupt, kReadOnly, kClosed.
  std::function<async::Task<base::Result<>>(std::uint32_t segment)> evacuate;
  // Seals the open segment unless it is being written.
  std::function<void(std::uint32_t segment)> seal;
  // One that needs no record of an earlier one.
  std::function<async::Task<base::Result<>>()> full_checkpoint;
  // Whether a checkpoint in force lies in the segment, or its summary is still to be written.
  std::function<bool(std::uint32_t segment)> is_in_use;
  // Whether mail is waiting for the disk.
  std::function<bool()> is_behind;
};

// One pass over a volume. Nothing in a segment is written twice, so a dead record cannot be overwritten where it lies:
// the live records of its segment are moved first, and then the free segment is zeroed. A segment that is in use may
// also hold bytes of its last generation behind its blocks, which are zeroed in place.
//
// Thread: the volume's shard. Borrows device and table. It may be cancelled. A power cut harms nothing, and the pass
// begins anew.
class Wiper {
 public:
  Wiper(BlockDevice* device, SegmentTable* table, const Geometry& geometry, IoDeadline deadline, WiperHooks hooks);

  // When it succeeds, the device has no byte of a record that was released before this was constructed.
  // Errors: kBusy (some segments cannot be wiped now), kNoSpace, kIo, kTimeout, and those of the hooks.
  async::Task<base::Result<>> Run(std::function<void(std::uint64_t done, std::uint64_t total)> progress);

 private:
  enum class Step : std::uint8_t { kDone, kLater, kLacksSpace };

  async::Task<base::Result<Step>> Advance(std::uint32_t number);
  bool HasOldDeadRecords(std::uint32_t number) const;
  async::Task<base::Result<>> WipeUnused(std::uint32_t number);
  async::Task<base::Result<>> WipeIfUsedByEarlierVolume(std::uint32_t number);
  async::Task<base::Result<std::uint32_t>> FindEndOfGap(std::uint32_t number);
  async::Task<base::Result<>> Zero(std::uint32_t number, std::uint32_t first_sector, std::uint32_t end_sector);

  BlockDevice* device_;
  SegmentTable* table_;
  Geometry geometry_;
  IoDeadline deadline_;
  WiperHooks hooks_;
  std::map<std::uint32_t, std::uint32_t> left_;  // The segments that are not done, with their generations at the start.
};

}  // namespace mffs
