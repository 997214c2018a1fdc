// Whether a folder is empty for its user: the root of a new file system is, although it has an entry.
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

namespace base {

// What a file system keeps in its root for itself: ext4's folder for fsck, and the snapshots of ZFS and of NFS filers.
inline bool IsFileSystemEntry(std::string_view name) {
  return name == "lost+found" || name == ".zfs" || name == ".snapshot";
}

// False also if it cannot be read.
inline bool IsEmptyFolder(const std::string& path) {
  std::error_code failed;
  const std::filesystem::directory_iterator entries(path, failed);
  return !failed && std::all_of(begin(entries), end(entries), [](const std::filesystem::directory_entry& entry) {
    return IsFileSystemEntry(entry.path().filename().string());
  });
}

}  // namespace base
