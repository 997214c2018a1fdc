#include "replog/waiting_copies.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "replog/engine.h"
#include "replog/spare_space.h"

namespace replog {

WaitingCopies& WaitingCopies::Of(Log* log) {
  return *log->engine().waiting_copies();
}

bool WaitingCopies::Counts(std::uint64_t size_bytes) {
  return size_bytes > BodyWriter::kPartBytes;
}

std::size_t WaitingCopies::CountedCopiesMax() const {
  return context_->chunks->MayPack() ? 1 : std::numeric_limits<std::size_t>::max();
}

void WaitingCopies::Put(PartitionId partition, Index index, std::uint64_t size_bytes, std::size_t copies) {
  Erase(partition, index);
  if (copies == 0) return;
  const std::uint64_t bytes = BytesOfCopies(size_bytes, copies);
  bytes_by_mail_.emplace(std::pair(partition, index), bytes);
  total_bytes_ += bytes;
}

void WaitingCopies::Erase(PartitionId partition, Index index) {
  if (const auto erased = bytes_by_mail_.extract({partition, index})) total_bytes_ -= erased.mapped();
}

base::Result<> WaitingCopies::Admit(mffs::Stream stream, mffs::Need need) const {
  if (total_bytes_ == 0 || need != mffs::Need::kNew || stream == mffs::Stream::kMeta) return {};
  return CheckRoomFor(total_bytes_);
}

base::Result<> WaitingCopies::AdmitCopies(std::uint64_t size_bytes, std::size_t copies) {
  if (copies == 0) return {};
  base::Result<> admitted = CheckRoomFor(total_bytes_ + BytesOfCopies(size_bytes, copies));
  if (!admitted.has_value()) context_->WantRoom();
  return admitted;
}

std::uint64_t WaitingCopies::BytesOfCopies(std::uint64_t size_bytes, std::size_t copies) const {
  return size_bytes * std::min(copies, CountedCopiesMax());
}

base::Result<> WaitingCopies::CheckRoomFor(std::uint64_t bytes) const {
  // Each delivery frees its original, so a long queue drains through a limited reserve. The limit exceeds the usual
  // mail.size_max, and stays below the headroom at which a volume grows.
  constexpr std::uint64_t kReserveBytes = 128u << 20;
  const mffs::SpaceStatus space = context_->volume->Status().space;
  const std::uint64_t reserve = std::min(bytes, std::max(kReserveBytes, space.capacity_bytes / 16));
  const std::uint64_t segment_bytes = space.capacity_bytes / space.segments;
  const std::uint64_t spare_segments = BytesInSpareSegments(space, mffs::Need::kAccepted) / segment_bytes;
  if (spare_segments * PackedBytesPerSegment(space) >= reserve)
    return context_->volume->Admit(mffs::Stream::kMailbox, reserve, mffs::Need::kAccepted);
  return base::Error(base::Errc::kNoSpace,
                     fmt::format("the volume has no space beside the {} bytes that queued mail needs for its delivery "
                                 "(see `posthorn queue list`)",
                                 reserve));
}

}  // namespace replog
