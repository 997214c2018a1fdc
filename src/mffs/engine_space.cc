// The other half of Volume::Engine: which records may come in, by how much is free.
#include <fmt/format.h>

#include "base/log.h"
#include "mffs/accepted_reserve.h"
#include "mffs/engine.h"

namespace mffs {
namespace {

// docs/format/mffs.md, "Space".
constexpr std::int64_t kSegmentsForParked = 8;
// What stands below another takes one segment more, so that whoever makes room finds some: notes of moves take what
// copies left, copies what the owner's states left, those what changes left.
constexpr std::int64_t kSegmentsForRemovals = GroupCommitWriter::kReserveForMeta;
constexpr std::int64_t kSegmentsForStates = GroupCommitWriter::kReserveForMeta + 1;
constexpr std::int64_t kSegmentsForChanges =
    GroupCommitWriter::kReserveForMeta + GroupCommitWriter::kReserveForCleaning;
constexpr std::uint64_t kAcceptedPercentMin = 3;

bool IsForOwnRecords(Stream stream) {
  return stream == Stream::kMeta || stream == Stream::kCold;
}

std::uint64_t FreePercentMin(Stream stream, Need need) {
  if (IsForOwnRecords(stream)) return 0;
  if (need == Need::kAccepted) return kAcceptedPercentMin;
  return stream == Stream::kParked ? 12 : 7;
}

// What an operator reads when a watermark was passed, in either direction.
struct Notice {
  std::string_view what;
  std::string_view advice;
};

Notice NoticeOf(SpaceLevel level) {
  switch (level) {
    case SpaceLevel::kAllWelcome:
      return {"all mail is accepted again", "nothing"};
    case SpaceLevel::kParkedRefused:
      return {"little space is left: suspected spam and bulk mail are deferred",
              "make the volume larger, remove held and quarantined mail (posthorn queue), or purge deleted mail "
              "(posthorn undelete purge)"};
    case SpaceLevel::kNewRefused:
      return {"almost no space is left: all new mail is deferred",
              "make the volume larger, or purge deleted mail (posthorn undelete purge); mail can still be read, "
              "flagged and removed"};
  }
  return {"", ""};
}

}  // namespace

std::int64_t Volume::Engine::AvailableSegments() const {
  const auto queued = static_cast<std::int64_t>(writer_.pending_bytes() / geometry_.segment_bytes);
  // Held ones may be so until the next opening: what a power cut left, what a write that hangs may still reach.
  return std::int64_t{table_.free_count()} + table_.freeable_count() - queued;
}

bool Volume::Engine::KeepsShare(Stream stream, std::uint64_t bytes, Need need) const {
  const std::uint64_t capacity = geometry_.CapacityBytes();
  const std::uint64_t used = table_.live_bytes() + writer_.pending_bytes() + bytes;
  return used <= capacity && (capacity - used) * 100 >= capacity * FreePercentMin(stream, need);
}

std::int64_t Volume::Engine::SegmentsLeftAlone(Stream stream, Need need) const {
  if (!IsForOwnRecords(stream)) {
    if (need != Need::kNew) return kSegmentsForNew;
    const auto for_accepted = static_cast<std::int64_t>(SegmentsForAccepted(geometry_.segment_count));
    return (stream == Stream::kParked ? kSegmentsForParked : kSegmentsForNew) + for_accepted;
  }
  switch (need) {
    case Need::kNew:
      return GroupCommitWriter::kReserveForCheckpoint;
    case Need::kRemoval:
      return kSegmentsForRemovals;
    case Need::kState:
      return kSegmentsForStates;
    case Need::kAccepted:
      return kSegmentsForChanges;
  }
  return 0;
}

// A start begins a new segment. With so few free ones it has to copy the open one into that and free it, or the next
// start would find no segment. So the open one must stay easy to clean.
bool Volume::Engine::LeavesRoomForStart(Stream stream, std::uint64_t bytes) const {
  const Segment* const open = writer_.OpenSegmentOf(stream);
  const std::uint64_t live = writer_.OpenRoomBytes(stream) >= bytes && open != nullptr ? open->live_bytes : 0;
  return live + writer_.pending_bytes() + bytes <= geometry_.segment_bytes / 2;
}

// Single changes and snapshots that were given up fill the open segment of meta with dead bytes, and only a sealed
// segment is cleaned. Where the next record could not take a new segment, nothing else would seal it.
void Volume::Engine::SealMetaIfMostlyDead() {
  const Segment* const open = writer_.OpenSegmentOf(Stream::kMeta);
  if (open == nullptr || AvailableSegments() > kSegmentsForStates) return;
  if (table_.free_count() <= GroupCommitWriter::kReserveForCheckpoint) return;
  const std::uint64_t written = open->end_sector * kSectorBytes;
  if (written >= open->live_bytes + geometry_.segment_bytes / 3) writer_.SealIfIdle(Stream::kMeta);
}

// A rewrite has ended without giving back the segment that it borrowed, and cleaning finds no victim. Then it has
// written little, or has released records in open segments, and only a sealed segment is cleaned.
void Volume::Engine::SealAfterRewrite() {
  if (AvailableSegments() >= kSegmentsForChanges) return rewritten_at_.reset();
  for (std::uint32_t i = 0; i < table_.size(); ++i) {
    const Segment& segment = table_[i];
    if (segment.state != SegmentState::kOpen || segment.stream == Stream::kMeta) continue;
    const bool is_cold = segment.stream == Stream::kCold;
    if (is_cold && !cleaner_.IsLittle(segment)) continue;
    writer_.SealSegmentIfIdle(i);
    // Only once: its records may be copied to the next open segment of that stream.
    if (is_cold && segment.state != SegmentState::kOpen) rewritten_at_.reset();
  }
}

// Sealing gives up the rest of the segment, which a full volume cannot spare.
bool Volume::Engine::SealForScrub(std::uint32_t segment) {
  if (table_[segment].state == SegmentState::kOpen) {
    if (writer_.read_only() || AvailableSegments() < kSegmentsForNew) return true;
    writer_.SealSegmentIfIdle(segment);
  }
  return table_[segment].state != SegmentState::kOpen && !sealer_.IsWaiting(segment) && table_[segment].holds == 0;
}

base::Result<> Volume::Engine::Admit(Stream stream, std::uint64_t bytes, Need need) const {
  if (writer_.read_only()) return base::Error(base::Errc::kReadOnly, writer_.read_only_reason());
  // What fits into the open segment takes nothing from anybody. Mail that waits does not count for the volume's own
  // records: it leaves them theirs, and may itself wait for what they give back.
  const bool is_own = IsForOwnRecords(stream);
  const std::uint64_t room = is_own ? writer_.OpenRoomBytes(stream) : writer_.RoomForMailBytes(stream);
  const std::int64_t needed = SegmentsLeftAlone(stream, need) + (room < bytes ? 1 : 0);
  const std::int64_t awaited = is_own ? 0 : static_cast<std::int64_t>(writer_.SegmentsAwaitedByMail());
  const std::int64_t available = AvailableSegments() - awaited;
  const bool is_last_segment = is_own && need == Need::kRemoval && available == needed;
  const bool has_segment = is_last_segment ? LeavesRoomForStart(stream, bytes) : available >= needed;
  if (KeepsShare(stream, bytes, need) && has_segment) return {};
  return base::Error(
      base::Errc::kNoSpace,
      fmt::format("{} has no space for stream {}: {} of {} bytes are live, {} segments can be taken; purge mail, or "
                  "make the volume larger with `posthorn mffs grow`",
                  device_->name(), ToString(stream), table_.live_bytes(), geometry_.CapacityBytes(), available));
}

// For the largest record, and as if it needed another segment: at a level that welcomes a mail none is refused, unless
// many come at the same moment. Mail that waits to be written counts when it has taken its segment: the level would go
// to and fro with it.
bool Volume::Engine::HasRoomForMail(Stream stream, std::uint64_t margin_bytes, std::int64_t margin_segments) const {
  return KeepsShare(stream, kBodyBytesMax + margin_bytes, Need::kNew) &&
         AvailableSegments() > SegmentsLeftAlone(stream, Need::kNew) + margin_segments;
}

SpaceLevel Volume::Engine::LevelWith(std::uint64_t margin_bytes, std::int64_t margin_segments) const {
  if (!HasRoomForMail(Stream::kTransit, margin_bytes, margin_segments)) return SpaceLevel::kNewRefused;
  if (!HasRoomForMail(Stream::kParked, margin_bytes, margin_segments)) return SpaceLevel::kParkedRefused;
  return SpaceLevel::kAllWelcome;
}

void Volume::Engine::WatchSpace() {
  const std::uint64_t capacity = geometry_.CapacityBytes();
  const auto level = space_watch_.Look(LevelWith(0, 0), LevelWith(capacity / 100, 1));
  if (!level.has_value()) return;
  const double free = 100.0 * static_cast<double>(capacity - table_.live_bytes()) / static_cast<double>(capacity);
  const Notice notice = NoticeOf(*level);
  base::Log(*level == SpaceLevel::kNewRefused ? base::LogLevel::kError : base::LogLevel::kWarning, "mffs_space",
            {{"device", device_->name()},
             {"level", ToString(*level)},
             {"what", notice.what},
             {"free_percent", fmt::format("{:.1f}", free)},
             {"free_segments", AvailableSegments()},
             {"do", notice.advice}});
}

}  // namespace mffs
