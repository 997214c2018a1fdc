#include "cluster/peer/secure_stream.h"

#include <utility>

namespace cluster::peer {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<>> SecureStream::Shake() {
  while (!pipe_.IsOpen()) {
    const std::string first = pipe_.TakeUnsent();
    if (!first.empty()) CO_RETURN_IF_ERROR(co_await connection_->Write(first));
    Result<> read = co_await Read();
    if (read.has_value()) continue;
    // The other side should hear why.
    const std::string last = pipe_.TakeUnsent();
    if (!last.empty()) base::Ignore(co_await connection_->Write(last));
    co_return read;
  }
  const std::string rest = pipe_.TakeUnsent();
  if (!rest.empty()) CO_RETURN_IF_ERROR(co_await connection_->Write(rest));
  co_return Result<>();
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
  text_.clear();
  CO_RETURN_IF_ERROR(pipe_.Receive(std::string_view(buffer_.data(), size), text_));
  co_return multiplexer_.Receive(text_, came_);
}

Task<Result<>> SecureStream::Write() {
  text_.clear();
  // They share a system call.
  while (text_.size() < kBytesAtOnce - kFrameBytesMax && multiplexer_.NextFrame(text_)) {
  }
  pipe_.Send(text_);
  const std::string bytes = pipe_.TakeUnsent();
  co_return co_await connection_->Write(bytes);
}

}  // namespace cluster::peer
