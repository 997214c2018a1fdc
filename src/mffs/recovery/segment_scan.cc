#include "mffs/recovery/segment_scan.h"

#include <algorithm>
#include <cstring>
#include <numeric>
#include <utility>

namespace mffs {
namespace {

constexpr std::uint32_t kStartsAtOnce = 64;
constexpr std::uint32_t kStartSectors = 2;  // The segment header, and the header of the first block.
constexpr std::uint64_t kStartBytes = kStartSectors * kSectorBytes;

void NoteRecords(const WalkedBlock& block, const Geometry& geometry, SegmentScan& scan, std::uint32_t& padded_bytes,
                 std::vector<std::uint32_t>& ordinals) {
  ForEachRecord(block, geometry, scan.segment, scan.generation, [&](const WalkedRecord& record) {
    padded_bytes += PaddedRecordBytes(record.location.size);
    if (block.IsDamaged()) ordinals.push_back(record.header.ordinal);
    if (record.header.key.type >= kOwnTypesFirst) {
      scan.own_records.push_back({record.location, record.header.key, record.lsn});
    }
  });
}

SegmentStart DecodeStart(base::ByteSpan bytes, bool is_read, const Geometry& geometry, std::uint32_t segment) {
  SegmentStart start;
  start.header = DecodeSegmentHeader(bytes.first(kSectorBytes), geometry.uuid, segment);
  start.first_block = DecodeBlockHeader(bytes.subspan(kSectorBytes), geometry.uuid, segment, 1);
  if (start.generation() != 0) return start;
  if (!is_read) {
    start.loss = SegmentStart::Loss::kUnreadable;
  } else if (!IsZero(bytes)) {
    start.loss = SegmentStart::Loss::kInvalid;
  }
  return start;
}

}  // namespace

bool IsZero(base::ByteSpan bytes) {
  return bytes.front() == std::byte{0} && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0;
}

std::uint32_t SegmentStart::generation() const {
  return std::max(header.has_value() ? header->generation : 0, first_block.has_value() ? first_block->generation : 0);
}

std::optional<Stream> SegmentStart::stream() const {
  if (header.has_value() && header->generation == generation()) return header->stream;
  if (first_block.has_value()) return first_block->stream;
  return std::nullopt;
}

async::Task<SegmentScan> ScanSegment(BlockDevice* device, Geometry geometry, std::uint32_t segment,
                                     BlockWalker::Range range, IoDeadline deadline) {
  SegmentScan scan;
  scan.segment = segment;
  scan.generation = range.generation;
  SegmentReader reader(device, geometry, segment, deadline);
  BlockWalker walker(&reader, range);
  for (;;) {
    const auto walked = co_await walker.Next();
    if (!walked.has_value()) break;
    if (walked->header.has_value()) {
      ScannedBlock block{.header = *walked->header, .first_sector = walked->first_sector};
      block.is_damaged = walked->IsDamaged();
      const std::size_t own_before = scan.own_records.size();
      NoteRecords(*walked, geometry, scan, block.padded_bytes, block.ordinals);
      block.is_own = !block.is_damaged && scan.own_records.size() - own_before == block.header.record_count;
      scan.blocks.push_back(std::move(block));
    } else {
      ScannedStretch stretch{.first_sector = walked->first_sector,
                             .sector_count = walked->sector_count,
                             .after_lsn = walked->after_lsn,
                             .before_lsn = walked->before_lsn};
      NoteRecords(*walked, geometry, scan, stretch.padded_bytes, stretch.ordinals);
      scan.stretches.push_back(std::move(stretch));
    }
  }
  scan.tail_resembles_block = walker.tail_resembles_block();
  scan.end_sector = walker.end_sector();
  co_return scan;
}

async::Task<std::vector<SegmentStart>> ReadSegmentStarts(BlockDevice* device, Geometry geometry,
                                                         std::vector<std::uint32_t> segments, IoDeadline deadline) {
  std::vector<SegmentStart> starts;
  starts.reserve(segments.size());
  while (starts.size() < segments.size()) {
    const std::size_t count = std::min<std::size_t>(kStartsAtOnce, segments.size() - starts.size());
    const std::vector<std::uint32_t> now(segments.begin() + static_cast<std::ptrdiff_t>(starts.size()),
                                         segments.begin() + static_cast<std::ptrdiff_t>(starts.size() + count));
    std::vector<std::uint64_t> offsets;
    for (const std::uint32_t segment : now) offsets.push_back(geometry.SegmentOffset(segment));
    const SectorsRead many = co_await ReadMany(device, offsets, kStartBytes, deadline);
    for (std::size_t i = 0; i < count; ++i) {
      if (many.is_read[i]) {
        starts.push_back(DecodeStart(many.memory.span().subspan(i * kStartBytes, kStartBytes), true, geometry, now[i]));
        continue;
      }
      // One bad sector must not hide what the other says.
      const SectorsRead singly = co_await ReadSectorsSingly(device, offsets[i], kStartSectors, deadline);
      const bool is_read = std::ranges::find(singly.is_read, false) == singly.is_read.end();
      starts.push_back(DecodeStart(singly.memory.span(), is_read, geometry, now[i]));
    }
  }
  co_return starts;
}

async::Task<std::vector<SegmentStart>> ReadSegmentStarts(BlockDevice* device, Geometry geometry, IoDeadline deadline) {
  std::vector<std::uint32_t> all(geometry.segment_count);
  std::iota(all.begin(), all.end(), 0u);
  return ReadSegmentStarts(device, geometry, std::move(all), deadline);
}

async::Task<SegmentStart> LookBehind(BlockDevice* device, Geometry geometry, std::uint32_t segment, SegmentStart start,
                                     IoDeadline deadline) {
  SegmentReader reader(device, geometry, segment, deadline);
  const std::uint32_t count = std::min(kBlockSectorsMax, geometry.footer_sector() - kStartSectors);
  const base::ByteSpan bytes = co_await reader.Sectors(kStartSectors, count);
  for (std::uint32_t i = 0; i < count; ++i) {
    const base::ByteSpan sector = bytes.subspan(i * kSectorBytes, kSectorBytes);
    const auto block = DecodeBlockHeader(sector, geometry.uuid, segment, kStartSectors + i);
    if (block.has_value() && block->generation > start.generation()) start.first_block = block;
  }
  co_return start;
}

}  // namespace mffs
