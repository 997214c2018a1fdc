// A Target in a folder of this machine. A file gets its name only when it is complete and durable.
#pragma once

#include <memory>
#include <string>

#include "backup/target/open.h"
#include "backup/target/target.h"
#include "base/result.h"

namespace backup {

// To be written, the folder must be new, empty or an earlier backup. Only the folder's owner can read what is written,
// also if root writes it. Errors: those of OpenTarget().
base::Result<std::unique_ptr<Target>> OpenFolderTarget(const std::string& path, TargetUse use);

// Fails if `path` lies below a mount point of the table `wanted` that the table `mounted` lacks. A backup would
// otherwise fill the disk that it is meant to protect. Both files have the format of fstab(5). Errors: kIo.
base::Result<> CheckMounted(const std::string& path, const char* wanted = "/etc/fstab",
                            const char* mounted = "/proc/self/mounts");

}  // namespace backup
