// Writes a backup in the segment format onto a new volume.
#pragma once

#include <cstdint>
#include <functional>

#include "async/asio.h"
#include "base/result.h"
#include "mffs/device/block_device.h"
#include "salvage/segments/backup_device.h"

namespace salvage {

// Writes what the backup holds onto a device as large as the volume was, superblocks last: one that was cut short is no
// volume. Errors: kNoSpace (the device is smaller), kIo.
async::Task<base::Result<>> WriteBackup(BackupDevice* backup, mffs::BlockDevice* device,
                                        std::function<void(std::uint64_t done, std::uint64_t total)> progress);

}  // namespace salvage
