#include "imap/server/output.h"

#include "async/turn.h"

namespace imap {

async::Task<void> Output::Flush() {
  if (buffer_.empty() || failed_) {
    buffer_.clear();
    co_return;
  }
  if (is_compressing_) {
    co_await FlushCompressed();
  } else if (const std::size_t sent = connection_->TryWrite(buffer_); sent < buffer_.size()) {
    co_await WriteRest(std::string_view(buffer_).substr(sent));
  }
  buffer_.clear();
  // The command's lease may end before the command does.
  if (buffer_.capacity() > 4 * kFlushBytes) buffer_.shrink_to_fit();
}

// In pieces, since zlib takes about a millisecond for each.
async::Task<void> Output::FlushCompressed() {
  constexpr std::size_t kPieceBytes = 32u << 10;
  async::Turn turn;
  for (std::size_t at = 0; at < buffer_.size() && !failed_; at += kPieceBytes) {
    if (deflater_ == nullptr) deflater_ = std::make_unique<Deflater>();
    const std::string piece = deflater_->Compress(std::string_view(buffer_).substr(at, kPieceBytes));
    const std::size_t sent = connection_->TryWrite(piece);
    if (sent < piece.size()) co_await WriteRest(std::string_view(piece).substr(sent));
    if (turn.IsOver()) co_await turn.Pass();
  }
}

async::Task<void> Output::WriteRest(std::string_view rest) {
  // The client sets the pace now, and a new deflater can continue the stream.
  deflater_.reset();
  connection_->SetDeadline(timeout_);
  const auto written = co_await connection_->Write(rest);
  if (!written.has_value()) failed_ = true;
}

void Output::SendLastWords(std::string_view text) {
  connection_->TryWrite(is_compressing_ ? Deflater().Compress(text) : std::string(text));
}

async::Task<void> Output::FlushIfLarge() {
  if (IsLarge()) co_await Flush();
}

void Output::Release() {
  constexpr std::size_t kKeptBytes = 4u << 10;
  if (buffer_.empty() && buffer_.capacity() > kKeptBytes) buffer_.shrink_to_fit();
  deflater_.reset();
}

}  // namespace imap
