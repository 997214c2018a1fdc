#include "cluster/peer/secure_stream.h"

#include <utility>

namespace cluster::peer {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<>> SecureStream::Shake() {
  while (!pipe_.IsOpen()) {
    CO_RETURN_IF_ERROR(co_await WriteUnsent());
    Result<> read = co_await Read();
    if (read.has_value()) continue;
    base::Ignore(co_await WriteUnsent());  // The other side should hear why.
    co_return read;
  }
  co_return co_await WriteUnsent();
}

Task<Result<>> SecureStream::Say(Introduction introduction) {
  CO_RETURN_IF_ERROR(multiplexer_.Post(Encode(introduction)));
  while (multiplexer_.HasFrame()) CO_RETURN_IF_ERROR(co_await Write());
  co_return Result<>();
}

Task<Result<Introduction>> SecureStream::Hear() {
  while (came_.empty()) CO_RETURN_IF_ERROR(co_await Read());
  const Event event = std::move(came_.front());
  came_.erase(came_.begin());
  const auto* const message = std::get_if<MessageCame>(&event);
  if (message == nullptr) co_return Error(Errc::kCorrupt, "the other side did not introduce itself");
  co_return DecodeIntroduction(message->bytes);
}

Task<Result<>> SecureStream::Read() {
  ASSIGN_OR_CO_RETURN(const std::size_t size, co_await connection_->Read(buffer_));
  for (std::size_t at = 0; at < size; at += kFrameBytesMax) {
    text_.clear();
    CO_RETURN_IF_ERROR(pipe_.Receive(std::string_view(buffer_.data(), size).substr(at, kFrameBytesMax), text_));
    CO_RETURN_IF_ERROR(multiplexer_.Receive(text_, came_));
  }
  co_return Result<>();
}

Task<Result<>> SecureStream::Write() {
  // Large buffers begin at a page, and each header shifts what is copied by a few bytes. AMD's Zen 3 copies twenty
  // times slower to a place that lies 1 to 31 bytes further in its page than the source does.
  constexpr std::size_t kTextAt = 256;
  // They share a system call.
  for (bool has_more = true; has_more && pipe_.unsent().size() < kBytesAtOnce - 2 * kFrameBytesMax;) {
    text_.resize(kTextAt);
    while (has_more && text_.size() < kFrameBytesMax / 2) has_more = multiplexer_.NextFrame(text_);
    pipe_.Send(std::string_view(text_).substr(kTextAt));
  }
  return WriteUnsent();
}

Task<Result<>> SecureStream::WriteUnsent() {
  // What TLS has to say meanwhile must not touch these.
  written_.clear();
  written_.swap(pipe_.unsent());
  if (written_.empty()) co_return Result<>();
  co_return co_await connection_->Write(written_);
}

}  // namespace cluster::peer
