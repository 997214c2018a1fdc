// BackupFolder: a backup in the segment format: what its runs have copied of a volume, each segment once.
// Format: docs/format/backup.md
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/descriptor.h"
#include "base/result.h"
#include "mffs/format/format.h"
#include "salvage/segments/segment_store.h"

namespace salvage {

struct CopiedSegment {
  std::uint32_t segment = 0;
  std::uint32_t generation = 0;
  std::uint32_t end_sector = 0;      // Sectors from 0 to here belong to the copy: header and blocks.
  std::uint32_t summary_sector = 0;  // From here to the end of the segment too: summary and footer. 0: it has none.
};

// The parts of a volume that a run has. They recover to the moment of the superblock's newest checkpoint.
struct CopyPlan {
  mffs::Superblock superblock;
  std::vector<CopiedSegment> segments;
};

// One run: a volume as it was at one moment.
struct BackupRun {
  std::string name;      // Of its file, without the ending; runs sort by it in the order of time.
  base::WallTime taken;  // When it was asked for.
  CopyPlan volume;
  std::vector<std::string> files;                     // Configuration that was copied too, as absolute paths.
  std::map<std::uint32_t, std::uint32_t> variants{};  // By segment, unless it is 0.
  bool is_compared = true;                            // False: an older release took stored segments on trust.
  std::optional<std::string> new_volume_mark{};       // The file `new-volume`, if the node had one.

  SegmentName NameOf(const CopiedSegment& segment) const;
};

// A file that goes along.
struct BackupFile {
  std::string bytes;
  std::filesystem::perms mode = std::filesystem::perms::none;
};
base::Result<BackupFile> ReadBackupFile(const std::string& path);
// Where the backup in `folder` keeps its copy of the file at the absolute `path`.
std::string PathOfCopy(const std::string& folder, const std::string& path);

// The folder of one node in a ClusterBackup is one too, but keeps its segments together with those of the other nodes.
//
// Thread: one; calls block on the disk. Everything in it is readable by its owner only: it is other people's mail.
class BackupFolder {
 public:
  // To remove runs: keeps others out of the folder meanwhile. It may have no run. Errors: kBusy, kDenied, kIo.
  static base::Result<BackupFolder> OpenToWrite(const std::string& path);
  // Errors: kNotFound (there is no backup), kIo.
  static base::Result<BackupFolder> OpenToRead(const std::string& path);

  const std::string& path() const { return path_; }
  // The names of the runs, the oldest first.
  const std::vector<std::string>& runs() const { return runs_; }
  // Errors: kCorrupt, kUnsupported (a newer version wrote it).
  base::Result<BackupRun> ReadRun(const std::string& name) const;
  // The same for a name that an operator gave, after OpenToRead; empty: the newest. kNotFound lists the runs.
  base::Result<BackupRun> FindRun(const std::string& name) const;
  // Each run begins with a new checkpoint. If an earlier run already had its sectors, an older release did not copy it,
  // and the run may read as a flawless volume with the mail of that earlier run.
  bool LacksOwnCheckpoint(const BackupRun& run) const;

  // Removes the other runs, and what only they have needed.
  base::Result<> RemoveRunsExcept(const std::vector<std::string>& kept);

  base::Result<> ReadSegment(const SegmentName& name, std::uint64_t offset, base::MutableByteSpan into) {
    return segments_->Read(name, offset, into);
  }

 private:
  BackupFolder(std::string path, base::Descriptor folder) : path_(std::move(path)), folder_(std::move(folder)) {}
  base::Result<> FindRuns();
  base::Result<> OpenSegments();
  base::Result<> RemoveUnneeded() const;

  std::string path_;
  base::Descriptor folder_;  // Locked while it is written to.
  std::vector<std::string> runs_;
  std::unique_ptr<SegmentStore> segments_;
};

}  // namespace salvage
