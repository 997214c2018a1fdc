// Which file systems are mounted where, and which of them are on the network.
#pragma once

#include <string>
#include <vector>

namespace backup {

struct Mount {
  std::string point;  // The path ends with a slash.
  std::string type;
};

// Reads a table in the format of fstab(5). A table that cannot be read is empty.
std::vector<Mount> ReadMounts(const char* table);

// Returns whether the folder is on NFS, SMB or CephFS. FUSE and 9p do not count, because they also serve local disks.
// The answer comes from the two tables, and no such file system is touched, so a server that hangs blocks nothing.
bool IsOnAnotherMachine(const std::string& folder, const char* wanted = "/etc/fstab",
                        const char* mounted = "/proc/self/mounts");

// Returns true unless the open file is certainly on a disk of this machine. The call may block.
bool MayBeOnNetwork(int descriptor);

}  // namespace backup
