#include "salvage/segments/backup_device.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include <fmt/format.h>

namespace salvage {

using base::Errc;
using base::Error;
using base::Result;

BackupDevice::BackupDevice(async::Executor executor, BackupFolder folder, BackupRun run)
    : executor_(executor),
      folder_(std::move(folder)),
      run_(std::move(run)),
      name_(fmt::format("{} of {}", folder_.path(), run_.name)) {
  for (const CopiedSegment& segment : run_.volume.segments) segments_.emplace(segment.segment, segment);
}

void BackupDevice::Write(std::uint64_t, base::ByteSpan, mffs::Sync, mffs::IoDone done) {
  Refuse(std::move(done));
}

void BackupDevice::Flush(mffs::IoDone done) {
  Refuse(std::move(done));
}

void BackupDevice::Refuse(mffs::IoDone done) {
  asio::post(executor_,
             [done = std::move(done)]() mutable { done(Error(Errc::kReadOnly, "a backup is never written to")); });
}

void BackupDevice::Read(std::uint64_t offset, base::MutableByteSpan into, mffs::IoDone done) {
  worker_.Post([this, offset, into, done = std::move(done)]() mutable {
    auto result = ReadRange(offset, into);
    asio::post(executor_, [done = std::move(done), result = std::move(result)]() mutable { done(std::move(result)); });
  });
}

Result<> BackupDevice::ReadRange(std::uint64_t offset, base::MutableByteSpan into) {
  if (offset > size_bytes() || into.size() > size_bytes() - offset) {
    return Error(Errc::kIo, fmt::format("{} bytes at {} lie behind the end of the volume", into.size(), offset));
  }
  std::memset(into.data(), 0, into.size());  // Without the optimiser, std::ranges::fill takes most of a restore.
  for (std::size_t copy = 0; copy < mffs::kSuperblockCopies; ++copy) {
    const std::uint64_t at = mffs::SuperblockOffset(copy, geometry().end);
    if (at >= offset && at < offset + into.size()) {
      mffs::EncodeSuperblock(run_.volume.superblock, copy, into.subspan(at - offset, mffs::kSectorBytes));
    }
  }
  const std::uint64_t end = offset + into.size();
  const std::uint64_t first = offset < mffs::kMiB ? 0 : (offset - mffs::kMiB) / geometry().segment_bytes;
  for (auto next = segments_.lower_bound(static_cast<std::uint32_t>(first)); next != segments_.end(); ++next) {
    const std::uint64_t begin = geometry().SegmentOffset(next->first);
    if (begin >= end) break;
    const std::uint64_t from = std::max(begin, offset);
    const std::uint64_t to = std::min(begin + geometry().segment_bytes, end);
    if (from >= to) continue;
    RETURN_IF_ERROR(ReadSegment(next->second, from - begin, into.subspan(from - offset, to - from)));
  }
  return {};
}

Result<> BackupDevice::ReadSegment(const CopiedSegment& segment, std::uint64_t offset, base::MutableByteSpan into) {
  // Later runs may have added blocks behind the end that this one knows.
  const std::uint64_t blocks_end = segment.end_sector * mffs::kSectorBytes;
  const std::uint64_t summary = segment.summary_sector * mffs::kSectorBytes;
  const std::pair<std::uint64_t, std::uint64_t> ranges[] = {
      {0, blocks_end}, {summary == 0 ? geometry().segment_bytes : summary, geometry().segment_bytes}};
  for (const auto& [begin, end] : ranges) {
    const std::uint64_t from = std::max(begin, offset);
    const std::uint64_t to = std::min(end, offset + into.size());
    if (from < to)
      RETURN_IF_ERROR(folder_.ReadSegment(run_.NameOf(segment), from, into.subspan(from - offset, to - from)));
  }
  return {};
}

Result<std::unique_ptr<BackupDevice>> OpenBackup(async::Executor executor, const std::string& path,
                                                 const std::string& run) {
  ASSIGN_OR_RETURN(BackupFolder folder, BackupFolder::OpenToRead(path));
  ASSIGN_OR_RETURN(BackupRun found, folder.FindRun(run));
  return std::make_unique<BackupDevice>(executor, std::move(folder), std::move(found));
}

}  // namespace salvage
