// The two directions of COMPRESS=DEFLATE (RFC 4978): raw deflate streams (RFC 1951), by zlib.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include <zlib.h>

#include "base/result.h"

namespace imap {

// Compresses for the client. Its output is whole blocks and never the last one, so a new Deflater can continue the
// stream: a session keeps none of its 260 KiB between two commands.
class Deflater {
 public:
  Deflater();
  ~Deflater();
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;

  // From these bytes, the client can decompress all of `text`.
  std::string Compress(std::string_view text);

 private:
  z_stream stream_{};
};

// Decompresses what the client sends. It takes 44 KiB, and produces only as much as its caller has room for.
class Inflater {
 public:
  // `received` is the start of the stream, if some of it has been read already.
  explicit Inflater(std::string_view received);
  ~Inflater();
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;

  // Returns the number of bytes, or 0 if it needs input. Errors: kIo (not a deflate stream), kClosed (its end).
  base::Result<std::size_t> Read(std::span<char> into);

  // After Read() has returned 0: where to put the next input, and then how many bytes that was.
  std::span<char> space() { return input_; }
  void Received(std::size_t size);

 private:
  z_stream stream_{};
  std::string input_;
};

}  // namespace imap
