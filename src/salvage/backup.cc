#include "salvage/backup.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "mffs/device/device_io.h"
#include "mffs/format/superblock.h"

namespace salvage {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::chrono::minutes kDeadline{10};
constexpr std::uint32_t kPieceSectors = 256;
// Each round copies only what came since the one before, and so takes a fraction of its time.
constexpr int kRoundsMax = 20;

// Sectors [first, second) of a segment.
using Range = std::pair<std::uint32_t, std::uint32_t>;

// What the folder lacks of a segment.
std::vector<Range> Missing(const mffs::CopiedSegment& wanted, const mffs::CopiedSegment& have,
                           std::uint32_t segment_end) {
  std::vector<Range> ranges;
  if (have.end_sector < wanted.end_sector) ranges.emplace_back(have.end_sector, wanted.end_sector);
  const bool has_summary = have.summary_sector == wanted.summary_sector;
  if (wanted.summary_sector != 0 && !has_summary) ranges.emplace_back(wanted.summary_sector, segment_end);
  return ranges;
}

std::uint64_t SectorsOf(const std::vector<Range>& ranges) {
  std::uint64_t sectors = 0;
  for (const auto& [first, end] : ranges) sectors += end - first;
  return sectors;
}

// One backup; in the frame of TakeBackup.
class BackupJob {
 public:
  BackupJob(mffs::BlockDevice* device, BackupFolder* folder, BackupOptions options)
      : device_(device), folder_(folder), options_(std::move(options)) {}

  Task<Result<BackupReport>> CopySegments() {
    for (int round = 1;; ++round) {
      const auto copied = co_await CopyOnce();
      if (copied) break;
      if (copied.error().code() != Errc::kBusy) co_return Error(copied.error());
      if (round == kRoundsMax) {
        co_return Error(Errc::kBusy,
                        "the volume is so full and so busy that its space is reused before it can be copied; what was "
                        "copied stays: run it again when the load is lower");
      }
    }
    report_.segments = plan_.segments.size();
    co_return report_;
  }

  Task<Result<BackupReport>> Run() {
    CO_RETURN_IF_ERROR(co_await CopySegments());
    BackupRun run{.name = options_.name, .taken = options_.now, .program = options_.program, .volume = plan_};
    for (const std::string& file : options_.files) {
      if (const auto copied = CopyFile(file); !copied) {
        report_.files_missing.push_back(copied.error().message());
      } else {
        run.files.push_back(file);
      }
    }
    CO_RETURN_IF_ERROR(CheckSource());
    CO_RETURN_IF_ERROR(folder_->AddRun(run, options_.keep));
    co_return std::move(report_);
  }

 private:
  const mffs::Geometry& geometry() const { return plan_.superblock.geometry; }

  Result<> CheckSource() const { return options_.check_source ? options_.check_source() : Result<>(); }

  Result<> CopyFile(const std::string& path) const {
    ASSIGN_OR_RETURN(const BackupFile file, options_.read_file ? options_.read_file(path) : ReadBackupFile(path));
    return folder_->AddFile(path, file);
  }

  // Errors: kBusy: a segment was reused before it was copied.
  Task<Result<>> CopyOnce() {
    if (options_.plan) {
      ASSIGN_OR_CO_RETURN(plan_, options_.plan());
    } else {
      ASSIGN_OR_CO_RETURN(plan_, co_await mffs::PlanCopy(device_, kDeadline));
    }
    std::uint64_t total = 0;
    for (const mffs::CopiedSegment& segment : plan_.segments) total += SectorsOf(MissingOf(segment));
    total *= mffs::kSectorBytes;
    report_.bytes = 0;
    std::uint64_t done = 0;
    for (const mffs::CopiedSegment& segment : plan_.segments) {
      const std::vector<Range> missing = MissingOf(segment);
      report_.bytes += SectorsOf(Missing(segment, {}, geometry().sectors_per_segment())) * mffs::kSectorBytes;
      if (missing.empty()) continue;
      CO_RETURN_IF_ERROR(folder_->BeginSegment(geometry().uuid, segment));
      for (const Range& range : missing) CO_RETURN_IF_ERROR(co_await CopyRange(segment, range));
      const bool is_unchanged = co_await mffs::IsUnchanged(device_, geometry(), segment, kDeadline);
      CO_RETURN_IF_ERROR(CheckSource());
      if (!is_unchanged) co_return Error(Errc::kBusy, "a segment was reused");
      ASSIGN_OR_CO_RETURN(const std::uint64_t added_bytes, folder_->EndSegment(geometry().uuid, segment));
      report_.bytes_copied += added_bytes;
      done += SectorsOf(missing) * mffs::kSectorBytes;
      if (options_.progress) options_.progress(done, total);
    }
    co_return Result<>();
  }

