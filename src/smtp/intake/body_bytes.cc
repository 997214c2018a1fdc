#include "smtp/intake/body_bytes.h"

namespace smtp {

async::Task<base::Result<std::string>> BodyBytes::Read(std::uint64_t offset) {
  offset += skipped_bytes_;
  if (offset >= body_->size_bytes()) co_return std::string();
  if (body_->has_parts()) co_return co_await mail_->ReadParts(body_, offset, kPieceBytesMax);
  for (const std::string_view view : body_->in_memory()) {
    if (offset < view.size()) co_return std::string(view.substr(offset, kPieceBytesMax));
    offset -= view.size();
  }
  co_return std::string();
}

async::Task<base::Result<std::string>> HeldBytes::Read(std::uint64_t offset) {
  co_return std::string(writer_->ReadHeld(offset + skipped_bytes_).substr(0, kPieceBytesMax));
}

}  // namespace smtp
