// SiteCopier: stores all partitions of one cut of the site in a repository. docs/design/backup.md, "A run"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "backup/cut/cut_source.h"
#include "backup/run.h"
#include "backup/take/body_tables.h"
#include "base/result.h"

namespace backup {

struct CopiedSite {
  Cut cut{};
  std::vector<SavedPartition> partitions{};  // By id.
  std::uint64_t chunk_bytes = 0;
  std::uint64_t bytes_read = 0;  // Of the bodies that had to be read from the site, in all cuts.
  std::uint32_t cuts = 0;
  bool has_collections = false;
};

struct SiteCopierOptions {
  const Manifest* previous = nullptr;    // The site's last run, for its queues. Borrowed.
  ProgressFunction on_reading{};         // In partitions.
  ProgressFunction on_copying{};         // In bytes; the total is an estimate until all partitions have been read.
  std::size_t batch_rows_max = 500'000;  // Each full batch is copied, and is a point from which a killed run resumes.
  std::uint64_t batch_bytes_max = std::uint64_t{4} << 30;
  std::uint32_t cuts_max = 200;
  std::uint32_t idle_cuts_max = 5;  // In a row, without a body being copied.
};

// When the cut breaks it takes a new one. It then reads the states again, but no body that it has stored.
//
// Thread: that of the repository. Borrows all of the world.
class SiteCopier {
 public:
  SiteCopier(BodySaver::World world, SiteCopierOptions options) : world_(world), options_(std::move(options)) {}

  // Errors: those of the cut and the repository; kBusy (every cut has broken).
  base::Result<CopiedSite> Copy();
  // After the run has been committed. Without its tokens the next run only takes longer.
  base::Result<> WriteFinalTokens();

 private:
  struct Progress {
    CutPartition partition;
    std::vector<RowTree> known;        // The tables that held when this cut was taken, the newest first.
    std::optional<BodyTable> table{};  // Of this cut.

    std::vector<RowTree> AllTables() const;
  };

  base::Result<> CopyCut();
  base::Result<> CopyPartition(const CutPartition& partition);
  std::vector<RowTree> KnownTablesOf(const CutPartition& partition) const;
  base::Result<> CopyBatch();
  base::Result<> TakeTables();
  base::Result<> SaveProgress();
  base::Result<> WriteTokens(const std::function<std::vector<RowTree>(const Progress&)>& tables_of);

  BodySaver::World world_;
  SiteCopierOptions options_;
  CopiedSite site_;
  std::optional<BodyTables> tables_;
  std::map<replog::PartitionId, Progress> progress_;
  std::map<replog::PartitionId, SavedPartition> saved_;  // Of this cut.
  std::vector<replog::PartitionId> to_unpin_;
  std::size_t partitions_begun_ = 0;
};

}  // namespace backup
