#include "deliver/local/claimed_bytes.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "async/turn.h"
#include "base/slow_thresholds.h"
#include "mail/mime/calendar_part.h"
#include "queue/scheduler.h"
#include "sieve/excerpt.h"

namespace deliver {
namespace {

constexpr std::uint64_t kCopiedPieceBytes = replog::BodyWriter::kPartBytes;
constexpr std::uint64_t kSharedExtentBytes = 200;  // Its record, and its lines in the summary and the extent table.

// Unshared copies would meet the same, or would be too many for the room that is left.
bool DefersAllCopies(const base::Error& error) {
  return error.code() == base::Errc::kNoSpace || error.code() == base::Errc::kBusy ||
         error.code() == base::Errc::kReadOnly;
}

}  // namespace

ClaimedBytes::ClaimedBytes(const World* world, const queue::Claim& claim, std::size_t copies)
    : world_(world),
      id_(claim.id),
      body_(claim.body.id),
      size_bytes_(claim.body.size_bytes),
      queued_at_(claim.queued_at),
      claimed_count_(claim.recipients.size()),
      copies_(copies) {}

bool ClaimedBytes::AreCopiesShared() const {
  return (!failure_ || DefersAllCopies(*failure_)) && world_->shared->ShouldShare(size_bytes_, copies_);
}

std::uint64_t ClaimedBytes::BytesPerCopy() const {
  return AreCopiesShared() ? (size_bytes_ / kCopiedPieceBytes + 1) * kSharedExtentBytes : size_bytes_;
}

async::Task<base::Result<replog::Body>> ClaimedBytes::Copy(mail::Class cls, replog::BodyWriter writer,
                                                           const sieve::EditedHeader* header) {
  if (header != nullptr) co_return co_await CopyBytes(cls, std::move(writer), header);
  if (message_ == nullptr && !failure_ && AreCopiesShared()) co_await Share(cls);
  if (message_ != nullptr) {
    if (MayWait(cls)) co_await world_->await_spare_time();
    co_return replog::Body::Of(message_);
  }
  if (failure_ && DefersAllCopies(*failure_)) co_return base::Error(*failure_);
  co_return co_await CopyBytes(cls, std::move(writer), nullptr);
}

async::Task<void> ClaimedBytes::Share(mail::Class cls) {
  // The queue id alone could come again, after a replica was replaced by an older state.
  std::string key = fmt::format("{} {} {}", id_.ToString(), base::MicrosOf(queued_at_), size_bytes_);
  const replog::SharedName name{.size_bytes = size_bytes_, .queue = id_.partition, .body = body_};
  auto made = co_await world_->shared->Make(
      std::move(key), name, std::bind_front(&ClaimedBytes::ReadToShare, this, cls), mffs::Need::kAccepted);
  if (made) {
    message_ = *std::move(made);
  } else {
    failure_ = std::move(made).error();
  }
}

async::Task<base::Result<std::string>> ClaimedBytes::ReadToShare(mail::Class cls, std::uint64_t offset,
                                                                 std::uint64_t size) {
  if (MayWait(cls)) {
    size = std::min(size, kCopiedPieceBytes);
    co_await world_->await_spare_time();
  }
  co_return co_await world_->queue->ReadBody(id_, offset, size);
}

async::Task<base::Result<replog::Body>> ClaimedBytes::CopyBytes(mail::Class cls, replog::BodyWriter writer,
                                                                const sieve::EditedHeader* header) {
  const std::uint64_t first = header == nullptr ? 0 : header->replaced_bytes;
  writer.Expect(size_bytes_ - first + (header == nullptr ? 0 : header->fields.size()));
  if (header != nullptr) CO_RETURN_IF_ERROR(co_await writer.Write(header->fields));
  for (std::uint64_t offset = first; offset < size_bytes_; offset += kCopiedPieceBytes) {
    std::string piece;
    if (std::min(offset + kCopiedPieceBytes, size_bytes_) <= start_.size()) {
      piece = start_.substr(offset, kCopiedPieceBytes);
    } else {
      ASSIGN_OR_CO_RETURN(
          piece, co_await world_->queue->ReadBody(id_, offset, kCopiedPieceBytes, replog::Prefetch::kNeighbours));
    }
    if (MayWait(cls)) co_await world_->await_spare_time();
    CO_RETURN_IF_ERROR(co_await writer.Write(piece));
  }
  co_return co_await writer.Finish();
}

async::Task<base::Result<std::string>> ClaimedBytes::ReadStart(std::uint64_t size) {
  CO_RETURN_IF_ERROR(co_await FillStart(size));
  co_return start_.substr(0, size);
}

async::Task<base::Result<bool>> ClaimedBytes::MayHaveCalendarPart() {
  CO_RETURN_IF_ERROR(co_await FillStart(kCopiedPieceBytes));
  co_return mail::MayHaveCalendarPart(std::array{std::string_view(start_)});
}

async::Task<base::Result<>> ClaimedBytes::FillStart(std::uint64_t size) {
  if (!reading_start_) reading_start_.emplace(world_->executor);
  size = std::min(size, size_bytes_);
  async::TaskLock::Held held;
  if (start_.size() < size) held = co_await reading_start_->Take();
  // The queue reads at most 1 MiB a call.
  while (start_.size() < size) {
    ASSIGN_OR_CO_RETURN(std::string piece, co_await world_->queue->ReadBody(id_, start_.size(), size - start_.size(),
                                                                            replog::Prefetch::kNeighbours));
    start_ = start_.empty() ? std::move(piece) : std::move(start_) + piece;
  }
  co_return base::Result<>();
}

async::Task<base::Result<std::string>> ClaimedBytes::ReadExcerpt() {
  if (size_bytes_ <= sieve::kMessageBytesMax) co_return co_await ReadStart(size_bytes_);
  if (!reading_start_) reading_start_.emplace(world_->executor);
  const async::TaskLock::Held held = co_await reading_start_->Take();
  if (!excerpt_.empty()) co_return excerpt_;
  sieve::Excerpt excerpt;
  async::Turn turn;
  for (std::uint64_t offset = 0; offset < size_bytes_; offset += kCopiedPieceBytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await world_->queue->ReadBody(id_, offset, kCopiedPieceBytes));
    excerpt.Add(piece);
    if (turn.IsOver()) co_await turn.Pass();
  }
  excerpt_ = excerpt.Finish();
  co_return excerpt_;
}

// What is small goes along with any write.
bool ClaimedBytes::MayWait(mail::Class cls) const {
  const bool is_small = size_bytes_ * claimed_count_ <= base::slow::kBytesInAnyWrite;
  return world_->await_spare_time && mail::IsParked(cls) && !is_small &&
         !queue::Scheduler::IsOldAfter(world_->clock->WallNow() - queued_at_, world_->queue->served_within());
}

}  // namespace deliver
