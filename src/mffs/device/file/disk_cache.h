// What the kernel says of a disk's volatile cache.
#pragma once

#include <string>

namespace mffs {

// Whether a disk makes a single write durable by itself: it has no volatile cache, or FUA. `folder` is that of a disk
// or of a partition in sysfs. What lies on other disks (RAID, LVM, LUKS, DRBD) does only if all of them do: Linux's
// software RAID and DRBD claim FUA whatever they lie on, and then the kernel makes a write and a flush of each such
// write. False: also where nothing is known.
bool SyncsCheaply(const std::string& folder);

}  // namespace mffs
