// Recovery: from an image, whatever happened to it, to the state of the volume. Writes nothing.
// The rule of torn and rotten: docs/format/mffs.md, "Recovery".
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "mffs/format/checkpoint.h"
#include "mffs/format/superblock.h"
#include "mffs/volume.h"
#include "mffs/write/group_commit_writer.h"

namespace mffs {

struct Recovered {
  Superblock superblock;
  SegmentTable table;
  MountLsns lsns;                            // Of the new mount.
  Checkpoint base;                           // Its table is moved out.
  std::vector<Location> checkpoint_records;  // Of the base and, if it can be read, the checkpoint before it.
  RecoveryReport report;
};

// A sector that the device cannot read is like a rotten one. What it does not answer within the deadline is neither
// there nor lost: nothing is concluded from it. Errors: those of LoadSuperblock, kTimeout.
async::Task<base::Result<Recovered>> Recover(BlockDevice* device, IoDeadline deadline, RecoveryBase from,
                                             ProgressHook progress = {});

}  // namespace mffs
