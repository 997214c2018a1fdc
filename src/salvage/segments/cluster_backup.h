// ClusterBackup: a cluster's backup in the segment format. It has a BackupFolder for each node, and their segments in
// one place. Format: docs/format/backup.md, "A cluster"
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "salvage/segments/segment_store.h"

namespace salvage {

// Each of its nodes has a run of this name in its folder.
struct ClusterRun {
  struct Node {
    std::uint32_t number = 0;
    std::string address;  // At which the other nodes reach it.
  };
  std::string name;
  std::vector<Node> nodes{};
};

// Thread: one; calls block on the disk.
class ClusterBackup {
 public:
  static bool IsAt(const std::string& path);
  // Errors: kNotFound (it has no complete run), kIo.
  static base::Result<ClusterBackup> OpenToRead(const std::string& path);
  // For BackupFolder. Null: that folder is not a node's in a ClusterBackup.
  static base::Result<std::unique_ptr<SegmentStore>> OpenSegmentsOfNode(const std::string& folder);

  const std::vector<std::string>& runs() const { return runs_; }
  // Empty: the newest. Errors: kNotFound, kCorrupt, kUnsupported.
  base::Result<ClusterRun> FindRun(const std::string& name) const;
  std::string FolderOf(std::uint32_t node) const;
  // Of the node's `cluster-memory` as it was in that run. Its folder has only the newest.
  std::string MemoryPathOf(const std::string& run, std::uint32_t node) const;

  // Removes the other runs, and what only they have needed. The caller holds the folder's lock.
  base::Result<> RemoveRunsExcept(const std::vector<std::string>& kept);

 private:
  ClusterBackup(std::string path, std::vector<std::string> runs) : path_(std::move(path)), runs_(std::move(runs)) {}
  std::vector<std::string> NodeFolders() const;

  std::string path_;
  std::vector<std::string> runs_;  // The oldest first.
};

}  // namespace salvage
