// BackupFolder: the folder that `posthorn backup` keeps: what runs have copied of a volume, each segment once.
// Format: docs/format/backup.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/result.h"
#include "mffs/check/volume_copy.h"
#include "salvage/rescue_folder.h"

namespace salvage {

// One run: a volume as it was at one moment.
struct BackupRun {
  std::string name;      // Of its file, without the ending; runs sort by it in the order of time.
  base::WallTime taken;  // When it was asked for.
  std::string program;   // The version that made it.
  mffs::CopyPlan volume;
  std::vector<std::string> files;  // Configuration that was copied too, as absolute paths.
};

// Thread: one; calls block on the disk. Everything in it is readable by its owner only: it is other people's mail.
// Durability: a run counts when its file is there, which is written last.
class BackupFolder {
 public:
  // To add runs: makes the folder, and keeps others out of it meanwhile. Errors: kBusy (another backup runs), kInvalid
  // (it holds something else), kDenied, kIo.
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

  // What is there of a segment in this generation: nothing has end_sector 0.
  mffs::CopiedSegment Have(const mffs::Uuid& volume, std::uint32_t segment, std::uint32_t generation) const;

  // --- Of one segment: writes at an offset within it, then makes it durable. ---
  base::Result<> BeginSegment(const mffs::Uuid& volume, const mffs::CopiedSegment& segment);
  base::Result<> Write(std::uint64_t offset, std::string_view bytes);
  base::Result<> EndSegment(const mffs::Uuid& volume, const mffs::CopiedSegment& segment);

  // A copy of a file below configuration/, replaced whole. Errors: those of reading it, too.
  base::Result<> CopyFile(const std::string& path);

  // Adds the run, then removes the oldest ones beyond `keep` and what no run needs. Errors: kIo, kNoSpace.
  base::Result<> AddRun(const BackupRun& run, std::size_t keep);

  // A segment's file, to be read at the segment's own offsets.
  base::Result<OpenFile> OpenSegment(const mffs::Uuid& volume, std::uint32_t segment, std::uint32_t generation) const;

 private:
  using SegmentKey = std::pair<std::string, std::pair<std::uint32_t, std::uint32_t>>;  // Volume; number, generation.

  BackupFolder(std::string path, OpenFile folder) : path_(std::move(path)), folder_(std::move(folder)) {}
  base::Result<> FindRuns();
  base::Result<> NoteSegments();
  base::Result<> RemoveUnneeded() const;
  std::string SegmentPath(const mffs::Uuid& volume, std::uint32_t segment, std::uint32_t generation) const;

  std::string path_;
  OpenFile folder_;  // Locked while it is written to.
  std::vector<std::string> runs_;
  std::map<SegmentKey, mffs::CopiedSegment> have_;
  OpenFile segment_file_;
};

}  // namespace salvage
