#include "cluster/peer/secure_stream.h"

#include <iterator>
#include <utility>
#include <vector>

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
  for (;;) {
    ASSIGN_OR_CO_RETURN(const bool has_sent, co_await Write());
    if (!has_sent) co_return Result<>();
  }
}

Task<Result<Introduction>> SecureStream::Hear() {
  while (came_.empty()) CO_RETURN_IF_ERROR(co_await Read());
  const Event event = std::move(came_.front());
  came_.pop_front();
  const auto* const message = std::get_if<MessageCame>(&event);
  if (message == nullptr) co_return Error(Errc::kCorrupt, "the other side did not introduce itself");
  co_return DecodeIntroduction(message->bytes);
}

Task<Result<>> SecureStream::Read() {
  ASSIGN_OR_CO_RETURN(const std::size_t size, co_await connection_->Read(buffer_));
  text_.clear();
  CO_RETURN_IF_ERROR(pipe_.Receive(std::string_view(buffer_.data(), size), text_));
  std::vector<Event> events;
  CO_RETURN_IF_ERROR(multiplexer_.Receive(text_, events));
  came_.insert(came_.end(), std::make_move_iterator(events.begin()), std::make_move_iterator(events.end()));
  co_return Result<>();
}

Task<Result<bool>> SecureStream::Write() {
  text_.clear();
  // They share a system call.
  while (text_.size() < kBytesAtOnce - kFrameBytesMax && multiplexer_.NextFrame(text_)) {
  }
  if (text_.empty()) co_return false;
  pipe_.Send(text_);
  const std::string bytes = pipe_.TakeUnsent();
  CO_RETURN_IF_ERROR(co_await connection_->Write(bytes));
  co_return true;
}

}  // namespace cluster::peer
