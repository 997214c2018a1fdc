#include "cluster/member/item_stream.h"

#include "base/bytes.h"

namespace cluster::member {

void ItemStream::Put(std::uint64_t number, std::string_view bytes) {
  PutInBatch(number, bytes);
  if (!std::exchange(is_urgent_, true)) to_write_.NotifyAll();
}

void ItemStream::PutInBatch(std::uint64_t number, std::string_view bytes) {
  if (unwritten_.empty()) to_write_.NotifyAll();
  base::Encoder out(unwritten_);
  out.U32(static_cast<std::uint32_t>(bytes.size()));
  out.U64(number);
  unwritten_ += bytes;
}

async::Task<void> ItemStream::KeepWriting() {
  constexpr std::size_t kKeptBytesMax = 1u << 20;
  for (std::string bytes;; bytes.clear()) {
    while (unwritten_.empty() && !is_finished_) co_await to_write_.Wait();
    if (unwritten_.empty()) co_return session_->End();
    if (!is_urgent_ && !is_finished_) co_await to_write_.WaitFor(kBatchDelay);
    is_urgent_ = false;
    if (bytes.capacity() > kKeptBytesMax) bytes.shrink_to_fit();
    bytes.swap(unwritten_);
    if (!co_await session_->Write(bytes)) co_return Close();
  }
}

async::Task<std::optional<ItemStream::Item>> ItemStream::Next() {
  for (;;) {
    base::Decoder in(std::string_view(came_).substr(taken_));
    const std::size_t size = in.U32();
    const std::uint64_t number = in.U64();
    if (size > kBytesMax) co_return std::nullopt;
    const std::string_view bytes = in.Raw(size);
    if (in.ok()) {
      taken_ = came_.size() - in.remaining();
      co_return Item{.number = number, .bytes = std::string(bytes)};
    }
    base::Result<std::string> more = co_await session_->Read();
    if (!more) co_return std::nullopt;
    came_.erase(0, std::exchange(taken_, 0));
    came_ = came_.empty() ? *std::move(more) : std::move(came_) + *more;
  }
}

void ItemStream::Finish() {
  is_finished_ = true;
  to_write_.NotifyAll();
}

}  // namespace cluster::member
