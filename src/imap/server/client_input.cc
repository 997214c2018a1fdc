#include "imap/server/client_input.h"

#include <algorithm>
#include <span>
#include <string_view>

namespace imap {

async::Task<base::Result<ReadEvent>> ClientInput::Next() {
  constexpr std::size_t kParsedTimesLarger = 4;
  if (reader_.AtCommandStart()) memory_.Release();
  for (;;) {
    std::string_view input = std::string_view(bytes_).substr(begin_, end_ - begin_);
    ReadEvent event = reader_.Next(input);
    begin_ = end_ - input.size();
    if (!std::holds_alternative<NeedBytes>(event)) co_return event;
    CO_RETURN_IF_ERROR(memory_.CheckInTime());
    const std::size_t needed = kParsedTimesLarger * reader_.held_bytes();
    if (!memory_.Covers(needed)) CO_RETURN_IF_ERROR(co_await memory_.Hold(needed));
    CO_RETURN_IF_ERROR(co_await Fill());
  }
}

async::Task<base::Result<std::size_t>> ClientInput::ReadMessage(std::span<char> into) {
  const auto left = static_cast<std::size_t>(std::min<std::uint64_t>(reader_.append_left(), into.size()));
  std::size_t size = std::min(left, end_ - begin_);
  if (size > 0) {
    std::copy_n(bytes_.data() + begin_, size, into.data());
    begin_ += size;
  } else {
    // The line end, and what a client says next, often come with the message: that is no read of its own.
    into = into.first(std::min(into.size(), left + kIdleBytes));
    ASSIGN_OR_CO_RETURN(const std::size_t read, co_await ReadInto(into));
    size = std::min(left, read);
    bytes_.assign(into.data() + size, read - size);
    begin_ = 0;
    end_ = bytes_.size();
  }
  std::string_view message(into.data(), size);
  reader_.Next(message);  // It counts them.
  co_return size;
}

async::Task<base::Result<>> ClientInput::Fill() {
  const std::size_t wanted = reader_.InAppend() ? kTransferBytes : kIdleBytes;
  if (bytes_.size() != wanted) {
    bytes_.resize(wanted);
    bytes_.shrink_to_fit();
  }
  begin_ = end_ = 0;
  ASSIGN_OR_CO_RETURN(end_, co_await ReadInto(bytes_));
  co_return base::Result<>();
}

async::Task<base::Result<std::size_t>> ClientInput::ReadInto(std::span<char> into) {
  std::chrono::seconds timeout = reader_.AtCommandStart() ? timeouts_.idle : timeouts_.transfer;
  if (end_of_time_.has_value()) {
    const auto left = std::chrono::ceil<std::chrono::seconds>(*end_of_time_ - clock_->SteadyNow());
    if (left <= std::chrono::seconds(0)) co_return base::Error(base::Errc::kTimeout, "the time to log in is over");
    timeout = std::min(timeout, left);
  }
  connection_->SetDeadline(timeout);
  // Many clients write a literal and the line end after it in two pieces: each such command would take 40 ms.
  if (!reader_.AtCommandStart()) connection_->AcknowledgeAtOnce();
  if (inflater_ != nullptr) co_return co_await ReadCompressed(into);
  co_return co_await connection_->Read(into);
}

async::Task<base::Result<std::size_t>> ClientInput::ReadCompressed(std::span<char> into) {
  // One read from the network can hold megabytes of commands.
  if (turn_.IsOver()) co_await turn_.Pass();
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::size_t size, inflater_->Read(into));
    if (size > 0) co_return size;
    ASSIGN_OR_CO_RETURN(const std::size_t received, co_await connection_->Read(inflater_->space()));
    inflater_->Received(received);
  }
}

void ClientInput::StartDecompressing() {
  inflater_ = std::make_unique<Inflater>(std::string_view(bytes_).substr(begin_, end_ - begin_));
  begin_ = end_ = 0;
}

void ClientInput::Clear() {
  begin_ = end_ = 0;
  reader_.Restart();
}

}  // namespace imap
