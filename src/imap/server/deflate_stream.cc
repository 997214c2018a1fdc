#include "imap/server/deflate_stream.h"

#include <algorithm>

#include "base/check.h"

namespace imap {
namespace {

constexpr int kRawStream = -MAX_WBITS;
constexpr int kDefaultMemoryLevel = 8;
constexpr std::size_t kInputBytes = 4u << 10;

Bytef* ForZlib(char* bytes) {
  return reinterpret_cast<Bytef*>(bytes);
}

}  // namespace

Deflater::Deflater() {
  const int status =
      deflateInit2(&stream_, Z_BEST_SPEED, Z_DEFLATED, kRawStream, kDefaultMemoryLevel, Z_DEFAULT_STRATEGY);
  CHECK(status == Z_OK);
}

Deflater::~Deflater() {
  deflateEnd(&stream_);
}

std::string Deflater::Compress(std::string_view text) {
  // zlib does not write through this pointer.
  stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream_.avail_in = static_cast<uInt>(text.size());
  std::string compressed;
  const std::size_t room = (text.size() / 2) + 64;
  do {
    compressed.resize(compressed.size() + room);
    stream_.next_out = ForZlib(compressed.data() + compressed.size() - room);
    stream_.avail_out = static_cast<uInt>(room);
    const int status = deflate(&stream_, Z_SYNC_FLUSH);
    CHECK(status == Z_OK || status == Z_BUF_ERROR);
  } while (stream_.avail_out == 0);
  compressed.resize(compressed.size() - stream_.avail_out);
  return compressed;
}

Inflater::Inflater(std::string_view received) : input_(received) {
  const int status = inflateInit2(&stream_, kRawStream);
  CHECK(status == Z_OK);
  input_.resize(std::max(kInputBytes, received.size()));
  Received(received.size());
}

Inflater::~Inflater() {
  inflateEnd(&stream_);
}

base::Result<std::size_t> Inflater::Read(std::span<char> into) {
  stream_.next_out = ForZlib(into.data());
  stream_.avail_out = static_cast<uInt>(into.size());
  const int status = inflate(&stream_, Z_SYNC_FLUSH);
  const std::size_t size = into.size() - stream_.avail_out;
  // zlib reports an error or the end again at the next call.
  if (size > 0 || status == Z_OK || status == Z_BUF_ERROR) return size;
  if (status == Z_STREAM_END) return base::Error(base::Errc::kClosed, "the client has ended the compressed stream");
  return base::Error(base::Errc::kIo, "the client has sent invalid compressed data");
}

void Inflater::Received(std::size_t size) {
  stream_.next_in = ForZlib(input_.data());
  stream_.avail_in = static_cast<uInt>(size);
}

}  // namespace imap
