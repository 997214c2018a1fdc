#include "mail/mime/gzip_part.h"

#include <array>

#include <zlib.h>

#include "base/check.h"

namespace mail {
namespace {

constexpr int kWithGzipHeader = 16;

void SetInput(std::string_view bytes, z_stream* stream) {
  // zlib's interface takes no pointer to const; it only reads.
  stream->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));  // NOLINT(*-const-cast)
  stream->avail_in = static_cast<uInt>(bytes.size());
}

}  // namespace

std::string Gzip(std::string_view content, GzipLevel level) {
  constexpr int kMemoryLevel = 8;
  z_stream stream{};
  // At the default level, packing is a fifth of the time that a page of the webmail costs.
  const int zlib_level = level == GzipLevel::kFast ? Z_BEST_SPEED : Z_DEFAULT_COMPRESSION;
  CHECK(::deflateInit2(&stream, zlib_level, Z_DEFLATED, MAX_WBITS + kWithGzipHeader, kMemoryLevel,
                       Z_DEFAULT_STRATEGY) == Z_OK);
  std::string packed(::deflateBound(&stream, content.size()), '\0');
  SetInput(content, &stream);
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  CHECK(::deflate(&stream, Z_FINISH) == Z_STREAM_END);
  packed.resize(stream.total_out);
  ::deflateEnd(&stream);
  return packed;
}

bool IsGzip(std::string_view bytes) {
  return bytes.starts_with("\x1f\x8b");
}

base::Result<std::string> Gunzip(std::string_view packed, std::size_t bytes_max) {
  z_stream stream{};
  CHECK(::inflateInit2(&stream, MAX_WBITS + kWithGzipHeader) == Z_OK);
  SetInput(packed, &stream);
  std::string content;
  std::array<char, 16u << 10> piece;
  int state = Z_OK;
  while (state == Z_OK && content.size() <= bytes_max) {
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    state = ::inflate(&stream, Z_NO_FLUSH);
    content.append(piece.data(), piece.size() - stream.avail_out);
  }
  ::inflateEnd(&stream);
  if (content.size() > bytes_max) {
    return base::Error(base::Errc::kInvalid, "unpacked it has more than " + std::to_string(bytes_max >> 20) + " MiB");
  }
  if (state != Z_STREAM_END) return base::Error(base::Errc::kInvalid, "what is packed in it is damaged, or cut short");
  return content;
}

}  // namespace mail