  std::vector<Range> MissingOf(const mffs::CopiedSegment& segment) const {
    return Missing(segment, folder_->Have(geometry().uuid, segment.segment, segment.generation),
                   geometry().sectors_per_segment());
  }

  Task<Result<>> CopyRange(mffs::CopiedSegment segment, Range range) {
    for (std::uint32_t at = range.first; at < range.second; at += kPieceSectors) {
      const std::uint32_t count = std::min(kPieceSectors, range.second - at);
      const mffs::SectorsRead read =
          co_await mffs::ReadSectorsSingly(device_, geometry().SectorOffset(segment.segment, at), count, kDeadline);
      CO_RETURN_IF_ERROR(CheckSource());
      report_.sectors_unreadable += static_cast<std::uint64_t>(std::ranges::count(read.is_read, false));
      CO_RETURN_IF_ERROR(folder_->Write(at * mffs::kSectorBytes, base::AsText(read.memory.span())));
    }
    co_return Result<>();
  }

  mffs::BlockDevice* device_;
  BackupFolder* folder_;
  BackupOptions options_;
  mffs::CopyPlan plan_;
  BackupReport report_;
};

}  // namespace

Task<Result<BackupReport>> TakeBackup(mffs::BlockDevice* device, BackupFolder* folder, BackupOptions options) {
  BackupJob job(device, folder, std::move(options));
  co_return co_await job.Run();
}

Task<Result<BackupReport>> CopyAhead(mffs::BlockDevice* device, BackupFolder* folder, BackupOptions options) {
  BackupJob job(device, folder, std::move(options));
  co_return co_await job.CopySegments();
}

Task<Result<>> WriteBackup(BackupDevice* backup, mffs::BlockDevice* device,
                           std::function<void(std::uint64_t done, std::uint64_t total)> progress) {
  const mffs::Geometry geometry = backup->geometry();
  if (device->size_bytes() < geometry.end) {
    co_return Error(Errc::kNoSpace, fmt::format("{} has {} bytes, and the volume in the backup {}; use one as large",
                                                device->name(), device->size_bytes(), geometry.end));
  }
  const std::uint64_t total = backup->run().volume.segments.size() * std::uint64_t{geometry.segment_bytes};
  std::uint64_t done = 0;
  for (const mffs::CopiedSegment& segment : backup->run().volume.segments) {
    for (const Range& range : Missing(segment, {}, geometry.sectors_per_segment())) {
      for (std::uint32_t at = range.first; at < range.second; at += kPieceSectors) {
        const std::uint64_t offset = geometry.SectorOffset(segment.segment, at);
        const std::uint64_t bytes = std::min(kPieceSectors, range.second - at) * mffs::kSectorBytes;
        ASSIGN_OR_CO_RETURN(mffs::IoMemory piece, co_await mffs::ReadSectors(backup, offset, bytes, kDeadline));
        CO_RETURN_IF_ERROR(co_await mffs::WriteDurably(device, offset, std::move(piece), kDeadline));
      }
    }
    done += geometry.segment_bytes;
    if (progress) progress(done, total);
  }
  co_return co_await mffs::RepairSuperblock(device, backup->run().volume.superblock, kDeadline);
}

}  // namespace salvage
