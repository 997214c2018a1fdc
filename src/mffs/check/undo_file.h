// UndoFile: what the sectors held that a tool is about to change. docs/format/undo.md
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mffs/device/block_device.h"
#include "mffs/device/device_io.h"
#include "mffs/device/image/overlay_device.h"

namespace mffs {

// A value: a sector before and after a change.
struct UndoSector {
  std::uint64_t offset = 0;
  std::uint32_t new_checksum = 0;
  bool is_witness = false;  // The change leaves it alone, and the next mount does not.
  std::vector<std::byte> old_bytes;
};
// What one write of the change makes of a sector, in pieces as small as a disk writes whole.
struct WrittenSector {
  static constexpr std::size_t kPieceBytes = 512;
  std::uint64_t offset = 0;
  std::array<std::uint32_t, kSectorBytes / kPieceBytes> checksums{};
};
struct Undo {
  std::uint64_t device_bytes = 0;
  std::vector<UndoSector> sectors;     // By offset.
  std::vector<WrittenSector> written;  // By offset; one that is written twice stands here twice.

  std::size_t ChangedSectors() const { return std::ranges::count(sectors, false, &UndoSector::is_witness); }
};

// What the device, which the overlay was made over, holds where the overlay was written. A sector that cannot be read
// is kept as zeroes: there is nothing to go back to. If the overlay holds a volume, with witnesses. Errors: kTimeout.
async::Task<base::Result<Undo>> TakeUndo(OverlayDevice* overlay, BlockDevice* device, IoDeadline deadline);

// Puts the old sectors back, durably, whether the change was made whole or was cut short. Nothing is written unless
// every sector is as the change can have left it: a volume that was used since is left alone. May be repeated after a
// power cut. Errors: kInvalid (another device, or used since), kIo, kTimeout.
async::Task<base::Result<>> ApplyUndo(const Undo* undo, BlockDevice* device, IoDeadline deadline);

std::string EncodeUndo(const Undo& undo);
// Errors: kCorrupt (not such a file, or cut short).
base::Result<Undo> DecodeUndo(std::string_view text);

// Writes the file anew and durably, its folder's entry too. Blocks. Errors: kExists, kNoSpace, kDenied, kIo.
base::Result<> StoreUndo(const Undo& undo, const std::string& path);
// Blocks. Errors: kNotFound, kDenied, kCorrupt, kIo.
base::Result<Undo> LoadUndo(const std::string& path);

}  // namespace mffs
