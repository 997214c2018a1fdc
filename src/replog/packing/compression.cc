#include "replog/packing/compression.h"

#include <memory>

#include <zstd.h>

#include "base/check.h"

namespace replog {
namespace {

constexpr int kZstdLevel = 1;
constexpr int kWindowLogMax = 20;
// Below this saving, it is not worth decompressing at each read.
constexpr std::size_t kSavingMinFraction = 32;

struct FreeZstd {
  void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
  void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};

ZSTD_CCtx* Compressor() {
  thread_local const std::unique_ptr<ZSTD_CCtx, FreeZstd> context(ZSTD_createCCtx());
  CHECK(context != nullptr);
  return context.get();
}

ZSTD_DCtx* Decompressor() {
  thread_local const std::unique_ptr<ZSTD_DCtx, FreeZstd> context(ZSTD_createDCtx());
  CHECK(context != nullptr);
  return context.get();
}

}  // namespace

Compression Compress(std::string_view bytes, std::string& out) {
  const std::size_t begin = out.size();
  const std::size_t room = bytes.size() - bytes.size() / kSavingMinFraction;
  out.resize_and_overwrite(begin + room, [&](char* data, std::size_t) {
    const std::size_t size =
        ZSTD_compressCCtx(Compressor(), data + begin, room, bytes.data(), bytes.size(), kZstdLevel);
    return ZSTD_isError(size) == 0 ? begin + size : begin;
  });
  if (out.size() > begin) {
    const auto again = Decompress(Compression::kZstd, std::string_view(out).substr(begin), bytes.size());
    if (again.has_value() && *again == bytes) return Compression::kZstd;
  }
  out.resize(begin);
  out.append(bytes);
  return Compression::kNone;
}

base::Result<std::string> Decompress(Compression method, std::string_view stored, std::size_t size) {
  std::string bytes;
  if (method == Compression::kNone) {
    if (stored.size() == size) return std::string(stored);
  } else if (method == Compression::kZstd) {
    std::size_t outcome = 0;
    bytes.resize_and_overwrite(size, [&](char* data, std::size_t) {
      outcome = ZSTD_decompressDCtx(Decompressor(), data, size, stored.data(), stored.size());
      return outcome == size ? size : 0;
    });
    if (outcome == size) return bytes;
  } else {
    return base::Error(base::Errc::kUnsupported, "a record is compressed by a method that this program does not know");
  }
  return base::Error(base::Errc::kCorrupt, "the compressed bytes of a record are damaged");
}

std::string DecompressPrefix(Compression method, std::string_view front, std::size_t size) {
  if (method == Compression::kNone) return std::string(front.substr(0, size));
  if (method != Compression::kZstd) return {};
  const std::unique_ptr<ZSTD_DCtx, FreeZstd> context(ZSTD_createDCtx());
  CHECK(context != nullptr);
  ZSTD_DCtx_setParameter(context.get(), ZSTD_d_windowLogMax, kWindowLogMax);
  std::string bytes(size, '\0');
  ZSTD_inBuffer in{.src = front.data(), .size = front.size(), .pos = 0};
  ZSTD_outBuffer out{.dst = bytes.data(), .size = size, .pos = 0};
  ZSTD_decompressStream(context.get(), &out, &in);
  bytes.resize(out.pos);
  return bytes;
}

}  // namespace replog
